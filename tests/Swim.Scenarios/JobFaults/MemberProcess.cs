using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Swim.Scenarios.JobFaults;

/// <summary>The numbers that Linux has on x64 and Arm.</summary>
internal enum Signal
{
    Kill = 9,
    Terminate = 15,
    Continue = 18,
    Stop = 19,
}

/// <summary>A process that runs <see cref="JobMember"/>, and whose output goes to the history.</summary>
internal sealed class MemberProcess : ChildProcess
{
    private readonly History _history;
    private readonly ConcurrentDictionary<string, ConcurrentQueue<string>> _traces = [];
    private volatile int _sees;
    private volatile bool _knowsHolder;

    public MemberProcess(string name, string[] command, History history)
        : base([.. command, $"--Process={name}"], Tool.Deadline)
    {
        Name = name;
        _history = history;
        Follow(Record, Log);
    }

    public string Name { get; }

    /// <summary>How many members this member sees, itself included.</summary>
    public int Sees => _sees;

    /// <summary>
    /// Whether this member's job has heard from the holder. The job would otherwise take the cluster for a new cluster if all other members stopped.
    /// </summary>
    public bool KnowsHolder => _knowsHolder;

    /// <summary>The lines of the trace of each lease, if SWIM_TRACES is set.</summary>
    public IEnumerable<IEnumerable<string>> Traces => _traces.Values;

    public void Send(Signal signal)
    {
        _history.Note($"{Name} gets the signal {signal}");

        if (!HasExited)
        {
            _ = Kill(Id, signal);
        }
    }

    /// <summary>Sends a signal, and returns the exit code when all output is in the history.</summary>
    public async Task<int> EndAsync(Signal signal)
    {
        Send(signal);
        var sentAt = Entry.Now;
        var code = await ExitAsync();

        if (signal == Signal.Kill)
        {
            _history.Add(new Entry(sentAt, Name, EntryKind.Killed));
        }

        return code;
    }

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Kill(int process, Signal signal);

    private void Log(string line)
    {
        _knowsHolder |= line.Contains("which holds its lease", StringComparison.Ordinal);
        _history.Note($"{Name} {line}");
    }

    private void Record(string line)
    {
        if (line.StartsWith(JobMember.SeesPrefix, StringComparison.Ordinal))
        {
            _sees = int.Parse(line[JobMember.SeesPrefix.Length..], CultureInfo.InvariantCulture);
            _history.Note($"{Name} {line}");
        }
        else if (line.StartsWith(JobMember.StepPrefix, StringComparison.Ordinal))
        {
            // A process that is killed may leave half a line.
            if (
                line.Split(' ', 3) is [_, var job, var step]
                && step.Count('{') == step.Count('}')
                && step != ""
            )
            {
                _traces.GetOrAdd(job, _ => []).Enqueue(step);
            }
        }
        else
        {
            _history.Add(Entry.Parse(line));
        }
    }
}
