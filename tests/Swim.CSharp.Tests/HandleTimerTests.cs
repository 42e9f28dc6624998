namespace Swim.CSharp.Tests;

/// <summary>foca's <c>handle_timer</c>: a probe from its ping to its end, and misuse (R4.5, R7).</summary>
public sealed class HandleTimerTests
{
    private static readonly NodeIdentity Peer = Nodes.At(2);

    private readonly Driver _driver = new();

    public HandleTimerTests() =>
        _driver.Instance.ApplyMany([Nodes.Alive(Peer, 4)], disseminate: false, _driver.Runtime);

    [Fact]
    public void A_member_that_does_not_answer_is_probed_through_helpers_suspected_and_declared_down()
    {
        // The helpers become known after the probe of the only peer began.
        Fire(_driver.Timer("ProbeRandomMember"));
        var timers = _driver.Timers();
        _driver.Knowing(Nodes.Crowd(first: 3, count: 5));

        Fire(timers, "SendIndirectProbe");
        var requests = _driver.Packets();
        Assert.Equal(3, requests.Count);
        Assert.All(requests, packet => Assert.Equal(MessageKind.PingReq, packet.Kind));
        Assert.All(requests, packet => Assert.Equal(Peer, packet.Header.Named));
        Assert.DoesNotContain(requests, packet => packet.Destination == Peer);

        Fire(timers, "ProbeRandomMember");
        Assert.Contains(Nodes.Suspect(Peer, 4), _driver.Instance.Members);
        var suspicion = _driver.Timer("ChangeSuspectToDown");
        Assert.Equal(TimeSpan.FromSeconds(3), suspicion.After);
        Assert.Equal(
            Occurred.Of(
                SwimEventKind.MemberSuspected,
                Nodes.Alive(Peer, 4),
                Nodes.Suspect(Peer, 4),
                ChangeCause.Probe
            ),
            Assert.Single(_driver.Events())
        );

        Fire(suspicion);
        Assert.Contains(Nodes.Down(Peer), _driver.Instance.MembershipState);
        Assert.Equal(
            Occurred.Of(
                SwimEventKind.MemberDown,
                Nodes.Suspect(Peer, 4),
                Nodes.Down(Peer),
                ChangeCause.Timer
            ),
            Assert.Single(_driver.Events())
        );

        var removal = _driver.Timer("RemoveDown");
        Assert.Equal(TimeSpan.FromHours(24), removal.After);
        Fire(removal);
        Assert.False(_driver.Instance.Snapshot.TryGetMember(Peer, out _));
        Assert.Equal(1, _driver.Instance.Snapshot.TombstoneCount);
        Assert.Equal(
            Occurred.Of(SwimEventKind.MemberForgotten, Nodes.Down(Peer), null, ChangeCause.Timer),
            Assert.Single(_driver.Events())
        );

        Fire(_driver.Timer("RemoveTombstone"));
        Assert.Equal(0, _driver.Instance.Snapshot.TombstoneCount);
    }

    [Fact]
    public void A_probe_that_never_reached_its_indirect_stage_is_the_fault_of_the_host()
    {
        Fire(_driver.Timer("ProbeRandomMember"));
        Assert.Equal(SwimError.IncompleteProbeCycle, Fire(_driver.Timer("ProbeRandomMember")));
        Assert.Contains(Nodes.Alive(Peer, 4), _driver.Instance.Members);

        // It continues.
        Assert.Equal(2, _driver.Packets().Count(packet => packet.Kind == MessageKind.Ping));
        Assert.Contains(_driver.Timers(), timer => timer.Is("ProbeRandomMember"));
    }

    [Fact]
    public void A_timer_of_another_instance_finds_this_one_not_connected()
    {
        var idle = new Driver();
        var foreign = _driver.Timer("ProbeRandomMember");
        Assert.Equal(SwimError.NotConnected, idle.Instance.HandleTimer(foreign.Timer, idle.Runtime));
        Assert.Equal(0, idle.Runtime.Backlog);
    }

    [Fact]
    public void The_default_timer_is_misuse()
    {
        var exception = Assert.Throws<ArgumentException>(() =>
            _driver.Instance.HandleTimer(default, _driver.Runtime)
        );
        Assert.Equal("timer", exception.ParamName);
        var genuine = _driver.Timer("ProbeRandomMember");
        var missing = Assert.Throws<ArgumentNullException>(() =>
            _driver.Instance.HandleTimer(genuine.Timer, null!)
        );
        Assert.Equal("runtime", missing.ParamName);
    }

    private SwimError Fire(ScheduledTimer<NodeIdentity> timer) =>
        _driver.Instance.HandleTimer(timer.Timer, _driver.Runtime);

    private void Fire(List<ScheduledTimer<NodeIdentity>> timers, string kind) =>
        Assert.Equal(SwimError.None, Fire(Assert.Single(timers, timer => timer.Is(kind))));
}
