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

    /// <summary>Each time is the median and the range of its rounds. The costs are the means of the members.</summary>
    public object ToRow(bool isJson) =>
        new
        {
            system = Name,
            idleMsPerSecond = Math.Round(_usages.Average(usage => usage.MillisecondsPerSecond), 1),
            residentMegabytes = Math.Round(_usages.Average(usage => usage.ResidentMegabytes)),
            idleBytesPerSecond = Math.Round(_bytesPerSecond),
            falseRemovals = _falseRemovals,
            joinedAfterSeconds = CellOf(_joined, isJson),
            doubtedAfterSeconds = CellOf(system.ReportsDoubts ? _doubted : [], isJson),
            removedAfterSeconds = CellOf(_removed, isJson),
            mostRemovedAfterSeconds = CellOf(_mostRemoved, isJson),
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
            await SecondsUntilAllAsync(member => member.Trusted, Members.Count, Stopwatch.GetTimestamp());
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
            var killedAt = Stopwatch.GetTimestamp();
            await this[last].KillAsync(withChildren: false);
            Remove(last);
            _doubted.Add(await SecondsUntilAllAsync(member => member.Trusted, last, killedAt));
            _removed.Add(await SecondsUntilAllAsync(member => member.Listed, last, killedAt));

            var startedAt = Stopwatch.GetTimestamp();
            StartMember(last);
            _joined.Add(await SecondsUntilAllAsync(member => member.Trusted, last + 1, startedAt));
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
            var killedAt = Stopwatch.GetTimestamp();
            await Task.WhenAll(places.Select(place => this[place].KillAsync(withChildren: false)));
            places.ForEach(place => Remove(place));
            _mostRemoved.Add(await SecondsUntilAllAsync(member => member.Listed, survivors, killedAt));

            places.ForEach(place => StartMember(place));
            await SecondsUntilAllAsync(member => member.Trusted, size, Stopwatch.GetTimestamp());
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

    private static object? CellOf(List<double> seconds, bool isJson) =>
        isJson ? Spread.Of(seconds) : Spread.Of(seconds)?.ToString();

    /// <summary>Waits until a count has this value at all members. The time is that of the last member's line, so the polling adds nothing.</summary>
    private async Task<double> SecondsUntilAllAsync(Func<PeerProcess, PeerCount> count, int value, long since)
    {
        while (true)
        {
            var counts = Members.Select(count).ToList();

            if (counts.TrueForAll(one => one.Value == value))
            {
                return Stopwatch.GetElapsedTime(since, counts.Max(one => one.Since)).TotalSeconds;
            }

            if (Stopwatch.GetElapsedTime(since) > Deadline.Longest || Members.Any(member => member.HasExited))
            {
                throw new BenchmarkException($"The members of {Name} do not agree, or one has ended.");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20));
        }
    }
}
