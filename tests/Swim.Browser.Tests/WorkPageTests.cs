using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Swim.Partitioning;
using static Microsoft.Playwright.Assertions;

namespace Swim.Browser.Tests;

/// <summary>Jobs and workers that do not run, as a member without those features shows them.</summary>
[Collection(nameof(Alone))]
public sealed class WorkPageTests(Chromium browser) : IClassFixture<Chromium>
{
    private const string Absent = "All members that use this feature are absent: web-1 is down.";

    private static readonly LocatorAssertionsToContainTextOptions Patient = new() { Timeout = 30_000 };

    [Fact]
    public async Task The_jobs_and_workers_of_a_crashed_instance_are_absent_until_it_is_removed()
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
        {
            Shop.AddJob(AddWorkers(swim), "report", "0 3 1 1 *");
            swim.Configure(options =>
                options.ConfigureNode = node => node with { Config = Nodes.Patient, LeaveOnDispose = false }
            );
        });
        var agent = shop.Dashboards[^1];
        await agent.UntilAsync("pages", list =>
            list.Names().Contains("jobs") && list.Names().Contains("workers")
        );
        await ClusterJob.RunNowAsync(shop.Bare, "report", Deadline.Token);
        await Deadline.UntilAsync(
            () => ClusterJob.RecentRunsOf(shop.Bare, "report") is [{ Outcome: JobOutcome.Succeeded }],
            () => "the agent knows the run"
        );

        await shop.CrashAsync(0);
        await shop.Bare.SeesAsync(0);

        var page = await browser.OpenAsync($"{agent.Page}#page/jobs");
        await Expect(Row(page, "jobs", "report")).ToContainTextAsync("absent", Patient);
        await page.ClickAsync("#feature-links a:has-text('Workers')");
        await page.ReadsAsync("#feature-title", "Workers");
        await Expect(page.GetByText(Absent).Filter(new() { Visible = true })).ToHaveCountAsync(1);
        var (code, output) = await agent.SwimAsync("jobs");
        Assert.Equal(0, code);
        Assert.Matches("report +absent", output);
        Assert.Contains(Absent, output);

        await shop.Bare.RemoveMemberAsync("web-1", Deadline.Token);
        var list = await agent.UntilAsync("pages", list => !list.Names().Contains("workers"));
        Assert.Equal("jobs", list[0].Text("name"));
        Assert.Empty(list[0].Items("troubles"));
        await CloseAsync();
    }

    [Fact]
    public async Task A_blocked_job_has_no_next_run_and_refuses_a_run_at_once()
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
            Shop.AddJob(swim.ConfigureClusterJobDefaults(job => job.MinimumMembers = 5), "import", "2s")
        );
        var agent = shop.Dashboards[^1];
        var jobs = await agent.UntilAsync("pages/jobs", one => one.HasRow("jobs", "import", "blocked"));
        Assert.Equal(JsonValueKind.Null, jobs.Rows("jobs")[0].GetProperty("nextRunAt").ValueKind);
        var page = await browser.OpenAsync($"{agent.Page}#page/jobs");
        page.Dialog += (_, dialog) => dialog.AcceptAsync();
        await Expect(Row(page, "jobs", "import")).ToContainTextAsync("blocked", Patient);
        await Expect(Row(page, "jobs", "import")).Not.ToContainTextAsync(new Regex(@"in \d+ s"));

        await page.ClickAsync("button[data-action=run]");

        // A request that has waited for a holder has another text.
        await Expect(page.Locator(".result"))
            .ToContainTextAsync(
                "No member can run the job import now. The job import waits: it needs 5",
                Patient
            );
        await CloseAsync();
    }

    [Fact]
    public async Task The_key_of_a_finished_worker_says_so_on_any_instance()
    {
        await using var shop = await Shop.StartAsync(instances: 2, swim => AddWorkers(swim));

        // At most one of the two instances holds the key, so the other has to ask.
        foreach (var dashboard in shop.Dashboards.Take(2))
        {
            var page = await browser.OpenAsync($"{dashboard.Page}#page/workers");
            await Expect(Row(page, "keys", "once")).ToContainTextAsync("finished", Patient);
            await Expect(Row(page, "keys", "endless")).ToContainTextAsync("held", Patient);
        }

        await CloseAsync();
    }

    private static ISwimBuilder AddWorkers(ISwimBuilder swim) =>
        swim.AddKeyedWorkers<Sync>(
            async (_, _) => await Task.FromResult<string[]>(["once", "endless"]),
            workers => workers.SettleTime = TimeSpan.FromSeconds(1)
        );

    private static ILocator Row(IPage page, string table, string name) =>
        page.Locator($"[data-table={table}] tbody:has(td:first-child span:text-is('{name}'))").First;

    /// <summary>Closes the pages. The browser logs the status of a refused action, and must have logged nothing else.</summary>
    private async Task CloseAsync()
    {
        await browser.ClosePagesAsync();
        Assert.All(browser.Faults, fault =>
            Assert.Contains("the server responded with a status of 409", fault)
        );
    }

    private sealed class Sync : ISwimKeyedWorker
    {
        public Task RunAsync(SwimKeyedWorkerRun run, CancellationToken cancellationToken) =>
            run.Key == "once" ? Task.CompletedTask : Task.Delay(Timeout.Infinite, cancellationToken);
    }
}
