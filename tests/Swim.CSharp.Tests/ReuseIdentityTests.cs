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

    private static void AssertNotUndead(Driver driver)
    {
        var exception = Assert.Throws<SwimException>(() => driver.Instance.ReuseDownIdentity(driver.Runtime));

        Assert.Equal(SwimError.NotUndead, exception.Error);
    }
}
