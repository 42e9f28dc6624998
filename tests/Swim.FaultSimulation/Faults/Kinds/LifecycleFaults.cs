namespace Swim.FaultSimulation;

/// <summary>Starts and stops that come in numbers, or close together. Only <see cref="Scenario.OfLifecycle"/> has them.</summary>
internal static class LifecycleFaults
{
    public static readonly FaultKind MassScaleIn = new(
        "scaling out, and then in at once",
        Harm.Replacement,
        [1.5, 8],
        GrowAndShrink,
        Weight: 4
    );
    public static readonly FaultKind OneReplica = new(
        "deployment of one replica",
        Harm.Replacement,
        [4, 25],
        DeployOneReplica,
        Weight: 6
    );
    public static readonly FaultKind StopDuringStart = new(
        "stop during the start",
        Harm.Replacement,
        Durations.Moment,
        StopEarly,
        Weight: 6
    );
    public static readonly FaultKind CrashDuringStop = new(
        "crash during a stop",
        Harm.Crash,
        Durations.Short,
        StopAndCrash,
        Weight: 10
    );
    public static readonly FaultKind Rejoin = new(
        "leave and rejoin",
        Harm.Replacement,
        Durations.Short,
        LeaveAndRejoin,
        Weight: 4
    )
    {
        NeedsTwo = true,
    };

    /// <summary>The kinds that happen on an ordinary day, which has no crash and no network fault.</summary>
    public static IEnumerable<FaultKind> Ordinary =>
        [
            .. ProcessFaults.All.Where(kind => kind.Harm == Harm.Replacement),
            MassScaleIn,
            OneReplica,
            StopDuringStart,
            Rejoin,
        ];

    private static void GrowAndShrink(InjectedFault fault)
    {
        // A leaving member asks 16 others first, so the cluster grows to sizes below and above 16.
        for (var count = fault.Random.Draw([8, 12, 24]) - fault.Fleet.Serving.Count; count > 0; count--)
        {
            fault.Cluster.After(fault.Random.Draw([0, 1]) * fault.Random.NextDouble(), () =>
                fault.Fleet.Add()
            );
        }

        fault.AtEnd(() => ShrinkTo(fault, fault.Random.Next(1, 4)));
    }

    private static void ShrinkTo(InjectedFault fault, int size)
    {
        var all = fault.Fleet.Serving.ToArray();
        var spread = fault.Random.Draw([0, 0.02, 0.3]);
        fault.Random.Shuffle(all);

        foreach (var process in all.Skip(size))
        {
            fault.Cluster.After(spread * fault.Random.NextDouble(), () =>
                ProcessFaults.StopInOrder(fault, process)
            );
        }
    }

    /// <summary>The fleet stops each old instance at the moment at which its replacement is ready.</summary>
    private static void DeployOneReplica(InjectedFault fault)
    {
        ShrinkTo(fault, 1);

        foreach (var round in Enumerable.Range(1, 3))
        {
            fault.Cluster.After(round * fault.Seconds / 3, Replace);
        }

        void Replace()
        {
            var old = fault.Fleet.Serving;
            fault.Fleet.Add();
            old.ForEach(process => ProcessFaults.StopInOrder(fault, process));
        }
    }

    private static void StopEarly(InjectedFault fault)
    {
        var process = fault.Fleet.Add();
        fault.Cluster.After(0.04 * fault.Random.NextDouble(), () =>
            ProcessFaults.StopInOrder(fault, process)
        );
    }

    /// <summary>The crash hits the instance that stops, or one that may be its successor.</summary>
    private static void StopAndCrash(InjectedFault fault)
    {
        var stopping = fault.Hit();
        var victim = fault.Fleet.Serving.Count > 2 && fault.Random.Next(2) == 0 ? fault.Hit() : stopping;
        ProcessFaults.StopInOrder(fault, stopping);
        fault.Cluster.After(0.04 * fault.Random.NextDouble(), victim.Kill);
        fault.Until = fault.From + 0.04;
        fault.AtEnd(() => fault.Fleet.Unlist(victim.Machine));
        fault.AtEnd(() => fault.Fleet.Add());
    }

    private static void LeaveAndRejoin(InjectedFault fault)
    {
        var process = fault.Hit();

        if (fault.Fleet.CanDoWithout(process))
        {
            process.Leave();
            fault.AtEnd(process.Rejoin);
        }
    }
}
