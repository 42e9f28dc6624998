namespace Swim.Partitioning.Tests.Simulated;

/// <summary>The tables of takeovers in <c>docs/jobs.md</c> and <c>spec/leases.md</c>, with one row for each fault. Jobs and workers share them.</summary>
internal static class TakeoverTimes
{
    // The manual's "when its run has ended", "about 2 s" or "4 s" with a witness, "10 s" and "about 21 s", with room for the times of probes and polls.
    private const double HandoverSeconds = 1.5;
    private const double CrashSeconds = 7;
    private const double SettleSeconds = 13;
    private const double SilenceSeconds = 26;

    /// <summary>
    /// Returns the time by which a lease must have a holder again, if its last holder was seen at <paramref name="since"/>. The deadline applies only to a
    /// scenario with <c>HasTimes</c>, for which the manual gives times.
    /// </summary>
    public static double DeadlineOf(FaultRun run, VirtualProcess? last, double since) =>
        Math.Max(
            since + HandoverSeconds,
            run.OnlyFault switch
            {
                _ when last is null => run.Fleet.FormedAt + SettleSeconds,
                null => run.Scenario.IsOrdinaryDay ? AfterQuickChanges(run) : 0,
                { Kind: var kind } when kind == ProcessFaults.Deployment || kind == ProcessFaults.ScaleIn =>
                    AfterQuickChanges(run),
                { Harm: Harm.Crash } crash
                    when run.Scenario is { IsStrict: false, DetectsCrashesFast: true } => crash.From
                    + CrashSeconds,
                { } fault when LeavesQuorum(run, fault, last) => fault.From + SilenceSeconds,
                { } loss when loss.Harm.HasFlag(Harm.Crash) => SilenceSeconds
                    + (
                        run.NeedsOperator
                            ? run.CalmSince
                            : loss.From + loss.Seconds + FaultRun.PartitionSeconds
                    ),
                { } outage when outage.Harm.HasFlag(Harm.Silence) => outage.RecoveredAt + SilenceSeconds,
                { } shortage when shortage.Harm.HasFlag(Harm.ThreadShortage) => shortage.Until
                    + HandoverSeconds,
                _ => 0,
            }
        );

    /// <summary>Returns a deadline that counts from the last start or stop, because a holder may stop just after it has taken the lease.</summary>
    private static double AfterQuickChanges(FaultRun run) =>
        run.Fleet.All.Max(one => one.StoppingSince ?? one.StartedAt)
        + (run.Scenario.IsStrict ? SilenceSeconds : SettleSeconds);

    /// <summary>Whether a fault silences its victims in both directions, and the others are a majority, or half with the holder or a witness.</summary>
    private static bool LeavesQuorum(FaultRun run, InjectedFault fault, VirtualProcess holder)
    {
        FaultKind[] silences = [LinkFaults.Partition, ProcessFaults.Pause, TransportFaults.ReusedAddress];
        var winsTie = run.Scenario.HasWitness || !fault.Victims.Contains(holder);
        return (silences.Contains(fault.Kind) || fault.Harm.HasFlag(Harm.Crash))
            && 2 * fault.Victims.Count < run.Scenario.Size + (winsTie ? 1 : 0);
    }
}
