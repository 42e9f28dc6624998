using System.Diagnostics;
using Swim.TestKit;

namespace Swim.Benchmarks.Peers;

/// <summary>The processes of one system: what they cost when idle, how soon they agree on a change, and how they bear the loss of packets.</summary>
/// <param name="system">The system.</param>
/// <param name="redisPort">The port of Redis, for a system that uses it.</param>
internal sealed class PeerCluster(PeerSystem system, int? redisPort = null) : ProcessCluster<PeerProcess>
{
    private const int Rounds = 5;

    private static readonly TimeSpan CalmTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LossTime = TimeSpan.FromSeconds(60);

    private readonly List<double> _doubted = [];
    private readonly List<double> _removed = [];
    private readonly List<double> _mostRemoved = [];
    private readonly List<double> _joined = [];
    private IdleUsage[] _usages = [];
    private double _bytesPerSecond;
    private int _falseRemovals;

    public string Name => system.Name;

    /// <summary>Each time is the list of its rounds. The costs are the means of the members.</summary>
    public object Row =>
        new
        {
            system = Name,
            idleMsPerSecond = Math.Round(_usages.Average(usage => usage.MillisecondsPerSecond), 1),
            residentMegabytes = Math.Round(_usages.Average(usage => usage.ResidentMegabytes)),
            idleBytesPerSecond = Math.Round(_bytesPerSecond),
            falseRemovals = _falseRemovals,
            joinedAfterSeconds = _joined,
            doubtedAfterSeconds = system.ReportsDoubts ? _doubted : [],
            removedAfterSeconds = _removed,
            mostRemovedAfterSeconds = _mostRemoved,
        };

    /// <summary>Starts a member on a new port, so that a replacement is a new member in every system.</summary>
    public void StartMember(int? place = null) =>
        Add(
            new PeerProcess(
                system,
                system.FirstPort + Started.Count,
                system.UsesRedis ? redisPort!.Value : system.FirstPort
            ),
            place
        );

    public async Task StartAsync(int size)
    {
        while (Members.Count < size)
        {
            StartMember();
            await SecondsUntilAllAsync(member => member.Trusted == Members.Count, Stopwatch.StartNew());
        }
    }

    public async Task MeasureIdleAsync()
    {
        await Task.Delay(IdleUsage.WarmUpTime);
        var before = await PrivateNetwork.BytesOfAsync(system);
        _usages = await Task.WhenAll(Members.Select(IdleUsage.MeasureAsync));
        var sent = await PrivateNetwork.BytesOfAsync(system) - before;
        _bytesPerSecond = sent / IdleUsage.Duration.TotalSeconds / Members.Count;
    }

    /// <summary>Kills the newest member and starts another, several times.</summary>
    public async Task MeasureChangesAsync()
    {
        var last = Members.Count - 1;

        for (var round = 0; round < Rounds; round++)
        {
            var clock = Stopwatch.StartNew();
            await this[last].KillAsync(withChildren: false);
            Remove(last);
            _doubted.Add(await SecondsUntilAllAsync(member => member.Trusted == last, clock));
            _removed.Add(await SecondsUntilAllAsync(member => member.Listed == last, clock));

            clock.Restart();
            StartMember(last);
            _joined.Add(await SecondsUntilAllAsync(member => member.Trusted == last + 1, clock));
            await Task.Delay(CalmTime);
        }
    }

    /// <summary>Kills three fifths of the members at once and starts others, several times.</summary>
    public async Task MeasureMassCrashesAsync()
    {
        var size = Members.Count;
        var survivors = size - (size * 3 / 5);

        for (var round = 0; round < Rounds && system.OutlivesMajority; round++)
        {
            var places = Places.Keys.Order().Skip(survivors).ToList();
            var clock = Stopwatch.StartNew();
            await Task.WhenAll(places.Select(place => this[place].KillAsync(withChildren: false)));
            places.ForEach(place => Remove(place));
            _mostRemoved.Add(await SecondsUntilAllAsync(member => member.Listed == survivors, clock));

            places.ForEach(place => StartMember(place));
            await SecondsUntilAllAsync(member => member.Trusted == size, Stopwatch.StartNew());
            await Task.Delay(CalmTime);
        }
    }

    /// <summary>
    /// Drops a share of the packets, and counts the false removals. No member ends meanwhile, so each removal is false. A removal counts once at each
    /// member that makes it.
    /// </summary>
    public async Task MeasureLossAsync(int percent)
    {
        var before = Members.Sum(member => member.Removals);
        await PrivateNetwork.DropAsync(system, percent);
        await Task.Delay(LossTime);
        _falseRemovals = Members.Sum(member => member.Removals) - before;
    }

    private async Task<double> SecondsUntilAllAsync(Func<PeerProcess, bool> holds, Stopwatch clock)
    {
        while (!Members.All(holds))
        {
            if (clock.Elapsed > Deadline.Longest || Members.Any(member => member.HasExited))
            {
                throw new BenchmarkException($"The members of {Name} do not agree, or one has ended.");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20));
        }

        return Math.Round(clock.Elapsed.TotalSeconds, 1);
    }
}
