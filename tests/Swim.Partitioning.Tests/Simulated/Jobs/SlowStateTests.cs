namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R17.7: the last run of a job is in the shared state, which may take long to arrive.</summary>
public sealed class SlowStateTests
{
    [Fact]
    public void A_member_with_an_outdated_file_does_not_repeat_a_run_while_the_state_arrives()
    {
        var cluster = new VirtualCluster();
        var options = new ClusterJobOptions { Schedule = "*/5 * * * *", RunOnEachSide = true };
        var job = new VirtualJob(cluster, options) { RunSeconds = 0 };
        var old = cluster.Add();
        old.Job = job;
        old.Start();
        cluster.Run(310);
        var next = cluster.Add(Defaults, old);
        next.Job = job;
        next.LastRunFile = old.LastRunFile;
        next.BitsPerSecond = 2e5;
        cluster.Run(300);

        // A handover brings the newest values first.
        Enumerable.Range(0, 4000).ToList().ForEach(key => old.SetState($"{key}", new byte[1000]));
        next.Start();
        cluster.Run(0.1);
        old.Process.Stop();
        cluster.Run(120);

        Assert.Equal([(1, 300), (1, 600)], job.Runs);
        Assert.Equal(old.LastRunFile, next.LastRunFile);
    }
}
