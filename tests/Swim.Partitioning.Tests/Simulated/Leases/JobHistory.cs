namespace Swim.Partitioning.Tests.Simulated;

/// <summary>The checker of the runs of a job with a lease.</summary>
internal sealed class JobHistory(FaultRun run)
{
    // A run begins within this time after its holder has found it due, because a quorum must first grant a renewal.
    private const double GrantSeconds = 10;

    // These guarantees drop two premises, because only a freeze of the holder lets runs overlap, and only a clock that is wrong by an hour repeats a run.
    private static readonly Guarantee OneUnfrozenHolder = Guarantee.OneHolder.Without(Premise.NoFreeze);
    private static readonly Guarantee NoRepetition = Guarantee.RunsInOrder.Without(Premise.ClocksAgree);

    /// <summary>Whether a guarantee covers an earlier and a later run.</summary>
    public Func<Guarantee, VirtualRun, VirtualRun, bool> Covers { get; init; } =
        (guarantee, _, _) => run.Promises(guarantee);

    /// <summary>Checks the runs of a scripted test, whose faults excuse nothing.</summary>
    public static void CheckStrictly(List<VirtualRun> runs) =>
        new JobHistory(new FaultRun(Scenario.Of(1).With([]))).Check(runs);

    /// <summary>The guarantee that keeps other runs from overlapping a run that a process has begun at this time.</summary>
    public static Guarantee OneHolderAfter(VirtualProcess holder, double beganAt) =>
        holder.Scheduler.HeldUpUntil < beganAt ? OneUnfrozenHolder : Guarantee.OneHolder;

    /// <param name="runs">The runs, in the order of their begin.</param>
    public void Check(List<VirtualRun> runs)
    {
        foreach (var (index, later) in runs.Index())
        {
            foreach (var earlier in runs.Take(index).TakeLast(30))
            {
                CheckPair(earlier, later, runs);
            }
        }
    }

    private void CheckPair(VirtualRun earlier, VirtualRun later, List<VirtualRun> runs)
    {
        var isSameProcess = earlier.Process == later.Process;
        var growth = later.Occasion.HolderNumber - earlier.Occasion.HolderNumber;
        var isRepeated =
            earlier is { HasSucceeded: true, Occasion.ScheduledAt: { } time }
            && time >= later.Occasion.ScheduledAt;
        var oneHolder = OneHolderAfter(earlier.Process, earlier.BeganAt);
        var fault =
            !(earlier.EndedAt <= later.BeganAt) && (isSameProcess || Covers(oneHolder, earlier, later))
                ? "Two runs overlap"
            : growth < (isSameProcess ? 0 : 1) && Covers(Guarantee.RunsInOrder, earlier, later)
                ? "The number does not grow"
            : isRepeated
            && !HasEndedUntold(earlier, later)
            && !HasWrongDayBetween(earlier, later, runs)
            && Covers(NoRepetition, earlier, later)
                ? "A run is repeated"
            : null;

        if (fault is not null)
        {
            Assert.Fail($"{fault}: {earlier}, and {later}");
        }
    }

    /// <summary>Whether a member with a wrong clock had one of these two runs, or a run between them. Only a holder's clock decides what is due.</summary>
    private bool HasWrongDayBetween(VirtualRun earlier, VirtualRun later, List<VirtualRun> runs) =>
        runs.Exists(one =>
            earlier.BeganAt <= one.BeganAt
            && one.BeganAt <= later.BeganAt
            && run.Timeline.During(Harm.WrongDay, one.BeganAt - GrantSeconds, later.BeganAt)
                .Any(fault => fault.Hits(one.Process, one.Process))
        );

    /// <summary>
    /// Whether the process of a run has ended before the next holder could learn of the success. A holder that is a quorum by itself tells no other member
    /// while it is cut off.
    /// </summary>
    private bool HasEndedUntold(VirtualRun earlier, VirtualRun later) =>
        earlier is { EndedAt: { } ranUntil, Process.EndedAt: { } end }
        && end <= later.BeganAt
        && (
            earlier.IsUntold
            || run.Timeline.Between(earlier.Process, later.Process, ranUntil, ranUntil, Harm.Silence)
                .Any(one => end <= one.RecoveredAt + 2)
        );
}
