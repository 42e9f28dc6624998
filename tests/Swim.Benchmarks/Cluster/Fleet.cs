using System.Diagnostics;
using System.Globalization;
using System.Net.NetworkInformation;
using Swim.TestKit;

namespace Swim.Benchmarks.Cluster;

/// <summary>What a phase has cost each member. The bytes include the headers of IP, TCP and UDP.</summary>
/// <param name="Seconds">The time from the phase's last command until all members agreed; null if they did not in two minutes.</param>
internal sealed record PhaseCost(double? Seconds, double BytesPerSecond, double MillisecondsPerSecond);

/// <summary>Many members of one system in one child process, which is alone on the loopback interface.</summary>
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

    public Task StartAsync()
    {
        _ports.Add(FirstPort + _started++);
        return AskAsync("start", _ports[^1]);
    }

    /// <summary>Ends the oldest members that are not seeds, with one command.</summary>
    /// <param name="verb"><c>leave</c> or <c>crash</c>.</param>
    /// <param name="count">How many members end.</param>
    public Task EndOldestAsync(string verb, int count) =>
        AskAsync(verb, [.. Enumerable.Range(0, count).Select(_ => TakePort(Seeds))]);

    public Task LeaveYoungestAsync() => AskAsync("leave", TakePort(_ports.Count - 1));

    /// <exception cref="BenchmarkException">The process has ended.</exception>
    public async Task<long> AskAsync(string verb, params int[] ports)
    {
        _commandedAt = Stopwatch.GetTimestamp();
        await _process.TypeAsync($"{verb} {string.Join(' ', ports)}");
        return long.TryParse(await _process.ReadLineAsync(), CultureInfo.InvariantCulture, out var answer)
            ? answer
            : throw new BenchmarkException($"The members have ended at the command {verb}.");
    }

    /// <summary>Runs an action, repeats the question to the process until the answer is 0 members, and returns the cost of that phase.</summary>
    public async Task<PhaseCost> MeasureAsync(Func<Task> act, string question = "incomplete")
    {
        var whole = Stopwatch.StartNew();
        var bytes = BytesSent;
        var processor = Read(process => process.TotalProcessorTime);
        await act();

        // Members agree while the process still carries out a command, so the time counts from before its answer.
        var since = _commandedAt;
        var waiting = Stopwatch.StartNew();

        while (await AskAsync(question) > 0 && waiting.Elapsed < Limit)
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

    private int TakePort(int index)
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
