namespace Swim.Host.Tests.Simulated;

/// <summary>R20.10: calls, their replies, and their ends without one.</summary>
public sealed class CallTests : ChannelTest
{
    [Fact]
    public void R20_10_Replies_find_their_calls_in_any_order_and_across_a_reset()
    {
        var (from, to, subscription) = Pair();
        var calls = Enumerable
            .Range(1, 3)
            .Select(number => from.Messages.Ask(to.Identity, Topic, Payload(number)))
            .ToList();
        Cluster.Run(0.1);
        from.Messages.Sockets.Single().Reset(tellsOther: true);
        subscription
            .Read.AsEnumerable()
            .Reverse()
            .ToList()
            .ForEach(call => call.Reply(Payload(10 * call.Payload.Span[0])));
        Cluster.Within(1, () => calls.All(call => call.HasEnded));

        Assert.Equal([10, 20, 30], calls.Select(call => (int)call.Reply.Span[0]));
        Assert.Equal("1 2 3", subscription.Story);
    }

    [Fact]
    public void R20_10_A_timeout_aborts_the_handler()
    {
        var (from, to, subscription) = Pair();
        var call = from.Messages.Ask(to.Identity, Topic, Payload(1), seconds: 2);
        Cluster.Run(1.99);
        Assert.False(call.HasEnded);
        Cluster.Run(0.05);

        Assert.Equal(MessageError.Timeout, ErrorOf(call));
        Assert.Equal(subscription.Read, subscription.Aborted);
        Assert.Single(subscription.Aborted);
    }

    [Fact]
    public void R20_10_A_call_that_timed_out_in_the_buffer_is_never_handled()
    {
        var (from, to, subscription) = Pair();
        Cluster.Split(from);
        from.Messages.Sockets.Single().Reset(tellsOther: true);
        var call = from.Messages.Ask(to.Identity, Topic, Payload(1), seconds: 1);
        Cluster.Run(2);
        Assert.Contains("It is not connected", call.Failure!.Message);

        Cluster.Network.Heal();
        PublishInTurn(from, 2, 2);
        Cluster.Within(5, () => subscription.Story == "2");
    }

    [Fact]
    public void R20_10_A_call_to_a_process_that_has_ended_fails_before_membership_knows()
    {
        var (from, to, _) = Pair();
        var call = from.Messages.Ask(to.Identity, Topic, Payload(1));
        Cluster.Run(0.1);
        to.Crash();
        Cluster.Run(0.015);

        Assert.Equal(MessageError.MemberGone, ErrorOf(call));
        Assert.True(call.Failure is SwimMessageException { MayHaveBeenHandled: true });
        Assert.True(from.Sees(to));
    }

    [Fact]
    public void R20_6_Calls_end_at_both_sides_when_the_other_vanishes()
    {
        var (from, to, subscription) = Pair();
        var call = from.Messages.Ask(to.Identity, Topic, Payload(1), seconds: 1000);
        Cluster.Run(0.1);
        Cluster.Split(from);

        Cluster.Within(120, () => call.HasEnded && subscription.Aborted.Count == 1);
        Assert.Equal(MessageError.MemberGone, ErrorOf(call));
    }

    [Fact]
    public void R20_8_A_member_that_stops_replies_before_its_farewell()
    {
        var (from, to, subscription) = Pair();
        var call = from.Messages.Ask(to.Identity, Topic, Payload(1));
        Cluster.Run(0.1);
        to.Process.Stop();
        Cluster.Run(1);
        subscription.Read[0].Reply("late");
        Cluster.Run(0.1);

        Assert.True(call is { HasEnded: true, Failure: null });
        Assert.False(to.IsRunning);
    }

    [Fact]
    public void R20_8_A_call_that_never_ends_is_aborted_in_time_for_the_farewell()
    {
        var (from, to, subscription) = Pair();
        var asked = from.Messages.Subscribe("poll");
        var poll = to.Messages.Ask(from.Identity, "poll", Payload(1));
        Cluster.Run(3);
        from.Process.Stop();
        Cluster.Run(1.7);

        Assert.Equal("Farewell", subscription.Story);
        Assert.Single(asked.Aborted);
        Assert.True(
            poll.Failure
                is SwimMessageException { Error: MessageError.HandlerFailed, MayHaveBeenHandled: true }
        );
    }

    [Fact]
    public void R20_10_A_call_that_crosses_the_farewell_is_known_not_to_be_handled_and_a_message_is_acknowledged()
    {
        var (from, to, subscription) = Pair();
        to.Process.Stop();
        var call = from.Messages.Ask(to.Identity, Topic, Payload(1));
        from.Messages.Send(to.Identity, Topic, Payload(2));
        Cluster.Run(1);

        Assert.True(
            call.Failure is SwimMessageException { Error: MessageError.MemberGone, MayHaveBeenHandled: false }
        );
        Assert.Equal(("2", 0), (subscription.Story, from.Logged(91)));
    }

    [Fact]
    public void R20_10_Replies_beyond_the_limit_fail_as_handled()
    {
        var (from, to, subscription) = Pair(
            Small with
            {
                Messaging = Small.Messaging with { MaxWaitingBytes = 256 * Kilobyte },
            }
        );
        subscription.Handler = call => call.Reply(Payload(1, 1 << 20));
        var calls = Enumerable
            .Range(1, 10)
            .Select(number => from.Messages.Ask(to.Identity, Topic, Payload(number)))
            .ToList();
        Cluster.Within(5, () => calls.All(call => call.HasEnded));

        Assert.Null(calls[0].Failure);
        Assert.True(calls[^1].Failure is SwimMessageException { MayHaveBeenHandled: true });
    }

    [Fact]
    public void R20_10_A_reply_passes_a_full_channel()
    {
        var (from, to, subscription) = Pair(Small);
        var asked = from.Messages.Subscribe("question");
        asked.Handler = call => call.Reply("answer");
        subscription.IsReading = false;
        Enumerable
            .Range(1, 30)
            .ToList()
            .ForEach(number => from.Messages.Send(to.Identity, Topic, Payload(number, 64 * Kilobyte)));

        var call = to.Messages.Ask(from.Identity, "question", Payload(1));
        Cluster.Within(3, () => call is { HasEnded: true, Failure: null });
    }

    [Fact]
    public void Calls_beyond_the_limit_fail_at_once_at_the_caller_and_at_the_receiver()
    {
        var members = Cluster.Form(3, Defaults with { Messaging = new() { MaxCallsInFlight = 2 } });
        var subscription = members[2].Messages.Subscribe(Topic);
        Cluster.Run(3);

        var calls = Enumerable.Range(1, 3).Select(number => Ask(members[0])).ToList();
        Assert.Contains("MaxCallsInFlight (2)", calls[2].Failure!.Message);
        Cluster.Run(0.1);
        var other = Ask(members[1]);
        Cluster.Run(0.1);
        Assert.Equal(MessageError.Overloaded, ErrorOf(other));

        subscription.Read[0].Reply("one");
        Cluster.Run(0.1);
        var next = Ask(members[0]);
        Cluster.Run(0.1);
        Assert.False(next.HasEnded);

        Transmission Ask(VirtualMachine from) => from.Messages.Ask(members[2].Identity, Topic, Payload(1));
    }

    [Fact]
    public void The_unread_calls_of_a_subscription_that_ends_fail_and_later_messages_are_logged()
    {
        var (from, to, subscription) = Pair();
        subscription.IsReading = false;
        var call = from.Messages.Ask(to.Identity, Topic, Payload(1));
        Cluster.Run(0.1);
        subscription.Dispose();
        from.Messages.Send(to.Identity, Topic, Payload(2));
        from.Messages.Send(to.Identity, Topic, Payload(3));
        Cluster.Run(0.1);

        Assert.Equal(MessageError.NoReceiver, ErrorOf(call));
        Assert.Equal(1, to.Logged(93));
    }
}
