using System.Diagnostics;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>With many jobs, text for people stays short and data for scripts is whole. The tests construct the reports and states.</summary>
public sealed class ManyJobsTests
{
    private static readonly PageMember Web = new(new IPEndPoint(IPAddress.Loopback, 1), "web");

    [Theory]
    [InlineData(2_000)]
    [InlineData(50_000)]
    [Trait("Tier", "Long")]
    public async Task Many_jobs_are_counted_and_the_first_are_listed_at_a_member_with_other_jobs(int count)
    {
        await using var worker = await JobService.StartAsync(_ => { });
        await using var web = await JobService.WithReportAsync(seed: worker);
        var jobs = Tenants(count, number => number % 4 != 0);
        worker.Cluster.GetPages().Add(new JobsPage(worker.Cluster, () => jobs));
        await RecordAsync(web, "tenant-777", "IOException: Full.");
        await Deadline.UntilAsync(
            () => web.Cluster.GetPages().Find(JobsPage.PageName) is not null,
            () => "the member has its own job, and no longer relays the page"
        );

        var page = await ReadAsync(web, new(IsBrief: true), one => RowsOf(one, "statuses").Count > 0);

        Assert.Equal(
            ["failing 1", $"new {count}"],
            RowsOf(page, "statuses").Select(row => $"{row!["status"]} {row["count"]}")
        );
        Assert.Equal(count / 4 * 3, (int)RowsOf(page, "holders")[0]!["count"]!);
        Assert.Equal(50, RowsOf(page, "jobs").Count);
        Assert.Equal(count + 1 - 50, (int)TableOf(page, "jobs")!["omitted"]!);
        var first = RowsOf(page, "jobs")[0]!;
        Assert.Equal(("tenant-777", "IOException: Full."), ($"{first["name"]}", $"{first["lastError"]}"));
        Assert.Equal(TimeSpan.FromHours(3), ((DateTimeOffset)first["nextRunAt"]!).TimeOfDay);

        page = await ReadAsync(web, new("tenant-1", IsBrief: true), one => RowsOf(one, "jobs").Count > 0);
        Assert.Equal("tenant-1", $"{RowsOf(page, "jobs")[0]!["name"]}");
    }

    [Fact]
    public async Task A_job_that_no_member_has_any_more_is_listed_as_absent_with_its_runs()
    {
        await using var service = await JobService.StartAsync(_ => { });
        service.Cluster.GetPages().Add(new JobsPage(service.Cluster, () => Tenants(1, _ => true)));
        await RecordAsync(service, "tenant-0", error: null);
        await RecordAsync(service, "retired", "IOException: Full.");

        var page = await ReadAsync(service, new(IsBrief: true), one => RowsOf(one, "jobs").Count > 0);

        Assert.Equal(
            ["retired absent IOException: Full.", "tenant-0 ok "],
            RowsOf(page, "jobs").Select(row => $"{row!["name"]} {row["status"]} {row["lastError"]}").Order()
        );
    }

    [Fact]
    public async Task Many_troubles_are_counted_and_a_whole_name_is_found_before_them()
    {
        await using var service = await JobService.StartAsync(_ => { });
        var jobs = Array.ConvertAll(Tenants(2_000, _ => false), job =>
            job with
            {
                Waits = job.Name == "tenant-1" ? null : $"The job {job.Name} waits: no majority.",
            }
        );
        service.Cluster.GetPages().Add(new JobsPage(service.Cluster, () => jobs));

        var page = await ReadAsync(service, new("tenant-1", IsBrief: true), one =>
            RowsOf(one, "jobs").Count > 0
        );

        var troubles = page["troubles"]!.AsArray().Select(trouble => $"{trouble!["text"]}").ToList();
        Assert.Equal("The job tenant-0 waits: no majority.", troubles[0]);
        Assert.Equal(["1989 more jobs have a trouble: 1989 blocked."], troubles[10..]);
        Assert.Equal("tenant-1", $"{RowsOf(page, "jobs")[0]!["name"]}");
    }

    [Theory]
    [InlineData(320, 320)]
    [InlineData(1_200, 1_000)]
    [Trait("Tier", "Slow")]
    public async Task A_script_gets_whole_tables_and_a_person_short_ones_also_through_another_member(
        int count,
        int rows
    )
    {
        await using var worker = await JobService.StartAsync(_ => { });
        await using var relay = await JobService.StartAsync(_ => { }, seed: worker);
        var jobs = Array.ConvertAll(Tenants(count, _ => false), job => job with { Waits = "It waits." });
        worker.Cluster.GetPages().Add(new JobsPage(worker.Cluster, () => jobs));

        foreach (var service in new[] { worker, relay })
        {
            var whole = await ReadAsync(service, new(), one => RowsOf(one, "jobs").Count > 0);
            var brief = await ReadAsync(service, new(IsBrief: true), one => RowsOf(one, "jobs").Count > 0);

            Assert.Equal(("jobs", rows, count - rows, 50), ShapeOf(whole));
            Assert.Equal(("statuses", 50, count - 50, 11), ShapeOf(brief));
            Assert.Equal(count, (int)RowsOf(whole, "statuses")[0]!["count"]!);
            Assert.Equal(50, await ListedTroublesAsync(service, isBrief: false));
            Assert.Equal(11, await ListedTroublesAsync(service, isBrief: true));
        }

        static (string FirstTable, int Rows, int Omitted, int Troubles) ShapeOf(JsonObject page) =>
            (
                $"{page["tables"]![0]!["name"]}",
                RowsOf(page, "jobs").Count,
                (int)TableOf(page, "jobs")!["omitted"]!,
                page["troubles"]!.AsArray().Count
            );

        static async Task<int> ListedTroublesAsync(JobService service, bool isBrief)
        {
            var list = await service.Cluster.GetPages().ListAsync(isBrief, Deadline.Token);
            return list[0].GetProperty("troubles").GetArrayLength();
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_page_that_is_too_long_for_a_reply_is_relayed_with_fewer_rows()
    {
        await using var worker = await JobService.StartAsync(_ => { });
        await using var relay = await JobService.StartAsync(_ => { }, seed: worker);
        var padding = new string('x', 3_000);
        var jobs = Array.ConvertAll(Tenants(1_000, _ => true), job => job with { Name = job.Name + padding });
        worker.Cluster.GetPages().Add(new JobsPage(worker.Cluster, () => jobs));

        var page = await ReadAsync(relay, new(), one => RowsOf(one, "jobs").Count > 0);

        Assert.Equal((500, 500), (RowsOf(page, "jobs").Count, (int)TableOf(page, "jobs")!["omitted"]!));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_packed_report_fits_and_keeps_the_holder_and_the_first_hints()
    {
        var random = new Random(1);
        var jobs = Array.ConvertAll(Tenants(50_000, _ => random.Next(2) == 0), job =>
            job with
            {
                Overdue = random.Next(2) == 0 ? $"The job {job.Name} is overdue: {job.Name}." : null,
            }
        );

        var report = ReportOf(Web, jobs);

        Assert.InRange(report.Content.GetRawText().Length, 1, ServedPage.MaxReportBytes / 4);
        var list = PackedJobs.Of(jobs, hasList: true).ReadList()!;
        var read = report.Read(JobJson.Default.PackedJobs)!.ApplyTo(list)!.ToList();
        var sorted = jobs.OrderBy(job => job.Name, StringComparer.Ordinal).ToList();
        Assert.Equal(sorted[..20], read[..20]);
        Assert.True(sorted.Select(StateOf).SequenceEqual(read.Select(StateOf)));

        static (bool, bool) StateOf(JobReport job) => (job.IsHolder, job.Overdue is null);
    }

    [Fact]
    public void A_damaged_packed_report_is_not_read()
    {
        var packed = PackedJobs.Of(Tenants(100, _ => true), hasList: true);

        Assert.Null((packed with { List = [0xff, 0xff] }).ReadList());
        Assert.Null(packed.ApplyTo(Tenants(99, _ => true)));
    }

    [Fact]
    public async Task A_list_is_fetched_once_for_all_members_and_again_after_a_failure()
    {
        var jobs = Tenants(3_000, _ => false);
        var other = new PageMember(new IPEndPoint(IPAddress.Loopback, 2), "other");
        PageReport[] reports = [ReportOf(Web, jobs), ReportOf(other, Tenants(3_000, _ => true))];
        var fetches = 0;
        var reported = new ReportedJobs(_ =>
            Task.FromResult(++fetches == 1 ? null : PackedJobs.Of(jobs, hasList: true))
        );

        Assert.Equal([Web, other], (await reported.ReadAsync(reports, Deadline.Token)).Unread);
        await reported.ReadAsync(reports, Deadline.Token);
        var (all, unread) = await reported.ReadAsync(reports, Deadline.Token);

        Assert.Equal((2, 3_000, 0), (fetches, all.Count, unread.Count));
        Assert.Equal((2, other), (all["tenant-7"].Members, all["tenant-7"].Holder));
    }

    [Fact]
    public async Task The_health_check_names_the_first_troubles_and_follows_the_states()
    {
        await using var service = await JobService.StartAsync(_ => { });
        var check = new JobsHealthCheck(service.Cluster.GetContext(), TimeProvider.System);
        var jobs = Array.ConvertAll(Tenants(10_000, _ => true), job => new CheckedJob(
            job.Name,
            job.Name,
            null,
            TimeZoneInfo.Utc
        ));
        await Task.WhenAll(jobs[..30].Select(job => RecordAsync(service, job.Name, "IOException: Full.")));

        var health = check.Check(jobs, [], HealthStatus.Degraded);

        Assert.EndsWith(
            "Full. There are 20 more troubles. See the dashboard or swim jobs.",
            health.Description
        );
        Assert.Equal(10_000, health.Data.Count);
        await Task.WhenAll(jobs[..30].Select(job => RecordAsync(service, job.Name, error: null)));
        Assert.Equal("10000 jobs", check.Check(jobs, [], HealthStatus.Degraded).Description);
    }

    [Fact]
    public void The_error_for_an_unknown_name_gives_a_few_of_many_names()
    {
        var advice = JobCalls.AdviceFor(Array.ConvertAll(Tenants(10_000, _ => true), job => job.Name));

        Assert.StartsWith("This member has 10000 jobs, such as tenant-0, ", advice);
        Assert.InRange(advice.Length, 1, 300);
    }

    private static JobReport[] Tenants(int count, Func<int, bool> isHeld) =>
        [
            .. from number in Enumerable.Range(0, count)
            let name = $"tenant-{number}"
            select new JobReport(name, name, false, isHeld(number), "0 3 * * *", "UTC", null, null),
        ];

    private static PageReport ReportOf(PageMember member, JobReport[] jobs) =>
        new(member, JsonElement.Parse(PackedJobs.ReportOf(jobs)!.ToJsonString()));

    /// <summary>Writes the state of a job with ten runs, and waits until the member has it.</summary>
    private static async Task RecordAsync(JobService service, string name, string? error)
    {
        var outcome = error is null ? JobOutcome.Succeeded : JobOutcome.Failed;
        var runs =
            from day in Enumerable.Range(0, 10)
            select new JobRunRecord(
                new() { Name = name },
                service.Cluster.Identity,
                "web",
                DateTimeOffset.UnixEpoch.AddDays(day),
                TimeSpan.FromSeconds(1),
                outcome,
                error
            );
        var state = JsonSerializer.SerializeToUtf8Bytes(
            new JobState(null, [.. runs]),
            JobJson.Default.JobState
        );
        await service
            .Cluster.GetContext()
            .SetStateAsync(JobState.KeyOf(name), state)
            .Within("the write ends");
        await Deadline.UntilAsync(
            () =>
                JobState.BytesIn(service.Cluster.GetContext().View.Snapshot!, name).Span.SequenceEqual(state),
            () => "the member has the state"
        );
    }

    private static async Task<JsonObject> ReadAsync(
        JobService service,
        PageQuery query,
        Func<JsonObject, bool> isComplete
    )
    {
        for (var stop = Deadline.Token; ; await Task.Delay(50, stop))
        {
            var watch = Stopwatch.StartNew();
            var page = await service
                .Cluster.GetPages()
                .ReadAsync(JobsPage.PageName, query, mayControl: false, stop);

            if (isComplete(page))
            {
                TestContext.Current.TestOutputHelper?.WriteLine(
                    $"The page took {watch.Elapsed}, and has {page.ToJsonString().Length} bytes."
                );
                return page;
            }
        }
    }

    private static JsonNode? TableOf(JsonObject page, string name) =>
        page["tables"]!.AsArray().FirstOrDefault(table => $"{table!["name"]}" == name);

    private static JsonArray RowsOf(JsonObject page, string name) =>
        TableOf(page, name)?["rows"]!.AsArray() ?? [];
}
