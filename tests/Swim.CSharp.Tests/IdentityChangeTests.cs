namespace Swim.CSharp.Tests;

/// <summary>foca's <c>change_identity</c> (R6.2).</summary>
public sealed class IdentityChangeTests
{
    private static readonly NodeIdentity Peer = Nodes.At(2);

    private readonly Driver _driver = new Driver().Knowing(Nodes.Alive(Peer));

    [Fact]
    public void The_identity_in_use_is_refused()
    {
        var same = Nodes.At(1);
        var exception = Assert.Throws<SwimException>(() =>
            _driver.Instance.ChangeIdentity(same, _driver.Runtime)
        );
        Assert.Equal(SwimError.SameIdentity, exception.Error);
        Assert.Equal(0, _driver.Runtime.Backlog);
        Assert.Equal(ConnectionState.Active, _driver.Instance.ConnectionState);
    }

    [Fact]
    public void A_change_of_identity_may_change_the_address()
    {
        var elsewhere = Nodes.At(30);
        _driver.Instance.ChangeIdentity(elsewhere, _driver.Runtime);
        Assert.Equal(elsewhere, _driver.Instance.Identity);
        Assert.Equal(SwimError.None, _driver.Receive(MessageKind.Ping, from: Peer, to: elsewhere));
        Assert.Equal(MessageKind.Ack, _driver.Packets()[^1].Kind);
    }
}
