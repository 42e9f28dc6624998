namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R20.15: a last run that could not be saved does not wait for the next run.</summary>
public sealed class LastRunRetryTests
{
    [Fact]
    public void The_file_is_written_within_five_minutes_when_the_disk_has_room_again()
    {
        var cluster = new VirtualCluster();
        var job = new VirtualJob(cluster, new ClusterJobOptions { Schedule = "5 0 * * *" })
        {
            RunSeconds = 0,
        };
        var machine = cluster.Add();
        machine.Job = job;
        machine.IsDiskFull = true;
        machine.Start();
        cluster.Run(400);
        Assert.Null(machine.LastRunFile);

        machine.IsDiskFull = false;

        cluster.Within(301, () => machine.LastRunFile is { HasRun: true });
    }
}
