namespace Swim.Partitioning.Tests.Simulated;

/// <summary>
/// An endless job whose lease begins under bad conditions. In most runs the instances add it at run time, around the first fault and not all at
/// once. In some runs another service shares the cluster.
/// </summary>
internal sealed class FoundingWorkload : Workload
{
    // These runs test how many instances may start while cut off. So HaveEnoughStarted replaces premise 3, which allows no such start.
    private static readonly Guarantee OneLease = Guarantee.RunsInOrder.Without(Premise.NoStartApart);

    private readonly VirtualJob _job;
    private readonly bool _hasOtherService;
    private readonly double _addsAt;

    public FoundingWorkload(FaultRun run)
        : base(run)
    {
        _hasOtherService = run.Scenario.Size > 3 && Random.Next(2) == 0;
        var filter = _hasOtherService ? new MemberFilter { Tags = TagsOf("shop") } : MemberFilter.All;
        _job = new VirtualJob(Cluster, new ClusterJobOptions { Name = "report", Filter = filter });
        _job.Log.OnLog = entry => Timeline.TellDetail($"  {entry.Message}");
        var firstFaultAt = run.Scenario.Faults is [var first, ..] ? first.At : 0;
        _addsAt = Random.Next(4) == 0 ? 0 : firstFaultAt + Random.Draw([-5, 0.5, 4, 20]);
    }

    public override double Pace => 1;

    public override bool HasRecovered =>
        !Fleet.Running.Exists(one => IsInstance(one.Machine)) || _job.History.Count(IsUnderWay) == 1;

    public override Guarantee[] Guarantees => [OneLease];

    public override void Prepare(VirtualMachine machine)
    {
        if (_hasOtherService)
        {
            machine.Options = machine.Options with { Tags = TagsOf(IsInstance(machine) ? "shop" : "mail") };
        }
    }

    public override void Started(VirtualProcess process)
    {
        if (!IsInstance(process.Machine))
        {
            Timeline.Tell($"{process} belongs to another service, which the seeds do not name");
            Fleet.Unlist(process.Machine);
            return;
        }

        // An instance that adds the job long before the others holds it alone.
        var offset = Random.Next(6) == 0 ? -14 : 2 * Random.NextDouble();
        var wait = Now >= _addsAt ? 0 : _addsAt + offset - Now;
        Cluster.After(Math.Max(0, wait), () => process.Call(_ => AddJob(process)));
    }

    public override bool Leads(VirtualProcess process) =>
        _job.History.Exists(run => run.Process == process && IsUnderWay(run));

    public override void Work() { }

    public override void Finish() =>
        new JobHistory(Run) { Covers = (_, earlier, later) => HaveOneLease(earlier, later) }.Check(
            _job.History
        );

    private static Dictionary<string, string> TagsOf(string service) => new() { ["instance-of"] = service };

    private static bool IsUnderWay(VirtualRun run) => run.EndedAt is null;

    private bool IsInstance(VirtualMachine machine) => !_hasOtherService || machine.Number % 2 == 1;

    private bool HaveOneLease(VirtualRun earlier, VirtualRun later) =>
        Run.Promises(OneLease)
        && (
            Run.Scenario.HasWitness
            || !Timeline
                .During(
                    Harm.Silence,
                    Math.Min(earlier.EndedAt ?? later.BeganAt, later.BeganAt) - 26,
                    later.BeganAt
                )
                .Any(silence => HaveEnoughStarted(silence, [earlier.Process, later.Process], later.BeganAt))
        );

    /// <summary>R22.5: whether instances have started during a partition, and have found enough others by this time to begin a second lease.</summary>
    private bool HaveEnoughStarted(InjectedFault silence, VirtualProcess[] holders, double time)
    {
        var running = Fleet.RunningAt(time).FindAll(one => IsInstance(one.Machine));
        var newcomers = Fleet.All.FindAll(one => one.StartedAt >= silence.From - 3 && one.StartedAt <= time);

        // A job that is added during the fault has no voters yet, so each new instance counts for its side.
        if (_addsAt > silence.From - 13 && newcomers.Exists(one => IsInstance(one.Machine)))
        {
            return true;
        }

        var areEnough = Run.Scenario.IsStrict
            ? 2 * running.Count(newcomers.Contains) > running.Count
            : newcomers.Count > 1 || _hasOtherService;
        return (areEnough || silence.HidesSeeds) && holders.Any(newcomers.Contains);
    }

    private void AddJob(VirtualProcess process)
    {
        if (!process.IsStopping)
        {
            Timeline.Tell($"{process} adds the job");
            _job.StartAt(process.Machine, process);
        }
    }
}
