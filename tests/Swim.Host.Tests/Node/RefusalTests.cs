namespace Swim.Host.Tests;

/// <summary>A refused call leaves the member unchanged.</summary>
public sealed class RefusalTests
{
    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void A_seventeenth_request_to_join_is_refused_until_the_others_have_ended()
    {
        var member = _cluster.Start();
        var silent = _cluster.Add();
        var ended = 0;

        member.Do(() =>
        {
            Enumerable.Range(0, 16).ToList().ForEach(_ => Join());
            Assert.StartsWith("16 requests", Assert.Throws<InvalidOperationException>(Join).Message);
        });

        _cluster.Within(5, () => ended == 16);
        member.Do(Join);
        _cluster.Within(5, () => ended == 17);

        void Join() => member.Parts.JoinRequests.Begin([silent.Seed], TimeSpan.FromSeconds(1), _ => ended++);
    }

    [Fact]
    public void A_full_offer_refuses_a_new_capability_and_accepts_one_that_it_has()
    {
        var member = _cluster.Start();
        _cluster.Run(1);
        var context = member.Process.Context;

        for (var number = 0; number < MessagingOptions.MaxNames; number++)
        {
            context.AddCapability($"c{number}");
        }

        Assert.Throws<SwimMessageException>(() => context.AddCapability("more"));
        context.AddCapability("c0");
        _cluster.Run(1);
        var offered = member.Member.Snapshot.GetMetadata(member.Identity).Offer.Capabilities;
        Assert.Contains("c0", offered);
        Assert.DoesNotContain("more", offered);
    }

    /// <summary>Other members would otherwise wait for the answers of an extension that does not exist.</summary>
    [Fact]
    public void An_extension_whose_constructor_throws_leaves_no_subscription()
    {
        var member = _cluster.Start();
        _cluster.Run(1);

        Assert.Throws<NotSupportedException>(() =>
            member.Process.Context.Attach<Extension>(
                _ => throw new NotSupportedException(),
                new TopicUse("swim:broken")
            )
        );
        _cluster.Run(1);

        Assert.DoesNotContain(
            "swim:broken",
            member.Member.Snapshot.GetMetadata(member.Identity).Offer.Subscriptions.Keys
        );
    }
}
