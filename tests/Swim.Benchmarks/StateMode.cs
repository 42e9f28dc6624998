using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Net;
using Swim.Host;

namespace Swim.Benchmarks;

/// <summary>
/// Eight real members in this process write small values beside keys that never change. Their traffic should follow the writes, and not the
/// size of the state. The members count the bytes themselves, so the headers of IP, TCP and UDP and other programs' packets are not included.
/// </summary>
internal sealed class StateMode : IAsyncDisposable
{
    public const string Name = "state";

    private const int Members = 8;
    private const int ValueBytes = 1000;
    private const int ChangingKeys = 100;
    private const int KeysBeforeStop = 160;

    private static readonly int[] SettledKeys = [0, 3000, 30_000];
    private static readonly TimeSpan WritePeriod = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(3);

    private readonly List<SwimNode> _nodes = [];
    private readonly MeterListener _listener = new();
    private long _streamBytes;

    // Listens to the metrics, because the statistics of a member count only its datagrams.
    private StateMode()
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name == "swim.streams.bytes")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>(
            (_, bytes, tags, _) =>
            {
                foreach (var tag in tags)
                {
                    Interlocked.Add(ref _streamBytes, tag.Value is "transmit" ? bytes : 0);
                }
            }
        );
        _listener.Start();
    }

    private long SentBytes =>
        Interlocked.Read(ref _streamBytes) + _nodes.Sum(node => node.Statistics.BytesSent);

    public static async Task<int> RunAsync(TimeSpan duration, bool isJson)
    {
        var report = new Report(isJson);
        double? firstRate = null;

        foreach (var settledKeys in SettledKeys)
        {
            await using var mode = new StateMode();
            await Console.Error.WriteLineAsync($"starting {Members} members with {settledKeys} keys");
            var joinMilliseconds = await mode.FormAsync(settledKeys);

            if (!mode._nodes.TrueForAll(node => CountSettled(node) == settledKeys))
            {
                await Console.Error.WriteLineAsync($"A member has joined without all {settledKeys} keys.");
                return 1;
            }

            await Console.Error.WriteLineAsync($"writing for {duration.TotalSeconds} s");
            var rate = await mode.MeasureWritesAsync(duration);
            firstRate ??= rate;
            report.Add(
                new
                {
                    settledKeys,
                    clusterBytesPerSecond = Math.Round(rate),
                    ratioToFirstRow = Math.Round(rate / firstRate.Value, 2),
                    medianJoinMilliseconds = Math.Round(Report.Quantile(joinMilliseconds, 0.5) ?? 0),
                    clusterBytesDuringStop = await mode.MeasureStopAsync(),
                }
            );
        }

        return 0;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            await node.DisposeAsync();
        }

        _listener.Dispose();
    }

    private static int CountSettled(SwimNode node) =>
        node.Snapshot.States.Count(state => state.Key.StartsWith("settled/", StringComparison.Ordinal));

    private static async Task FillAsync(SwimNode node, string prefix, int keys)
    {
        for (var number = 0; number < keys; number++)
        {
            await node.SetStateAsync($"{prefix}/{number}", new byte[ValueBytes]);
        }
    }

    private async Task<SwimNode> JoinAsync()
    {
        var node = SwimNode.Start(
            new SwimNodeOptions
            {
                BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
                Seeds = [.. _nodes.TakeLast(1).Select(seed => SeedAddress.Parse($"{seed.LocalEndPoint}"))],
            }
        );
        _nodes.Add(node);
        await node.WaitWhileJoiningAsync();
        return node;
    }

    /// <summary>Returns the milliseconds of each join.</summary>
    private async Task<double[]> FormAsync(int settledKeys)
    {
        var founder = await JoinAsync();
        await FillAsync(founder, "settled", settledKeys);
        var milliseconds = new double[Members];

        for (var index = 0; index < Members; index++)
        {
            var watch = Stopwatch.StartNew();
            await JoinAsync();
            milliseconds[index] = watch.Elapsed.TotalMilliseconds;

            // The writer of the keys would gossip them for minutes, so it stops once another member has them.
            if (index == 0)
            {
                await founder.DisposeAsync();
                _nodes.Remove(founder);
            }
        }

        return milliseconds;
    }

    /// <summary>Returns the bytes that all members together send in a second.</summary>
    private async Task<double> MeasureWritesAsync(TimeSpan duration)
    {
        await Task.Delay(SettleTime);
        using var timer = new PeriodicTimer(WritePeriod);
        var before = SentBytes;
        var watch = Stopwatch.StartNew();

        for (var count = 0; watch.Elapsed < duration; count++)
        {
            await _nodes[count % Members].SetStateAsync($"changing/{count % ChangingKeys}", $"{count}");
            await timer.WaitForNextTickAsync();
        }

        return (SentBytes - before) / watch.Elapsed.TotalSeconds;
    }

    /// <summary>Returns the bytes that all members together send while one writes 160 KB of new values and stops.</summary>
    private async Task<long> MeasureStopAsync()
    {
        await Task.Delay(SettleTime);
        var before = SentBytes;
        await FillAsync(_nodes[^1], "last", KeysBeforeStop);
        await _nodes[^1].DisposeAsync();
        return SentBytes - before;
    }
}
