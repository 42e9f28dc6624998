namespace Swim.Host.Tests;

/// <summary>R20.2 and R20.3: a well-formed record that contradicts the state of its channel closes the connection.</summary>
public sealed class RefusedRecordTests : ChannelTest
{
    private readonly VirtualMachine _member;
    private readonly VirtualSubscription _subscription;

    public RefusedRecordTests()
    {
        _member = Cluster.Start();
        _subscription = _member.Messages.Subscribe(Topic);
        Cluster.Run(1);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void A_status_may_acknowledge_only_what_was_sent(long received, bool isRefused)
    {
        var channel = RawChannel.Open(_member);

        channel.SendRecords(ChannelRecords.Status(received, 0, []));

        Assert.Equal(isRefused, channel.IsClosed);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void A_resume_may_acknowledge_only_what_was_sent(long received, bool isRefused)
    {
        var epoch = RawChannel.Open(_member).Connection.Channel!.Epoch;
        var channel = new RawChannel(_member, RawChannel.GreetingFor(_member, 1));

        channel.SendRecords(ChannelRecords.Resume(1, epoch, received));

        Assert.Equal(isRefused, channel.IsClosed);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(3, false)]
    public void A_resume_may_not_return_to_an_earlier_epoch(ulong epoch, bool isRefused)
    {
        RawChannel.Open(_member, epoch: 2);

        Assert.Equal(isRefused, RawChannel.Open(_member, epoch: epoch).IsClosed);
    }

    [Fact]
    public void A_resume_needs_an_epoch() => Assert.True(RawChannel.Open(_member, epoch: 0).IsClosed);

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void A_call_may_not_have_the_number_of_an_unanswered_call(ulong second, bool isRefused)
    {
        var channel = RawChannel.Open(_member);

        foreach (var id in new[] { 1UL, second })
        {
            channel.SendRecords(
                ChannelRecords.Message(RecordKind.Call, id, Topic, TraceHeaders.None, Payload(1))
            );
        }

        Cluster.Run(0.1);
        Assert.Equal(isRefused, channel.IsClosed);
        Assert.Equal(isRefused ? 1 : 2, _subscription.Read.Count(one => one.Kind == SwimMessageKind.Call));
    }

    [Theory]
    [InlineData((int)CallOutcome.Overloaded, false)]
    [InlineData((int)CallOutcome.Overloaded + 1, true)]
    public void A_reply_needs_a_known_outcome(int outcome, bool isRefused)
    {
        var channel = RawChannel.Open(_member);

        channel.SendRecords(ChannelRecords.Reply(1, (CallOutcome)outcome, []));

        Assert.Equal(isRefused, channel.IsClosed);
    }
}
