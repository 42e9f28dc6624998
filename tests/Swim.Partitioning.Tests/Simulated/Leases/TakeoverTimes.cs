namespace Swim.Partitioning.Tests.Simulated;

/// <summary>How long <c>docs/jobs.md</c> lets a lease with the default options be without a holder, in terms of the faults of a run. Jobs and workers share it.</summary>
internal sealed class TakeoverTimes(FaultRun run)
{
    public const double PartitionSeconds = 120;

    // The manual's "about 4 s" and "about 21 s", with room for the times of probes and polls.
    private const double CrashSeconds = 7;
    public const double SilenceSeconds = 26;

    // A successor that knows nothing of its predecessor's end waits for SettleTime, as the first holder does.
    public const double SettleSeconds = 13;

    private const double HandoverSeconds = 1.5;

    // The manual says that a database that fails just after a crash delays the takeover by up to this time.
    private const double WitnessFailureSeconds = 5;

    // A channel needs this long to continue over datagrams.
    private const double FallbackSeconds = 7;

    // R20.14: a channel still uses datagrams for this long after TCP passes again.
    private const double ReturnSeconds = 5;

    // R22.2: a voter that is gone within eight seconds of the last renewal has replaced no other. That renewal can be a second old.
    private const double EarliestReplacementSeconds = 7;

    private Timeline Timeline => run.Timeline;
    private List<VirtualProcess> All => run.Fleet.All;

    /// <summary>Whether the lease has had no holder for longer than the manual's table of takeovers says.</summary>
    public bool IsOverdue(Tenure tenure)
    {
        var (last, _, since) = tenure;
        var now = run.Cluster.Seconds;

        if (now <= since + HandoverSeconds || now <= run.Fleet.FormedAt)
        {
            return false;
        }

        var silent = All.FindAll(one => run.Fleet.HasEndedUnseen(one) && since < ReplacedBy(one));
        var lastEnd = All.Max(one => one.EndedAt) ?? 0;
        var lastChange = Timeline
            .During(Harm.Outage, since, now)
            .Select(one => one.RecoveredAt)
            .Append(since)
            .Append(lastEnd)
            .Max();
        var isAfterEnd =
            silent.Count > 0 && last is not { IsServing: true } && now <= lastEnd + SilenceSeconds;

        // Strict instances that have lost their quorum wait for an operator.
        var givesUpAt = run.Scenario.IsStrict ? run.CalmSince : lastChange + PartitionSeconds;
        var isInTime =
            now <= UsualDeadline(since, last, silent)
            || run.Excuses(Exemptions.EndBesideSilence, isAfterEnd)
            || run.Excuses(Exemptions.ThreadShortage, LacksThreadToRelease(last))
            || (now <= givesUpAt + SilenceSeconds && MayWaitForPartitionTime(tenure, silent));
        return !isInTime;
    }

    /// <summary>R20.15: a holder that stops releases its lease only when it has a thread to learn that its run has ended.</summary>
    private bool LacksThreadToRelease(VirtualProcess? holder) =>
        holder is { IsStopping: true }
        && Timeline
            .During(Harm.Starvation, run.Cluster.Seconds - HandoverSeconds, run.Cluster.Seconds)
            .Any(one => one.Kind == MachineFaults.NoThreads && one.Victims.Contains(holder));

    /// <summary>
    /// R22.3: a silent voter has lost its vote by this time. A holder that is not disturbed replaces it when another instance starts or stops. Otherwise
    /// each new holder counts two minutes.
    /// </summary>
    private double ReplacedBy(VirtualProcess silent)
    {
        var end = silent.EndedAt!.Value;
        var outages = Timeline.During(Harm.Silence, end, end + SilenceSeconds);
        var calmAt = outages.Select(one => one.RecoveredAt).Append(end).Max() + SilenceSeconds;
        var voters = run.Fleet.RunningAt(end - 0.01);
        var hadMajority = 2 * voters.Count(one => !(one.EndedAt < calmAt)) > voters.Count;
        var changes = All.Where(one => one != silent)
            .SelectMany(one => new[] { one.StartedAt + 3, one.StoppingSince - 0.5 })
            .OfType<double>()
            .Where(time =>
                hadMajority
                && time > calmAt
                && !Timeline.Has(Harm.Outage | Harm.BrokenTcp, time - 4, time + 3)
            );
        return changes.Append(end + (2 * (PartitionSeconds + SilenceSeconds))).Min();
    }

    /// <summary>The latest of the times that the manual gives for each thing that has happened since shortly before the last holder went.</summary>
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
        deadlines.AddRange(Timeline.During(Harm.Crash, since - CrashSeconds, now).Select(DeadlineAfterCrash));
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
        var isSlow = now > deadline && Timeline.Has(Harm.BrokenTcp, since - 1 - ReturnSeconds, deadline);

        // The release of a holder that stops can be lost while its channels change to datagrams.
        var delay = FallbackSeconds + (last?.IsStopping == true ? SettleSeconds : 0);
        return run.Excuses(Exemptions.SlowFallback, isSlow) ? deadline + delay : deadline;
    }

    /// <summary>R24.6: if the database fails before it has confirmed a crash, the crash is believed only when the witness counts as failed.</summary>
    private double DeadlineAfterCrash(InjectedFault crash) =>
        Timeline
            .During(Harm.DatabaseOutage, crash.From, crash.From + CrashSeconds)
            .Select(outage => Math.Min(outage.From, crash.From + WitnessFailureSeconds))
            .Append(crash.From)
            .Max() + CrashSeconds;

    /// <summary>Whether a fault silences fewer than half of the instances in both directions, and nothing else disturbs the rest.</summary>
    private bool LeavesMajority(InjectedFault fault) =>
        (
            fault.Kind == LinkFaults.Partition
            || fault.Kind == ProcessFaults.Pause
            || fault.Kind == TransportFaults.ReusedAddress
        )
        && fault.From > SettleSeconds + 3
        && 2 * fault.Victims.Count < run.Fleet.RunningAt(fault.From).Count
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
            // The crashes of all others can look like a firewall around the survivor, unless a witness tells them apart.
            return crashes > 1
                && (
                    !run.Scenario.HasWitness
                    || Timeline.Has(Harm.DatabaseOutage, since - SilenceSeconds, run.Cluster.Seconds)
                )
                && run.Fleet.RunningAt(since - 12).Count(one => one.IsRunning && !one.IsStopping) <= 1;
        }

        return last is null
            || silent.Exists(first =>
                LacksQuorum(first, tenure, silent.FindAll(one => one.EndedAt >= first.EndedAt))
            );
    }

    /// <summary>The voters are taken to be those that were running when <paramref name="first"/> fell silent.</summary>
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
        var voters = run
            .Fleet.RunningAt(silentSince)
            .FindAll(one =>
                one.StartedAt < silentSince - 3 || silentSince < run.Fleet.FormedAt + SettleSeconds
            );
        var earlier = Timeline.During(Harm.Silence, silentSince - 3, silentSince).ToList();
        voters.RemoveAll(voter =>
            !silent.Contains(voter) && earlier.Exists(one => TakesVote(one, voter, first))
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
            var heardAt = silent.Contains(last!) ? Math.Min(since, lostAt) : since;
            return run.Excuses(Exemptions.StopBeforeReplacement, MayBeReplaced(remaining, voters, heardAt));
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

        // R24.2: half of the voters are no quorum if the other half has won the witness vote before it was lost.
        var wasFallingBack = Timeline
            .During(Harm.BrokenTcp, lostAt - 3, lostAt)
            .Any(one => one.From < lostAt - 3 && one.From > lostAt - 3 - FallbackSeconds);
        var hasLostVote =
            isTie
            && silent.Contains(last!)
            && (silentSince < lostAt - 3 || run.Excuses(Exemptions.SlowFallback, wasFallingBack));

        // The lost ones alone left a majority. The others have ended before a holder could replace those.
        return 2 * silent.Count < voters.Count
            ? run.Excuses(Exemptions.StopBeforeReplacement, applies: true)
            : hasLostVote || !(isTie && run.Scenario.HasWitness);
    }

    /// <summary>R22.3, R22.5: a holder continues without a voter that it has taken for ended, or has not heard for two minutes.</summary>
    private static bool TakesVote(InjectedFault fault, VirtualProcess voter, VirtualProcess holder)
    {
        var isHit = fault.Victims.Contains(voter);
        var areApart = isHit || fault.Victims.Contains(holder) || fault.Kind == LinkFaults.Blackout;
        return (isHit && fault.Harm.HasFlag(Harm.ForgedEnd))
            || (areApart && fault.Seconds > PartitionSeconds);
    }

    /// <summary>R22.2: the remaining voters cannot tell whether a majority has replaced them, and has stopped only afterwards.</summary>
    /// <param name="heardAt">When they last heard a holder.</param>
    private bool MayBeReplaced(List<VirtualProcess> remaining, List<VirtualProcess> voters, double heardAt)
    {
        var goneTooEarly = voters.Count(one =>
            one.EndedAt <= heardAt + EarliestReplacementSeconds && !run.Fleet.HasEndedUnseen(one)
        );
        return !run.Scenario.IsStrict && 2 * remaining.Count < voters.Count - goneTooEarly;
    }
}

/// <summary>The time in which the last holder of a lease has had it without a break.</summary>
/// <param name="Holder">That process; null if there has been none.</param>
/// <param name="From">When it got the lease.</param>
/// <param name="Until">When it was last seen with it.</param>
internal readonly record struct Tenure(VirtualProcess? Holder, double From, double Until);
