namespace Swim.CSharp.Tests;

/// <summary>An identity and a codec of the user's own, with names of any length, from end to end.</summary>
public sealed class CustomIdentityTests
{
    private static readonly SwimConfig Config = SwimConfig.Lan() with { MaxPacketSize = 256 };

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public void A_cluster_of_names_forms_detects_a_pause_readmits_the_member_and_replays(
        bool downIsFinal,
        int life
    )
    {
        var (recorded, config) = (
            new RecordedCluster<NamedIdentity>(NamedCodec.Instance),
            Config with
            {
                DownIsFinal = downIsFinal,
            }
        );
        string[] names = ["a", "the second", "Größe", new string('z', 60)];
        var nodes = Array.ConvertAll(names, name =>
            recorded.Add(new(new(name, 1), config, NamedCodec.Instance, 7), 7)
        );
        recorded.Cluster.Run(10);
        Assert.All(nodes, node => Assert.Equal(3, node.Instance.MemberCount));

        nodes[3].Freeze(20);
        recorded.Cluster.Run(20);
        Assert.All(nodes[..3], node =>
            Assert.Contains(Down(new NamedIdentity(names[3], 1)), node.Instance.MembershipState)
        );
        nodes[0].Instance.SetConfig(config with { MaxTransmissions = 2, PeriodicGossip = null });
        recorded.Cluster.Run(10);
        var back = new NamedIdentity(names[3], life);
        Assert.Equal(back, nodes[3].Instance.Identity);
        Assert.All(nodes[..3], node =>
            Assert.Contains(node.Instance.Members, one =>
                one.Identity == back && one.Status == MemberStatus.Alive
            )
        );
        recorded.AssertReplays();
    }

    [Fact]
    public void A_member_whose_identity_does_not_renew_is_defunct_until_the_caller_acts()
    {
        var self = new NamedIdentity("self", 1, Renews: false);
        var config = Config with { DownIsFinal = true };
        var instance = new SwimInstance<NamedIdentity>(self, config, NamedCodec.Instance, 1);
        var runtime = new AccumulatingRuntime<NamedIdentity>();
        instance.ApplyMany([Alive(new NamedIdentity("peer", 1))], disseminate: false, runtime);
        instance.ApplyMany([new(self, 0, MemberStatus.Down, null)], disseminate: false, runtime);
        Assert.Equal(ConnectionState.Defunct, instance.ConnectionState);

        instance.ReuseDownIdentity(runtime);
        Assert.Equal(self, instance.Identity);
        Assert.Equal(ConnectionState.Active, instance.ConnectionState);
    }
}
