namespace Swim.Host.Tests.Simulated;

/// <summary>The checker of the runs of a job with a lease.</summary>
internal static class JobHistory
{
    /// <param name="runs">The runs, in the order of their begin.</param>
    /// <param name="pauses">When each process was paused. A run of such a process does nothing meanwhile.</param>
    public static void Check(
        List<VirtualRun> runs,
        List<(VirtualProcess Process, double From, double Until)> pauses
    )
    {
        foreach (var (index, run) in runs.Index())
        {
            foreach (var earlier in runs.Take(index).TakeLast(50))
            {
                CheckPair(earlier, run, pauses.Where(pause => pause.Process == earlier.Process));
            }
        }
    }

    private static void CheckPair(
        VirtualRun earlier,
        VirtualRun later,
        IEnumerable<(VirtualProcess Process, double From, double Until)> pauses
    )
    {
        var pair = $"{earlier}, and {later}";

        // A run whose process is paused when its successor begins must be cancelled, or end, as soon as that resumes.
        var isCancelledInTime = pauses.Any(pause =>
            pause.From <= later.BeganAt
            && later.BeganAt <= pause.Until
            && !((earlier.CancelledAt ?? earlier.EndedAt) > pause.Until + 0.01)
        );
        Assert.True(earlier.EndedAt <= later.BeganAt || isCancelledInTime, $"Two runs overlap: {pair}");

        var (before, after) = (earlier.Occasion.HolderNumber, later.Occasion.HolderNumber);
        Assert.True(
            earlier.Process == later.Process ? before <= after : before < after,
            $"The number does not grow: {pair}"
        );

        var isSameTime = earlier.Occasion.ScheduledAt is { } time && time >= later.Occasion.ScheduledAt;
        Assert.False(isSameTime && earlier.HasSucceeded && !earlier.IsUntold, $"A run is repeated: {pair}");
    }
}
