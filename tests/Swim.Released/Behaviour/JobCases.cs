using static Swim.Released.Behaviour.Versions;

namespace Swim.Released.Behaviour;

/// <summary>What programs did with jobs before jobs had leases.</summary>
internal static class JobCases
{
    public static IReadOnlyList<Case> All =>
        [
            new ClusterCase(
                "a job gets a wrapper of a member that has other jobs",
                JobRuns.One,
                JobPrograms.WrapAsync
            ).Except(V698, JobRuns.Several),
            new ClusterCase(
                "a node is disposed while its job is slow to stop",
                JobRuns.One,
                JobPrograms.DisposeHolderAsync
            ).Except(V698, JobRuns.Several),
            new ClusterCase(
                "members with a job fill their tags",
                JobRuns.One,
                JobPrograms.FillTagsAsync
            ).Except(V698, "it throws ArgumentException"),
            new ClusterCase(
                "a class is added once for each zone",
                JobRuns.One,
                JobPrograms.AddForEachZoneAsync
            ).Except(V698, JobRuns.None),
            new ClusterCase(
                "a seed is silent, and AloneAfter is short",
                JobRuns.One,
                JobPrograms.StartBesideSilentSeedAsync
            ).Except(V698, JobRuns.None),
            new ClusterCase(
                "a program has its own state run/NAME",
                JobPrograms.StateIsKept,
                JobPrograms.SetOwnStateAsync
            ).Except(V698, JobPrograms.StateIsLost),
            new ClusterCase(
                "the oldest member stops a job with RunOnEachSide",
                JobPrograms.MovesToNextOldest,
                JobPrograms.StopOldestAsync
            ),
        ];
}
