using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>Schedules as people write them, and in services.</summary>
public sealed class ScheduleTests
{
    [Theory]
    [InlineData("5m", "2026-03-28T12:03Z", "2026-03-28T12:05Z")]
    [InlineData("1d", "2026-01-01T12:00Z", "2026-01-01T23:00Z")]
    [InlineData("@daily", "2026-07-01T12:00Z", "2026-07-01T22:00Z")]
    [InlineData("*/20 * * * * *", "2026-07-01T12:00Z", "2026-07-01T12:00:20Z")]
    // Half past two does not happen in that night of March, and happens twice in that of October.
    [InlineData("30 2 * * *", "2026-03-28T12:00Z", "2026-03-29T01:00Z")]
    [InlineData("30 2 * * *", "2026-10-25T00:30:01Z", "2026-10-26T01:30Z")]
    [InlineData("30 2-3 * * *", "2026-10-25T00:30:01Z", "2026-10-25T01:30Z")]
    // A period ignores daylight saving, and the next Friday the 13th is in November.
    [InlineData("1d", "2026-07-01T12:00Z", "2026-07-01T23:00Z")]
    [InlineData("0 0 0 13 * 5", "2026-07-01T12:00Z", "2026-11-12T23:00Z")]
    public void A_schedule_is_read_in_its_time_zone(string text, DateTimeOffset after, DateTimeOffset due) =>
        Assert.Equal(due, JobSchedule.Parse(text).NextAfter(after, Needs.TimeZone("Europe/Berlin")));

    [Fact]
    public void The_name_of_a_job_chooses_the_value_of_H_and_moves_no_other_schedule()
    {
        var times = Enumerable.Range(0, 100).Select(job => FirstRun("H 3 * * *", $"job-{job}")).ToList();

        Assert.All(times, time => Assert.Equal((3, 0), (time.Hour, time.Second)));
        Assert.InRange(times.Distinct().Count(), 35, 60);
        Assert.Equal(0, FirstRun("@daily", "report").TimeOfDay.Ticks);

        // Members of different releases must agree on it.
        Assert.Equal("36 3 * * *", $"{ScheduleOf("H 3 * * *", "report")}");

        static JobSchedule ScheduleOf(string text, string job) =>
            new ClusterJobOptions { Name = job, Schedule = text }
                .Checked()
                .Schedule!;

        static DateTimeOffset FirstRun(string text, string job) =>
            ScheduleOf(text, job).NextAfter(DateTimeOffset.UnixEpoch, TimeZoneInfo.Utc);
    }

    [Fact]
    public void A_time_zone_in_a_configuration_is_read_or_refused()
    {
        Needs.TimeZone("Europe/Berlin");
        Assert.Equal("Europe/Berlin", Bound("Europe/Berlin").TimeZone.Id);
        Assert.Matches(
            "such as Europe/Berlin.*tzdata.*InvariantGlobalization",
            Record.Exception(() => Bound("Berlin"))!.GetBaseException().Message
        );

        static ClusterJobOptions Bound(string zone) =>
            new ConfigurationBuilder()
                .AddInMemoryCollection([new("TimeZone", zone)])
                .Build()
                .Get<ClusterJobOptions>()!;
    }

    [Theory]
    [InlineData("03:00:00")]
    [InlineData("0 25 * * *")]
    [InlineData("0300")]
    [InlineData("1M")]
    [InlineData("")]
    public void What_is_no_schedule_is_refused_with_examples(string text) =>
        Assert.StartsWith(
            $"Schedule is '{text}'. Write",
            Assert.Throws<FormatException>(() => JobSchedule.Parse(text)).Message
        );

    [Theory]
    [InlineData("0 2 0 * * ? *", "01-02 00:02")]
    [InlineData("0 0 13 ? * MON *", "01-07 13:00")]
    [InlineData("0 0/2 * 1/1 * ? *", "01-01 12:02")]
    [InlineData("0 0 8 ? * 0", "01-06 08:00")]
    [InlineData("0 0 8 ? * FRI#3", "01-18 08:00")]
    [InlineData("0 0 8 * * 2", "01-08 08:00")]
    [InlineData("0 0 0 * ? *", "01-02 00:00")]
    public void An_expression_with_one_meaning_runs_as_meant(string text, string due) =>
        Assert.Equal(due, FirstRunIn2030(text));

    [Theory]
    [InlineData("0 0 8 ? * 2", "01-07 08:00", "01-08 08:00")]
    [InlineData("0 0 8 ? * 1,7 *", "01-05 08:00", "01-06 08:00")]
    [InlineData("0 0 8 ? * 5-6", "01-03 08:00", "01-04 08:00")]
    [InlineData("0 0 8 ? * 2/6", "01-07 08:00", "01-08 08:00")]
    [InlineData("0 0 8 ? * 2-6/4", "01-04 08:00", "01-05 08:00")]
    [InlineData("0 0 8 ? * 6#3", "01-18 08:00", "01-19 08:00")]
    [InlineData("0 0 8 ? * 6L", "01-25 08:00", "01-26 08:00")]
    [InlineData("0 8 ? * 2", "01-07 08:00", "01-08 08:00")]
    [InlineData("0 18 ? * 2 *", "01-07 18:00", "02-01 00:18")]
    [InlineData("0 10 * * ? *", "01-02 10:00", "01-01 12:10")]
    [InlineData("0 0 8 ? * 02", "01-07 08:00", "01-08 08:00")]
    [InlineData("0 8 */2 * MON", "01-07 08:00", "01-03 08:00", "01-07 08:00")]
    [InlineData("0 8 13 * FRI", "09-13 08:00", "01-13 08:00", "01-04 08:00")]
    public void An_expression_that_schedulers_read_differently_is_refused_with_each_meaning(
        string text,
        params string[] due
    )
    {
        var message = Assert.Throws<FormatException>(() => JobSchedule.Parse(text)).Message;

        var offered = message.Split('\'').Where((_, index) => index > 1 && index % 2 == 1);
        Assert.Equal(due, offered.Select(FirstRunIn2030));
    }

    [Theory]
    [InlineData("0 0 8 * * ? 2099", "2099")]
    [InlineData("0 8 * * ? 2027-2030", "2027-2030")]
    public void A_year_is_refused_by_name(string text, string year) =>
        Assert.Contains(
            $"the year '{year}'",
            Assert.Throws<FormatException>(() => JobSchedule.Parse(text)).Message
        );

    [Theory]
    [InlineData(" Never")]
    [InlineData("0 0 30 2 *")]
    [InlineData("0 0 0 31 2 ? *")]
    public void Never_and_days_that_do_not_exist_are_never_due(string text) =>
        Assert.Equal(
            DateTimeOffset.MaxValue,
            JobSchedule.Parse(text).NextAfter(DateTimeOffset.UnixEpoch, TimeZoneInfo.Utc)
        );

    // That day is a Tuesday.
    private static string FirstRunIn2030(string text) =>
        JobSchedule
            .Parse(text)
            .NextAfter(new(2030, 1, 1, 12, 0, 10, default), TimeZoneInfo.Utc)
            .ToString("MM-dd HH:mm", System.Globalization.CultureInfo.InvariantCulture);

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
    [Trait("Tier", "Slow")]
    public async Task Services_say_what_they_wait_for_and_then_all_know_the_last_run()
    {
        using var withoutJob = await TestService.StartAsync(builder => builder.Services.AddSwim());
        using var first = await TestService.StartAsync(builder => Add(builder.Services), "", withoutJob);
        await HintsAsync("it needs 2 members, and this one sees 1", holds: true);
        await HintsAsync("No member owns keys", holds: true);

        using var second = await TestService.StartAsync(
            builder => Add(builder.Services),
            "role=cache",
            first
        );
        await HintsAsync("The job Report waits", holds: false);
        await HintsAsync("No member owns keys", holds: false);
        await Deadline.UntilAsync(
            () => ClusterJob.LastRunOf(second.Cluster, "Report") is not null,
            () => "the second knows of a run"
        );
        await second.StopAsync(Deadline.Token);
        await first.StopAsync(Deadline.Token);
        await withoutJob.StopAsync(Deadline.Token);

        Task HintsAsync(string text, bool holds) =>
            Deadline.UntilAsync(
                () => first.Cluster.Hints.Any(hint => hint.Text.Contains(text)) == holds,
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

    private sealed class Report : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
