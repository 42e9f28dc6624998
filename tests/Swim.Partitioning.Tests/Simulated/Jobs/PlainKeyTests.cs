using System.Text;
using System.Text.Json;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>A job writes only its reserved keys, and continues from the states that a long-lived cluster still has under the plain keys.</summary>
public sealed class PlainKeyTests : LeasedCluster
{
    private const string LastRun = "job/report";
    private const string History = "run/report";

    public PlainKeyTests() => (Options.Schedule, Job.RunSeconds) = ("* * * * *", 0.1);

    public static MatrixTheoryData<string, bool> SchedulesAndElections =>
        new(["* * * * *", "1m"], [false, true]);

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

    /// <summary>The member's file is older than the plain key, because another member has made the last run.</summary>
    [Theory]
    [MemberData(nameof(SchedulesAndElections))]
    public void A_run_under_the_plain_key_is_not_repeated(string schedule, bool runsOnEachSide)
    {
        (Options.Schedule, Options.RunOnEachSide) = (schedule, runsOnEachSide);
        Cluster.Run(70);

        var one = StartWith($"{RanAt(60)}", history: null, file: RanAt(0));
        Cluster.Run(30);
        Assert.Equal(RanAt(60), one.LastRunFile);
        Cluster.Run(30);

        Assert.Equal([(1, 120)], Job.Runs);
        Assert.Equal($"{one.LastRunFile}", TextAt(one, RunMark.KeyOf("report")));
    }

    [Theory]
    [MemberData(nameof(SchedulesAndElections))]
    public void A_time_that_was_missed_after_the_run_under_the_plain_key_is_made_up(
        string schedule,
        bool runsOnEachSide
    )
    {
        (Options.Schedule, Options.RunOnEachSide) = (schedule, runsOnEachSide);
        Cluster.Run(130);

        var one = StartWith($"{RanAt(60)}", history: null);
        Cluster.Run(40);

        var run = Assert.Single(ClusterJob.RunsIn(one.Member.Snapshot, "report")).Run;
        Assert.Equal((Midnight.AddSeconds(120), true), (run.ScheduledAt, run.IsCatchUp));
    }

    [Fact]
    public void A_time_that_the_history_under_the_plain_key_skips_is_not_made_up()
    {
        var skip = new AppliedSchedule($"{Options.Schedule} {Options.TimeZone.Id}", Midnight.AddSeconds(125));
        var history = JsonSerializer.Serialize(new JobState(skip, []), JobJson.Default.JobState);
        Cluster.Run(130);

        StartWith($"{RanAt(60)}", history);
        Cluster.Run(60);

        Assert.Equal([(1, 180)], Job.Runs);
    }

    [Fact]
    public void The_history_under_the_plain_key_is_continued()
    {
        var first = StartWith(null, null);
        Cluster.Run(70);
        var history = TextAt(first, JobState.KeyOf("report"));
        first.Stop();

        var second = StartWith(null, history);
        Cluster.Run(60);

        Assert.Equal(history, TextAt(second, History));
        Assert.Equal(2, ClusterJob.RunsIn(second.Member.Snapshot, "report").Length);
    }

    private static RunMark RanAt(int second) => new(Midnight.AddSeconds(second), HasRun: true);

    private static string? TextAt(VirtualMachine machine, string key) =>
        machine.Member.Snapshot.TryGetState(key, out var value) ? Encoding.UTF8.GetString(value.Span) : null;

    private VirtualMachine StartWith(string? lastRun, string? history, RunMark? file = null)
    {
        var one = Cluster.Start();
        one.LastRunFile = file;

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
