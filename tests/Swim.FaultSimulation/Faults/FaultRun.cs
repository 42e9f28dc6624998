namespace Swim.FaultSimulation;

/// <summary>
/// Plays one scenario, which is a cluster with a schedule of faults, with some workloads, each of which uses and checks one feature. The cluster
/// forms, meets its faults, and must then recover: first membership, and then each feature. The first broken promise ends the run with an exception.
/// </summary>
internal sealed class FaultRun
{
    /// <summary>How long the evidence that a silent instance is lost must last (R22.17).</summary>
    public const double PartitionSeconds = 120;

    // The longest time that the recovery from overlapping faults may take. Jobs and caches may wait for evidence in addition.
    private const double RecoverySeconds = 30;

    private const double UnattendedSeconds = 40;
    private const double WatchSeconds = 0.25;

    // For how long after a change in the cluster the workloads work <see cref="RushFactor"/> times faster, because races are likeliest then.
    private const double RushSeconds = 0.25;
    private const double RushFactor = 10;

    private readonly List<Workload> _workloads = [];
    private readonly Premise _broken;
    private double _changedAt;
    private bool _isFinishing;

    public FaultRun(Scenario scenario, params IEnumerable<Func<FaultRun, Workload>> workloads)
    {
        Scenario = scenario;
        _broken = Premises.BrokenBy(scenario);
        Cluster = new VirtualCluster(scenario.RandomSeed);
        Cluster.Database =
            scenario.HasWitness || scenario.HasPartialWitness ? new VirtualDatabase(Cluster) : null;
        Timeline = new Timeline(Cluster);
        Fleet = new Fleet(this);
        Conditions = new Conditions(Cluster, Fleet.RepairNames);
        EarlyDowns = new EarlyDowns(this);
        _workloads.AddRange(workloads.Select(create => create(this)));
    }

    public Scenario Scenario { get; }
    public VirtualCluster Cluster { get; }
    public Timeline Timeline { get; }
    public Fleet Fleet { get; }
    public Conditions Conditions { get; }
    public EarlyDowns EarlyDowns { get; }
    public IReadOnlyList<Workload> Workloads => _workloads;

    /// <summary>Whether the timeline also gets what the members log.</summary>
    public bool KeepsLogs { get; init; }

    /// <summary>When the last fault was over and all instances saw each other again; infinite until then.</summary>
    public double CalmSince { get; private set; } = double.PositiveInfinity;

    /// <summary>By this time every feature must work again. It is infinite until the last fault is over.</summary>
    public double RecoveryDeadline { get; private set; } = double.PositiveInfinity;

    /// <summary>
    /// The fault of a run that has only one fault; null in other runs, and until the fault has begun. A checker looks up the manual's times by this
    /// fault.
    /// </summary>
    public InjectedFault? OnlyFault =>
        Scenario is { HasTimes: true, IsOrdinaryDay: false } ? Timeline.Faults.FirstOrDefault() : null;

    /// <summary>
    /// Whether an operator removes the processes that have ended. Strict instances accept no other evidence. Other instances have none for a lost machine if their
    /// seeds do not list the addresses that the members advertise.
    /// </summary>
    public bool NeedsOperator =>
        Scenario.IsStrict
        || (Scenario.SeedKind != SeedKind.AdvertisedAddresses && Fleet.All.Exists(MayHaveEndedUnseen));

    /// <summary>Whether the schedule keeps the premises of a guarantee.</summary>
    public bool Promises(Guarantee guarantee) =>
        guarantee.ChoicesIn(Scenario).Exists(needs => (needs & _broken) == Premise.None);

    /// <summary>How long a feature may need after a fault, given the manual's time for a single fault.</summary>
    public double Recovery(double seconds) =>
        Scenario.HasTimes ? seconds : Math.Max(seconds, RecoverySeconds);

    /// <summary>
    /// Whether a fault has hindered the traffic between two processes in the given period, or within the <see cref="Recovery"/> time before that
    /// period.
    /// </summary>
    public bool IsDisturbed(
        VirtualProcess one,
        VirtualProcess other,
        double from,
        double to,
        double recoverySeconds
    ) => Timeline.Between(one, other, from - Recovery(recoverySeconds), to).Any();

    public void Play()
    {
        Fleet.Form(Scenario.Size, Scenario.IsEncrypted || _workloads.Exists(workload => workload.NeedsKey));
        _workloads.ForEach(workload => new Pacer(this, workload).Next());
        WatchRecovery();

        foreach (var fault in Scenario.Faults)
        {
            Cluster.After(fault.At, () => Begin(fault));
        }

        Cluster.Run(Scenario.Faults.Select(fault => fault.End).Append(15).Max() + 1);
        RecoveryDeadline = Cluster.Seconds + PartitionSeconds + RecoverySeconds;
        RunUntil(() => Fleet.IsWhole, "The instances do not form one cluster again");
        RunUntil(() => !Fleet.Running.Exists(one => one.IsStopping), "A stop does not end");

        // The instances first get the time to show that they need no operator while a quorum runs.
        if (NeedsOperator)
        {
            Cluster.Run(UnattendedSeconds);
            RunUntil(Fleet.TryRemoveEnded, "A process that has ended stays active");
        }

        CalmSince = Cluster.Seconds;
        Timeline.TellDetail("all faults are over");

        foreach (var workload in _workloads)
        {
            RunUntil(() => workload.HasRecovered, $"{workload.GetType().Name} does not recover");
        }

        _isFinishing = true;
        _workloads.ForEach(workload => workload.Finish());
    }

    public bool Leads(VirtualProcess process) => _workloads.Exists(workload => workload.Leads(process));

    /// <summary>The instances from which a fault of this kind chooses its victims.</summary>
    public List<VirtualProcess> Targets(FaultKind kind) =>
        Fleet.Serving.FindAll(process => !_workloads.Exists(workload => workload.Spares(process, kind)));

    /// <summary>Tells each workload of a change in the cluster.</summary>
    public void Notify(Action<Workload> tell)
    {
        _changedAt = Cluster.Seconds;
        _workloads.ForEach(tell);
    }

    /// <summary>Adds the events of a new process's member to the timeline, and has <see cref="EarlyDowns"/> judge that member's fast crash detection.</summary>
    public void Follow(VirtualProcess process)
    {
        EarlyDowns.Follow(process);
        process.Told += occurred =>
        {
            if (occurred.Kind == SwimEventKind.MemberUp)
            {
                NoteIfRediscovered(process, occurred.Identity);
            }
        };

        if (KeepsLogs)
        {
            process.Log.OnLog += entry =>
                Timeline.TellDetail($"  {process} logs {entry.Id}: {entry.Message}");
        }
    }

    private bool MayHaveEndedUnseen(VirtualProcess process) =>
        process.EndedAt is { } endedAt
        && (!process.HasEndedInOrder || Timeline.Has(Harm.Outage, process.StoppingSince ?? endedAt, endedAt));

    private void RunUntil(Func<bool> holds, string failure)
    {
        for (; !holds(); Cluster.Run(0.5))
        {
            if (Cluster.Seconds >= RecoveryDeadline)
            {
                Assert.Fail(
                    $"{failure} within {PartitionSeconds + RecoverySeconds} s of the last fault.\n{string.Join('\n', Cluster.Running.AsEnumerable())}"
                );
            }
        }
    }

    private void Begin(Fault fault)
    {
        if (Fleet.Serving.Count < (fault.Kind.NeedsTwo ? 2 : 1) || Targets(fault.Kind).Count == 0)
        {
            return;
        }

        var injected = new InjectedFault(this, fault);
        Timeline.Add(injected);
        _changedAt = Cluster.Seconds;
        fault.Kind.Begin(injected);
    }

    private void WatchRecovery()
    {
        foreach (var injected in Timeline.Faults)
        {
            var isOver = injected.RecoveredAt == double.PositiveInfinity && injected.Until < Cluster.Seconds;

            // Without UDP, a fault of TCP cuts instances off.
            if (injected.Harm.HasFlag(Harm.BrokenTcp) && Timeline.Has(Harm.NoDatagrams, 0, injected.Until))
            {
                injected.Harm |= Harm.Silence;
            }

            if (isOver && (injected.Harm & Harm.Outage) == 0)
            {
                injected.RecoveredAt = injected.Until;
            }
            else if (isOver && Fleet.IsWhole && !IsUnrefuted(injected))
            {
                injected.RecoveredAt = Cluster.Seconds;
            }
        }

        Cluster.After(WatchSeconds, WatchRecovery);
    }

    /// <summary>Whether a fault has forged the signs of a crash, and another fault still holds back the packets that would refute those signs.</summary>
    private bool IsUnrefuted(InjectedFault fault) =>
        fault.Harm.HasFlag(Harm.ForgedEnd)
        && Timeline
            .During(Harm.Silence, fault.Until, fault.Until)
            .Any(other => other.Until >= Cluster.Seconds);

    private void NoteIfRediscovered(VirtualProcess observer, NodeIdentity member)
    {
        var gone = Fleet.All.Find(other =>
            other.Identity == member
            && other.EndedAt < observer.StartedAt
            && Timeline.Has(Harm.Outage, other.StoppingSince ?? other.EndedAt.Value, other.EndedAt.Value)
        );

        if (
            gone is not null
            && !Timeline.Between(gone, gone, Cluster.Seconds, Cluster.Seconds, Harm.Crash).Any()
        )
        {
            var fault = new Fault(0, ProcessFaults.Rediscovered, Cluster.Seconds, 0, 0);
            Timeline.Add(new InjectedFault(this, fault) { Victims = { gone } });
        }
    }

    /// <summary>Calls <see cref="Workload.Work"/> at random intervals, whose mean is <see cref="Workload.Pace"/>.</summary>
    private sealed class Pacer(FaultRun run, Workload workload)
    {
        private readonly Random _random = new(run.Cluster.Random.Next());
        private double _workedAt;
        private double _wait;

        public void Next()
        {
            if (run._isFinishing)
            {
                return;
            }

            var now = run.Cluster.Seconds;
            var factor = now < run._changedAt + RushSeconds ? RushFactor : 1;

            if (now - _workedAt >= _wait / factor)
            {
                workload.Work();
                _workedAt = now;
                _wait = 2 * workload.Pace * _random.NextDouble();
            }

            run.Cluster.After(workload.Pace / RushFactor, Next);
        }
    }
}
