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

    [Fact]
    public void An_item_reaches_the_handler_of_a_peer()
    {
        var cluster = new VirtualCluster<NodeIdentity>(NodeIdentityCodec.Instance);
        var heard = new ScriptedHandler();
        var first = cluster.Add(Make(1, _handler));
        var second = cluster.Add(Make(2, heard));
        cluster.Do(second, (instance, runtime) => instance.Announce(Nodes.At(1), runtime));
        cluster.RunFor(TimeSpan.FromMilliseconds(2));

        first.Instance.AddBroadcast([5, 1, 9]);
        cluster.Do(first, (instance, runtime) => instance.Broadcast(runtime));
        cluster.RunFor(TimeSpan.FromMilliseconds(1));

        var (data, isLocal, sender) = Assert.Single(heard.Offered);
        Assert.Equal([5, 1, 9], data);
        Assert.False(isLocal);
        Assert.Equal(Nodes.At(1), sender);
        Assert.Equal(1, second.Instance.CustomBroadcastBacklog);
    }

    private static SwimInstance<NodeIdentity> Make(int number, ScriptedHandler handler) =>
        SwimInstance<NodeIdentity>.WithCustomBroadcast(
            Nodes.At(number),
            SwimConfig.Simple(),
            NodeIdentityCodec.Instance,
            (ulong)number,
            handler
        );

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
