namespace Swim.Host.Tests.Simulated.Sharing;

/// <summary>R17.8 beside a member without handovers. Its core gets their requests, as that of an earlier release does.</summary>
public sealed class EarlierReleaseTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly VirtualMachine _earlier;
    private readonly VirtualMachine _leaver;

    public EarlierReleaseTests()
    {
        var all = _cluster.Form(2);
        _earlier = all[0];
        _leaver = all[1];
        _earlier.Member.Instance.Tap = null;
    }

    [Fact]
    public void R17_8_a_member_of_an_earlier_release_gets_the_data_before_the_leave()
    {
        _cluster.Split(_leaver);
        _leaver.SetState("key", new byte[2000]);
        _cluster.Run(1);
        _cluster.Network.Heal();

        _leaver.Process.DisposeNode();
        _cluster.Within(0.3, () => !_leaver.IsRunning);

        Assert.True(_earlier.Member.Snapshot.TryGetState("key", out _));
        Assert.Equal(0, _leaver.Logged(TestLog.DataNotHandedOver));
    }

    [Fact]
    public void R17_8_a_member_without_data_does_not_wait_for_a_member_of_an_earlier_release()
    {
        _leaver.Process.DisposeNode();
        _cluster.Within(0.2, () => !_leaver.IsRunning);

        Assert.Equal(Standing.Left, _earlier.Member.Snapshot.StandingOf(_leaver.Identity));
    }
}
