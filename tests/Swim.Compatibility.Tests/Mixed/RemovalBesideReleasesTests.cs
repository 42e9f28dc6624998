using Swim.Host;

namespace Swim.Compatibility.Tests.Mixed;

/// <summary>R23.1: the removal of a member, in one cluster with a member of a release that knows no removals.</summary>
[Collection(nameof(MixedClusters))]
public sealed class RemovalBesideReleasesTests
{
    public static TheoryData<string> Versions => Release.MixedVersions;

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_removal_spreads_beside_a_released_member_which_refuses_nothing(string version)
    {
        await using var seed = await ReleasedSeed.StartAsync(version);
        var options = seed.Options with { Config = SwimConfig.Local() };
        await using var remover = SwimNode.Start(options);
        await using var lost = SwimNode.Start(options with { LeaveOnDispose = false });
        await Deadline.UntilAsync(() => IsActiveAt(remover, lost), () => "the remover knows the other");
        await lost.DisposeAsync();
        await Deadline.UntilAsync(() => !IsActiveAt(remover, lost), () => "the other is down");

        await remover.RemoveMemberAsync($"{lost.Identity}", Deadline.Token);

        // A newcomer syncs first with its seed, which is the released member.
        var state = MemberRemovals.KeyOf(lost.Identity);
        await Deadline.UntilAsync(() => remover.Snapshot.IsRemoved(lost.Identity), () => "it is removed");
        await using var newcomer = SwimNode.Start(options);
        await Deadline.UntilAsync(
            () => newcomer.TryGetState(state, out _),
            () => "a newcomer gets the removal"
        );
        Assert.Empty((await seed.Member.LookAsync()).Refused.Keys.Intersect(Refusals.Unreadable));
    }

    private static bool IsActiveAt(SwimNode observer, SwimNode other) =>
        observer.Members.Any(member => member.Identity == other.Identity);
}
