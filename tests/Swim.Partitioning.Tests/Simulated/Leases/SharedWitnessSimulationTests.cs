namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R24.7: three clusters share a witness, and their members begin and cease to match a job's filter at random.</summary>
public sealed class SharedWitnessSimulationTests
{
    private const int Clusters = 3;

    [Fact]
    [Trait("Tier", "Slow")]
    public void R24_7_A_job_never_runs_in_two_clusters_and_ends_up_in_one_that_wants_it() =>
        RandomRuns.Play(1, 20, Play);

    private static void Play(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed);
        var random = cluster.Random;
        cluster.Database = new VirtualDatabase(cluster) { Seconds = cluster.Draw([0.002, 0.05, 0.4]) };
        var filter = new MemberFilter { Tags = new Dictionary<string, string> { ["slot"] = "live" } };
        var settleTime = TimeSpan.FromSeconds(cluster.Draw([1, 4]));
        var job = new VirtualJob(cluster, new() { Filter = filter, SettleTime = settleTime })
        {
            CancelSeconds = cluster.Draw([0, 0.5]),
        };

        for (var number = 0; number < 2 * Clusters; number++)
        {
            var machine = cluster.Add(null, number < Clusters ? [] : [cluster.Machines[number - Clusters]]);
            machine.Job = job;
            machine.Start();
            cluster.Run(random.NextDouble());
        }

        for (var change = 0; change < 60; change++)
        {
            cluster.Draw(cluster.Machines).Tag(("slot", random.Next(3) == 0 ? "live" : "idle"));
            cluster.Run(cluster.Draw([0, 0.01, 1, 10]) * random.NextDouble());
        }

        cluster.Draw(cluster.Machines).Tag(("slot", "live"));
        cluster.Run(30);

        JobHistory.CheckStrictly(job.History);
        Assert.True(
            job.Runners.Length == 1,
            string.Join(
                '\n',
                cluster.Machines.Select(one => $"{one.Number}: {one.Process.Job!.Lease.Status.Reason}")
            )
        );
    }
}
