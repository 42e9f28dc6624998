namespace Swim.FaultSimulation;

/// <summary>Partitions in which a lease can begin on both sides. Only <see cref="Scenario.OfFounding"/> has them.</summary>
internal static class FoundingFaults
{
    public static readonly FaultKind Halves = new(
        "partition into halves",
        Harm.Silence,
        [45, 90],
        SplitInHalf,
        Weight: 12
    );
    public static readonly FaultKind NewPool = new(
        "new machines that cannot reach the old ones",
        Harm.Silence,
        [25, 45, 90],
        AddPool,
        Weight: 6
    );
    public static readonly FaultKind RestartApart = new(
        "partition with a restart",
        Harm.Silence | Harm.Replacement,
        [45, 90],
        SplitAndRestart,
        Weight: 6
    );
    public static readonly FaultKind DeploymentApart = new(
        "deployment that misses an instance that is cut off",
        Harm.Silence | Harm.Replacement,
        [90],
        DeployWithout,
        Weight: 4
    );

    public static readonly FaultKind[] All = [Halves, NewPool, RestartApart, DeploymentApart];

    private static void SplitInHalf(InjectedFault fault)
    {
        var side = Enumerable
            .Range(0, fault.Fleet.Serving.Count / 2)
            .Select(_ => fault.Hit().Machine)
            .ToList();
        LinkFaults.Cut(fault, (from, to) => side.Contains(from) != side.Contains(to));
    }

    /// <summary>
    /// Starts new instances that are cut off from the old machines. In a third of these faults the name server drops the old machines, as it does
    /// with pods that are not ready.
    /// </summary>
    private static void AddPool(InjectedFault fault)
    {
        var old = fault.Cluster.Machines.ToList();
        LinkFaults.Cut(fault, (from, to) => old.Contains(from) != old.Contains(to));

        if (fault.Random.Next(3) == 0)
        {
            fault.Tell("the seeds name only the new machines");
            fault.HidesSeeds = true;
            fault.Keep(() => fault.Fleet.HideFromSeeds(old));
        }

        for (var count = fault.Random.Next(1, 4); count > 0; count--)
        {
            fault.Cluster.After(3 * fault.Random.NextDouble(), () => fault.Fleet.Add());
        }
    }

    private static void SplitAndRestart(InjectedFault fault)
    {
        var side = fault.HitSide();
        var old = fault.Victims[0];
        LinkFaults.Cut(fault, (from, to) => side.Contains(from) != side.Contains(to));
        fault.Cluster.After(fault.Random.Draw([1, 20]), Restart);

        void Restart()
        {
            if (old.IsServing)
            {
                old.Kill();
                fault.Fleet.Restart(old.Machine);
            }
        }
    }

    /// <summary>
    /// Deploys while one instance is cut off. In the end an operator removes the replaced processes at that instance, because they have really ended.
    /// </summary>
    private static void DeployWithout(InjectedFault fault)
    {
        var missed = fault.Hit();
        var old = fault.Fleet.Serving.FindAll(one => one != missed);
        LinkFaults.Cut(fault, (from, to) => from == missed.Machine || to == missed.Machine);

        foreach (var (index, process) in old.Index())
        {
            fault.Cluster.After(15 + (5 * index), () => fault.Fleet.Add());
            fault.Cluster.After(18 + (5 * index), () => StopIfServing(process));
        }

        fault.Cluster.After(60, Remove);

        void StopIfServing(VirtualProcess process)
        {
            if (process.IsServing)
            {
                fault.Fleet.Stop(process, finishSeconds: 0);
            }
        }

        void Remove()
        {
            if (!missed.IsServing)
            {
                return;
            }

            fault.Tell($"an operator removes the replaced processes at {missed}");
            var snapshot = missed.Member.Snapshot;
            old.FindAll(one => !one.IsRunning && snapshot.StandingOf(one.Identity) == Standing.Silent)
                .ForEach(one => missed.Machine.Remove(one.Identity));
        }
    }
}
