namespace Swim.Host.Tests.Simulated;

public sealed class PeerTableTests
{
    private static readonly NodeIdentity First = new(new(IPAddress.Loopback, 7946), 1);
    private static readonly NodeIdentity Second = new(new(IPAddress.Loopback, 7947), 1);

    [Fact]
    public void An_update_is_a_change_if_a_peer_comes_or_goes()
    {
        List<string> removed = [];
        var table = new PeerTable<string>(identity => $"{identity.Port}", removed.Add);

        Assert.True(table.Update([First, Second]));
        Assert.False(table.Update([Second, First]));
        Assert.True(table.Update([Second]));
        Assert.Equal(["7946"], removed);
        Assert.Equal(["7947"], table.All);
    }
}
