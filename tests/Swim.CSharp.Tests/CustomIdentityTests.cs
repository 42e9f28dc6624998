namespace Swim.CSharp.Tests;

/// <summary>An identity and a codec of the user's own, with names of any length, from end to end.</summary>
public sealed class CustomIdentityTests
{
    private static readonly SwimConfig Config = SwimConfig.Lan() with { MaxPacketSize = 256 };

    private readonly VirtualCluster<NamedIdentity> _cluster = new(NamedCodec.Instance);

    [Fact]
    public void A_cluster_of_names_forms_detects_a_crash_and_readmits_the_member()
    {
        string[] names = ["a", "the second", "Größe", new string('z', 60)];

        foreach (var name in names)
        {
            var node = _cluster.Add(new NamedIdentity(name, 1), Config);

            if (node != _cluster.Nodes[0])
            {
                var first = new NamedIdentity(names[0], 0);
                _cluster.Do(node, (instance, runtime) => instance.Announce(first, runtime));
            }
        }

        _cluster.RunUntil(() => AllSee(3), "everyone knows everyone", TimeSpan.FromSeconds(10));

        var last = _cluster.Nodes[3];
        VirtualCluster<NamedIdentity>.Freeze(last);
        _cluster.RunUntil(
            () => _cluster.Nodes.Take(3).All(node => node.Sees(new(names[3], 1), MemberStatus.Down)),
            "the crash is noticed",
            TimeSpan.FromSeconds(20)
        );

        _cluster.Thaw(last);
        _cluster.RunUntil(
            () => _cluster.Nodes.Take(3).All(node => node.Sees(new(names[3], 1), MemberStatus.Alive)),
            "it refuted that and is back",
            TimeSpan.FromSeconds(10)
        );
        Assert.Equal(new NamedIdentity(names[3], 1), last.Instance.Identity);
    }

    [Fact]
    public void A_member_whose_identity_does_not_renew_is_defunct_until_the_caller_acts()
    {
        var self = new NamedIdentity("self", 1, Renews: false);
        var config = Config with { DownIsFinal = true };
        var instance = new SwimInstance<NamedIdentity>(self, config, NamedCodec.Instance, 1);
        var runtime = new AccumulatingRuntime<NamedIdentity>();
        var peer = new MemberRecord<NamedIdentity>(new("peer", 1), 0, MemberStatus.Alive, null);
        instance.ApplyMany([peer], disseminate: false, runtime);
        instance.ApplyMany([new(self, 0, MemberStatus.Down, null)], disseminate: false, runtime);
        Assert.Equal(ConnectionState.Defunct, instance.ConnectionState);

        instance.ReuseDownIdentity(runtime);
        Assert.Equal(self, instance.Identity);
        Assert.Equal(ConnectionState.Active, instance.ConnectionState);
    }

    private bool AllSee(int count) => _cluster.Nodes.All(node => node.Instance.MemberCount == count);
}
