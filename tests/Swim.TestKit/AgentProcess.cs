using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;

namespace Swim.TestKit;

/// <summary>A <c>swim agent</c> as a process of its own, and what it prints.</summary>
public sealed class AgentProcess : ChildProcess
{
    private static readonly ConcurrentDictionary<AgentProcess, bool> Running = new();

    /// <summary>
    /// The words before a command that runs it with its signals at their defaults. Tests may run as a background job or under
    /// <c>nohup</c>, and would pass the ignored signals on. Only GNU coreutils have this option, from version 8.31 on.
    /// </summary>
    public static readonly Lazy<string[]> DefaultSignals = new(() =>
    {
        string[] words = ["env", "--default-signal=HUP,INT,QUIT"];
        return !OperatingSystem.IsWindows() && Succeeds([.. words, "true"]) ? words : [];
    });

    /// <summary>The words before a command that runs it with SIGINT ignored, as a shell runs <c>cmd &amp;</c>.</summary>
    private static readonly string[] InterruptIgnored = ["/bin/sh", "-c", "trap '' INT; exec \"$@\"", "sh"];

    private readonly Lock _lock = new();
    private readonly List<AgentEvent> _events = [];
    private readonly ConcurrentQueue<string> _errors = [];
    private TaskCompletionSource _printed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // A test run that is aborted must not leave processes behind.
    static AgentProcess() => AppDomain.CurrentDomain.ProcessExit += (_, _) => KillAll();

    private AgentProcess(string[] command)
        : base(command, Deadline.Generous)
    {
        Follow(TakeEvent, _errors.Enqueue);
        Running.TryAdd(this, true);
    }

    /// <summary>The events on stdout so far.</summary>
    public IReadOnlyList<AgentEvent> Events
    {
        get
        {
            lock (_lock)
            {
                return [.. _events];
            }
        }
    }

    /// <summary>The lines on stderr so far.</summary>
    public IReadOnlyList<string> Errors => [.. _errors];

    /// <summary>Starts <c>swim agent --json</c> with these arguments.</summary>
    public static AgentProcess Start(params IEnumerable<string> arguments) =>
        Start(DefaultSignals.Value, arguments);

    /// <summary>Starts <c>swim agent --json</c> as a child of a parent that ignores SIGINT.</summary>
    public static AgentProcess StartIgnoringInterrupt(params IEnumerable<string> arguments)
    {
        Needs.Unix("signals");
        return Start(InterruptIgnored, arguments);
    }

    /// <summary>Waits for a matching event, printed before or after this call.</summary>
    public Task<AgentEvent> UntilAsync(string what, Func<AgentEvent, bool> matches) =>
        UntilFoundAsync(what, events => events.FirstOrDefault(matches));

    /// <summary>Waits until a search of all events so far returns one.</summary>
    public async Task<AgentEvent> UntilFoundAsync(
        string what,
        Func<IReadOnlyList<AgentEvent>, AgentEvent?> find
    )
    {
        while (true)
        {
            Task printed;

            lock (_lock)
            {
                printed = _printed.Task;

                if (find(_events) is { } found)
                {
                    return found;
                }
            }

            var next = await Task.WhenAny(printed, Following).Within($"{what}; {this}");
            Assert.True(next == printed || printed.IsCompleted, $"it ended before {what}; {this}");
        }
    }

    public override async ValueTask DisposeAsync()
    {
        foreach (var line in Events.Select(entry => entry.ToString()).Concat(Errors))
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"{Id}: {line}");
        }

        Running.TryRemove(this, out _);
        await base.DisposeAsync();
    }

    public override string ToString() =>
        $"process {Id} printed [{string.Join(" ", Events)}] and [{string.Join(" ", Errors)}]";

    // The launcher replaces itself by the command, so the process has one id from start to end.
    private static AgentProcess Start(string[] launcher, IEnumerable<string> arguments)
    {
        var tool = BuiltProgram.PathOf("tools/Swim.Cli", "swim");
        return new AgentProcess([.. launcher, "dotnet", tool, "agent", "--json", .. arguments]);
    }

    private static bool Succeeds(string[] words)
    {
        var start = new ProcessStartInfo(words[0], words[1..]) { RedirectStandardError = true };

        try
        {
            using var process = Process.Start(start)!;
            process.WaitForExit();
            return process.ExitCode == 0;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }

    private static void KillAll()
    {
        foreach (var agent in Running.Keys)
        {
            _ = agent.KillAsync();
        }
    }

    private void TakeEvent(string line)
    {
        TaskCompletionSource printed;

        lock (_lock)
        {
            _events.Add(AgentEvent.Parse(line));
            printed = _printed;
            _printed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        printed.SetResult();
    }
}
