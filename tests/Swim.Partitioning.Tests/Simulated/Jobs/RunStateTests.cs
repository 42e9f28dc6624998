using System.Text;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>A job keeps its last run and its history only under its reserved keys.</summary>
public sealed class RunStateTests : LeasedCluster
{
    private const string LastRun = "job/report";
    private const string History = "run/report";

    public RunStateTests() => (Options.Schedule, Job.RunSeconds) = ("* * * * *", 0.1);

    [Theory]
    [InlineData(null)]
    [InlineData("paused")]
    public void The_keys_of_the_application_stay_as_they_are(string? value)
    {
        var one = StartWith(value, value);
        Cluster.Run(130);

        Assert.Equal([(1, 60), (1, 120)], Job.Runs);
        Assert.Equal((value, value), (TextAt(one, LastRun), TextAt(one, History)));
        Assert.Equal(2, ClusterJob.RunsIn(one.Member.Snapshot, "report").Length);
    }

    private static string? TextAt(VirtualMachine machine, string key) =>
        machine.Member.Snapshot.TryGetState(key, out var value) ? Encoding.UTF8.GetString(value.Span) : null;

    private VirtualMachine StartWith(string? lastRun, string? history)
    {
        var one = Cluster.Start();

        foreach (var (key, value) in new[] { (LastRun, lastRun), (History, history) })
        {
            if (value is not null)
            {
                one.SetState(key, Encoding.UTF8.GetBytes(value));
            }
        }

        Job.StartAt(one, one.Process);
        return one;
    }
}
