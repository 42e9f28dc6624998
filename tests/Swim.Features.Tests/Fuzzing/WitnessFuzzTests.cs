namespace Swim.Features.Tests;

/// <summary>
/// A program that can write to the database can put any numbers into the rows of the witness. That is a lie, so nothing is promised meanwhile, but no
/// feature may fail, and each must work afterwards although the damaged rows stay.
/// </summary>
[Trait("Tier", "Slow")]
public sealed class WitnessFuzzTests
{
    private const int Rounds = 40;

    [Fact]
    public void A_job_runs_at_one_member_after_any_rows_of_the_witness() => RandomRuns.Play(1, 3, FuzzJob);

    [Fact]
    public void A_cache_keeps_and_removes_entries_after_any_rows_of_the_witness() =>
        RandomRuns.Play(1, 2, FuzzCaches);

    private static void FuzzJob(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed);
        cluster.Database = new VirtualDatabase(cluster);
        var job = new VirtualJob(cluster, new() { Name = "report", Schedule = "2s" }) { RunSeconds = 0.1 };
        var all = cluster.Form(2, prepare: machine => machine.Job = job);
        cluster.Within(30, () => job.History.Count > 2);

        DamageRowsInPartition(cluster, all[0]);

        var before = job.History.Count;
        cluster.Within(120, () =>
            job.History.Count >= before + 5 && cluster.Seconds - job.History[^5].BeganAt < 10
        );
        Assert.Single(job.Holders);
    }

    private static void FuzzCaches(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed);
        cluster.Database = new VirtualDatabase(cluster);
        VirtualCache[] caches = [Start(), Start(), Start()];
        cluster.Run(15);

        DamageRowsInPartition(cluster, caches[0].Machine);

        Array.ForEach(caches, cache => cache.Get("stays", 1));
        Array.ForEach(caches, cache => cache.Get("price", 1));
        caches[0].Memory.Remove("price");
        cluster.Run(15);
        Assert.All(caches, cache => Assert.Equal((true, false), (cache.Has("stays"), cache.Has("price"))));

        VirtualCache Start() => new(cluster, cluster.Add(null, [.. cluster.Machines.Take(1)]), new());
    }

    /// <summary>Members read the rows of others, and ask for their votes, only while one of them is silent.</summary>
    private static void DamageRowsInPartition(VirtualCluster cluster, VirtualMachine cutOff)
    {
        for (var round = 0; round < Rounds; round++)
        {
            if (round == Rounds / 4)
            {
                cluster.Split(cutOff);
            }

            cluster.Database!.DamageRow();
            cluster.Run(1);
        }

        cluster.Network.Heal();
        cluster.Run(60);
    }
}
