using Swim.Caching;

namespace Swim.Features.Tests.Simulated;

/// <summary>R20.14: with <c>Streams</c> off, the features work as they do with TCP.</summary>
public sealed class StreamsOffTests
{
    [Fact]
    public void R20_1_A_job_has_one_holder_although_no_datagram_can_carry_its_offer()
    {
        var cluster = new VirtualCluster();
        var job = new VirtualJob(cluster, new ClusterJobOptions());
        var tags = new Dictionary<string, string> { ["long"] = new('x', 1000) };
        cluster.Form(3, VirtualCluster.Defaults with { Streams = false, Tags = tags }, machine =>
            machine.Application = job
        );

        cluster.Run(200);

        Assert.Null(Assert.Single(job.History).CancelledAt);
    }

    [Fact]
    public void An_instance_with_all_features_and_a_long_name_works_without_TCP()
    {
        var cluster = new VirtualCluster();
        var job = new VirtualJob(cluster, new ClusterJobOptions());
        var options = VirtualCluster.Defaults with
        {
            Keys = [cluster.DrawKey()],
            Name = new string('n', 63),
            Streams = false,
        };
        List<(VirtualCache Cache, VirtualPresence Presence)> all = [];

        while (cluster.Machines.Count < 3)
        {
            var machine = cluster.Add(options, [.. cluster.Machines.Take(1)]);
            VirtualCache.Prepare(machine);
            machine.Application = job;
            machine.Attach = process =>
            {
                _ = (
                    new VirtualHub(process),
                    new VirtualLimits(process),
                    new VirtualKeyRing(process, "Shop")
                );
                all.Add((new VirtualCache(process, new ClusterCacheOptions()), new VirtualPresence(process)));
            };
            machine.Start();
        }

        cluster.Within(30, () => job.Runners is [_]);
        cluster.Run(10);
        all.ForEach(one => one.Cache.Get("price", 1));
        all[0].Presence.TrackMany(100);
        all[0].Cache.Memory.Remove("price");
        cluster.Within(1, () =>
            all.TrueForAll(one => !one.Cache.Has("price") && one.Presence.Count() == 100)
        );

        job.Runners[0].Crash();
        cluster.Within(30, () => job.History.Count == 2);
        Assert.All(cluster.Machines, one => Assert.Equal(0, one.Messages.Dials));
    }
}
