namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.1: a removal that is made before the admission reaches the cluster.</summary>
public sealed class LateAdmissionTests : CacheTest
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void R21_1_A_removal_in_a_group_that_waits_reaches_the_cluster_after_the_admission(bool removes)
    {
        var running = Form(1)[0];
        var first = Cluster.Add(null, running.Machine);
        var second = Cluster.Add(null, first);
        Cluster.Split(first, second);
        var remover = new VirtualCache(Cluster, first, Options, HasOwnCaches);
        _ = new VirtualCache(Cluster, second, Options, HasOwnCaches);
        Cluster.Run(10);
        Assert.True(
            remover.Process.Context.View is { Phase: Host.MemberPhase.Joined, Permit.MayServe: false }
        );

        if (removes)
        {
            remover.Memory.Remove(Price);
        }

        Cluster.Run(5);
        Cluster.Network.Heal();
        Cluster.Within(30, () => remover.Process.Context.View.Permit.MayServe);
        Cluster.Run(5);

        Assert.Equal(!removes, running.Has(Price));
    }
}
