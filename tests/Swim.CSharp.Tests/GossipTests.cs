namespace Swim.CSharp.Tests;

/// <summary>foca's <c>gossip</c> (R8.2).</summary>
public sealed class GossipTests
{
    [Fact]
    public void A_member_that_one_instance_learns_of_becomes_known_to_its_peer()
    {
        var two = TwoInstances.Joined();
        MemberRecord<NodeIdentity>[] updates = [Nodes.Alive(Nodes.At(9), 3)];

        two.Cluster.Do(
            two.First,
            (instance, runtime) =>
            {
                instance.ApplyMany(updates, disseminate: true, runtime);
                instance.Gossip(runtime);
            }
        );

        two.Cluster.RunFor(TimeSpan.FromMilliseconds(1));
        Assert.Contains(updates[0], two.Second.Instance.Members);
    }
}
