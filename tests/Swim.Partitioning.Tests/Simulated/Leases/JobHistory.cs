namespace Swim.Partitioning.Tests.Simulated;

/// <summary>The checker of the runs of a job with a lease.</summary>
internal sealed class JobHistory(FaultRun run, LeaseOverlaps? overlaps = null)
{
    private readonly LeaseOverlaps _overlaps = overlaps ?? new(run);

    /// <summary>Checks the runs of a scripted test, whose faults excuse nothing.</summary>
    public static void CheckStrictly(List<VirtualRun> runs) =>
        new JobHistory(new FaultRun(Scenario.Of(1))).Check(runs);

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
        var growth = later.Occasion.HolderNumber - earlier.Occasion.HolderNumber;
        var isRepeated =
            earlier is { HasSucceeded: true, Occasion.ScheduledAt: { } time }
            && time >= later.Occasion.ScheduledAt;

        if (!(earlier.EndedAt <= later.BeganAt))
        {
            Require(
                _overlaps.AllowsLateEnd(
                    earlier.Process,
                    later.BeganAt,
                    earlier.CancelledAt ?? earlier.EndedAt
                ),
                "Two runs overlap"
            );
        }

        if (growth < (earlier.Process == later.Process ? 0 : 1))
        {
            Require(
                run.Excuses(
                    Exemptions.ClockBehind,
                    Has(Harm.WrongClock) && !run.Fleet.All.Exists(KnewEarlier)
                ),
                "The number does not grow"
            );
        }

        if (isRepeated)
        {
            Require(
                AllowsRepetition(earlier, later) || run.Excuses(Exemptions.ClockSetBack, Has(Harm.WrongDay)),
                "A run is repeated"
            );
        }

        bool Has(Harm harm) => run.Timeline.Has(harm, 0, later.BeganAt);

        bool KnewEarlier(VirtualProcess process) =>
            process.StartedAt < earlier.BeganAt && !(process.EndedAt < later.BeganAt);

        void Require(bool isAllowed, string failure) =>
            Assert.True(
                isAllowed
                    || _overlaps.AllowsTwoHolders(
                        earlier.Process,
                        later.Process,
                        Math.Min(earlier.EndedAt ?? later.BeganAt, later.BeganAt),
                        later.BeganAt
                    ),
                $"{failure}: {earlier}, and {later}"
            );
    }

    private bool AllowsRepetition(VirtualRun earlier, VirtualRun later)
    {
        var endedAt = earlier.EndedAt!.Value;
        var outages = run.Timeline.During(Harm.Silence, endedAt, endedAt).ToList();
        var hasEnded = earlier.Process.EndedAt <= later.BeganAt;

        // A holder that is a quorum by itself tells no other instance while it reaches none.
        var isUntold =
            earlier.IsUntold || outages.Exists(one => earlier.Process.EndedAt <= one.RecoveredAt + 2);
        return run.Excuses(Exemptions.CrashAfterWork, hasEnded && isUntold)
            || run.Excuses(
                Exemptions.NoticedFirewall,
                !run.Scenario.IsStrict
                    && outages.Exists(one =>
                        one.Kind == TransportFaults.RejectingFirewall && earlier.BeganAt <= one.From + 0.1
                    )
            );
    }
}
