namespace Swim.Host.Tests.Simulated;

/// <summary>R20.1 and R20.4: who gets a message, and who is never sent one.</summary>
public sealed class OfferTests : ChannelTest
{
    [Fact]
    public void R20_1_A_member_without_an_offer_is_never_connected_to()
    {
        var members = Cluster.Form(2);
        var send = members[0].Messages.Send(members[1].Identity, Topic, Payload(1));
        members[0].Messages.Publish(Topic, Payload(2));
        Cluster.Within(3, () => send.HasEnded);

        Assert.Equal(MessageError.NoReceiver, ErrorOf(send));
        Assert.Contains("no handler or subscription", send.Failure!.Message);
        Assert.Equal(0, members[0].Messages.Dials);
    }

    [Fact]
    public void R20_1_Tags_that_would_displace_the_offer_are_refused()
    {
        var member = Cluster.Form(2)[0];
        member.Messages.Subscribe("swim:votes");
        Cluster.Run(1);

        member.Do(() =>
            Assert.Throws<ArgumentException>(() =>
                member.Member.Metadata.SetTags(new() { ["routes"] = new('x', SharedItem.MaxLength - 60) })
            )
        );
    }

    [Fact]
    public void R20_1_A_send_waits_for_the_gossip_of_a_new_subscription()
    {
        var members = Cluster.Form(2);
        var subscription = members[1].Messages.Subscribe(Topic);
        var sends = new[] { 1, 2 }
            .Select(number => members[0].Messages.Send(members[1].Identity, Topic, Payload(number)))
            .ToList();
        var misspelled = members[0].Messages.Send(members[1].Identity, "odrers", Payload(3));
        Cluster.Run(3);

        Assert.All(sends, send => Assert.Null(send.Failure));
        Assert.Equal("1 2", subscription.Story);
        Assert.Contains("no handler or subscription for 'odrers'", misspelled.Failure!.Message);
    }

    [Fact]
    public void R20_1_What_is_published_while_a_member_joins_waits_for_the_subscribers()
    {
        var first = Cluster.Form(2)[0];
        var subscription = first.Messages.Subscribe(Topic);
        Cluster.Run(2);

        var tool = Cluster.Start(null, first);
        var publish = tool.Messages.Publish(Topic, Payload(1));
        Assert.False(publish.HasEnded);
        Cluster.Within(5, () => publish.HasEnded);
        tool.Process.Stop();
        Cluster.Run(1);

        Assert.Equal("1 Farewell", subscription.Story);
    }

    [Fact]
    public void R20_1_A_message_of_a_member_that_cannot_join_fails_clearly()
    {
        var seed = Cluster.Add();
        seed.HasRoute = false;
        var first = Cluster
            .Start(Defaults with { AloneAfter = TimeSpan.FromSeconds(30) }, seed)
            .Messages.Publish(Topic, Payload(1));
        var publish = Cluster.Start(null, seed).Messages.Publish(Topic, Payload(1));

        Assert.InRange(Cluster.Within(130, () => publish.HasEnded), 120, 121);
        Assert.True(
            first is { HasEnded: true, Failure: null },
            "A first instance publishes once it acts alone."
        );
        Assert.Equal(MessageError.Timeout, ErrorOf(publish));
        Assert.Contains("still joining", publish.Failure!.Message);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(40)]
    public void R20_1_A_publish_of_a_member_that_is_not_admitted_waits_for_all_subscribers(double publishedAt)
    {
        var members = Cluster.Form(3);
        var subscriptions = members.Select(one => one.Messages.Subscribe(Topic)).ToList();

        // This offer needs a stream, so it arrives after the metadata of the seed has admitted the new member.
        members[2].Tag(("long", new string('x', 10 * Kilobyte)));
        var added = Cluster.Add(Defaults with { Seeds = [members[0].Seed] });
        added.IsUnplugged = true;
        added.Start();
        Cluster.Run(publishedAt);

        var publish = added.Messages.Publish(Topic, Payload(1));
        Cluster.Run(60);
        Assert.False(publish.HasEnded);

        added.IsUnplugged = false;
        Cluster.Within(10, () => subscriptions.All(one => one.Story == "1"));
        Assert.True(publish is { HasEnded: true, Failure: null });
    }

    [Fact]
    public void R20_1_A_publish_of_the_only_seed_reaches_the_members_that_find_it_after_its_restart()
    {
        var seed = Cluster.Add();
        seed.Options = Defaults with { Seeds = [seed.Seed] };
        seed.Start();
        var subscription = Cluster.Start(null, seed).Messages.Subscribe(Topic);
        Cluster.Run(20);
        seed.Process.Stop();
        Cluster.Run(20);

        seed.Start().Messages.Publish(Topic, Payload(1));

        Cluster.Within(10, () => subscription.Story == "1");
    }

    [Fact]
    public void R20_1_A_publish_fails_at_once_if_its_member_leaves_without_admission()
    {
        var waiting = Cluster.Start(null, Cluster.Add());
        Cluster.Run(40);
        var publish = waiting.Messages.Publish(Topic, Payload(1));

        waiting.Leave();

        Cluster.Within(1, () => publish.HasEnded);
        Assert.IsType<ObjectDisposedException>(publish.Failure);
    }

    [Fact]
    public void R20_1_Capabilities_reach_all_members_and_are_no_tags()
    {
        var members = Cluster.Form(
            3,
            Defaults with
            {
                Tags = new Dictionary<string, string> { ["zone"] = "a" },
            }
        );
        members[0].Messages.Call(messenger => messenger.Offer.AddCapability("shop cache=2/ü"));
        Cluster.Run(3);
        members[0].Tag(("zone", "b"));
        Cluster.Run(3);

        var metadata = members[2].Member.Snapshot.GetMetadata(members[0].Identity);
        Assert.Equal(["shop cache=2/ü", "swim:channels"], metadata.Capabilities.Order());
        Assert.Equal([new("zone", "b")], metadata.Tags);
        Assert.Empty(members[0].Member.Snapshot.GetMetadata(members[1].Identity).Capabilities);
    }

    [Fact]
    public void R20_1_Names_beyond_the_limit_are_refused_and_the_offer_stays_readable()
    {
        var members = Cluster.Form(2);
        var messages = members[0].Messages;
        var many = Enumerable
            .Range(0, MessagingOptions.MaxNames)
            .Select(number => messages.Subscribe($"{number}"))
            .ToList();
        Assert.Contains(
            "at most 256 subscribed names",
            Assert.Throws<SwimMessageException>(() => messages.Subscribe("more")).Message
        );

        var publishes = Enumerable
            .Range(0, 100)
            .Select(number => messages.Publish($"{number}".PadRight(80, '€'), []))
            .ToList();
        Assert.Null(publishes[0].Failure);
        Assert.Equal(MessageError.Overloaded, ErrorOf(publishes[^1]));

        Cluster.Run(5);
        members[1].Messages.Send(members[0].Identity, "255", Payload(1));
        Cluster.Within(3, () => many[^1].Story == "1");
    }

    [Fact]
    public void R20_1_An_offer_without_room_beside_the_tags_is_published_when_they_shrink()
    {
        var members = Cluster.Form(2);
        members[0].Tag(("long", new string('x', 65_490)));
        members[0].Messages.Subscribe(Topic);
        Cluster.Run(5);
        Assert.Equal(1, members[0].Logged(96));

        members[0].Tag();
        Cluster.Within(5, () =>
            members[1].Member.Snapshot.GetMetadata(members[0].Identity).Offer.SpeaksChannels
        );
    }

    [Fact]
    public void R20_4_A_member_gets_ready_for_its_own_topic_under_a_new_identity()
    {
        var member = Cluster.Form(2)[0];
        Connect(member, member);
        member.Do(() =>
            member.Member.Move(new(member.EndPoint, member.Identity.Generation + 1), "the test says so")
        );
        Cluster.Run(1);

        Assert.True(member.Messages.Subscribe(Topic).IsReady);
    }

    [Fact]
    public void A_name_stands_for_the_youngest_member_that_has_it_and_receives()
    {
        var members = Cluster.Form(4, Defaults with { Name = "web" });
        var subscriptions = members[..3].Select(member => member.Messages.Subscribe(Topic)).ToList();
        Cluster.Run(3);

        members[0].Messages.Send(MessageTarget.Named("web"), Topic, Payload(1));
        Cluster.Run(1);
        members[2].Process.Stop();
        Cluster.Run(3);
        members[0].Messages.Send(MessageTarget.Named("web"), Topic, Payload(2));
        var unknown = members[0].Messages.Send(MessageTarget.Named("db"), Topic, Payload(3));
        Cluster.Run(3);

        Assert.Equal(["", "2", "1"], subscriptions.Select(one => one.Story));
        Assert.Equal(MessageError.UnknownMember, ErrorOf(unknown));
        Assert.Contains("'db'", unknown.Failure!.Message);
    }

    [Fact]
    public void R20_1_A_member_with_the_packets_of_foca_offers_nothing_and_says_why()
    {
        var foca = Foca.FocaProtocol.ForNodes(Foca.FocaFormat.Postcard);
        var members = Cluster.Form(2, Defaults with { WireProtocol = foca });
        members[0].Messages.Subscribe(Topic);
        var publish = members[0].Messages.Publish(Topic, Payload(1));
        Cluster.Run(5);

        Assert.Equal(MessageError.NotSupported, ErrorOf(publish));
        Assert.Contains(
            "neither send nor receive",
            Assert.Single(members[0].Process.Log.Entries(84)).Message
        );
        Assert.Same(MemberMetadata.None, members[1].Member.Snapshot.GetMetadata(members[0].Identity));
        Assert.True(Cluster.IsWhole);
    }

    [Fact]
    public void R20_4_A_subscription_is_ready_when_all_publishers_send_to_it()
    {
        var members = Cluster.Form(3);
        members[0].Messages.AddPublication(Topic);
        members[1].Messages.AddPublication(Topic);
        Cluster.Run(3);

        members[1].Process.Pause(3);
        var subscription = members[2].Messages.Subscribe(Topic);
        Cluster.Run(2.9);
        Assert.False(subscription.IsReady);
        Cluster.Within(3, () => subscription.IsReady);

        members[0].Messages.Publish(Topic, Payload(1));
        members[1].Messages.Publish(Topic, Payload(1));
        Cluster.Run(0.1);
        Assert.Equal("1 1", subscription.Story);
    }

    [Fact]
    public void R20_4_A_publisher_that_learns_of_a_ready_subscriber_late_causes_a_gap()
    {
        var members = Cluster.Form(2);
        var subscription = members[1].Messages.Subscribe(Topic);
        var publisher = members[0].Messages;
        Cluster.Run(0);
        Assert.True(subscription.IsReady);

        publisher.Publish(Topic, Payload(1));
        Cluster.Run(3);
        publisher.Publish(Topic, Payload(2));
        Cluster.Run(0.1);

        Assert.Equal("Gap() 2", subscription.Story);
    }

    [Fact]
    public void R20_4_What_was_published_before_a_subscription_was_ready_is_no_gap()
    {
        var (from, to, first) = Pair();
        PublishInTurn(from, 1, 1);
        Cluster.Run(1);
        first.Dispose();
        Cluster.Run(3);
        PublishInTurn(from, 2, 2);

        var second = to.Messages.Subscribe(Topic);
        Cluster.Within(3, () => second.IsReady);
        PublishInTurn(from, 3, 3);
        Cluster.Run(1);

        Assert.Equal(["1", "3"], [first.Story, second.Story]);
    }

    [Theory]
    [InlineData(20, 3)]
    [InlineData(20, 6)]
    public void R20_4_Connections_and_traffic_grow_with_the_subscribers_only(int size, int subscribers) =>
        PublishAmong(size, subscribers);

    [Theory, Trait("Tier", "Long")]
    [InlineData(300, 6)]
    public void R20_4_In_a_large_cluster_a_topic_costs_as_much_as_in_a_small_one(int size, int subscribers) =>
        PublishAmong(size, subscribers);

    private void PublishAmong(int size, int count)
    {
        var members = Cluster.Form(size);

        // All members use messages, each under a name of its own.
        Array.ForEach(members, member => member.Messages.Subscribe($"own-{member.Number}"));
        members[0].Messages.AddPublication(Topic);
        Cluster.Run(5);
        var subscriptions = members[1..(count + 1)]
            .Select(member => member.Messages.Subscribe(Topic))
            .ToList();
        Cluster.Within(20, () => subscriptions.All(one => one.IsReady));

        PublishInTurn(members[0], 1, 100, Kilobyte);
        Cluster.Run(1);

        Assert.All(subscriptions, one => Assert.Equal(Numbers(1, 100), one.Story));
        Assert.Equal(count, members.Sum(member => member.Messages.Dials));
        Assert.InRange(
            members.Sum(member => member.Messages.BytesSent) / (100.0 * Kilobyte * count),
            1,
            1.05
        );
    }
}
