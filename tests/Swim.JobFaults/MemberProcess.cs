using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Swim.JobFaults;

/// <summary>The numbers that Linux has on x64 and Arm.</summary>
internal enum Signal
{
    Kill = 9,
    Terminate = 15,
    Continue = 18,
    Stop = 19,
}

/// <summary>A process that runs <see cref="MemberService"/>, and whose output goes to the history.</summary>
internal sealed class MemberProcess
{
    private readonly Process _process;
    private readonly History _history;
    private readonly Task _output;
    private volatile int _sees;
    private volatile bool _knowsHolder;

    public MemberProcess(string name, string[] command, History history)
    {
        Name = name;
        _history = history;
        _process = Tool.Start([.. command, $"--Process={name}"]);
        _output = Task.WhenAll(
            ReadAsync(_process.StandardOutput, Record),
            ReadAsync(_process.StandardError, Log)
        );
    }

    public string Name { get; }

    /// <summary>How many members it sees, itself included.</summary>
    public int Sees => _sees;

    /// <summary>Whether its job has heard from the holder. It would otherwise take the cluster for a new one if all others stopped.</summary>
    public bool KnowsHolder => _knowsHolder;

    public bool HasExited => _process.HasExited;

    public void Send(Signal signal)
    {
        _history.Note($"{Name} gets the signal {signal}");

        if (!HasExited)
        {
            _ = Kill(_process.Id, signal);
        }
    }

    /// <summary>Sends a signal, and returns the exit code when all output is in the history.</summary>
    public async Task<int> EndAsync(Signal signal)
    {
        Send(signal);
        var sentAt = Entry.Now;
        await Task.WhenAll(_output, _process.WaitForExitAsync()).WaitAsync(Tool.Deadline);

        if (signal == Signal.Kill)
        {
            _history.Add(new Entry(sentAt, Name, EntryKind.Killed));
        }

        return _process.ExitCode;
    }

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Kill(int process, Signal signal);

    private static async Task ReadAsync(StreamReader stream, Action<string> handle)
    {
        while (await stream.ReadLineAsync() is { } line)
        {
            handle(line);
        }
    }

    private void Log(string line)
    {
        _knowsHolder |= line.Contains("which holds its lease", StringComparison.Ordinal);
        _history.Note($"{Name} {line}");
    }

    private void Record(string line)
    {
        if (line.StartsWith(MemberService.SeesPrefix, StringComparison.Ordinal))
        {
            _sees = int.Parse(line[MemberService.SeesPrefix.Length..], CultureInfo.InvariantCulture);
            _history.Note($"{Name} {line}");
        }
        else
        {
            _history.Add(Entry.Parse(line));
        }
    }
}
