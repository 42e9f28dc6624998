namespace Swim.CSharp.Tests;

/// <summary>What a user's runtime or filter throws costs no more than what it was asked for.</summary>
public sealed class ThrowingUserCodeTests
{
    private readonly List<SwimEventKind> _told = [];
    private readonly ScriptedRuntime _failing;
    private readonly Driver _driver = new Driver(
        new ScriptedHandler { Filter = _ => throw new KeyNotFoundException() }
    ).Knowing(Crowd(first: 2, count: 6));

    public ThrowingUserCodeTests() =>
        _failing = new() { OnSend = () => throw new IOException("no route"), OnNotify = _told.Add };

    [Fact]
    public void A_runtime_that_cannot_send_gets_its_timers_and_each_send_all_the_same()
    {
        Assert.Throws<IOException>(() => _driver.Instance.Gossip(_failing));
        Assert.Equal(3, _failing.Datagrams().Count);
        Assert.Throws<IOException>(() => _driver.Instance.HandleTimer(ProbeTimer(), _failing));
        Assert.Equal(
            ["SendIndirectProbe", "ProbeRandomMember"],
            _failing.Scheduled.Select(timer => timer.Kind())
        );
        _driver.AssertGoesOn();
    }

    [Fact]
    public void A_runtime_that_cannot_send_is_still_notified()
    {
        Assert.Throws<IOException>(() => _driver.Instance.LeaveCluster(_failing));
        Assert.Equal([SwimEventKind.Defunct], _told);
        Assert.Equal(ConnectionState.Defunct, _driver.Instance.ConnectionState);
    }

    [Fact]
    public void A_runtime_that_cannot_schedule_gets_its_packet_and_each_timer_all_the_same()
    {
        var runtime = new ScriptedRuntime { OnSchedule = () => throw new IOException("no timer") };

        Assert.Throws<IOException>(() => _driver.Instance.HandleTimer(ProbeTimer(), runtime));

        Assert.Equal((1, 2), (runtime.Datagrams().Count, runtime.Scheduled.Count));
        _driver.AssertGoesOn();
    }

    [Fact]
    public void A_filter_that_throws_keeps_broadcasts_from_every_member_and_ends_no_answer_or_probe()
    {
        _driver.Receive(MessageKind.Ping, Peer, [1, 1]);
        Assert.Equal(SwimError.None, _driver.Instance.HandleTimer(ProbeTimer(), _driver.Runtime));
        Assert.Equal(
            [(MessageKind.Ack, 0), (MessageKind.Ping, 0)],
            _driver.Packets().Select(packet => (packet.Header.Kind, packet.Broadcasts.Count))
        );
        Assert.Equal((1, 2), (_driver.Instance.CustomBroadcastBacklog, _driver.Timers().Count));
        _driver.AssertGoesOn();
    }
}
