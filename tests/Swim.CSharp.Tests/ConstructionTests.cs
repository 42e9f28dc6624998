namespace Swim.CSharp.Tests;

/// <summary>foca's <c>new</c>, <c>with_custom_broadcast</c> and <c>identity</c>.</summary>
public sealed class ConstructionTests
{
    [Fact]
    public void A_new_instance_knows_no_member_and_asks_for_nothing()
    {
        var config = SwimConfig.Lan();
        var instance = new Driver(config).Instance;

        Assert.Equal(Self, instance.Identity);
        Assert.Equal(ConnectionState.Idle, instance.ConnectionState);
        Assert.Equal(config, instance.Config);
        Assert.Empty(instance.Members);
        Assert.Empty(instance.MembershipState);
        Assert.Equal(0, instance.MemberCount);
        Assert.Equal(0, instance.UpdatesBacklog);
        Assert.Equal(0, instance.CustomBroadcastBacklog);
        Assert.Equal(0, instance.Snapshot.Incarnation);
        Assert.Equal(0, instance.Snapshot.TombstoneCount);
        Assert.False(instance.Snapshot.HasLeft);
        Assert.Null(instance.LastBroadcastException);
    }

    [Fact]
    public void The_largest_broadcast_is_what_a_gossip_leaves_room_for()
    {
        // Frame 7, kind and incarnation 3, two IPv4 identities 15 each, count of updates 2, length 2.
        Assert.Equal(1400 - 7 - 3 - 30 - 2 - 2, new Driver().Instance.MaxBroadcastSize);
    }

    [Fact]
    public void The_random_seed_fixes_every_choice_and_nothing_else_does()
    {
        Assert.Equal(GossipOf(randomSeed: 7), GossipOf(randomSeed: 7));

        // Three of fifty, in order: ten random seeds that all choose alike would be no chance at all.
        var choices = Enumerable.Range(1, 10).Select(randomSeed => GossipOf((ulong)randomSeed)).Distinct();
        Assert.True(choices.Count() > 5);
    }

    private static string GossipOf(ulong randomSeed)
    {
        var driver = new Driver(randomSeed: randomSeed).Knowing(Crowd(first: 2, count: 50));
        driver.Instance.Gossip(driver.Runtime);
        return string.Join(" ", driver.Packets().Select(packet => packet.Header.Destination));
    }
}
