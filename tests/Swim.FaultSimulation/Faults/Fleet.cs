namespace Swim.FaultSimulation;

/// <summary>The instances of the simulated service. It does an orchestrator's work: it starts and stops them, and lists them in DNS.</summary>
internal sealed class Fleet(FaultRun run)
{
    /// <summary>How long a stop waits for another instance to be ready before the stop is called off, unless <see cref="Scenario.IsPatient"/> is set.</summary>
    public const double ReadinessSeconds = 0.9;

    private const double RolloutSeconds = 60;
    private const string SeedName = "instances";
    private const double NewsSeconds = 2;

    private readonly List<VirtualMachine> _listed = [];
    private readonly HashSet<VirtualProcess> _stoppedUnready = [];
    private IReadOnlyList<SwimKey>? _firstKeys;

    /// <summary>Every process that has started, in that order.</summary>
    public List<VirtualProcess> All { get; } = [];

    public List<VirtualProcess> Running { get; } = [];

    /// <summary>The instances that take requests, and so can be the victim of a further fault.</summary>
    public List<VirtualProcess> Serving => Running.FindAll(one => one.IsServing && !one.Machine.IsUnplugged);

    /// <summary>Whether each instance that is not stopping sees exactly the other such instances as active.</summary>
    public bool IsWhole
    {
        get
        {
            var machines = Running.Where(one => !one.IsStopping).Select(one => one.Machine).ToList();
            return machines.TrueForAll(one => one.Sees(machines.Where(other => other != one)));
        }
    }

    /// <summary>When the last of the first instances started; infinite until then.</summary>
    public double FormedAt { get; private set; } = double.PositiveInfinity;

    private VirtualCluster Cluster => run.Cluster;

    /// <summary>Is raised just before a process starts.</summary>
    public event Action? Starting;

    /// <summary>Starts the first instances, each within a second of the one before.</summary>
    public void Form(int size, bool isEncrypted)
    {
        _firstKeys = isEncrypted ? [Cluster.DrawKey()] : null;
        var at = 0.0;

        for (var count = 0; count < size; count++)
        {
            var machine = AddMachine();
            at += count == 0 ? 0 : Cluster.Draw([0, 0.01, 1]) * Cluster.Random.NextDouble();
            Cluster.After(at, () => Start(machine));
        }

        Cluster.After(at, () => FormedAt = Cluster.Seconds);
    }

    /// <summary>Starts an instance on a new machine, which may have the address of an earlier one.</summary>
    public VirtualProcess Add(IPEndPoint? address = null)
    {
        var process = Start(AddMachine(address));
        run.Timeline.Tell($"{process} starts");
        return process;
    }

    public void Restart(VirtualMachine machine)
    {
        // An operator gives its keys to a member that has logged that it could not save them.
        if (machine.Logged(TestLog.KeyProviderFailed) > 0)
        {
            machine.KeyFile = machine.Keys.Accepted;
        }

        if (!_listed.Contains(machine))
        {
            _listed.Add(machine);
            run.Conditions.Refresh();
        }

        run.Timeline.Tell($"{Start(machine)} starts");
    }

    /// <summary>Whether another instance is ready.</summary>
    public bool CanDoWithout(VirtualProcess process) =>
        Serving.Exists(other => other != process && other.IsReady);

    public void Stop(VirtualProcess process, double finishSeconds)
    {
        var giveUpAt = Cluster.Seconds + (run.Scenario.IsPatient ? RolloutSeconds : ReadinessSeconds);
        var slowAt = Cluster.Seconds + ReadinessSeconds;
        TryStop();

        void TryStop()
        {
            if (!run.Scenario.AwaitsReadiness || (process.IsServing && CanDoWithout(process)))
            {
                StopNow(process, finishSeconds);
            }
            else if (Cluster.Seconds < giveUpAt)
            {
                Cluster.After(Cluster.Seconds < slowAt ? 0.001 : 0.02, TryStop);
            }
        }
    }

    private void StopNow(VirtualProcess process, double finishSeconds)
    {
        run.Timeline.Tell($"{process} stops, with {finishSeconds} s for its last requests");
        Unlist(process.Machine);
        _stoppedUnready.UnionWith(process.IsReady ? [] : [process]);
        process.Stop(finishSeconds);
        run.Notify(workload => workload.Stopping(process));
    }

    public void RunTool()
    {
        var tool = Add();
        run.Notify(workload => workload.RunTool(tool));
        Stop(tool, finishSeconds: 0);
    }

    /// <summary>The instances that had started at this time, and had neither ended nor begun to stop.</summary>
    public List<VirtualProcess> RunningAt(double time) =>
        All.FindAll(one => one.StartedAt <= time && !(one.EndedAt < time) && !(one.StoppingSince < time));

    /// <summary>R17.9: whether a stopping process may not know of a new process at the given time.</summary>
    public bool MayMissNewcomer(VirtualProcess stopping, VirtualProcess newcomer, double time) =>
        stopping.StoppingSince is { } since
        && since <= time
        && (
            _stoppedUnready.Contains(stopping)
            || (
                newcomer.StartedAt > since - NewsSeconds
                && (
                    time < newcomer.StartedAt + NewsSeconds
                    || run.Timeline.Has(Harm.Outage | Harm.BrokenTcp, since - NewsSeconds, time)
                    || run.Timeline.Between(stopping, newcomer, since - NewsSeconds, time).Any()
                )
            )
        );

    /// <summary>Whether a process has stopped so close to the start of either process that it may have ended without telling the other.</summary>
    public static bool MayHaveEndedUntold(VirtualProcess stopped, VirtualProcess other) =>
        stopped.StoppingSince < Math.Max(stopped.StartedAt, other.StartedAt) + NewsSeconds
        && !(stopped.EndedAt < other.StartedAt - NewsSeconds);

    /// <summary>
    /// Plays an operator who removes each process that has ended (R22.17, R25.3). Returns false if such a process is still seen as
    /// active.
    /// </summary>
    public bool TryRemoveEnded()
    {
        var asked = Serving.FirstOrDefault()?.Machine;
        var ended = All.FindAll(one => one.EndedAt is not null);

        if (
            asked is null
            || ended.Exists(one => asked.Member.Snapshot.StandingOf(one.Identity) == Standing.Active)
        )
        {
            return asked is null;
        }

        run.Timeline.Tell("an operator removes the processes that have ended");
        ended.ForEach(one => asked.Remove(one.Identity));
        return true;
    }

    public void Unlist(VirtualMachine machine)
    {
        _listed.Remove(machine);
        run.Conditions.Refresh();
    }

    /// <summary>Takes these machines out of the answers of the name server, until <see cref="RepairNames"/> is called.</summary>
    public void HideFromSeeds(IEnumerable<VirtualMachine> machines) => List([.. _listed.Except(machines)]);

    public void RepairNames()
    {
        Cluster.LookupSeconds = 0.002;
        List([.. _listed]);
    }

    private void List(List<VirtualMachine> machines)
    {
        Cluster.Balancer.Machines = machines;
        Cluster.Names[SeedName] = run.Scenario.SeedKind switch
        {
            SeedKind.VirtualAddress => [VirtualBalancer.EndPoint],
            SeedKind.SecondAddresses => [.. machines.Select(machine => machine.SecondEndPoint).Distinct()],
            _ => [.. machines.Select(machine => machine.EndPoint).Distinct()],
        };
    }

    private VirtualMachine AddMachine(IPEndPoint? address = null)
    {
        var machine = Cluster.Add(
            Defaults with
            {
                Seeds = [SeedAddress.Parse(SeedName)],
                StrictGuarantees = run.Scenario.IsStrict,
                FastCrashDetection = run.Scenario.DetectsCrashesFast,
                Messaging = new() { ResumeTime = TimeSpan.FromSeconds(run.Scenario.ResumeSeconds) },
            }
        );
        var traits = new Random(run.Scenario.RandomSeed ^ (machine.Number << 24));
        machine.EndPoint = address ?? machine.EndPoint;
        machine.ClockError = TimeSpan.FromSeconds(traits.NextDouble() - 0.5);
        machine.HasSidecar = traits.Next(3) == 0;
        machine.ResetsAtCrash = traits.Next(3) == 0;
        machine.HasOwnFirewall = traits.Next(2) == 0;
        machine.KeyFile =
            _firstKeys is not null && Running is [var oldest, ..] ? oldest.Machine.Keys.Accepted : _firstKeys;
        machine.Attach = process => run.Notify(workload => workload.Attach(process));
        _listed.Add(machine);
        run.Conditions.Refresh();
        return machine;
    }

    private VirtualProcess Start(VirtualMachine machine)
    {
        machine.LacksWitness = run.Scenario.HasPartialWitness && Cluster.Random.Next(3) == 0;
        run.Notify(workload => workload.Prepare(machine));
        Starting?.Invoke();
        var process = machine.Start().Process;
        All.Add(process);
        Running.Add(process);
        process.Killed += Ended;
        run.Follow(process);
        run.Notify(workload => workload.Started(process));
        return process;

        void Ended()
        {
            Running.Remove(process);

            // A stopping process ends inside of a task, which would swallow the failure of a check, so the workloads are told afterwards.
            Cluster.After(0, () => run.Notify(workload => workload.Ended(process)));
        }
    }
}
