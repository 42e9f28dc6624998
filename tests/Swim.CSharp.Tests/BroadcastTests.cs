namespace Swim.CSharp.Tests;

/// <summary>foca's <c>broadcast</c>: custom broadcasts alone, to those who may have them (R8.3).</summary>
public sealed class BroadcastTests
{
    private readonly ScriptedHandler _handler = new();

    [Fact]
    public void A_broadcast_reaches_each_member_that_accepts_it_however_many_do_not()
    {
        var only = Nodes.At(77);
        _handler.Filter = member => member == only;
        var driver = new Driver(_handler).Knowing(Nodes.Crowd(first: 2, count: 100));
        driver.Instance.AddBroadcast([1, 1]);
        driver.Instance.Broadcast(driver.Runtime);
        Assert.Equal(only, Assert.Single(driver.Packets()).Destination);
    }

    [Fact]
    public void Without_a_filter_every_member_gets_custom_broadcasts()
    {
        IBroadcastHandler<NodeIdentity, TopicKey> handler = new Unfiltered();
        Assert.True(handler.ShouldAddBroadcastData(Nodes.At(2)));
    }

    private sealed class Unfiltered : IBroadcastHandler<NodeIdentity, TopicKey>
    {
        public BroadcastVerdict Receive(
            ReadOnlySpan<byte> data,
            bool isLocal,
            NodeIdentity sender,
            out TopicKey? key
        )
        {
            key = null;
            return BroadcastVerdict.Stale;
        }
    }
}
