using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Host;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>Each time that a job is due it runs once, whichever members come and go. In virtual time, from midnight on.</summary>
public sealed class ScheduleTests
{
    private readonly WaitingClock _clock = new();
    private readonly List<int> _runs = [];
    private readonly FakeCluster _cluster = new(TestMembers.Identity(1, generation: 1));

    private int Second => (int)_clock.GetUtcNow().TimeOfDay.TotalSeconds;

    [Theory]
    [InlineData("5m", "2026-03-28T12:03Z", "2026-03-28T12:05Z")]
    [InlineData("1d", "2026-01-01T12:00Z", "2026-01-01T23:00Z")]
    [InlineData("@daily", "2026-07-01T12:00Z", "2026-07-01T22:00Z")]
    [InlineData("*/20 * * * * *", "2026-07-01T12:00Z", "2026-07-01T12:00:20Z")]
    // Half past two does not happen in that night of March, and happens twice in that of October.
    [InlineData("30 2 * * *", "2026-03-28T12:00Z", "2026-03-29T01:00Z")]
    [InlineData("30 2 * * *", "2026-10-25T00:30:01Z", "2026-10-26T01:30Z")]
    public void A_schedule_is_read_in_its_time_zone(string text, DateTimeOffset after, DateTimeOffset due) =>
        Assert.Equal(
            due,
            JobSchedule.Parse(text).NextAfter(after, TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin"))
        );

    [Theory]
    [InlineData("03:00:00")]
    [InlineData("0 25 * * *")]
    [InlineData("0 0 30 2 *")]
    [InlineData("0300")]
    [InlineData("1M")]
    [InlineData("")]
    public void What_is_no_schedule_is_refused_with_examples(string text) =>
        Assert.StartsWith(
            $"Schedule is '{text}'. Write",
            Assert.Throws<FormatException>(() => JobSchedule.Parse(text)).Message
        );

    [Fact]
    public async Task A_successor_does_not_repeat_a_run()
    {
        await TurnAsync(from: 0, to: 65);
        await TurnAsync(from: 75, to: 130);
        Assert.Equal([60, 120], _runs);
        Assert.Equal(_clock.Start.AddSeconds(120), ClusterJob.LastRunOf(_cluster, "report"));
    }

    [Fact]
    public async Task A_successor_makes_up_once_for_what_was_due_between_two_turns()
    {
        await TurnAsync(from: 0, to: 55);
        Assert.Null(ClusterJob.LastRunOf(_cluster, "report"));
        await TurnAsync(from: 200, to: 250);
        Assert.Equal([200, 240], _runs);
    }

    [Fact]
    public async Task A_run_that_fails_is_tried_again_ever_later()
    {
        await TurnAsync(from: 0, to: 190, failures: 3);
        Assert.Equal([60, 70, 90, 120, 180], _runs);
    }

    [Theory]
    [InlineData("report", new[] { 60, 130 })]
    [InlineData("no/such/folder", new[] { 60 })]
    public async Task Only_a_file_outlasts_the_whole_cluster(string file, int[] runs)
    {
        using var folder = new Folder();
        await TurnAsync(from: 0, to: 65, file: folder[file]);
        _cluster.States.Clear();
        await TurnAsync(from: 130, to: 140, file: folder[file]);
        Assert.Equal(runs, _runs);
    }

    [Fact]
    public async Task A_member_that_was_paused_waits_to_hear_whether_another_ran()
    {
        using var stop = new CancellationTokenSource();
        var turn = Runs().RunAsync(stop.Token);
        await _clock.WaitBegunAsync();
        _clock.Advance(TimeSpan.FromSeconds(61));
        var wait = await _clock.WaitBegunAsync();
        await Last().MergeAsync(new RunMark(_clock.Start.AddSeconds(60), HasRun: true));
        _clock.Advance(wait);
        await EndAsync(turn, stop, to: 125);
        Assert.Equal([120], _runs);
    }

    [Theory]
    [InlineData("ran 1999-01-01T00:00:00Z")]
    [InlineData("since 2000-01-01T00:00:30Z")]
    [InlineData("junk")]
    public async Task A_member_says_the_last_run_again_when_less_takes_its_place(string state)
    {
        var last = Last();
        await last.MergeAsync(new RunMark(_clock.Start, HasRun: true));
        await _cluster.SetStateAsync("job/report", state, Deadline.Token);
        await last.MergeAsync();
        Assert.Equal(_clock.Start, ClusterJob.LastRunOf(_cluster, "report"));
    }

    [Fact]
    public async Task A_run_in_the_far_future_holds_nothing_up()
    {
        await _cluster.SetStateAsync("job/report", "ran 2106-01-01T00:00:00Z", Deadline.Token);
        await TurnAsync(from: 0, to: 65);
        Assert.Equal([60], _runs);
    }

    [Theory]
    [InlineData("a", "other")]
    [InlineData("other", "./file")]
    public void Two_schedules_need_two_names_and_two_files(string name, string file)
    {
        var swim = new ServiceCollection().AddSwim();
        Add("a", "file");
        Add("b", "second");
        Assert.Throws<ArgumentException>(() => Add(name, file));

        void Add(string name, string file) =>
            swim.AddClusterJob<Report>(job => (job.Schedule, job.Name, job.LastRunFile) = ("1m", name, file));
    }

    [Fact]
    public async Task Services_say_what_they_wait_for_and_then_all_know_the_last_run()
    {
        using var withoutJob = await TestHost.StartAsync(builder => builder.Services.AddSwim());
        using var first = await TestHost.StartAsync(builder => Add(builder.Services), "", withoutJob);
        await HintsAsync("it needs 2 members, and this one sees 1", holds: true);
        await HintsAsync("No member owns keys", holds: true);

        using var second = await TestHost.StartAsync(builder => Add(builder.Services), "role=cache", first);
        await HintsAsync("The job Report waits", holds: false);
        await HintsAsync("No member owns keys", holds: false);
        await Deadline.UntilAsync(
            () => ClusterJob.LastRunOf(second.Cluster(), "Report") is not null,
            () => "the second knows of a run"
        );
        await second.StopAsync(Deadline.Token);
        await first.StopAsync(Deadline.Token);
        await withoutJob.StopAsync(Deadline.Token);

        Task HintsAsync(string text, bool holds) =>
            Deadline.UntilAsync(
                () => first.Cluster().Hints.Any(hint => hint.Text.Contains(text)) == holds,
                () => $"'{text}' is {holds}"
            );

        static void Add(IServiceCollection services) =>
            services
                .AddSwim()
                .AddOwnership(options =>
                    options.Filter = new() { Tags = new Dictionary<string, string> { ["role"] = "cache" } }
                )
                .AddClusterJob<Report>(options =>
                    (options.Schedule, options.MinimumMembers, options.SettleTime) = (
                        "1s",
                        2,
                        TimeSpan.FromSeconds(0.1)
                    )
                );
    }

    private LastRun Last(string? file = null) => new(_cluster, "report", file, _clock, NullLogger.Instance);

    private ScheduledRuns Runs(int failures = 0, string? file = null) =>
        new(
            "report",
            _ =>
            {
                _runs.Add(Second);
                return _runs.Count <= failures ? throw new TaskCanceledException() : Task.CompletedTask;
            },
            new ClusterJobOptions { Schedule = "* * * * *" },
            Last(file),
            _clock,
            NullLogger.Instance
        );

    /// <summary>The turn of a new process, between two seconds.</summary>
    private async Task TurnAsync(int from, int to, int failures = 0, string? file = null)
    {
        _clock.Advance(TimeSpan.FromSeconds(from - Second));
        using var stop = new CancellationTokenSource();
        await EndAsync(Runs(failures, file).RunAsync(stop.Token), stop, to);
    }

    private async Task EndAsync(Task turn, CancellationTokenSource stop, int to)
    {
        for (var wait = await _clock.WaitBegunAsync(); Second < to; wait = await _clock.WaitBegunAsync())
        {
            _clock.Advance(wait);
        }

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => turn);
    }

    private sealed class Report : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
