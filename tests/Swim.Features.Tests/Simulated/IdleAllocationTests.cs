using Swim.Caching;

namespace Swim.Features.Tests.Simulated;

/// <summary>
/// An idle instance must not rebuild what has not changed. Its allocations show such work, and unlike its processor time they are the same on a busy
/// machine. They include those of the virtual network.
/// </summary>
[Trait("Tier", "Slow")]
public sealed class IdleAllocationTests
{
    private const int Instances = 3;
    private const int Seconds = 40;
    private const int BytesPerSecond = 27_000;

    [Fact]
    public void An_idle_instance_with_all_features_keeps_to_its_budget()
    {
        var cluster = new VirtualCluster { KeepsHistory = false };
        var job = new VirtualJob(cluster, new ClusterJobOptions { Schedule = "1d" }) { RunSeconds = 1 };
        var options = VirtualCluster.Defaults with { Keys = [cluster.DrawKey()], Config = SwimConfig.Lan() };

        while (cluster.Machines.Count < Instances)
        {
            var machine = cluster.Add(options, [.. cluster.Machines.Take(1)]);
            VirtualCache.Prepare(machine);
            machine.Application = job;
            machine.Attach = Attach;
            machine.Start();
        }

        cluster.Run(70);
        Assert.True(cluster.IsWhole);
        var before = GC.GetAllocatedBytesForCurrentThread();

        cluster.Run(Seconds);

        Assert.InRange(
            (GC.GetAllocatedBytesForCurrentThread() - before) / Seconds / Instances,
            1,
            BytesPerSecond
        );
    }

    private static void Attach(VirtualProcess process)
    {
        _ = new VirtualCache(process, new ClusterCacheOptions());
        _ = new VirtualHub(process);
        _ = new VirtualLimits(process);
        _ = new VirtualKeyRing(process, "Shop");
        _ = new VirtualPresence(process);
    }
}
