namespace Swim.Partitioning.Tests.Simulated;

/// <summary>
/// R22.16: the crashes that follow the faults of a workload. In a third of the runs the work kills its process again and again, and in a sixth a deployment
/// replaces instances by SIGKILL. Other workloads would not expect those crashes, and strict instances would need an operator.
/// </summary>
internal sealed class CrashPlay(FaultRun run, Random random)
{
    // The time after which new instances vote, and the time after which running work has forgotten its crashes.
    private const double CalmSeconds = 65;
    private const double ResetSeconds = 645;

    // The time in which instances find any evidence of a lost process.
    private const double EvidenceSeconds = 150;

    /// <summary>Connects fatal work to the workload.</summary>
    public required Action<FatalWork> Poison { get; init; }

    /// <summary>Whether a warning has named the poisoned work.</summary>
    public required Func<bool> HasWarned { get; init; }

    /// <summary>Makes the work run without pauses of its own.</summary>
    public Action KeepBusy { get; init; } = () => { };

    public required Func<bool> IsRunning { get; init; }

    private VirtualCluster Cluster => run.Cluster;

    /// <summary>Whether closed ports are hidden by a lasting fault of UDP, or are not believed, so that a killed instance is only silent.</summary>
    private bool AreKillsSilent =>
        !run.Scenario.DetectsCrashesFast
        || run.Timeline.Has(Harm.HiddenEnd | Harm.NoDatagrams, Cluster.Seconds, Cluster.Seconds);

    /// <summary>The manual's "about 21 s" and "about 4 s", with room for probes, polls and the placement of workers.</summary>
    private double TakeoverSeconds => AreKillsSilent ? 26 : 10;

    public void Play()
    {
        var play = random.Draw<Action?>([CrashInLoop, CrashInLoop, DeployByKills, null, null, null]);

        if (play is null || run.Workloads.Count > 1 || run.Scenario.IsStrict)
        {
            return;
        }

        while (run.Fleet.Running.Count < 3)
        {
            run.Fleet.Add();
        }

        Cluster.Run(CalmSeconds);
        play();
    }

    private void CrashInLoop()
    {
        var keepsAddress = random.Next(2) == 0;
        var fatal = new FatalWork(Cluster, machine =>
        {
            Replace(machine, keepsAddress);
            Cluster.After(EvidenceSeconds, RemoveUnseenEnds);
        }) { Seconds = random.Draw([0, 0.002, 1, 30, 90]), Remaining = random.Draw([3, 3, 6]) };
        run.Timeline.Tell($"from now on, the work kills its process after {fatal.Seconds} s");
        Poison(fatal);

        // The crashes among the faults still count, so each attempt may follow the longest wait.
        Cluster.Within(1000 * fatal.Remaining, () => fatal.IsOver || fatal.FewestRunning == 0);
        fatal.CheckSpacing();
        Assert.True(HasWarned(), "No warning names the work that crashes.");
    }

    /// <summary>R22.17: silent kills leave no evidence unless the seeds list the members, so work that has lost its quorum waits for an operator.</summary>
    private void RemoveUnseenEnds()
    {
        if (AreKillsSilent && run.NeedsOperator && !run.Fleet.TryRemoveEnded())
        {
            Cluster.After(EvidenceSeconds, RemoveUnseenEnds);
        }
    }

    private void DeployByKills()
    {
        Cluster.Run(run.Timeline.Has(Harm.Crash, 0, Cluster.Seconds) ? ResetSeconds - CalmSeconds : 0);
        KeepBusy();
        Cluster.Run(15);
        var (startsFirst, keepsAddress) = (random.Next(2) == 0, random.Next(2) == 0);

        foreach (var old in run.Fleet.Running.Take(4).ToList())
        {
            if (startsFirst)
            {
                run.Fleet.Add();
                Settle();
            }

            run.Timeline.Tell($"a deployment kills {old}");
            old.Kill();
            Cluster.Within(TakeoverSeconds, IsRunning, "The work continues after a kill");

            // R22.3: a new instance replaces a silent voter only if that voter is already outvoted. Otherwise further kills can cost the quorum.
            Cluster.Run(AreKillsSilent ? 15 : 0);

            if (startsFirst)
            {
                run.Fleet.Unlist(old.Machine);
            }
            else
            {
                Replace(old.Machine, keepsAddress);
                Settle();
            }
        }
    }

    private void Settle()
    {
        Cluster.Within(60, () => run.Fleet.IsWhole);
        Cluster.Run(random.Draw([3, 15]));
    }

    private void Replace(VirtualMachine machine, bool keepsAddress)
    {
        if (keepsAddress)
        {
            run.Fleet.Restart(machine);
        }
        else
        {
            run.Fleet.Unlist(machine);
            run.Fleet.Add();
        }
    }
}
