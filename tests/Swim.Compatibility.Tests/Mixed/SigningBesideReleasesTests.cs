using Swim.Host;

namespace Swim.Compatibility.Tests.Mixed;

/// <summary>R18.5: a member of a release and one of today accept each other's signatures.</summary>
[Collection(nameof(MixedClusters))]
public sealed class SigningBesideReleasesTests
{
    public static TheoryData<string> Versions => Release.MixedVersions;

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_signed_farewell_is_believed_in_both_directions(string version)
    {
        await using var seed = await ReleasedSeed.StartAsync(version);
        await using var leaver = SwimNode.Start(seed.Options with { Name = "leaver" });
        await using var stayer = SwimNode.Start(seed.Options with { Name = "stayer" });

        // A member checks the signatures of a peer once it has the peer's metadata, which holds the name and the public key.
        await Deadline.UntilAsync(
            () => stayer.Members.Any(member => stayer.GetMetadata(member.Identity).Name == seed.Place.Name),
            () => "the stayer has the metadata of the released member"
        );
        var old = stayer
            .Members.Single(member => member.Identity.EndPoint.Equals(seed.Place.EndPoint))
            .Identity;
        await seed.Member.UntilAsync(
            view => view.Members.ContainsValue("leaver"),
            "the released member has the metadata of the leaver"
        );

        var farewell = ($"{leaver.Identity}", nameof(ChangeCause.Leave));
        await leaver.LeaveAsync(Deadline.Token);
        await Deadline.UntilAsync(
            () => seed.Member.Downs.Any(down => (down.Identity, down.Cause) == farewell),
            () => $"the released member believes the farewell: {string.Join(", ", seed.Member.Downs)}"
        );

        var last = await seed.Member.LeaveAsync();
        await Deadline.UntilAsync(
            () => stayer.Snapshot.TryGetMember(old, out var record) && record.HasLeft,
            () => "the stayer believes the farewell"
        );
        Assert.Empty(last.Refused.Keys.Intersect(Refusals.Unreadable));
    }
}
