using System.Diagnostics;

namespace Swim.Host.Tests.Simulated;

/// <summary>What a change of a <see cref="LargeFleet"/> has cost.</summary>
/// <param name="Seconds">The virtual time from its beginning until all members agreed.</param>
/// <param name="MedianKilobytes">What the median member has sent until the gossip ended.</param>
/// <param name="BusiestKilobytes">What the busiest member has sent in that time.</param>
/// <param name="FalseDowns">How often a member has declared a running one Down that it could reach.</param>
/// <param name="FailedStops">How often a member has taken a graceful stop for a failure.</param>
internal sealed record FleetChange(
    string Name,
    int Members,
    double Seconds,
    long MedianKilobytes,
    long BusiestKilobytes,
    int FalseDowns,
    int FailedStops,
    int RealSeconds
);

/// <summary>Many whole members in the virtual cluster, each with a name, five tags and the cluster's key, and with three seeds.</summary>
internal sealed class LargeFleet
{
    private const int Seeds = 3;

    // A member that only probes sends about 300 bytes a second.
    private const int QuietBytesPerSecond = 1000;

    private readonly Dictionary<NodeIdentity, VirtualProcess> _processes = [];
    private SwimNodeOptions _options;
    private HashSet<VirtualMachine> _apart = [];
    private int _falseDowns;
    private int _failedStops;

    public LargeFleet(int randomSeed)
    {
        Cluster = new(randomSeed) { KeepsHistory = false };
        var seeds = Enumerable.Range(1, Seeds).Select(number => SeedAddress.Parse($"10.0.0.{number}:7946"));
        _options = Defaults with
        {
            Seeds = [.. seeds],
            Keys = [Cluster.DrawKey()],
            QueryHandlers = new Dictionary<string, QueryHandler> { ["load"] = (_, _) => new(new byte[20]) },
        };
    }

    public VirtualCluster Cluster { get; }

    /// <summary>The machines whose members run and are not stopping, the oldest first.</summary>
    public List<VirtualMachine> Serving { get; } = [];

    /// <summary>Whether each member holds exactly the others to be active, and has their tags.</summary>
    public bool IsComplete =>
        Serving.TrueForAll(one => one.Member.Snapshot.Members.Count == Serving.Count - 1)
        && Serving.TrueForAll(one => KnowsAll(one.Member.Snapshot));

    /// <summary>Starts <paramref name="count"/> members at even intervals within <paramref name="seconds"/>.</summary>
    public void Start(int count, double seconds)
    {
        for (var started = 0; started < count; started++)
        {
            StartOne();
            Cluster.Run(seconds / count);
        }
    }

    /// <summary>Chooses members at random, except the seeds, and takes them out of <see cref="Serving"/>.</summary>
    public List<VirtualMachine> Take(int count)
    {
        var taken = Draw(count);
        Serving.RemoveAll(taken.ToHashSet().Contains);
        return taken;
    }

    /// <summary>Cuts random members off from the others for a time. Until the next change, a Down across the cut does not count as a false Down.</summary>
    public void Split(int count, double seconds)
    {
        _apart = [.. Draw(count)];
        Cluster.Split([.. _apart]);
        Cluster.Run(seconds);
        Cluster.Network.Heal();
    }

    /// <summary>Begins a rotation, and configures later members with its key.</summary>
    public SwimKey Rotate()
    {
        var key = Serving[^1].Rotate();
        _options = _options with { Keys = [key] };
        return key;
    }

    /// <summary>Makes a change, and runs until something holds and the gossip has ended.</summary>
    public FleetChange Measure(string name, Action change, Func<bool> isOver)
    {
        var real = Stopwatch.StartNew();
        var began = Cluster.Seconds;
        var before = Serving.ToDictionary(one => one, BytesOf);
        _falseDowns = 0;
        _failedStops = 0;
        change();
        Await(600, isOver, $"{name} is not over");
        var seconds = Math.Round(Cluster.Seconds - began, 1);
        Settle();
        _apart = [];
        var sent = Serving
            .Select(one => (BytesOf(one) - before.GetValueOrDefault(one)) / 1000)
            .Order()
            .ToList();
        return new(
            name,
            Serving.Count,
            seconds,
            sent[sent.Count / 2],
            sent[^1],
            _falseDowns,
            _failedStops,
            (int)real.Elapsed.TotalSeconds
        );
    }

    private static long BytesOf(VirtualMachine machine) => machine.Process.Transport.BytesSent;

    private List<VirtualMachine> Draw(int count)
    {
        var others = Serving.Skip(Seeds).ToArray();
        Cluster.Random.Shuffle(others);
        return [.. others[..count]];
    }

    private void StartOne()
    {
        var number = Cluster.Machines.Count + 1;
        Dictionary<string, string> tags = new()
        {
            ["version"] = "1",
            ["role"] = "storage",
            ["zone"] = "eu-central-1a",
            ["id"] = Cluster.Random.GetHexString(36),
            ["build"] = Cluster.Random.GetHexString(36),
        };
        var machine = Cluster.Start(_options with { Name = $"node-{number}", Tags = tags });
        machine.Process.Told = occurred => Judge(machine, occurred);
        _processes[machine.Identity] = machine.Process;
        Serving.Add(machine);
    }

    private void Judge(VirtualMachine observer, SwimEvent<NodeIdentity> occurred)
    {
        if (occurred is not { Kind: SwimEventKind.MemberDown, After.HasLeft: false })
        {
            return;
        }

        var process = _processes[occurred.Identity];

        if (process.IsStopping)
        {
            _failedStops++;
        }
        else if (process.IsRunning && _apart.Contains(observer) == _apart.Contains(process.Machine))
        {
            _falseDowns++;
        }
    }

    private bool KnowsAll(SwimSnapshot<NodeIdentity> snapshot) =>
        snapshot.Members.All(record =>
            _processes[record.Identity].IsServing && snapshot.HasMetadataOf(record.Identity)
        );

    private void Settle()
    {
        var sent = Serving.Sum(BytesOf);
        Await(1200, IsQuiet, "The gossip has not ended");

        bool IsQuiet()
        {
            Cluster.Run(2);
            var before = sent;
            sent = Serving.Sum(BytesOf);
            return sent - before < 2L * QuietBytesPerSecond * Serving.Count;
        }
    }

    /// <summary>Differs from <see cref="VirtualCluster.Within"/> by not describing thousands of machines when it fails.</summary>
    private void Await(double seconds, Func<bool> holds, string failure)
    {
        var end = Cluster.Seconds + seconds;

        while (!holds())
        {
            Assert.True(Cluster.Seconds < end, $"{failure} after {seconds} s.");
            Cluster.Run(0.1);
        }
    }
}
