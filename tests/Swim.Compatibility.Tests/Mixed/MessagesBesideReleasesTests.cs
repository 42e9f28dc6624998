using Swim.Host;

namespace Swim.Compatibility.Tests.Mixed;

/// <summary>R20.1: members that exchange messages, in one cluster with a member of a release that has none.</summary>
[Collection(nameof(MixedClusters))]
public sealed class MessagesBesideReleasesTests
{
    public static TheoryData<string> Versions =>
        [.. Release.Mixed.Except(Release.From(Release.V698)).Select(release => release.Version)];

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_released_member_is_sent_no_message_and_refuses_nothing(string version)
    {
        await using var seed = await ReleasedSeed.StartAsync(version);
        var options = seed.Options with { Tags = new Dictionary<string, string> { ["zone"] = "a" } };
        await using var sender = SwimNode.Start(options with { Name = "sender" });
        await using var receiver = SwimNode.Start(options with { Name = "receiver" });
        using var subscription = receiver.Messenger.Subscribe("news");

        await Deadline.UntilAsync(
            () =>
                sender.Messenger.GetReceivers("news").Count == 1
                && sender.Members.Any(member => sender.GetMetadata(member.Identity).Name == seed.Place.Name),
            () => "the sender knows both"
        );
        await sender.Messenger.PublishAsync("news", "hello", Deadline.Token);
        Assert.Equal(
            "hello",
            (await subscription.FirstAsync(message => !message.IsMark, Deadline.Token)).Text
        );

        var old = sender
            .Members.Single(member => member.Identity.EndPoint.Equals(seed.Place.EndPoint))
            .Identity;
        var failure = await Assert.ThrowsAsync<SwimMessageException>(() =>
            sender.Messenger.SendAsync(old, "news", "hello", Deadline.Token).AsTask()
        );
        Assert.Contains("a release without messages", failure.Message);

        var expected = "receiver swim:offer=v1 can=swim:channels joint sub=news=1 udp zone=a";
        await seed.Member.UntilAsync(
            view => view.Members.GetValueOrDefault($"{receiver.Identity}") == expected,
            $"the released member shows {expected}"
        );
        Assert.Empty((await seed.Member.LookAsync()).Refused.Keys.Intersect(Refusals.Unreadable));
    }
}
