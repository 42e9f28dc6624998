namespace Swim.Partitioning.Tests.Simulated;

/// <summary>The checker of the runs of a job with a lease.</summary>
internal sealed class JobHistory(FaultRun run)
{
    /// <summary>Whether the first run must have ended before the second began.</summary>
    public Func<VirtualRun, VirtualRun, bool> AreExclusive { get; init; } =
        (_, _) => run.Promises(Guarantee.OneHolder);

    /// <summary>Whether the second run must have a later number and a later scheduled time than the first.</summary>
    public Func<VirtualRun, VirtualRun, bool> AreOrdered { get; init; } =
        (_, _) => run.Promises(Guarantee.RunsInOrder);

    /// <summary>Checks the runs of a scripted test, whose faults excuse nothing.</summary>
    public static void CheckStrictly(List<VirtualRun> runs) =>
        new JobHistory(new FaultRun(Scenario.Of(1).With([]))).Check(runs);

    /// <param name="runs">The runs, in the order of their begin.</param>
    public void Check(List<VirtualRun> runs)
    {
        foreach (var (index, later) in runs.Index())
        {
            foreach (var earlier in runs.Take(index).TakeLast(30))
            {
                CheckPair(earlier, later);
            }
        }
    }

    private void CheckPair(VirtualRun earlier, VirtualRun later)
    {
        var isSameProcess = earlier.Process == later.Process;
        var growth = later.Occasion.HolderNumber - earlier.Occasion.HolderNumber;
        var isRepeated =
            earlier is { HasSucceeded: true, Occasion.ScheduledAt: { } time }
            && time >= later.Occasion.ScheduledAt;
        var fault =
            !(earlier.EndedAt <= later.BeganAt) && (isSameProcess || AreExclusive(earlier, later))
                ? "Two runs overlap"
            : growth < (isSameProcess ? 0 : 1) && AreOrdered(earlier, later) ? "The number does not grow"
            : isRepeated && !HasEndedUntold(earlier, later) && AreOrdered(earlier, later)
                ? "A run is repeated"
            : null;

        if (fault is not null)
        {
            Assert.Fail($"{fault}: {earlier}, and {later}");
        }
    }

    /// <summary>Whether the process of a run has ended before the next holder could learn of the success. A holder that is a quorum by itself tells no other while it is cut off.</summary>
    private bool HasEndedUntold(VirtualRun earlier, VirtualRun later) =>
        earlier is { EndedAt: { } ranUntil, Process.EndedAt: { } end }
        && end <= later.BeganAt
        && (
            earlier.IsUntold
            || run.Timeline.Between(earlier.Process, later.Process, ranUntil, ranUntil, Harm.Silence)
                .Any(one => end <= one.RecoveredAt + 2)
        );
}
