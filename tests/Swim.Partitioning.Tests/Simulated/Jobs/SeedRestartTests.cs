namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R12.3: a job at a seed that restarts.</summary>
public sealed class SeedRestartTests
{
    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void R12_3_the_only_seed_is_found_again_before_it_begins_a_job()
    {
        var job = new VirtualJob(_cluster, new ClusterJobOptions());
        var all = _cluster.Form(3, prepare: machine => machine.Job = job);
        _cluster.Run(15);
        all[0].Stop();
        _cluster.Run(15);
        all[0].Start();
        _cluster.Within(5, () => _cluster.IsWhole);
        _cluster.Run(60);
        Assert.Equal([1, 2], job.Runs.Select(run => run.Machine));
    }
}
