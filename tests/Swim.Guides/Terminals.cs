using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Swim.Guides;

/// <summary>The terminals in which the members of a guide run, numbered from 1.</summary>
internal sealed partial class Terminals(CancellationToken stop) : IAsyncDisposable
{
    private const int ShownLines = 60;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    private readonly List<Terminal> _all = [];
    private readonly SemaphoreSlim _changed = new(0);
    private Terminal? _lastMatched;
    private bool _hasFault;

    private List<Terminal> Running => _all.FindAll(terminal => !terminal.Exit.IsCompleted);

    /// <summary>Starts a command, and waits until it has printed a line with one of these texts.</summary>
    public async Task StartAsync(ProcessStartInfo start, string[] readyTexts)
    {
        var terminal = new Terminal(start, () => _changed.Release());
        _all.Add(terminal);
        await UntilAsync(
            () =>
                terminal.Exit.IsCompleted
                || terminal.Lines.Any(line =>
                    readyTexts.Any(text => line.Contains(text, StringComparison.Ordinal))
                ),
            $"Terminal {_all.Count} did not start."
        );

        if (terminal.Exit.IsCompleted)
        {
            throw new GuideException($"Terminal {_all.Count} exited with {await terminal.Exit}.");
        }
    }

    public Task AwaitClusterAsync() =>
        UntilAsync(
            () => Running.All(terminal => terminal.Lines.Count(MemberUp().IsMatch) >= Running.Count - 1),
            "The members did not meet."
        );

    public Task AwaitOutputAsync(int? number, ExpectedOutput expected)
    {
        var candidates = number is null ? Running : [Numbered($"{number}")];
        return UntilAsync(() => candidates.Exists(HasPrinted), $"No terminal printed:\n{expected}");

        bool HasPrinted(Terminal terminal)
        {
            if (expected.Match(terminal.Lines.Skip(terminal.MatchedLines)) is not { } count)
            {
                return false;
            }

            terminal.MatchedLines += count;
            _lastMatched = terminal;
            return true;
        }
    }

    /// <summary>
    /// Waits until one terminal has printed the output twice, and throws if another has printed it too. By the second output, any other terminal has
    /// had a whole period to print it.
    /// </summary>
    public async Task AwaitSoleOutputAsync(ExpectedOutput expected)
    {
        await AwaitOutputAsync(null, expected);
        var printer = _lastMatched!;
        await AwaitOutputAsync(_all.IndexOf(printer) + 1, expected);

        if (Running.Exists(other => other != printer && expected.Match(other.Lines) is not null))
        {
            throw new GuideException($"More than one terminal printed:\n{expected}");
        }
    }

    /// <summary>Throws if a command has failed without a signal from the page.</summary>
    public void RequireNoCrash()
    {
        var crashed = _all.FindIndex(terminal =>
            terminal is { WasSignalled: false, Exit: { IsCompletedSuccessfully: true, Result: not 0 } }
        );

        if (crashed >= 0)
        {
            throw new GuideException($"Terminal {crashed + 1} has crashed.");
        }
    }

    /// <summary>
    /// Throws if Swim has logged a warning that the page does not show. A page shows a warning by its first words, or by the id of its
    /// production check. Once the page has killed or paused a process, the others may warn about that.
    /// </summary>
    public void RequireNoWarningBeyond(string page)
    {
        var unexpected =
            from terminal in _all
            from warning in Warning().Matches(string.Join('\n', terminal.Lines))
            where !_hasFault && !page.Contains(warning.Groups["start"].Value, StringComparison.Ordinal)
            select warning.Value;

        if (unexpected.FirstOrDefault() is { } first)
        {
            throw new GuideException($"The page does not show this warning:\n{first}");
        }
    }

    public async Task SignalAsync(string signal, string target)
    {
        var targets = target switch
        {
            "all" => Running,
            "it" => [_lastMatched ?? throw new GuideException("No terminal has been expected to print.")],
            _ => [Numbered(target)],
        };
        _hasFault |= signal is "KILL" or "STOP";
        await Task.WhenAll(targets.Select(terminal => terminal.SignalAsync(signal)));

        if (signal is "INT" or "KILL")
        {
            await UntilAsync(
                () => targets.TrueForAll(one => one.Exit.IsCompleted),
                "A terminal did not exit."
            );
        }
    }

    /// <summary>The last lines of each terminal, for the report of a failure.</summary>
    public IEnumerable<string> Describe() =>
        _all.SelectMany(
            (terminal, index) => terminal.Lines.TakeLast(ShownLines).Prepend($"--- terminal {index + 1}")
        );

    /// <summary>Kills all commands. The next terminal has the number 1 again.</summary>
    public async Task CloseAllAsync()
    {
        foreach (var terminal in _all)
        {
            await terminal.DisposeAsync();
        }

        _all.Clear();
        _lastMatched = null;
        _hasFault = false;
    }

    public async ValueTask DisposeAsync() => await CloseAllAsync();

    private Terminal Numbered(string text) =>
        int.TryParse(text, out var number) && _all.ElementAtOrDefault(number - 1) is { } terminal
            ? terminal
            : throw new GuideException($"There is no terminal {text}; the page has started {_all.Count}.");

    private async Task UntilAsync(Func<bool> holds, string failure)
    {
        var waited = Stopwatch.StartNew();

        while (!holds())
        {
            var left = Timeout - waited.Elapsed;

            if (left <= TimeSpan.Zero || !await _changed.WaitAsync(left, stop))
            {
                throw new GuideException($"After {Timeout.TotalSeconds} s: {failure}");
            }
        }
    }

    [GeneratedRegex(@"^(warn|fail|crit): Swim.*\n +(?<start>[^:\n]{1,30}).*", RegexOptions.Multiline)]
    private static partial Regex Warning();

    // What a service logs, and what an agent prints.
    [GeneratedRegex(@"Member up:|member-up")]
    private static partial Regex MemberUp();
}
