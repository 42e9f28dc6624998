using System.Data.Common;
using System.Diagnostics;
using System.Text.RegularExpressions;
using Swim.TestKit;

namespace Swim.Guides;

/// <summary>Carries out the steps of one page, and keeps a transcript.</summary>
internal sealed partial class GuideRun(
    Workplace workplace,
    Shell shell,
    string folder,
    CancellationToken stop
) : IAsyncDisposable
{
    private static readonly TimeSpan RepeatTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan RepeatPeriod = TimeSpan.FromSeconds(1);

    private readonly Terminals _terminals = new(stop);
    private string _folder = folder;
    private PostgresServer? _postgres;

    public List<string> Transcript { get; } = [];

    /// <summary>Returns null, or what went wrong at which line.</summary>
    public async Task<string?> RunAsync(Guide guide)
    {
        var failure = await TakeAllAsync(guide);
        Transcript.AddRange(_terminals.Describe());
        return failure;
    }

    public async ValueTask DisposeAsync()
    {
        await _terminals.DisposeAsync();

        if (_postgres is not null)
        {
            await _postgres.DisposeAsync();
        }
    }

    private async Task<string?> TakeAllAsync(Guide guide)
    {
        foreach (var step in guide.Steps)
        {
            try
            {
                await TakeAsync(step);
                _terminals.RequireNoCrash();
                _terminals.RequireNoWarningBeyond(guide.Text);
            }
            catch (GuideException error)
            {
                return $"line {step.Line}: {error.Message}";
            }
        }

        return null;
    }

    private Task TakeAsync(Step step) =>
        step switch
        {
            WriteProgram program => WriteProgramAsync(program.Code),
            WriteFile file => WriteFileAsync(file.Name, file.Content),
            InsertLines insertion => InsertAsync(insertion),
            RunCommand command => RunCommandAsync(command),
            StartTerminal start => StartTerminalAsync(start),
            AwaitCluster => _terminals.AwaitClusterAsync(),
            AwaitOutput output => _terminals.AwaitOutputAsync(output.Terminal, output.Output),
            AwaitSoleOutput output => _terminals.AwaitSoleOutputAsync(output.Output),
            SendSignal signal => _terminals.SignalAsync(signal.Signal, signal.Target),
            StartPostgres => StartPostgresAsync(),
            Skip => Task.CompletedTask,
        };

    private async Task WriteProgramAsync(string code)
    {
        Transcript.AddRange(_terminals.Describe());
        await _terminals.CloseAllAsync();
        await WriteFileAsync("Program.cs", code);
    }

    private Task WriteFileAsync(string name, string content)
    {
        var path = Path.Combine(_folder, name);

        return Directory.Exists(Path.GetDirectoryName(path))
            ? File.WriteAllTextAsync(path, content, stop)
            : throw new GuideException($"The page has not made the folder of {name}.");
    }

    private async Task InsertAsync(InsertLines step)
    {
        var path = Path.Combine(_folder, step.Name);
        List<string> lines = File.Exists(path) ? [.. await File.ReadAllLinesAsync(path, stop)] : [];
        var place = lines.FindIndex(line => line.Contains(step.Before, StringComparison.Ordinal));

        if (place < 0)
        {
            throw new GuideException($"{step.Name} has no line with '{step.Before}'.");
        }

        lines.Insert(place, step.Content);
        await File.WriteAllLinesAsync(path, lines, stop);
    }

    private async Task StartPostgresAsync()
    {
        // A socket file can be reached from every network namespace.
        _postgres = await PostgresServer.StartAsync(hasSocketFile: true);
        shell.Variables["ConnectionStrings__Shop"] = _postgres.SocketConnectionString;

        var parts = new DbConnectionStringBuilder { ConnectionString = _postgres.SocketConnectionString };
        shell.Variables["PGHOST"] = $"{parts["Host"]}";
        shell.Variables["PGPORT"] = $"{parts["Port"]}";
        shell.Variables["PGUSER"] = $"{parts["Username"]}";
        shell.Variables["PGDATABASE"] = $"{parts["Database"]}";
    }

    private async Task StartTerminalAsync(StartTerminal step)
    {
        Transcript.Add($"$ {step.Command}");
        var where = step.IsInClone ? workplace.Clone : _folder;
        var command = await BuildIfNeededAsync(step.Command, where);
        // A service logs the first text, the console program of the library's tutorial prints the second, and an AppHost logs the third.
        string[] readyTexts = DotnetRun().IsMatch(command)
            ? ["Application started", "Listening at", "Login to the dashboard"]
            : [""];
        await _terminals.StartAsync(shell.InBackground(command, where), readyTexts);
    }

    private async Task RunCommandAsync(RunCommand step)
    {
        Transcript.Add($"$ {step.Command}");

        if (step.Command.Split(' ') is ["cd", var target])
        {
            ChangeFolder(target);
        }
        else if (Export().Match(step.Command) is { Success: true } export)
        {
            var name = export.Groups["name"].Value;
            var outcome = await shell.RunInsideAsync($"{step.Command} && printenv {name}", _folder);
            RequireSuccess(outcome);
            shell.Variables[name] = string.Join('\n', outcome.Lines);
        }
        else if (workplace.Adapt(step.Command) is { } command)
        {
            var where = step.IsInClone ? workplace.Clone : _folder;

            // A reader's project is beside the clone, but here each page has its own copy.
            command = step.IsInClone ? command.Replace("../PeerList", $"'{_folder}'") : command;
            await RunAndCheckAsync(await BuildIfNeededAsync(command, where), where, step.Output);
        }
    }

    private void ChangeFolder(string target)
    {
        _folder = Path.GetFullPath(target, _folder);

        if (!Directory.Exists(_folder))
        {
            throw new GuideException($"There is no folder {target}.");
        }
    }

    /// <summary>
    /// Runs a command, and repeats it until the output is as the page shows, because this program is faster than a reader and gossip may not have
    /// spread yet. A request that changes something is not repeated.
    /// </summary>
    private async Task RunAndCheckAsync(string command, string where, ExpectedOutput? expected)
    {
        var needsFeed = command.Split(' ')[0] is "dotnet" or "npm" && !DotnetRun().IsMatch(command);
        var mayRepeat = !needsFeed && !command.Contains(" -X ", StringComparison.Ordinal);
        var waited = Stopwatch.StartNew();
        var outcome = await RunOnceAsync();

        while (mayRepeat && IsUnexpected(outcome) && waited.Elapsed < RepeatTimeout)
        {
            await Task.Delay(RepeatPeriod, stop);
            outcome = await RunOnceAsync();
        }

        if (expected is null)
        {
            RequireSuccess(outcome);
        }

        Transcript.AddRange(outcome.Lines);

        if (IsUnexpected(outcome))
        {
            throw new GuideException($"'{command}' did not print:\n{expected}");
        }

        Task<Outcome> RunOnceAsync() =>
            needsFeed ? shell.RunOutsideAsync(command, where) : shell.RunInsideAsync(command, where);

        // The error message of curl has digits and addresses, which short expected lines would match.
        bool IsUnexpected(Outcome candidate) =>
            expected is not null
            && (
                expected.Match(candidate.Lines) is null
                || (candidate.ExitCode != 0 && command.StartsWith("curl ", StringComparison.Ordinal))
            );
    }

    /// <summary>
    /// Does the build of a <c>dotnet run</c> outside the namespace, because its restore needs the network,
    /// and returns the command that only runs.
    /// </summary>
    private async Task<string> BuildIfNeededAsync(string command, string where)
    {
        if (DotnetRun().Match(command) is not { Success: true } run || command.Contains(" --no-build"))
        {
            return command;
        }

        RequireSuccess(
            await shell.RunOutsideAsync(
                $"dotnet build {run.Groups["project"]} -p:TreatWarningsAsErrors=true -p:MSBuildTreatWarningsAsErrors=true",
                where
            )
        );
        return command.Replace("dotnet run", "dotnet run --no-build");
    }

    private void RequireSuccess(Outcome outcome)
    {
        if (outcome.ExitCode != 0)
        {
            Transcript.AddRange(outcome.Lines);
            throw new GuideException($"The command exited with {outcome.ExitCode}.");
        }
    }

    [GeneratedRegex(@"^(\w+=\S+ )*dotnet run\b( --project (?<project>\S+)| (?<project>\S+\.cs))?")]
    private static partial Regex DotnetRun();

    [GeneratedRegex(@"^export (?<name>\w+)=")]
    private static partial Regex Export();
}
