using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Swim.Partitioning.Tests.Hosting;

/// <summary>One instance of a service is the leader.</summary>
public sealed class LeaderTests
{
    private const int LeadershipOutlasts = 23;

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_handover_waits_until_the_leadership_is_disposed_and_raises_the_number()
    {
        // The end of a leadership waits for half of the settle time, and a request skips that time at the start.
        await using var first = await StartAsync(job => job.SettleTime = TimeSpan.FromMinutes(4));
        await Deadline.UntilAsync(() => MemberJobs.Of(first.Cluster).Runners is [_], () => "it starts");
        await first.AskAsync(runs: false);
        var earlier = await LeadsAsync(first);
        await using var second = await StartAsync(job => job.SettleTime = TestHost.JoinerSettleTime, first);
        await second.Log.SaysAsync("which holds its lease");
        Assert.Equal((true, false), (LeaderOf(first).IsLeader, LeaderOf(second).IsLeader));

        var stopping = first.StopAsync();
        await Deadline.UntilAsync(() => earlier.Ended.IsCancellationRequested, () => "the leadership ends");
        var probes = second.Cluster.Statistics.ProbesAnswered + 2;
        await Deadline.UntilAsync(
            () => second.Cluster.Statistics.ProbesAnswered >= probes || stopping.IsCompleted,
            () => "the first member continues to answer"
        );
        Assert.False(stopping.IsCompleted || LeaderOf(first).IsLeader || LeaderOf(second).IsLeader);
        earlier.Dispose();

        using var later = await LeadsAsync(second);
        await stopping;
        Assert.True(later.Number > earlier.Number, $"{later.Number} follows {earlier.Number}");
        Assert.DoesNotContain(LeadershipOutlasts, first.Log.Ids);
    }

    [Fact]
    public async Task A_leadership_that_is_never_disposed_does_not_keep_its_service_from_stopping()
    {
        await using var service = await StartAsync(job => job.SettleTime = JobService.ShortSettleTime);
        var leadership = await LeadsAsync(service);

        await service.StopAsync();

        Assert.True(leadership.Ended.IsCancellationRequested);
    }

    [Fact]
    public async Task A_leadership_that_outlasts_the_wait_for_it_causes_a_warning_that_names_the_option()
    {
        await using var service = await StartAsync(job => job.SettleTime = JobService.ShortSettleTime);
        using var leadership = await LeadsAsync(service);

        await service.StopAsync();

        var warning = Assert.Single(service.Log.Of(typeof(IClusterLeader).FullName!, LeadershipOutlasts));
        Assert.Equal(LogLevel.Warning, warning.Level);
        Assert.Contains("raise SettleTime", warning.Message);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_leader_is_found_although_timers_ring_early()
    {
        await using var service = await JobService.StartAsync(swim =>
            swim.AddClusterLeader("mail", job => job.SettleTime = TimeSpan.FromSeconds(1.5))
                .Services.AddSingleton<TimeProvider>(new SlowClock())
        );

        (await LeadsAsync(service)).Dispose();
    }

    [Fact]
    public async Task A_leader_leads_again_after_its_time_limit()
    {
        await using var service = await StartAsync(job =>
            (job.SettleTime, job.TimeLimit) = (JobService.ShortSettleTime, TimeSpan.FromMilliseconds(200))
        );

        await service.Log.SaysAsync("has reached its TimeLimit");

        (await LeadsAsync(service)).Dispose();
    }

    [Fact]
    public async Task Each_name_has_its_own_leader_and_the_first_needs_no_key()
    {
        await using var service = await JobService.StartAsync(swim =>
            swim.AddClusterLeader("mail", job => job.SettleTime = JobService.ShortSettleTime)
                .AddClusterLeader("billing", job => job.MinimumMembers = 2)
        );

        using var leadership = await LeadsAsync(service);

        Assert.Same(LeaderOf(service), service.Services.GetRequiredKeyedService<IClusterLeader>("mail"));
        Assert.False(service.Services.GetRequiredKeyedService<IClusterLeader>("billing").IsLeader);
    }

    [Fact]
    public async Task A_leader_is_not_taken_for_a_job_in_the_log_or_by_a_request_for_a_run()
    {
        await using var service = await StartAsync(job => job.SettleTime = JobService.ShortSettleTime);
        using var leadership = await LeadsAsync(service);
        await service.Log.SaysAsync("This member is the leader mail");

        var refusal = await Assert.ThrowsAsync<ArgumentException>(() => service.RunNowAsync("mail"));

        Assert.Contains("is a leader and not a job", refusal.Message);
    }

    [Fact]
    public void A_leader_needs_a_name_of_its_own_and_no_schedule()
    {
        Assert.Contains("from 1 to 76", RefusalOf(swim => swim.AddClusterLeader("")));
        Assert.Contains("two leaders", RefusalOf(swim => swim.AddClusterLeader("a").AddClusterLeader("a")));
        Assert.Contains(
            "Schedule must not be set",
            RefusalOf(swim => swim.AddClusterLeader("a", job => job.Schedule = "1s"))
        );
        Assert.Contains(
            "a job and a leader",
            RefusalOf(swim => swim.AddClusterLeader("Report").AddClusterJob<Report>())
        );
        Assert.Contains(
            "a job and a leader",
            RefusalOf(swim => swim.AddClusterJob<Report>().AddClusterLeader("Report"))
        );

        static string RefusalOf(Action<ISwimBuilder> add) =>
            Assert.Throws<ArgumentException>(() => add(new ServiceCollection().AddSwim())).Message;
    }

    private static Task<JobService> StartAsync(
        Action<ClusterJobOptions> configure,
        JobService? seed = null
    ) => JobService.StartAsync(swim => swim.AddClusterLeader("mail", configure), seed);

    private static IClusterLeader LeaderOf(JobService service) =>
        service.Services.GetRequiredService<IClusterLeader>();

    private static Task<Leadership> LeadsAsync(JobService service) =>
        LeaderOf(service).WaitForLeadershipAsync(Deadline.Token).Within("it leads");

    /// <summary>A clock that counts less time than its timers do, so the timers fire early.</summary>
    private sealed class SlowClock : TimeProvider
    {
        public override long TimestampFrequency => base.TimestampFrequency * 5 / 4;
    }
}
