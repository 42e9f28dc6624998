using System.Diagnostics;
using System.Globalization;
using System.Net.NetworkInformation;
using Swim.TestKit;

namespace Swim.Benchmarks.Cluster;

/// <summary>What a phase has cost each member. The bytes include the headers of IP, TCP and UDP.</summary>
/// <param name="Seconds">The time from the phase's last command until all members agreed; null if they did not in two minutes.</param>
internal sealed record PhaseCost(double? Seconds, double BytesPerSecond, double MillisecondsPerSecond);

/// <summary>Many members of one system in one child process. No other system uses the loopback interface meanwhile.</summary>
internal sealed class Fleet(string[] command) : IAsyncDisposable
{
    public const int FirstPort = 10_000;

    /// <summary>The number of seeds. The seeds are the first members. They never end, and they count the running members that are declared Down.</summary>
    public const int Seeds = 3;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly ChildProcess _process = new(command, Limit, showsErrors: true);
    private readonly List<int> _ports = [];
    private int _started;
    private long _commandedAt;

    public static long BytesSent =>
        NetworkInterface.GetAllNetworkInterfaces().Sum(one => one.GetIPStatistics().BytesSent);

    public long ResidentBytes => Read(process => process.WorkingSet64);

    /// <summary>The ports of the running members, oldest first.</summary>
    public IReadOnlyList<int> Ports => _ports;

    /// <summary>Returns a port that no member has had, so that a member with that port is new in every system.</summary>
    public int AllocatePort() => FirstPort + _started++;

    public Task StartAsync() => StartAsync(AllocatePort());

    public Task StartAsync(int port)
    {
        _ports.Add(port);
        return AskAsync("start", port);
    }

    /// <summary>Lets the oldest members that are not seeds leave, with one command.</summary>
    public Task LeaveOldestAsync(int count) =>
        AskAsync("leave", [.. Enumerable.Range(0, count).Select(_ => RemovePort(Seeds))]);

    /// <summary>Ends the process with SIGKILL, so that all its members crash.</summary>
    public Task KillAsync() => _process.KillAsync(withChildren: false);

    public Task LeaveYoungestAsync() => AskAsync("leave", RemovePort(_ports.Count - 1));

    /// <exception cref="BenchmarkException">The process has ended.</exception>
    public async Task<long> AskAsync(string verb, params int[] numbers)
    {
        _commandedAt = Stopwatch.GetTimestamp();
        await _process.TypeAsync($"{verb} {string.Join(' ', numbers)}");
        return long.TryParse(await _process.ReadLineAsync(), CultureInfo.InvariantCulture, out var answer)
            ? answer
            : throw new BenchmarkException($"The members have ended at the command {verb}.");
    }

    /// <summary>Runs an action, waits until all members know each other, and returns the cost of that phase.</summary>
    public async Task<PhaseCost> MeasureAsync(Func<Task> act)
    {
        var whole = Stopwatch.StartNew();
        var bytes = BytesSent;
        var processor = Read(process => process.TotalProcessorTime);
        await act();

        // Members agree while the process still carries out a command, so the time counts from before its answer.
        var since = _commandedAt;
        var waiting = Stopwatch.StartNew();

        while (await AskAsync("incomplete", _ports.Count) > 0 && waiting.Elapsed < Limit)
        {
            await Task.Delay(100);
        }

        var memberSeconds = whole.Elapsed.TotalSeconds * _ports.Count;
        return new(
            waiting.Elapsed < Limit ? Stopwatch.GetElapsedTime(since).TotalSeconds : null,
            (BytesSent - bytes) / memberSeconds,
            (Read(process => process.TotalProcessorTime) - processor).TotalMilliseconds / memberSeconds
        );
    }

    public ValueTask DisposeAsync() => _process.DisposeAsync();

    private int RemovePort(int index)
    {
        var port = _ports[index];
        _ports.RemoveAt(index);
        return port;
    }

    private T Read<T>(Func<Process, T> figure)
    {
        using var process = Process.GetProcessById(_process.Id);
        return figure(process);
    }
}
