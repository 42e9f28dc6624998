namespace Swim.FaultSimulation;

/// <summary>Shortages of threads, descriptors and disk space, wrong clocks, and a name server that fails.</summary>
internal static class MachineFaults
{
    public static readonly FaultKind StarvedPool = new(
        "starved thread pool",
        Harm.Starvation,
        [1.5, 8, 15, 25, 45],
        Starve,
        Weight: 5
    );
    public static readonly FaultKind NoThreads = new(
        "no free thread",
        Harm.Starvation | Harm.ThreadShortage,
        Durations.Short,
        ExhaustThreads
    );
    public static readonly FaultKind NoDescriptors = new(
        "no free file descriptor",
        Harm.BrokenTcp | Harm.HiddenEnd | Harm.Disk | Harm.DatabaseOutage,
        Durations.Long,
        ExhaustDescriptors
    );
    public static readonly FaultKind FullDisk = new(
        "full disk",
        Harm.Disk,
        Durations.Long,
        FillDisk,
        Weight: 1
    );
    public static readonly FaultKind SlowDisk = new(
        "slow disk",
        Harm.Disk,
        Durations.Long,
        SlowDownDisk,
        Weight: 1
    );
    public static readonly FaultKind WrongClock = new(
        "wrong clock",
        Harm.WrongClock,
        Durations.Long,
        MoveClock,
        Weight: 3
    );
    public static readonly FaultKind NoNames = new(
        "failing name server",
        Harm.None,
        Durations.Short,
        FailNames
    );

    /// <summary>A clock that is 300 days ahead. Only <see cref="Scenario.WithClockFarAhead"/> uses this kind.</summary>
    public static readonly FaultKind ClockFarAhead = new(
        "clock that is 300 days ahead",
        Harm.WrongClock | Harm.WrongDay,
        [3, 10, 20],
        fault => MoveClock(fault, fault.Hit().Machine, TimeSpan.FromDays(300))
    );

    public static readonly FaultKind[] All =
    [
        StarvedPool,
        NoThreads,
        NoDescriptors,
        FullDisk,
        SlowDisk,
        WrongClock,
        NoNames,
    ];

    private static void Starve(InjectedFault fault)
    {
        var scheduler = fault.Hit().Scheduler;
        scheduler.IsPoolStarved = true;
        fault.AtEnd(() => scheduler.IsPoolStarved = false);
    }

    private static void ExhaustThreads(InjectedFault fault)
    {
        var scheduler = fault.Hit().Scheduler;
        scheduler.LacksThreads = true;
        fault.AtEnd(() => scheduler.LacksThreads = false);
    }

    private static void ExhaustDescriptors(InjectedFault fault)
    {
        var process = fault.Hit();
        fault.Keep(() => process.LacksDescriptors = true);
    }

    private static void FillDisk(InjectedFault fault)
    {
        var machine = fault.Hit().Machine;
        fault.Keep(() => machine.IsDiskFull = true);
    }

    private static void SlowDownDisk(InjectedFault fault)
    {
        var machine = fault.Hit().Machine;
        var seconds = fault.Random.Next(1, 6);
        fault.Keep(() => machine.DiskSeconds = seconds);
    }

    private static void MoveClock(InjectedFault fault)
    {
        var machine = fault.Hit().Machine;
        var error = TimeSpan.FromSeconds(fault.Random.Draw([3, 60, 100_000]) * fault.Random.Draw([-1, 1]));
        fault.Tell($"it is off by {error.TotalSeconds} s");
        fault.Harm |= error.Duration().TotalHours > 1 ? Harm.WrongDay : Harm.None;
        MoveClock(fault, machine, error);
    }

    private static void MoveClock(InjectedFault fault, VirtualMachine machine, TimeSpan error)
    {
        machine.ClockError += error;
        fault.AtEnd(() => machine.ClockError -= error);
    }

    /// <summary>Makes the name server fail. That harms only an instance that has not joined yet, which cannot find the others meanwhile.</summary>
    private static void FailNames(InjectedFault fault)
    {
        var seconds = fault.Random.Next(6);
        fault.Keep(() =>
        {
            fault.Cluster.Names.Clear();
            fault.Cluster.LookupSeconds = seconds;
        });

        if (fault.Fleet.Running.Exists(one => one.Context.View.IsSeeking))
        {
            Isolate();
        }

        fault.Fleet.Starting += Isolate;
        fault.AtEnd(() => fault.Fleet.Starting -= Isolate);

        void Isolate() => fault.Harm = Harm.Silence;
    }
}
