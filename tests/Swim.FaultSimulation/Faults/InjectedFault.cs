namespace Swim.FaultSimulation;

/// <summary>
/// A fault that has begun. The <see cref="FaultKind"/> acts on the cluster through this object, and checkers read from this object what has happened.
/// </summary>
internal sealed class InjectedFault(FaultRun run, Fault fault)
{
    // R16.8, R20.14: the time after which members that lack UDP or TCP use the other protocol.
    private const double FallbackSeconds = 7;

    public FaultKind Kind => fault.Kind;
    public double Seconds => fault.Seconds;
    public Random Random { get; } = new(fault.RandomSeed);
    public VirtualCluster Cluster => run.Cluster;
    public Fleet Fleet => run.Fleet;

    /// <summary>The harm of the fault's kind, unless the fault turns out to do more or less.</summary>
    public Harm Harm { get; set; } = fault.Kind.Harm;

    public double From { get; } = run.Cluster.Seconds;

    /// <summary>When the fault itself is over.</summary>
    public double Until { get; set; } = run.Cluster.Seconds + fault.Seconds;

    /// <summary>When the fault was over and all instances saw each other again; infinite until then.</summary>
    public double RecoveredAt { get; set; } = double.PositiveInfinity;

    /// <summary>Says whether the fault may cut the link from one machine to another; null if the fault hits all links of its victims.</summary>
    public Func<VirtualMachine, VirtualMachine, bool>? IsCut { get; set; }

    /// <summary>Whether the seeds omit the instances on the other side of this partition.</summary>
    public bool HidesSeeds { get; set; }

    /// <summary>The instances that the fault has hit; empty if the fault hits all instances alike.</summary>
    public List<VirtualProcess> Victims { get; } = [];

    /// <summary>Whether the fault hits one of two processes, or the link between them.</summary>
    public bool Hits(VirtualProcess one, VirtualProcess other) =>
        IsCut is { } isCut
            ? one.Machine != other.Machine
                && (isCut(one.Machine, other.Machine) || isCut(other.Machine, one.Machine))
        : Victims is [] ? one.Machine != other.Machine
        : Victims.Exists(victim => victim.Machine == one.Machine || victim.Machine == other.Machine);

    /// <summary>
    /// Returns until when the fault hinders two processes. A blocked protocol hinders them only until they have fallen back on the other protocol.
    /// </summary>
    public double HindersUntil(VirtualProcess one, VirtualProcess other) =>
        (Harm & (Harm.BrokenTcp | Harm.NoDatagrams)) != 0
        && (Harm & (Harm.Outage | Harm.LongPacketsLost)) == 0
            ? Math.Min(RecoveredAt, Math.Max(BlockedAt(one, other), BlockedAt(other, one)) + FallbackSeconds)
            : RecoveredAt;

    /// <summary>
    /// Returns when the fault began to block a process. The fallback from TCP begins only when the process needs a new connection. That can be much later,
    /// if it has had nothing to send to that peer, or if it lacks only descriptors and has kept its open connection.
    /// </summary>
    private double BlockedAt(VirtualProcess process, VirtualProcess peer) =>
        Math.Max(
            Math.Max(From, process.StartedAt),
            Harm.HasFlag(Harm.BrokenTcp) ? process.NeededConnectionAt.GetValueOrDefault(peer.Identity) : 0
        );

    /// <summary>Chooses a victim. Half of the time that is an instance with a special role, such as the holder of a lease.</summary>
    public VirtualProcess Hit()
    {
        var candidates = run.Targets(Kind).Except(Victims).ToList();
        var leaders = candidates.FindAll(run.Leads);
        var victim = Random.Draw(Random.Next(2) == 0 && leaders.Count > 0 ? leaders : candidates);
        Victims.Add(victim);
        return victim;
    }

    /// <summary>Chooses up to half of the instances.</summary>
    public List<VirtualMachine> HitSide()
    {
        var size = Math.Min(Random.Next(1, (Fleet.Serving.Count / 2) + 1), run.Targets(Kind).Count);
        return [.. Enumerable.Range(0, size).Select(_ => Hit().Machine)];
    }

    /// <summary>Keeps a condition in force until the fault's end. It is applied again whenever another fault ends or a machine is added.</summary>
    public void Keep(Action apply) => run.Conditions.Keep(apply, Until - Cluster.Seconds);

    /// <summary>Keeps a condition in force for the given seconds, but not beyond the fault's end.</summary>
    public void Keep(Action apply, double seconds) =>
        run.Conditions.Keep(apply, Math.Min(seconds, Until - Cluster.Seconds));

    public void AtEnd(Action action) => Cluster.After(Seconds, action);

    public void Tell(string what) => run.Timeline.Tell(what);

    public override string ToString()
    {
        var victims = Victims.Count == 0 ? "" : $" at {string.Join(", ", Victims)}";
        var time =
            double.IsInfinity(Until) ? " for good"
            : Until > From ? $" for {Seconds} s"
            : "";
        return fault.Number == 0 ? $"{Kind}{victims}" : $"fault {fault.Number}: {Kind}{victims}{time}";
    }
}
