using System.Diagnostics;
using Swim.TestKit;

namespace Swim.Benchmarks.Peers;

/// <summary>Five processes of one system: what they cost when idle, and how soon they agree on a crash and on a new member.</summary>
/// <param name="system">The name that Swim.Peers knows.</param>
/// <param name="seedPort">The port of the first member, or for Orleans that of Redis.</param>
internal sealed class PeerCluster(string system, int seedPort) : ProcessCluster<PeerProcess>
{
    private const int Size = 5;
    private const int Rounds = 3;

    // The runtime compiles hot code a second time, which is no cost of an idle member.
    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan CalmTime = TimeSpan.FromSeconds(10);

    private readonly List<double> _doubted = [];
    private readonly List<double> _removed = [];
    private readonly List<double> _joined = [];
    private double _idleMsPerSecond;
    private double _residentMegabytes;

    /// <summary>Each time is the list of its rounds.</summary>
    public object Row =>
        new
        {
            system,
            idleMsPerSecond = Math.Round(_idleMsPerSecond, 1),
            residentMegabytes = Math.Round(_residentMegabytes),
            joinedAfterSeconds = _joined,
            doubtedAfterSeconds = _doubted,
            removedAfterSeconds = _removed,
        };

    public void StartEmptyHost() => Add(new PeerProcess(system, 0, seedPort));

    public async Task StartAsync(bool isFirstTheSeed)
    {
        for (var size = 1; size <= Size; size++)
        {
            Add(
                new PeerProcess(
                    system,
                    size == 1 && isFirstTheSeed ? seedPort : RedisServer.FreePort(),
                    seedPort
                )
            );
            await SecondsUntilAllAsync(member => member.Trusted == size, Stopwatch.StartNew());
        }
    }

    public async Task MeasureIdleAsync()
    {
        await Task.Delay(WarmUpTime);
        var before = Members.Average(member => member.ReadUsage().ProcessorTime.TotalMilliseconds);
        await Task.Delay(IdleTime);
        var after = Members.Average(member => member.ReadUsage().ProcessorTime.TotalMilliseconds);
        _idleMsPerSecond = (after - before) / IdleTime.TotalSeconds;
        _residentMegabytes = Members.Average(member => member.ReadUsage().ResidentBytes) / 1e6;
    }

    /// <summary>Kills the newest member and starts another, several times.</summary>
    public async Task MeasureChangesAsync()
    {
        const int Last = Size - 1;

        for (var round = 0; round < Rounds; round++)
        {
            var clock = Stopwatch.StartNew();
            await this[Last].KillAsync(withChildren: false);
            Remove(Last);
            _doubted.Add(await SecondsUntilAllAsync(member => member.Trusted == Last, clock));
            _removed.Add(await SecondsUntilAllAsync(member => member.Listed == Last, clock));

            clock.Restart();
            Add(new PeerProcess(system, RedisServer.FreePort(), seedPort), Last);
            _joined.Add(await SecondsUntilAllAsync(member => member.Trusted == Size, clock));
            await Task.Delay(CalmTime);
        }
    }

    private async Task<double> SecondsUntilAllAsync(Func<PeerProcess, bool> holds, Stopwatch clock)
    {
        while (!Members.All(holds))
        {
            if (clock.Elapsed > Deadline.Longest || Members.Any(member => member.HasExited))
            {
                throw new BenchmarkException($"The members of {system} do not agree, or one has ended.");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20));
        }

        return Math.Round(clock.Elapsed.TotalSeconds, 1);
    }
}
