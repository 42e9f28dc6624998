namespace Swim.CSharp.Tests;

/// <summary>Each operation of foca reaches its rule of the core, and what the core refuses reaches the caller.</summary>
public sealed class OperationTests
{
    private readonly Driver _driver = new Driver(SwimConfig.Lan()).Knowing(Crowd(first: 2, count: 9));

    private SwimInstance<NodeIdentity> Instance => _driver.Instance;

    [Fact]
    public void A_member_that_leaves_tells_a_few_members_and_the_user_and_then_sends_nothing()
    {
        Instance.LeaveCluster(_driver.Runtime);
        Assert.Equal(
            [true, true, true],
            _driver
                .Packets()
                .Select(packet =>
                    packet.Header.Kind == MessageKind.Gossip && packet.Updates.Contains(Left(Self))
                )
        );
        var occurred = Assert.Single(_driver.Events());
        Assert.Equal((SwimEventKind.Defunct, Self), (occurred.Kind, occurred.Identity));
        Assert.Equal((ConnectionState.Defunct, true), (Instance.ConnectionState, Instance.Snapshot.HasLeft));
        _driver.Forget();
        AssertRefused(SwimError.NotConnected, runtime => Instance.Announce(Peer, runtime));
        AssertRefused(SwimError.NotConnected, Instance.Gossip);
        AssertRefused(SwimError.NotConnected, Instance.Broadcast);
    }

    [Fact]
    public void An_active_member_cannot_reuse_or_take_its_own_identity_but_can_take_another_address()
    {
        AssertRefused(SwimError.NotUndead, Instance.ReuseDownIdentity);
        AssertRefused(SwimError.SameIdentity, runtime => Instance.ChangeIdentity(Self, runtime));
        Assert.Equal((Self, ConnectionState.Active), (Instance.Identity, Instance.ConnectionState));
        Instance.ChangeIdentity(At(30), _driver.Runtime);
        Assert.Equal((At(30), SwimError.None), (Instance.Identity, _driver.Receive(MessageKind.Ping, Peer)));
        Assert.Equal(MessageKind.Ack, _driver.Packets()[^1].Header.Kind);
    }

    [Fact]
    public void An_identity_that_does_not_win_at_the_same_address_is_refused()
    {
        var newer = At(30, generation: 5);
        Instance.ChangeIdentity(newer, _driver.Runtime);
        _driver.Forget();

        AssertRefused(SwimError.SameIdentity, runtime =>
            Instance.ChangeIdentity(At(30, generation: 4), runtime)
        );

        Assert.Equal(newer, Instance.Identity);
    }

    [Fact]
    public void A_timer_of_another_instance_finds_this_one_not_connected()
    {
        var idle = new Driver();
        Assert.Equal(SwimError.NotConnected, idle.Instance.HandleTimer(ProbeTimer(), idle.Runtime));
        Assert.Equal(0, idle.Runtime.Backlog);
    }

    [Theory]
    [InlineData(true, 10)]
    [InlineData(false, 0)]
    public void A_saved_state_restores_a_new_instance_and_is_disseminated_if_so_asked(
        bool disseminate,
        int backlog
    )
    {
        var (saved, next) = (
            _driver.Knowing(Down(At(90))).Instance.MembershipState,
            new Driver(identity: At(1, generation: 2))
        );
        next.Instance.ApplyMany(saved, disseminate, next.Runtime);
        Assert.Equal(saved.ToHashSet(), next.Instance.MembershipState.ToHashSet());
        Assert.Equal(
            (9, backlog, ConnectionState.Active),
            (next.Instance.MemberCount, next.Instance.UpdatesBacklog, next.Instance.ConnectionState)
        );
    }

    [Fact]
    public void R14_4_the_snapshot_says_that_the_host_runs_late_and_what_that_cost()
    {
        foreach (var isHealthy in new[] { false, true })
        {
            Instance.ObserveHealth(isHealthy, _driver.Runtime);
            Assert.Equal((!isHealthy, 1), (Instance.Snapshot.IsImpaired, Instance.Snapshot.LocalHealth));
        }
    }

    [Fact]
    public void A_broadcast_reaches_each_member_that_accepts_it_however_many_do_not()
    {
        var driver = new Driver(new ScriptedHandler { Filter = member => member == At(77) }).Knowing(
            Crowd(first: 2, count: 100)
        );
        driver.Instance.AddBroadcast([1, 1]);
        driver.Instance.Broadcast(driver.Runtime);
        Assert.Equal(At(77), Assert.Single(driver.Packets()).Header.Destination);
    }

    private void AssertRefused(SwimError error, Action<ISwimRuntime<NodeIdentity>> operation) =>
        Assert.Equal(
            (error, 0),
            (Assert.Throws<SwimException>(() => operation(_driver.Runtime)).Error, _driver.Runtime.Backlog)
        );
}
