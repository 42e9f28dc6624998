namespace Swim.FaultSimulation;

/// <summary>
/// Plays one scenario with some workloads. The cluster forms, meets its faults, and must then recover: first membership, and then each
/// feature. The first broken promise ends the run with an exception.
/// </summary>
internal sealed class FaultRun
{
    // Members ask those that are down, and their seeds, often enough to be one cluster again by then.
    private const double MergeSeconds = 120;

    private const double UnattendedSeconds = 40;
    private const double RecoverySeconds = 300;
    private const double WatchSeconds = 0.25;

    // Races are likeliest right after a change in the cluster, so the workloads then work this much faster for a moment.
    private const double RushSeconds = 0.25;
    private const double RushFactor = 10;

    private readonly List<Workload> _workloads = [];
    private double _changedAt;
    private bool _isFinishing;

    public FaultRun(Scenario scenario, params IEnumerable<Func<FaultRun, Workload>> workloads)
    {
        Scenario = scenario;
        Cluster = new VirtualCluster(scenario.RandomSeed);
        Cluster.Database =
            scenario.HasWitness || scenario.HasPartialWitness ? new VirtualDatabase(Cluster) : null;
        Timeline = new Timeline(Cluster);
        Fleet = new Fleet(this);
        Conditions = new Conditions(Cluster, Fleet.RepairNames);
        _workloads.AddRange(workloads.Select(create => create(this)));
    }

    public Scenario Scenario { get; }
    public VirtualCluster Cluster { get; }
    public Timeline Timeline { get; }
    public Fleet Fleet { get; }
    public Conditions Conditions { get; }
    public IReadOnlyList<Workload> Workloads => _workloads;

    /// <summary>Whether the timeline also gets what the members log.</summary>
    public bool KeepsLogs { get; init; }

    /// <summary>An exemption that excuses nothing in this run.</summary>
    public Exemption? Denied { get; init; }

    /// <summary>The exceptions of the manual by which a checker has excused something.</summary>
    public HashSet<Exemption> Used { get; } = [];

    /// <summary>When the last fault was over and the cluster whole again; infinite until then.</summary>
    public double CalmSince { get; private set; } = double.PositiveInfinity;

    /// <summary>A checker calls this when it has found a promise broken. It returns whether this exception excuses that.</summary>
    public bool Excuses(Exemption exemption, bool applies)
    {
        if (!applies || exemption == Denied || (Scenario.IsOrdinaryDay && !exemption.IsOrdinary))
        {
            return false;
        }

        Used.Add(exemption);
        return true;
    }

    /// <summary>R24.6: whether a witness has worked for all instances throughout a fault that forges the signs of an end.</summary>
    public bool WitnessRefutes(InjectedFault forgery) =>
        Scenario.HasWitness
        && !Timeline.Has(Harm.DatabaseOutage | Harm.DatabaseLoss, forgery.From - 6, forgery.Until)
        && !Timeline
            .During(Harm.Silence, forgery.From - 6, forgery.Until)
            .Any(one => one.Kind == ProcessFaults.Pause);

    public void Play()
    {
        Fleet.Form(Scenario.Size, Scenario.IsEncrypted || _workloads.Exists(workload => workload.NeedsKey));
        _workloads.ForEach(workload => new Pacer(this, workload).Next());
        WatchRecovery();

        foreach (var fault in Scenario.Faults)
        {
            Cluster.After(fault.At, () => Begin(fault));
        }

        Cluster.Run(Scenario.Faults.Select(fault => fault.At + fault.Seconds).Append(15).Max() + 1);
        RunUntil(MergeSeconds, () => Fleet.IsWhole, "The instances do not form one cluster again");
        RunUntil(
            Leaving.MaxTime.TotalSeconds,
            () => !Fleet.Running.Exists(one => one.IsStopping),
            "A stop does not end"
        );

        // Strict instances first get the time to show that they need no operator while a quorum runs.
        if (Scenario.IsStrict)
        {
            Cluster.Run(UnattendedSeconds);
            RunUntil(MergeSeconds, Fleet.TryRemoveEnded, "A process that has ended stays active");
        }

        CalmSince = Cluster.Seconds;
        Timeline.TellDetail("all faults are over");

        foreach (var workload in _workloads)
        {
            RunUntil(
                RecoverySeconds,
                // An instance that is long gone can be listed again just after the cluster has become whole.
                () => workload.HasRecovered && !Timeline.HasRecent(Harm.Outage, 0),
                $"{workload.GetType().Name} does not recover"
            );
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

    /// <summary>Adds to the timeline what the member of a new process tells.</summary>
    public void Follow(VirtualProcess process)
    {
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

    private void RunUntil(double seconds, Func<bool> holds, string failure)
    {
        for (var end = Cluster.Seconds + seconds; !holds(); Cluster.Run(0.5))
        {
            if (Cluster.Seconds >= end)
            {
                Assert.Fail(
                    $"{failure} within {seconds} s.\n{string.Join('\n', Cluster.Running.AsEnumerable())}"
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

    /// <summary>Only a packet refutes a forged end, and another fault can hold those back before any member looks Down.</summary>
    private bool IsUnrefuted(InjectedFault fault) =>
        fault.Harm.HasFlag(Harm.ForgedEnd)
        && Timeline
            .During(Harm.Silence, fault.Until, fault.Until)
            .Any(other => other.Until >= Cluster.Seconds);

    private void NoteIfRediscovered(VirtualProcess observer, NodeIdentity member)
    {
        var isLongGone = Fleet.All.Exists(other =>
            other.Identity == member
            && other.EndedAt < observer.StartedAt
            && Timeline.Has(Harm.Outage, other.StoppingSince ?? other.EndedAt.Value, other.EndedAt.Value)
        );

        if (isLongGone && !Timeline.HasRecent(Harm.Outage, 0))
        {
            Timeline.Add(
                new InjectedFault(this, new Fault(0, ProcessFaults.Rediscovered, Cluster.Seconds, 0, 0))
            );
        }
    }

    /// <summary>Calls a workload at its pace.</summary>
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
