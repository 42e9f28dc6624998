using System.Diagnostics;

namespace Swim.Guides;

/// <summary>How a command ended, and what it printed.</summary>
internal sealed record Outcome(int ExitCode, string[] Lines);

/// <summary>
/// Runs commands with bash. The members of a guide and their clients run in a network namespace of their own, so that
/// they can use the ports that the page names, beside other guides, and no packet reaches anything else.
/// </summary>
internal sealed class Shell : IAsyncDisposable
{
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(2);

    // The timeout of a build. The longest build is that of the native tool.
    private static readonly TimeSpan BuildTimeout = TimeSpan.FromMinutes(15);

    private static readonly string[] ProxyVariables = ["http_proxy", "https_proxy", "all_proxy"];

    private readonly Terminal _namespaceHolder;
    private readonly CancellationToken _stop;

    private Shell(Terminal namespaceHolder, Dictionary<string, string> variables, CancellationToken stop)
    {
        _namespaceHolder = namespaceHolder;
        Variables = variables;
        _stop = stop;
    }

    /// <summary>Environment variables for all later commands.</summary>
    public Dictionary<string, string> Variables { get; }

    public static async Task<Shell> OpenAsync(Dictionary<string, string> variables, CancellationToken stop)
    {
        // The namespace lasts as long as cat, which ends with this process because its input closes.
        const string Script = "ip link set lo up && echo ready && exec cat";
        var answered = new TaskCompletionSource();
        var start = new ProcessStartInfo("unshare", ["--net", "bash", "-c", Script]);
        var holder = new Terminal(start, () => answered.TrySetResult());
        await answered.Task.WaitAsync(CommandTimeout, stop);

        return holder.Lines is ["ready"]
            ? new Shell(holder, variables, stop)
            : throw new GuideException(
                $"No network namespace; run this as root with iproute2. {string.Join(' ', holder.Lines)}"
            );
    }

    /// <summary>Runs a command outside the namespace, where it can restore packages.</summary>
    public Task<Outcome> RunOutsideAsync(string command, string folder) =>
        RunAsync(StartInfo(["bash", "-c", command], folder), BuildTimeout);

    /// <summary>Runs a command in the namespace, in a pseudo-terminal, because tools print differently into a pipe.</summary>
    public Task<Outcome> RunInsideAsync(string command, string folder)
    {
        var script = $"stty cols 140 rows 50; set -o pipefail; {command}";
        var start = Inside(["script", "--quiet", "--return", "--command", script, "/dev/null"], folder);
        return RunAsync(start, CommandTimeout);
    }

    /// <summary>Describes a command that keeps running in the namespace, as the leader of a process group.</summary>
    public ProcessStartInfo InBackground(string command, string folder) =>
        // A job in the background of a script ignores Ctrl+C, and its children inherit that.
        Inside(["setsid", "env", "--default-signal=INT", "bash", "-c", command], folder);

    public ValueTask DisposeAsync() => _namespaceHolder.DisposeAsync();

    private ProcessStartInfo Inside(string[] command, string folder)
    {
        var start = StartInfo(
            ["nsenter", $"--net=/proc/{_namespaceHolder.ProcessId}/ns/net", .. command],
            folder
        );

        foreach (var name in ProxyVariables)
        {
            start.Environment.Remove(name);
            start.Environment.Remove(name.ToUpperInvariant());
        }

        return start;
    }

    private ProcessStartInfo StartInfo(string[] command, string folder)
    {
        var start = new ProcessStartInfo(command[0], command[1..]) { WorkingDirectory = folder };
        start.Environment["SHELL"] = "/bin/bash";

        foreach (var (name, value) in Variables)
        {
            start.Environment[name] = value;
        }

        return start;
    }

    private async Task<Outcome> RunAsync(ProcessStartInfo start, TimeSpan timeout)
    {
        await using var terminal = new Terminal(start);

        try
        {
            var exitCode = await terminal.Exit.WaitAsync(timeout, _stop);
            return new Outcome(exitCode, terminal.Lines);
        }
        catch (TimeoutException)
        {
            throw new GuideException(
                $"The command did not end. It printed:\n{string.Join('\n', terminal.Lines)}"
            );
        }
    }
}
