using static Swim.Partitioning.Tests.Simulated.TakeoverTimes;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>The exceptions of <c>docs/jobs.md</c> to its guarantee, in terms of the faults of a run. Jobs and workers share them.</summary>
internal sealed class LeaseOverlaps(FaultRun run)
{
    /// <summary>Tells the instances of the service from other members of the cluster.</summary>
    public Predicate<VirtualProcess> IsInstance { get; init; } = _ => true;

    /// <summary>About when the running instances have added the job; 0 if they have had it from their start.</summary>
    public double AddedAt { get; init; }

    private Timeline Timeline => run.Timeline;

    /// <summary>Whether the manual allows that these two processes have each held the lease without knowing of the other, in this time.</summary>
    public bool AllowsTwoHolders(VirtualProcess earlier, VirtualProcess later, double from, double to)
    {
        var since = from - SilenceSeconds;
        var hasLostWrites =
            Timeline.Has(Harm.DatabaseLoss, since, to) && Timeline.Has(Harm.Silence, since, to);
        var hasStartedApart = !IsWitnessed(since, to) && HaveStartedApart([earlier, later], since, to);
        return (!run.Scenario.IsStrict && AllowsInference(from, to))
            || run.Excuses(Exemptions.StartsWhileCutOff, hasStartedApart)
            || run.Excuses(Exemptions.DatabaseLoss, hasLostWrites);
    }

    /// <summary>Whether the manual allows that a run has ended only after its successor began.</summary>
    /// <param name="process">The process of the run.</param>
    /// <param name="successorAt">When the successor began.</param>
    /// <param name="cancelledAt">When the run was cancelled, or else ended.</param>
    public bool AllowsLateEnd(VirtualProcess process, double successorAt, double? cancelledAt)
    {
        var own = Timeline
            .During(Harm.Silence | Harm.Starvation, successorAt - 3, successorAt)
            .Where(one => one.Victims.Contains(process))
            .ToList();
        var isCancelledInTime = cancelledAt <= successorAt;
        return run.Excuses(
                Exemptions.PausedHolder,
                own.Exists(one =>
                    one.Kind == ProcessFaults.Pause
                    && successorAt <= one.Until + 3
                    && !(cancelledAt > one.Until + 0.01)
                )
            )
            || run.Excuses(
                Exemptions.StarvedHolder,
                isCancelledInTime && own.Exists(one => one.Harm == Harm.Starvation)
            )
            || run.Excuses(
                Exemptions.NoticedFirewall,
                !run.Scenario.IsStrict
                    && isCancelledInTime
                    && own.Exists(one => one.Kind == TransportFaults.RejectingFirewall)
            )
            || run.Excuses(
                Exemptions.StopInSplit,
                !run.Scenario.IsStrict
                    && process.StoppingSince <= successorAt
                    && Timeline.Has(Harm.Silence, successorAt, successorAt)
            );
    }

    /// <summary>Whether the default mode may have taken a running instance for gone, by the time that has passed or by the signs of an end.</summary>
    private bool AllowsInference(double from, double to)
    {
        var since = from - SilenceSeconds;
        var forged = Timeline
            .During(Harm.ForgedEnd, since, to)
            .Where(one => !run.WitnessRefutes(one))
            .ToList();
        var isWitnessed = IsWitnessed(from - PartitionSeconds, to);
        var isLong =
            Timeline.LongestStretch(Harm.Silence, since, to, gap: SilenceSeconds) >= PartitionSeconds - 1;
        var hasFormedApart =
            to >= PartitionSeconds
            && Timeline
                .During(Harm.Silence, since, to)
                .Any(one => one.From < Math.Max(run.Fleet.FormedAt, AddedAt) + SettleSeconds);
        return run.Excuses(Exemptions.LongPartition, isLong && !isWitnessed)
            || run.Excuses(Exemptions.EarlyPartition, hasFormedApart && !isWitnessed)
            || run.Excuses(
                Exemptions.ReusedAddress,
                forged.Exists(one => one.Kind == TransportFaults.ReusedAddress)
            )
            || run.Excuses(
                Exemptions.RejectingFirewall,
                forged.Exists(one => one.Kind == TransportFaults.RejectingFirewall && !IsNoticed(one))
            );
    }

    private bool IsWitnessed(double from, double to) =>
        run.Scenario.HasWitness && !Timeline.Has(Harm.DatabaseOutage | Harm.DatabaseLoss, from, to);

    /// <summary>R22.7: one of at least three members notices a firewall that rejects all its packets, if nothing else happens.</summary>
    private bool IsNoticed(InjectedFault firewall) =>
        run.Fleet.RunningAt(firewall.From).Count > 2
        && Timeline
            .During(
                Harm.Outage | Harm.BrokenTcp | Harm.Replacement,
                firewall.From - SilenceSeconds,
                firewall.Until
            )
            .Count() == 1
        && firewall.From > SettleSeconds
        && !LooksEndedToWitness(firewall);

    /// <summary>R24.6: the member behind a firewall takes another for ended if that one cannot renew its row.</summary>
    private bool LooksEndedToWitness(InjectedFault firewall) =>
        Timeline
            .During(Harm.DatabaseOutage, firewall.From, firewall.Until)
            .Any(one => one.Victims.Except(firewall.Victims).Any());

    /// <summary>Whether instances have started during a network fault, and have then found enough others to begin a lease.</summary>
    private bool HaveStartedApart(VirtualProcess[] holders, double from, double to)
    {
        var running = run.Fleet.RunningAt(to).FindAll(IsInstance);
        return Timeline.During(Harm.Silence, from, to).Any(AreEnough);

        bool AreEnough(InjectedFault silence)
        {
            var newcomers = run.Fleet.All.FindAll(one =>
                one.StartedAt >= silence.From - 3 && one.StartedAt <= to
            );

            // A job that is added during the fault has no voters yet, so each new instance counts for its side.
            if (AddedAt > silence.From - SettleSeconds && newcomers.Exists(IsInstance))
            {
                return true;
            }

            var areEnough = run.Scenario.IsStrict
                ? 2 * running.Count(newcomers.Contains) > running.Count
                : newcomers.Count > 1 || !run.Fleet.All.TrueForAll(IsInstance);
            return (areEnough || silence.HidesSeeds) && holders.Any(newcomers.Contains);
        }
    }
}
