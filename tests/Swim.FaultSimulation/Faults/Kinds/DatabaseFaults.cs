namespace Swim.FaultSimulation;

/// <summary>Faults of the database that is the witness.</summary>
internal static class DatabaseFaults
{
    public static readonly FaultKind Down = new(
        "database down",
        Harm.DatabaseOutage,
        Durations.Long,
        Stop,
        Weight: 10
    );
    public static readonly FaultKind Slow = new(
        "slow database",
        Harm.DatabaseOutage,
        Durations.Long,
        SlowDown,
        Weight: 3
    );
    public static readonly FaultKind Unreached = new(
        "database out of reach",
        Harm.DatabaseOutage,
        Durations.Long,
        CutOff,
        Weight: 4
    );
    public static readonly FaultKind NoConnections = new(
        "database out of connections",
        Harm.DatabaseOutage,
        Durations.Long,
        Exhaust
    );
    public static readonly FaultKind Failover = new("database failover", Harm.None, Durations.Moment, fault =>
        Of(fault).FailOver(lostSeconds: 0.9)
    );
    public static readonly FaultKind Restored = new(
        "database restored from a backup",
        Harm.DatabaseLoss,
        Durations.Long,
        Restore
    );
    public static readonly FaultKind Emptied = new(
        "database emptied",
        Harm.DatabaseLoss,
        Durations.Moment,
        fault => Of(fault).DropRows(),
        Weight: 1
    );

    public static readonly FaultKind[] All =
    [
        Down,
        Slow,
        Unreached,
        NoConnections,
        Failover,
        Restored,
        Emptied,
    ];

    private static VirtualDatabase Of(InjectedFault fault) => fault.Cluster.Database!;

    private static void Stop(InjectedFault fault) => fault.Keep(() => Of(fault).IsDown = true);

    private static void SlowDown(InjectedFault fault)
    {
        var seconds = fault.Random.Draw([1, 2, 10]);
        fault.Tell($"a statement and its reply each take up to {seconds} s");
        fault.Keep(() => Of(fault).Seconds = seconds);
    }

    private static void CutOff(InjectedFault fault)
    {
        var side = fault.HitSide();
        fault.Keep(() => Of(fault).Unreached.UnionWith(side));
    }

    private static void Exhaust(InjectedFault fault) => fault.Keep(() => Of(fault).IsOutOfConnections = true);

    /// <summary>Makes a backup when the fault begins, and restores the backup when the fault ends.</summary>
    private static void Restore(InjectedFault fault) => fault.AtEnd(Of(fault).BackUp());
}
