using Swim.Host;

namespace Swim.Compatibility.Tests.Mixed;

/// <summary>R14.12: a member of a release helps with a probe, and accepts the Down that follows a closed port.</summary>
[Collection(nameof(MixedClusters))]
public sealed class CrashBesideReleasesTests
{
    public static TheoryData<string> Versions => Release.MixedVersions;

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_released_member_learns_of_a_crash_from_one_with_fast_crash_detection(string version)
    {
        await using var seed = await ReleasedSeed.StartAsync(version);
        await using var prober = SwimNode.Start(seed.Options with { FastCrashDetection = true });
        await using var victim = SwimNode.Start(
            seed.Options with
            {
                Name = "victim",
                LeaveOnDispose = false,
            }
        );
        await seed.Member.UntilAsync(
            view => view.Members.ContainsValue("victim"),
            "the released member knows the victim"
        );
        await Deadline.UntilAsync(() => prober.Members.Count == 2, () => "the prober knows both");

        var crashed = victim.Identity;
        await victim.DisposeAsync();

        // The prober's suspicions last as long as this test may run, so only the closed port can end a suspicion in time.
        await Deadline.UntilAsync(
            () => prober.Evidence.Any(piece => piece.Kind == EvidenceKind.OwnClosedPortReport),
            () => "the prober finds the port closed"
        );
        await Deadline.UntilAsync(
            () =>
                seed.Member.Downs.Any(down =>
                    (down.Identity, down.Cause) == ($"{crashed}", nameof(ChangeCause.Gossip))
                ),
            () => $"the released member accepts the Down: {string.Join(", ", seed.Member.Downs)}"
        );
    }
}
