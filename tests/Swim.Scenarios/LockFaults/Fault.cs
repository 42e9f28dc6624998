namespace Swim.Scenarios.LockFaults;

/// <summary>Something that happens to a cluster whose machine 0 holds all locks. No operator acts.</summary>
/// <param name="PlayAsync">Causes the fault, and completes when its effects have been watched for long enough.</param>
internal sealed record Fault(string Name, string Description, Func<Cluster, Task> PlayAsync)
{
    // How long a fault is watched. That is longer than any allowed pause, so a pause that does not end is a violation.
    private const int WatchSeconds = 60;
    private const int PartitionSeconds = 180;

    public static Fault[] All { get; } =
    [
        new("lost", "the holder's machine is lost", cluster => LoseAsync(cluster, [0])),
        new("lost-two", "the holder's machine and another are lost", cluster => LoseAsync(cluster, [0, 1]))
        {
            Sizes = [3],
        },
        new("crash", "all instances but one crash, including the holder", CrashAsync),
        new("partition", "the holder is cut off from the other instances for three minutes", cluster =>
            CutOffAsync(cluster, cluster.Others, PartitionSeconds)
        ),
        new(
            "isolation",
            "the holder is cut off from the other instances and the database for three minutes",
            cluster => CutOffAsync(cluster, [.. cluster.Others, cluster.DatabaseMachine], PartitionSeconds)
        ),
        new("newcomers", "new instances replace the others behind a partition", ReplaceBehindPartitionAsync),
        new("db-cut", "the holder is cut off from the database for 90 s", cluster =>
            CutOffAsync(cluster, [cluster.DatabaseMachine], 90)
        ),
        new("db-restart", "the database crashes, and starts again after a minute", RestartDatabaseAsync),
        new("behind", "all instances restart with clocks a day behind", cluster =>
            RestartAsync(cluster, "-1d")
        ),
        new("ahead", "all instances restart with clocks a day ahead", cluster =>
            RestartAsync(cluster, "+1d")
        ),
        new("pause", "the holder's process is paused for a minute", PauseAsync) { MayOverlap = true },
        new("session", "the holder's sessions end unnoticed, beside a second cluster", EndSessionsAsync)
        {
            MayOverlap = true,
            CausesStaleWrites = true,
        },
    ];

    public int[] Sizes { get; private init; } = [2, 3];

    /// <summary>Whether the holder cannot notice in time that it has lost a lock.</summary>
    public bool MayOverlap { get; private init; }

    /// <summary>Whether the leader must try a stale write, because the trial would otherwise not test the fence.</summary>
    public bool CausesStaleWrites { get; private init; }

    private static Task PassAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds));

    private static async Task LoseAsync(Cluster cluster, int[] machines)
    {
        await cluster.Network.UnplugAsync(machines);
        await cluster.KillAsync(machines);
        await PassAsync(WatchSeconds);
    }

    private static async Task CrashAsync(Cluster cluster)
    {
        await cluster.KillAsync([0, .. cluster.Others[1..]]);
        await PassAsync(WatchSeconds);
    }

    private static async Task CutOffAsync(Cluster cluster, int[] machines, int seconds)
    {
        await cluster.Network.SplitAsync([0], machines);
        await PassAsync(seconds);
        await cluster.Network.HealAsync();
        await PassAsync(WatchSeconds);
    }

    private static async Task ReplaceBehindPartitionAsync(Cluster cluster)
    {
        await cluster.Network.SplitAsync([0], cluster.Others);
        await cluster.KillAsync(cluster.Others);

        // Without AloneAfter, a single newcomer would wait for its silent seed, and the lock would not be tested.
        var newcomers = Array.ConvertAll(cluster.Others, machine =>
            cluster.Start(machine, clockOffset: null, "--Swim:AloneAfter=5s")
        );

        // Only the holder of a second lease asks the database for the lock.
        await Cluster.UntilAsync(
            () => newcomers.Any(one => one.Count($"the lock {Ledger.Leader}") > 0),
            "the new instances begin a second lease"
        );
        await PassAsync(WatchSeconds);
        await cluster.Network.HealAsync();
        await PassAsync(WatchSeconds);
    }

    private static async Task RestartDatabaseAsync(Cluster cluster)
    {
        await cluster.Database.StopAsync();
        await PassAsync(WatchSeconds);
        await cluster.Database.StartAgainAsync();
        cluster.PauseCountsFrom = Instance.Now;
        await PassAsync(WatchSeconds);
    }

    private static async Task RestartAsync(Cluster cluster, string clockOffset)
    {
        await cluster.RestartAsync(clockOffset);
        await PassAsync(WatchSeconds);
    }

    private static async Task PauseAsync(Cluster cluster)
    {
        await cluster[0].PauseAsync(PassAsync(WatchSeconds));
        await PassAsync(WatchSeconds);
    }

    /// <summary>A proxy or a failover of the database can end a session without telling its client.</summary>
    private static async Task EndSessionsAsync(Cluster cluster)
    {
        var rival = cluster.Start(cluster.SpareMachine);
        await Cluster.UntilAsync(
            () => rival.Count($"Another process holds the lock {Ledger.Leader}") > 0,
            "the second cluster asks for the lock"
        );

        // The rival asks again after 10 s. The holder then still writes, because it needs at least 6 s to notice the loss.
        await PassAsync(8);
        var ports = await cluster.Ledger.PortsOfLocksAsync(Network.AddressOf(0));
        await cluster.Network.DropToPortsAsync(cluster.DatabaseMachine, 0, ports);
        await cluster.Ledger.EndSessionsAsync(ports);
        await PassAsync(WatchSeconds);
    }
}
