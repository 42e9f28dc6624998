namespace Swim.FaultSimulation;

/// <summary>
/// What a feature supplies to the simulation: the application that uses it, and a checker that throws when a promise of the manual is broken.
/// It causes no faults. Several workloads can share one run, and so its processes.
/// </summary>
internal abstract class Workload(FaultRun run)
{
    /// <summary>The mean seconds between two calls of <see cref="Work"/>. The calls come more often right after a change in the cluster.</summary>
    public abstract double Pace { get; }

    /// <summary>Whether the feature works only with an encryption key.</summary>
    public virtual bool NeedsKey => false;

    /// <summary>
    /// Whether the feature has got over the faults, which have all ended. The run continues until the feature has recovered, up to
    /// <see cref="FaultRun.RecoveryDeadline"/>.
    /// </summary>
    public virtual bool HasRecovered => true;

    /// <summary>Those of the feature's guarantees that have premises.</summary>
    public virtual Guarantee[] Guarantees => [];

    /// <summary>The longest time in which the feature did not work, in seconds; null if it has no such pauses.</summary>
    public virtual double? LongestPause => null;

    /// <summary>How often the run has met the situations that the checker needs. The counts are read at the end of the run.</summary>
    public virtual IEnumerable<Floor> Floors => [];

    protected FaultRun Run => run;
    protected VirtualCluster Cluster => run.Cluster;
    protected Fleet Fleet => run.Fleet;
    protected Timeline Timeline => run.Timeline;
    protected Random Random { get; } = new(run.Cluster.Random.Next());
    protected double Now => run.Cluster.Seconds;

    /// <summary>Sets what the feature needs of a machine, before each process that starts there.</summary>
    public virtual void Prepare(VirtualMachine machine) { }

    /// <summary>Adds the feature to a process whose member has not started yet.</summary>
    public virtual void Attach(VirtualProcess process) { }

    public virtual void Started(VirtualProcess process) { }

    /// <summary>The host of a process has begun to stop.</summary>
    public virtual void Stopping(VirtualProcess process) { }

    /// <summary>Is called when a process has ended, by an orderly stop or otherwise.</summary>
    public virtual void Ended(VirtualProcess process) { }

    /// <summary>Whether a process has a role that makes it the most interesting victim.</summary>
    public virtual bool Leads(VirtualProcess process) => false;

    /// <summary>Whether a fault of this kind must not choose a process as its victim. Only a workload whose model lacks that case returns true.</summary>
    public virtual bool Spares(VirtualProcess process, FaultKind kind) => false;

    /// <summary>Uses the feature at some instances, and checks what can be checked so far.</summary>
    public abstract void Work();

    /// <summary>Uses the feature once in a process that has just started, and will stop at once.</summary>
    public virtual void RunTool(VirtualProcess tool) { }

    /// <summary>Makes the last checks, in a cluster that has recovered. It may let time pass, in which no workload works.</summary>
    public abstract void Finish();
}
