using System.Text;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>A job writes only its reserved keys, and takes over the states that the previous release has written under the plain keys.</summary>
public sealed class PlainKeyTests : LeasedCluster
{
    private const string LastRun = "job/report";
    private const string History = "run/report";

    public PlainKeyTests() => (Options.Schedule, Job.RunSeconds) = ("* * * * *", 0.1);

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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_run_under_the_plain_key_is_not_repeated_and_moves_to_the_reserved_key(bool runsOnEachSide)
    {
        Options.RunOnEachSide = runsOnEachSide;
        var one = StartWith(null, null);
        Cluster.Run(115);
        var mark = $"{new RunMark(Midnight.AddSeconds(120), HasRun: true)}";

        one.SetState(LastRun, Encoding.UTF8.GetBytes(mark));
        Cluster.Run(30);
        Assert.Equal(mark, TextAt(one, RunMark.KeyOf("report")));
        Cluster.Run(45);

        Assert.Equal([(1, 60), (1, 180)], Job.Runs);
        Assert.Null(TextAt(one, LastRun));
    }

    [Fact]
    public void The_history_under_the_plain_key_moves_to_the_reserved_key()
    {
        var first = StartWith(null, null);
        Cluster.Run(70);
        var history = TextAt(first, JobState.KeyOf("report"));
        first.Stop();

        var second = StartWith(null, history);
        Cluster.Run(60);

        Assert.Null(TextAt(second, History));
        Assert.Equal(2, ClusterJob.RunsIn(second.Member.Snapshot, "report").Length);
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
