namespace Swim.CSharp.Tests;

/// <summary>Custom broadcasts from the network and what their handler makes of them (R9.5, R9.6).</summary>
public sealed class ReceivedBroadcastTests
{
    private readonly ScriptedHandler _handler = new();
    private readonly Driver _driver;

    public ReceivedBroadcastTests() => _driver = new Driver(_handler).Knowing(Alive(Peer));

    [Fact]
    public void The_handler_is_told_which_member_sent_an_item()
    {
        Assert.Equal(SwimError.None, Receive([1, 1, 9], [2, 1]));
        Assert.Equal(
            [("010109", false, Peer), ("0201", false, Peer)],
            _handler.Offered.Select(offer => (Convert.ToHexString(offer.Data), offer.IsLocal, offer.Sender))
        );
    }

    [Fact]
    public void An_invalid_item_is_reported_and_ends_the_offers()
    {
        _handler.OnReceive = item => _handler.Verdict = item[0] == 2 ? BroadcastVerdict.Invalid : null;
        Assert.Equal(SwimError.CustomBroadcast, Receive([1, 1], [2, 1], [3, 1]));
        Assert.Equal(2, _handler.Offered.Count);
        Assert.Equal(1, _driver.Instance.CustomBroadcastBacklog);
        Assert.Null(_driver.Instance.LastBroadcastException);
    }

    [Fact]
    public void A_handler_that_throws_is_reported_and_what_it_threw_is_kept()
    {
        var thrown = new FormatException("no such topic");
        _handler.OnReceive = item => _ = item[0] == 2 ? throw thrown : 0;
        Assert.Equal(SwimError.CustomBroadcast, Receive([1, 1], [2, 1], [3, 1]));
        Assert.Same(thrown, _driver.Instance.LastBroadcastException);
        Assert.Equal(1, _driver.Instance.CustomBroadcastBacklog);
        Assert.Equal(SwimError.None, Receive([4, 1]));
        Assert.Equal(2, _driver.Instance.CustomBroadcastBacklog);
    }

    [Fact]
    public void A_fresh_item_without_a_key_is_invalid()
    {
        _handler.NamesItems = false;
        Assert.Equal(SwimError.CustomBroadcast, Receive([1, 1]));
        Assert.Equal(0, _driver.Instance.CustomBroadcastBacklog);
    }

    /// <summary>Data is only read during the call; the caller's buffer is the caller's again.</summary>
    [Fact]
    public void What_was_accepted_does_not_live_in_the_receive_buffer()
    {
        var buffer = Wire.Encode(Wire.Of(Header(MessageKind.Gossip, Peer, Self), [], [1, 1, 9]));
        Assert.Equal(SwimError.None, _driver.Instance.HandleData(buffer, _driver.Runtime));
        Array.Fill(buffer, (byte)0xEE);
        _driver.Instance.Broadcast(_driver.Runtime);
        Assert.Equal([1, 1, 9], Assert.Single(Assert.Single(_driver.Packets()).Broadcasts).ToArray());
    }

    private SwimError Receive(params byte[][] items) =>
        _driver.Receive(MessageKind.Gossip, from: Peer, broadcasts: items);
}
