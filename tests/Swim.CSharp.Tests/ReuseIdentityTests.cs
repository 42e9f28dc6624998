namespace Swim.CSharp.Tests;

/// <summary>foca's <c>reuse_down_identity</c> (R6.3, R12.5).</summary>
public sealed class ReuseIdentityTests
{
    private static readonly NodeIdentity Peer = Nodes.At(2);

    [Fact]
    public void A_member_that_is_not_defunct_is_refused()
    {
        var driver = new Driver();
        AssertNotUndead(driver);
        driver.Knowing(Nodes.Alive(Peer));
        AssertNotUndead(driver);
        Assert.Equal(Driver.Self, driver.Instance.Identity);
        Assert.Equal(0, driver.Runtime.Backlog);
    }

    [Fact]
    public void After_leaving_one_can_join_again()
    {
        var two = TwoInstances.Joined();
        two.Cluster.Do(two.Second, (instance, runtime) => instance.LeaveCluster(runtime));
        two.Cluster.RunFor(TimeSpan.FromSeconds(1));
        Assert.True(two.First.Sees(Nodes.At(2), MemberStatus.Down));

        two.Cluster.Do(two.Second, (instance, runtime) => instance.ReuseDownIdentity(runtime));
        two.Join();

        Assert.True(two.First.Sees(Nodes.At(2, generation: 2), MemberStatus.Alive));
        Assert.True(two.Second.Sees(Nodes.At(1), MemberStatus.Alive));
        two.Cluster.RunFor(TimeSpan.FromMinutes(1));
        Assert.Equal(1, two.First.Instance.MemberCount);
        Assert.Equal(1, two.Second.Instance.MemberCount);
    }

    private static void AssertNotUndead(Driver driver)
    {
        var exception = Assert.Throws<SwimException>(() => driver.Instance.ReuseDownIdentity(driver.Runtime));

        Assert.Equal(SwimError.NotUndead, exception.Error);
    }
}
