namespace Swim.CSharp.Tests;

/// <summary>What a member does if its identity and its runtime have only the required methods.</summary>
public sealed class OwnTransportTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(4095)]
    public void A_member_keeps_its_own_fields_if_its_renewals_can_overtake_its_predecessor(long lead)
    {
        IIdentity<Site> own = new Site("new", 0);

        Assert.True(own.TryRenewAbove(new Site("old", lead), out var renewed));
        Assert.Equal(new Site("new", lead + 1), renewed);
    }

    [Theory]
    [InlineData(4096)]
    [InlineData(long.MaxValue - 1)]
    public void A_member_never_takes_the_fields_of_its_predecessor(long lead)
    {
        IIdentity<Site> own = new Site("new", 0);

        Assert.False(own.TryRenewAbove(new Site("old", lead), out _));
    }

    [Fact]
    public void No_renewal_overtakes_the_last_generation()
    {
        IIdentity<Site> own = new Site("new", long.MaxValue - 5);

        Assert.False(own.TryRenewAbove(new Site("old", long.MaxValue), out _));
    }

    [Theory]
    [InlineData(1000, true)]
    [InlineData(1200, false)]
    public void Without_streams_a_value_arrives_or_is_reported(int length, bool arrives)
    {
        var cluster = new VirtualCluster<NodeIdentity>();
        var writer = cluster.Add(new Driver(SwimConfig.Lan(), At(1)).Instance);
        var early = cluster.Add(new Driver(SwimConfig.Lan(), At(2)).Instance);
        cluster.Run(5);
        writer.Instance.SetState("key", new byte[length], writer);
        cluster.Run(60);
        var late = cluster.Add(new Driver(SwimConfig.Lan(), At(3)).Instance);
        cluster.Run(120);

        foreach (var reader in new[] { early.Instance, late.Instance })
        {
            Assert.Equal(arrives, reader.Snapshot.TryGetState("key", out _));
            Assert.Equal(arrives ? null : "key", reader.LastItemWithoutStream?.Key);
        }
    }

    private sealed record Site(string Machine, long Started) : IIdentity<Site>
    {
        public bool HasSameAddress(Site other) => true;

        public int GetAddressHashCode() => 0;

        public bool WinsAddressConflict(Site other) => Started > other.Started;

        public bool TryRenew(out Site renewed)
        {
            renewed = this with { Started = Started + 1 };
            return Started < long.MaxValue;
        }
    }
}
