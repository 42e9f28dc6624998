namespace Swim.Host.Tests.Simulated;

/// <summary>R20.12: whatever the application sends, the calls of features are answered.</summary>
public sealed class AllowanceTests : ChannelTest
{
    private static readonly SwimNodeOptions Tight = Defaults with
    {
        Messaging = new()
        {
            MaxCallsInFlight = 2,
            BufferBytes = 256 << 10,
            QueueBytes = 256 << 10,
            MaxWaitingBytes = 256 << 10,
        },
    };

    [Theory]
    [InlineData("swim:lease/a/b", false)]
    [InlineData("swim.forwarding.ticket/1", false)]
    [InlineData("data-protection.shop", true)]
    public void A_feature_is_answered_while_the_calls_of_the_application_are_at_their_limit(
        string name,
        bool saysSo
    )
    {
        var (from, to) = Members(name, saysSo ? NameOwner.Feature : null);
        to.Messages.Subscribe("slow");
        Cluster.Run(2);
        var slow = Enumerable.Range(0, 3).Select(_ => from.Messages.Ask(to.Identity, "slow", [1])).ToList();
        Cluster.Run(1);
        var own = Enumerable.Range(0, 20).Select(_ => from.Messages.Ask(to.Identity, name, [1])).ToList();
        Cluster.Run(1);

        Assert.Equal([null, null, MessageError.Overloaded], slow.Select(ErrorOf));
        Assert.All(own, call => Assert.True(call is { HasEnded: true, Failure: null }));
    }

    [Fact]
    public void The_call_of_a_feature_passes_messages_that_wait_for_a_full_buffer()
    {
        var (from, to) = Members("swim:lease/a/b", null);
        to.Messages.Subscribe("bulk");
        Cluster.Run(2);
        var bulk = Enumerable
            .Range(0, 3)
            .Select(_ => from.Messages.Send(to.Identity, "bulk", Payload(1, 300 << 10)))
            .ToList();
        var call = from.Messages.Ask(to.Identity, "swim:lease/a/b", [1]);

        Assert.False(bulk[1].HasEnded);
        Assert.Equal(MessageError.Overloaded, ErrorOf(bulk[2]));
        Assert.NotNull(call.Sent);
        Cluster.Run(1);
        Assert.True(call is { HasEnded: true, Failure: null });
    }

    [Fact]
    public void The_call_of_a_feature_may_wait_although_the_waiting_bytes_of_the_application_are_at_their_limit()
    {
        var members = Cluster.Form(2, Tight);
        var waiting = members[0].Messages.Send(members[1].Identity, "absent", Payload(1, 300 << 10));
        var call = members[0].Messages.Ask(members[1].Identity, "swim:late", [1]);
        members[1].Messages.Subscribe("swim:late").Handler = Answer;
        Cluster.Run(1);

        Assert.False(waiting.HasEnded);
        Assert.True(call is { HasEnded: true, Failure: null });
    }

    private static void Answer(SwimMessage call) => call.Call?.Reply(CallOutcome.Replied, []);

    private (VirtualMachine From, VirtualMachine To) Members(string name, NameOwner? owner)
    {
        var members = Cluster.Form(2, Tight);
        Array.ForEach(members, one => one.Messages.Subscribe(name, owner).Handler = Answer);
        return (members[0], members[1]);
    }
}
