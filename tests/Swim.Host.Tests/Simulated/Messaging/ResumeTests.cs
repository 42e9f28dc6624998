namespace Swim.Host.Tests.Simulated;

/// <summary>R20.3, R20.6, R20.7 and R20.8: what a channel delivers and marks when connections break and members go.</summary>
public sealed class ResumeTests : ChannelTest
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void R20_3_A_reset_connection_is_resumed_without_loss_or_repetition(bool isNoticedByBoth)
    {
        var (from, _, subscription) = Pair();
        PublishInTurn(from, 1, 3);
        Cluster.Run(0.01);
        PublishInTurn(from, 4, 6);
        Cluster.Run(0);
        from.Messages.Sockets.Single().Reset(isNoticedByBoth);
        PublishInTurn(from, 7, 9);
        Cluster.Run(0.5);

        Assert.Equal(Numbers(1, 9), subscription.Story);
    }

    [Fact]
    public void R20_2_A_connection_that_falls_silent_is_replaced()
    {
        var (from, to, subscription) = Pair();
        to.Messages.Sockets.Single().Reset(tellsOther: false);
        PublishInTurn(from, 1, 2);

        Assert.InRange(Cluster.Within(8, () => subscription.Story == "1 2"), 4, 7);
    }

    [Fact]
    public void R20_2_Two_members_that_connect_at_once_keep_one_connection()
    {
        var members = Cluster.Form(2);
        var subscriptions = members.Select(member => member.Messages.Subscribe(Topic)).ToList();
        Cluster.Run(3);

        for (var round = 1; round <= 20; round++)
        {
            members[0].Messages.Send(members[1].Identity, Topic, Payload(round));
            members[1].Messages.Send(members[0].Identity, Topic, Payload(round));
            Cluster.Run(3);

            Assert.All(subscriptions, one => Assert.Equal(Numbers(1, round), one.Story));
            Assert.All(members, member =>
                Assert.Equal((round, 1), (member.Messages.Dials, member.Messages.Sockets.Count))
            );

            // Each closes its own end, because a member whose connection is closed by the other connects again at once.
            Array.ForEach(members, one =>
                one.Messages.Call(messenger => messenger.Connections.CloseWhere(_ => true))
            );
            Cluster.Run(1);
        }
    }

    [Fact]
    public void A_member_that_is_up_and_cannot_be_connected_to_is_logged_once()
    {
        Cluster.NeedTcp();
        var (from, to, _) = Pair();
        to.Options = to.Options with { Streams = false };
        from.Messages.Sockets.Single().Reset(tellsOther: true);
        Cluster.Run(14);
        Assert.Equal(0, from.Logged(90));

        Cluster.Run(60);
        Assert.Contains("Do firewalls let TCP through", Assert.Single(from.Process.Log.Entries(90)).Message);
    }

    [Fact]
    public void R20_2_An_idle_connection_is_closed_unless_it_carries_a_topic()
    {
        var members = Cluster.Form(3);
        Connect(members[0], members[1]);
        var direct = members[2].Messages.Subscribe("direct");
        members[0].Messages.Send(members[2].Identity, "direct", Payload(1));
        Cluster.Run(70);
        Assert.Equal([1, 1, 0], members.Select(member => member.Messages.Sockets.Count));

        members[0].Messages.Send(members[2].Identity, "direct", Payload(2));
        Cluster.Run(70);
        members[0].Process.Stop();
        Cluster.Run(15);
        Assert.Equal("1 2 Farewell", direct.Story);
        Assert.Equal(4, members[0].Messages.Dials);
    }

    [Fact]
    public void R20_3_A_short_outage_loses_nothing_and_marks_nothing()
    {
        var (from, _, subscription) = Pair();
        Cluster.Split(from);
        PublishInTurn(from, 1, 5);
        Cluster.Run(3);
        Cluster.Network.Heal();
        Cluster.Run(2);

        Assert.Equal(Numbers(1, 5), subscription.Story);
    }

    [Fact]
    public void R20_6_A_member_that_is_down_for_a_while_gets_all_after_the_mark()
    {
        var (from, to, subscription) = Pair();
        Cluster.Split(from);
        PublishInTurn(from, 1, 2);
        Cluster.Within(120, () => subscription.Story == "Vanished" && from.Sees());
        Cluster.Run(1);
        PublishInTurn(from, 3, 4);
        Assert.Equal(MessageError.MemberGone, ErrorOf(from.Messages.Send(to.Identity, Topic, Payload(9))));

        Cluster.Network.Heal();
        Cluster.Within(29, () => subscription.Story == "Vanished 1 2 3 4");
    }

    [Fact]
    public void R20_6_After_a_long_outage_the_gap_counts_exactly_the_buffered_messages_that_did_not_arrive()
    {
        var (from, to, subscription) = Pair();

        // These messages arrive, but their acknowledgement does not.
        PublishInTurn(from, 1, 2);
        Cluster.Run(0.01);
        Cluster.Split(from);
        PublishInTurn(from, 3, 4);
        from.Messages.Send(to.Identity, Topic, Payload(5));
        Cluster.Run(180);
        Assert.Contains("(1 in all)", Assert.Single(from.Process.Log.Entries(91)).Message);

        Cluster.Network.Heal();
        Cluster.Within(120, () => Cluster.IsWhole);
        Cluster.Run(2);
        PublishInTurn(from, 6, 6);
        Cluster.Run(1);

        Assert.Equal("1 2 Vanished Gap(3) 6", subscription.Story);
    }

    [Fact]
    public void R20_6_What_is_published_after_a_subscriber_was_given_up_is_marked()
    {
        var (from, _, subscription) = Pair();
        Cluster.Split(from);
        Cluster.Run(180);
        PublishInTurn(from, 1, 2);
        Assert.Equal(0, from.Messages.Logic.Channels.BufferedBytes);

        Cluster.Network.Heal();
        Cluster.Within(120, () => subscription.Story == "Vanished Gap()");
    }

    [Fact]
    public void R20_3_A_receiver_that_has_forgotten_the_channel_gets_nothing_twice()
    {
        var forgetful = Defaults with
        {
            Config = SwimConfig.Lan() with { RemoveDownAfter = TimeSpan.FromSeconds(10) },
        };
        var from = Cluster.Start(Defaults with { Messaging = new() { ResumeTime = TimeSpan.FromHours(1) } });
        var to = Cluster.Start(forgetful, from);
        var subscription = Connect(from, to);
        PublishInTurn(from, 1, 2);
        Cluster.Run(0.01);
        Cluster.Split(from);
        Cluster.Run(200);
        PublishInTurn(from, 3, 3);

        Cluster.Network.Heal();
        Cluster.Within(120, () => subscription.Story.Contains('3'));
        Assert.StartsWith("1 2 Vanished Gap() 3", subscription.Story);
    }

    [Fact]
    public void R20_6_A_crash_is_marked_as_vanishing_and_a_restart_is_a_new_sender()
    {
        var (from, _, subscription) = Pair();
        PublishInTurn(from, 1, 1);
        Cluster.Run(0.1);
        from.Options = from.Options with { Seeds = [Cluster.Machines[1].Seed] };
        from.Start();
        Cluster.Run(0.01);
        PublishInTurn(from, 2, 2);
        Cluster.Run(1);

        Assert.Equal("1 Vanished 2", subscription.Story);
        Assert.NotEqual(subscription.Read[0].Sender, subscription.Read[2].Sender);
    }

    [Fact]
    public void R20_6_A_member_that_takes_a_new_identity_begins_its_channels_anew()
    {
        var (from, _, subscription) = Pair();
        PublishInTurn(from, 1, 1);
        Cluster.Run(0.1);
        from.Do(() => from.Member.Move(new(from.EndPoint, from.Identity.Generation + 1), "the test says so"));
        Cluster.Run(5);
        PublishInTurn(from, 2, 2);
        Cluster.Run(1);

        Assert.Equal("1 Vanished 2", subscription.Story);
        Assert.Equal(from.Identity, subscription.Read[^1].Sender);
    }

    [Fact]
    public void R20_7_A_silent_channel_is_confirmed_each_second_and_a_cut_one_is_not()
    {
        var (from, _, subscription) = Pair();

        for (var look = 0; look < 20; look++)
        {
            Cluster.Run(0.35);
            Assert.InRange(subscription.UnconfirmedSeconds, 0, 1.05);
        }

        Cluster.Split(from);
        Cluster.Run(3);
        Assert.InRange(subscription.UnconfirmedSeconds, 3, 4.05);
        Cluster.Network.Heal();
        Cluster.Within(2, () => subscription.UnconfirmedSeconds < 1.05);
    }

    [Fact]
    public void R20_7_A_publisher_is_unconfirmed_also_for_the_time_before_the_subscription_was_ready()
    {
        var all = Cluster.Form(3);
        Array.ForEach(all[..2], one => one.Messages.AddPublication(Topic));
        Cluster.Run(2);
        all[1].Process.Pause(3);
        var subscription = all[2].Messages.Subscribe(Topic);
        Cluster.Run(1);
        all[0].Process.Pause(4);

        Cluster.Within(3, () => subscription.IsReady);

        Assert.InRange(subscription.UnconfirmedSeconds, 2, 4);
    }

    [Fact]
    public void R20_7_The_echo_follows_the_gap_for_what_was_skipped()
    {
        var (from, _, subscription) = Pair(Skipping);
        subscription.IsReading = false;
        PublishInTurn(from, 1, 20, 64 * Kilobyte);
        Cluster.Run(2);
        Assert.True(subscription.UnconfirmedSeconds > 2, "What is unread counts as confirmed.");

        // The publisher cannot hear that there is room again, so only an earlier echo can have brought the gap.
        Cluster.Split(from);
        subscription.IsReading = true;
        Cluster.Run(0.1);
        Assert.InRange(subscription.UnconfirmedSeconds, 0, 1.15);
        Assert.Equal(20, subscription.Read.Sum(message => message.Missed ?? 1));
    }

    [Fact]
    public void R20_7_No_echo_overtakes_a_gap_that_is_behind_a_waiting_message()
    {
        var (from, to, subscription) = Pair(Skipping);
        subscription.IsReading = false;
        Enumerable
            .Range(1, 20)
            .ToList()
            .ForEach(number => from.Messages.Send(to.Identity, Topic, Payload(number, 64 * Kilobyte)));
        PublishInTurn(from, 21, 21);
        Cluster.Run(4);

        Assert.InRange(subscription.UnconfirmedSeconds, 4, 6);
    }

    [Fact]
    public void R20_7_A_publisher_that_returns_is_unconfirmed_until_its_echo()
    {
        var (from, to, subscription) = Pair();
        Cluster.Split(from);
        Cluster.Within(120, () => subscription.Story == "Vanished");
        var metadata = to.Member.Snapshot.GetMetadata(from.Identity);
        to.Messages.Call(messenger =>
            messenger.Update(new PeerFacts(from.Identity, Standing.Active, metadata))
        );

        Assert.InRange(subscription.UnconfirmedSeconds, 5, 120);
    }

    [Fact]
    public void R20_4_A_publisher_with_an_outdated_offer_no_longer_vouches_for_the_subscription()
    {
        var (from, to, subscription) = Pair();
        from.Messages.Call(messenger =>
            messenger.Update(new PeerFacts(to.Identity, Standing.Active, MemberMetadata.None))
        );
        PublishInTurn(from, 1, 1);
        Cluster.Run(3);
        Assert.InRange(subscription.UnconfirmedSeconds, 3, 10);

        from.Process.Stop();
        Cluster.Run(1);
        Assert.Equal("Vanished", subscription.Story);
    }

    [Fact]
    public void R20_4_A_new_subscription_waits_for_a_publisher_that_had_vanished_from_the_old_one()
    {
        var (from, to, first) = Pair();
        Cluster.Split(from);
        Cluster.Within(120, () => first.Story == "Vanished");
        first.Dispose();
        var metadata = to.Member.Snapshot.GetMetadata(from.Identity);
        to.Messages.Call(messenger =>
            messenger.Update(new PeerFacts(from.Identity, Standing.Active, metadata))
        );

        Assert.False(to.Messages.Subscribe(Topic).IsReady);
    }

    [Fact]
    public void R20_8_What_is_sent_after_leaving_arrives_before_the_farewell()
    {
        var (from, to, subscription) = Pair();
        from.Leave();
        Cluster.Within(5, () => to.Sees());
        Cluster.Run(20);
        PublishInTurn(from, 1, 100, 32 * Kilobyte);
        from.Process.Stop();
        Assert.IsType<ObjectDisposedException>(from.Messages.Publish(Topic, Payload(101)).Failure);

        Cluster.Within(1, () => !from.IsRunning);
        Cluster.Run(60);
        Assert.Equal($"{Numbers(1, 100)} Farewell", subscription.Story);
    }

    [Fact]
    public void R20_8_A_stop_that_cannot_deliver_ends_in_time_and_is_no_farewell()
    {
        var (from, to, subscription) = Pair();
        Cluster.Split(from);
        from.Messages.Send(to.Identity, Topic, Payload(1));
        from.Process.Stop();

        Assert.InRange(Cluster.Within(3, () => !from.IsRunning), 2, 2.3);
        Assert.Equal(1, from.Logged(91));
        Cluster.Within(120, () => subscription.Story == "Vanished");
    }

    [Fact]
    public void R20_8_A_stop_does_not_wait_for_a_process_that_has_ended()
    {
        var (from, to, _) = Pair();
        to.Crash();
        PublishInTurn(from, 1, 1);
        from.Process.Stop();

        Assert.InRange(Cluster.Within(1, () => !from.IsRunning), 0, 0.2);
    }

    [Fact]
    public void R20_8_The_farewell_of_a_publisher_that_never_started_the_subscription_is_a_vanishing()
    {
        var (from, to, _) = Pair();
        from.Messages.AddPublication("other");
        Cluster.Run(3);

        var late = to.Messages.Subscribe("other");
        from.Process.Stop();
        Cluster.Run(1);

        Assert.Equal("Vanished", late.Story);
    }
}
