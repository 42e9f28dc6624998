namespace Swim.Host.Tests.Simulated;

/// <summary>What <c>docs/jobs.md</c> promises of a lease with the default options, in terms of the faults of a run. Jobs and workers share it.</summary>
/// <param name="run">The run.</param>
/// <param name="movesForBalance">Whether the lease also moves between running instances, as that of workers does.</param>
internal sealed class LeasePromises(FaultRun run, bool movesForBalance = false)
{
    private const double PartitionSeconds = 120;

    // The manual's "about 4 s" and "about 21 s", with room for the times of probes and polls.
    private const double CrashSeconds = 7;
    private const double SilenceSeconds = 26;

    // A successor that knows nothing of its predecessor's end waits for SettleTime, as the first holder does.
    private const double SettleSeconds = 13;

    private const double HandoverSeconds = 1.5;

    // A channel needs this long to continue over datagrams.
    private const double FallbackSeconds = 7;

    private Timeline Timeline => run.Timeline;
    private List<VirtualProcess> All => run.Fleet.All;

    /// <summary>Whether the manual allows that these two processes have each held the lease without knowing of the other, in this time.</summary>
    public bool AllowsTwoHolders(VirtualProcess earlier, VirtualProcess later, double from, double to)
    {
        var since = from - SilenceSeconds;
        var forged = Timeline.During(Harm.ForgedEnd, since, to).ToList();
        var isWitnessed =
            run.Scenario.HasWitness
            && !Timeline.Has(Harm.DatabaseOutage | Harm.Replacement, from - PartitionSeconds, to);
        var isLong =
            Timeline.LongestStretch(Harm.Silence, since, to, gap: SilenceSeconds) >= PartitionSeconds - 1;
        var hasFormedApart =
            to >= PartitionSeconds
            && Timeline
                .During(Harm.Silence, since, to)
                .Any(one => one.From < run.Fleet.FormedAt + SettleSeconds);
        return run.Excuses(Exemptions.LongPartition, (isLong || hasFormedApart) && !isWitnessed)
            || run.Excuses(
                Exemptions.ReusedAddress,
                forged.Exists(one => one.Kind == TransportFaults.ReusedAddress)
            )
            || run.Excuses(
                Exemptions.RejectingFirewall,
                forged.Exists(one => one.Kind == TransportFaults.RejectingFirewall && !IsNoticed(one))
            )
            || run.Excuses(
                Exemptions.StartsWhileCutOff,
                HasStartedApart(earlier, since, to) || HasStartedApart(later, since, to)
            )
            || run.Excuses(
                Exemptions.DatabaseLoss,
                Timeline.Has(Harm.DatabaseLoss, since, to) && Timeline.Has(Harm.Silence, since, to)
            );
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
                Exemptions.RejectingFirewall,
                isCancelledInTime && own.Exists(one => one.Kind == TransportFaults.RejectingFirewall)
            )
            || run.Excuses(
                Exemptions.StopInSplit,
                process.StoppingSince <= successorAt && Timeline.Has(Harm.Silence, successorAt, successorAt)
            );
    }

    /// <summary>Whether the lease has had no holder for longer than the manual's table of takeovers says.</summary>
    public bool IsOverdue(Tenure tenure)
    {
        var (last, _, since) = tenure;
        var now = run.Cluster.Seconds;

        if (now <= since + HandoverSeconds || now <= run.Fleet.FormedAt)
        {
            return false;
        }

        // Each new holder counts the two minutes of a silent voter anew.
        var silent = All.FindAll(one =>
            one.EndedAt > since - (2 * (PartitionSeconds + SilenceSeconds)) && run.Fleet.HasEndedUnseen(one)
        );
        var lastEnd = All.Max(one => one.EndedAt) ?? 0;
        var lastChange = Timeline
            .During(Harm.Outage, since, now)
            .Select(one => one.RecoveredAt)
            .Append(since)
            .Append(lastEnd)
            .Max();
        return now > UsualDeadline(since, last, silent)
            && !run.Excuses(
                Exemptions.EndBesideSilence,
                silent.Count > 0 && last is not { IsServing: true } && now <= lastEnd + SilenceSeconds
            )
            && !run.Excuses(
                Exemptions.FutileMove,
                silent.Count > 0 && movesForBalance && now <= since + SettleSeconds
            )
            && !(
                now <= lastChange + PartitionSeconds + SilenceSeconds
                && MayWaitForPartitionTime(tenure, silent)
            );
    }

    /// <summary>R22.7: one of at least three members notices a firewall that rejects all its packets, if nothing else happens.</summary>
    private bool IsNoticed(InjectedFault firewall) =>
        RunningAt(firewall.From).Count > 2
        && Timeline
            .During(
                Harm.Outage | Harm.BrokenTcp | Harm.Replacement,
                firewall.From - SilenceSeconds,
                firewall.Until
            )
            .Count() == 1
        && firewall.From > SettleSeconds;

    private bool HasStartedApart(VirtualProcess process, double from, double to) =>
        Timeline
            .During(Harm.Silence, from, to)
            .Any(silence =>
                All.FindAll(one => one.StartedAt >= silence.From - 3 && one.StartedAt <= to)
                    is { Count: > 1 } newcomers
                && newcomers.Contains(process)
            );

    private List<VirtualProcess> RunningAt(double time) =>
        All.FindAll(one => one.StartedAt <= time && !(one.EndedAt < time) && !(one.StoppingSince < time));

    private double UsualDeadline(double since, VirtualProcess? last, List<VirtualProcess> silent)
    {
        var now = run.Cluster.Seconds;
        List<double> deadlines =
        [
            last is null
                ? Math.Max(run.Fleet.FormedAt, All.Max(one => one.EndedAt + CrashSeconds) ?? 0)
                    + SettleSeconds
                : since + HandoverSeconds,
        ];
        deadlines.AddRange(silent.Select(one => one.EndedAt!.Value + SilenceSeconds));
        deadlines.AddRange(
            Timeline.During(Harm.Crash, since - CrashSeconds, now).Select(crash => crash.From + CrashSeconds)
        );
        deadlines.AddRange(
            Timeline
                .During(Harm.Silence, since - SilenceSeconds, now)
                .Select(one => (LeavesMajority(one) ? one.From : one.RecoveredAt) + SilenceSeconds)
        );

        // The holder may have stopped just after it took the lease.
        var changes = All.SelectMany(one =>
                new[]
                {
                    one.StartedAt,
                    one.StoppingSince,
                    one.EndedAt is null || one.IsStopping ? null : one.EndedAt,
                }
            )
            .OfType<double>()
            .Where(time => time > since - SettleSeconds)
            .ToList();
        deadlines.Add(changes.Count > 1 ? changes.Max() + SettleSeconds : 0);
        var deadline = deadlines.Max();
        return
            now > deadline
            && run.Excuses(Exemptions.SlowFallback, Timeline.Has(Harm.BrokenTcp, since - 1, deadline))
            ? deadline + FallbackSeconds + (last?.IsStopping == true ? SettleSeconds : 0)
            : deadline;
    }

    /// <summary>Whether a fault silences fewer than half of the instances in both directions, and nothing else disturbs the rest.</summary>
    private bool LeavesMajority(InjectedFault fault) =>
        (
            fault.Kind == LinkFaults.Partition
            || fault.Kind == ProcessFaults.Pause
            || fault.Kind == TransportFaults.ReusedAddress
        )
        && fault.From > SettleSeconds + 3
        && 2 * fault.Victims.Count < RunningAt(fault.From).Count
        && Timeline
            .During(Harm.Outage | Harm.Replacement, fault.From - PartitionSeconds, run.Cluster.Seconds)
            .Count() == 1;

    /// <summary>Whether the voters that still run are no quorum beside the silent ones, so that the manual allows two minutes.</summary>
    private bool MayWaitForPartitionTime(Tenure tenure, List<VirtualProcess> silent)
    {
        var (last, _, since) = tenure;
        var crashes = All.Where(one => one.EndedAt > since - 12 && !one.IsStopping).Count();

        if (silent.Count == 0)
        {
            // The crashes of all others can look like a firewall around the survivor.
            return crashes > 1 && RunningAt(since - 12).Count(one => one.IsRunning && !one.IsStopping) <= 1;
        }

        return last is null
            || silent.Exists(first =>
                LacksQuorum(first, tenure, silent.FindAll(one => one.EndedAt >= first.EndedAt))
            );
    }

    /// <summary>A holder adds no voter while one is silent, so the voters are those that were running when <paramref name="first"/> fell silent.</summary>
    private bool LacksQuorum(VirtualProcess first, Tenure tenure, List<VirtualProcess> silent)
    {
        var (last, heldFrom, since) = tenure;
        var now = run.Cluster.Seconds;
        var lostAt = first.StoppingSince ?? first.EndedAt!.Value;
        var silentSince = Timeline
            .During(Harm.Silence, lostAt, lostAt)
            .Select(one => one.From)
            .Append(lostAt)
            .Min();
        var voters = RunningAt(silentSince)
            .FindAll(one =>
                one.StartedAt < silentSince - 3 || silentSince < run.Fleet.FormedAt + SettleSeconds
            );

        // An instance that was taken for ended, or was silent for two minutes, has lost its vote.
        voters.RemoveAll(voter =>
            !silent.Contains(voter)
            && Timeline
                .During(Harm.Silence, silentSince - 3, silentSince)
                .Any(one =>
                    one.Victims.Contains(voter)
                    && (one.Harm.HasFlag(Harm.ForgedEnd) || one.Seconds > PartitionSeconds)
                )
        );
        var remaining = voters.FindAll(one => one.IsRunning && !one.IsStopping);
        var isTie = remaining.Count == silent.Count;

        // Only a holder from before the loss is the tiebreaker of the list that still has the silent voters.
        var keepsTie =
            isTie
            && remaining.Contains(last!)
            && heldFrom < silentSince - 3
            && !Timeline.Has(Harm.Silence | Harm.WrongClock, since - SilenceSeconds, now);

        if (remaining.Count > silent.Count)
        {
            return false;
        }

        if (
            isTie
            && run.Scenario.HasWitness
            && Timeline.Has(Harm.DatabaseOutage | Harm.DatabaseLoss, since - SilenceSeconds, now)
        )
        {
            return !remaining.Contains(last!) || run.Excuses(Exemptions.WitnessDownAtTie, applies: true);
        }

        if (keepsTie)
        {
            return false;
        }

        // The lost ones alone left a majority. The others have ended later, and their successors do not count yet.
        return 2 * silent.Count < voters.Count
            ? run.Excuses(Exemptions.DeploymentAfterLoss, applies: true)
            : !(isTie && run.Scenario.HasWitness);
    }
}

/// <summary>The time in which the last holder of a lease has had it without a break.</summary>
/// <param name="Holder">That process; null if there has been none.</param>
/// <param name="From">When it got the lease.</param>
/// <param name="Until">When it was last seen with it.</param>
internal readonly record struct Tenure(VirtualProcess? Holder, double From, double Until);
