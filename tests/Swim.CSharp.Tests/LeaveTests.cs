namespace Swim.CSharp.Tests;

/// <summary>foca's <c>leave_cluster</c>: a clean end, and a final one (R6.1, R12.6).</summary>
public sealed class LeaveTests
{
    private static readonly NodeIdentity Peer = Nodes.At(2);

    private readonly Driver _driver;

    public LeaveTests()
    {
        _driver = new Driver(SwimConfig.Lan());
        _driver.Instance.ApplyMany(Nodes.Crowd(first: 2, count: 9), disseminate: false, _driver.Runtime);
        Timers = _driver.Timers();
        _driver.Forget();
        _driver.Instance.LeaveCluster(_driver.Runtime);
    }

    private List<ScheduledTimer<NodeIdentity>> Timers { get; }

    [Fact]
    public void Leaving_tells_a_few_members_and_the_user()
    {
        var packets = _driver.Packets();
        Assert.Equal(3, packets.Count);
        Assert.All(packets, packet => Assert.Equal(MessageKind.Gossip, packet.Kind));
        Assert.All(packets, packet => Assert.Contains(Nodes.Left(Driver.Self), packet.Updates));

        var occurred = Assert.Single(_driver.Events());
        Assert.Equal(SwimEventKind.Defunct, occurred.Kind);
        Assert.Equal(Driver.Self, occurred.Identity);
        Assert.Equal(ConnectionState.Defunct, _driver.Instance.ConnectionState);
        Assert.True(_driver.Instance.Snapshot.HasLeft);
    }

    [Fact]
    public void A_member_that_left_sends_nothing_of_its_own_accord()
    {
        _driver.Forget();
        AssertNotConnected(() => _driver.Instance.Announce(Peer, _driver.Runtime));
        AssertNotConnected(() => _driver.Instance.Gossip(_driver.Runtime));
        AssertNotConnected(() => _driver.Instance.Broadcast(_driver.Runtime));

        foreach (var timer in Timers)
        {
            Assert.Equal(SwimError.None, _driver.Instance.HandleTimer(timer.Timer, _driver.Runtime));
        }

        Assert.NotEmpty(Timers);
        Assert.Equal(0, _driver.Runtime.Backlog);
    }

    private static void AssertNotConnected(Action operation) =>
        Assert.Equal(SwimError.NotConnected, Assert.Throws<SwimException>(operation).Error);
}
