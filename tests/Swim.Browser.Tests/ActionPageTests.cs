using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using static Microsoft.Playwright.Assertions;

namespace Swim.Browser.Tests;

/// <summary>The buttons on the page of a feature: where their results stand, and what becomes of the keyboard's focus.</summary>
public sealed class ActionPageTests(Chromium browser) : PageTests(browser)
{
    private const string Never = "0 3 1 1 *";

    private static readonly SwimDashboardOptions Controlled = new() { AllowControl = true };

    [Fact]
    public async Task A_run_can_be_cancelled_while_more_runs_are_pending_than_the_browser_has_connections()
    {
        string[] jobs = [.. Enumerable.Range(1, 7).Select(number => $"job-{number}")];
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
            Array.ForEach(jobs, job => Shop.AddJob(swim, job, Never))
        );
        var finish = new TaskCompletionSource();
        Array.ForEach(jobs, job => shop.Work[job] = finish.Task.WaitAsync);
        var page = await OpenJobsAsync(shop, jobs.Length);

        foreach (var job in jobs)
        {
            await page.ClickAsync(Button($"Run now: {job}"));
        }

        await page.HasAsync("button[data-action=cancel]", jobs.Length);
        await page.PressAsync(Button("Cancel run: job-7"), "Enter");
        await page.HasAsync($"{Row("job-7")} .result:has-text('was cancelled')", 1);

        // The button has gone with the run, so its row has the focus.
        await page.HasAsync($"{Row("job-7")}:focus", 1);
        await page.HasAsync($"{Row("job-1")} .result:has-text('waiting')", 1);
        await Chromium.KeepAsync(page, "actions-pending");

        finish.SetResult();
        await page.HasAsync($"{Row("job-1")} .result:has-text('job-1 has succeeded')", 1);
    }

    [Fact]
    public async Task An_error_has_no_escaped_line_break_and_its_cut_is_marked()
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
            Shop.AddJob(swim, "import", Never)
        );
        shop.Work["import"] = _ =>
            throw new IOException($"One line.\r\nAnother line. {new string('x', 300)}");
        await shop.Bare.SetStateAsync("motd", $"One line.\n{new string('y', 2000)}", Deadline.Token);
        var page = await OpenJobsAsync(shop, 1);

        await page.ClickAsync(Button("Run now: import"));
        await page.HasAsync("#feature-notes :text('One line. Another line. xxx'):text('x…')", 1);
        await page.HasAsync("td.detail :text('x…')", 1);
        Assert.DoesNotContain(@"\n", await page.InnerTextAsync("body"));

        await page.ClickAsync("#feature-links a[href='#page/state']");
        await page.ClickAsync("#feature-reveal");
        await page.HasAsync("td.detail :text('One line. yyy'):text('y…')", 1);
        Assert.Contains("y…", (await shop.Dashboards[^1].SwimAsync("page", "state", "--reveal")).Output);
    }

    [Fact]
    public async Task A_result_stands_at_its_row_until_it_is_closed_and_the_focus_stays()
    {
        var (page, queues) = await OpenQueuesAsync();
        var purge = Button("Purge: queue-14");

        await page.PressAsync(purge, "Enter");
        await page.HasAsync($"{Row("queue-14")} .result:has-text('Purged queue-14')", 1);
        await page.HasAsync($"{Row("queue-14")} .status:text-is('empty')", 1);
        await page.HasAsync($"{purge}:focus", 1);

        // The row moves to the top with its new status.
        queues.Statuses["queue-14"] = "blocked";
        await page.HasAsync($"{Row("queue-14")}:first-of-type .status:text-is('blocked')", 1);
        await page.HasAsync($"{purge}:focus", 1);

        await page.ClickAsync(".views a[href='#cluster']");
        await page.ClickAsync("#feature-links a[href='#page/queues']");
        await page.ClickAsync($"{Row("queue-14")} .result:has-text('Purged queue-14') button");
        await page.HasAsync(".result", 0);
    }

    [Fact]
    public async Task A_row_follows_the_result_of_a_short_run()
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
            Shop.AddJob(swim, "import", Never)
        );
        var page = await OpenJobsAsync(shop, 1);

        // The timers of the usual period no longer fire, so the row must follow the result without them.
        await page.EvaluateAsync(
            "{ const set = setTimeout; window.setTimeout = (run, delay) => (delay < 5000 ? set(run, delay) : 0); }"
        );
        shop.Work["import"] = _ => throw new IOException("No price list.");
        await page.ClickAsync(Button("Run now: import"));
        await page.HasAsync($"{Row("import")} .status:text-is('failing')", 1);
        await page.ClickAsync(Button("Stack trace: import"));
        await page.HasAsync(".result", 2);
        shop.Work.Clear();
        await page.ClickAsync(Button("Run now: import"));
        await page.HasAsync($"{Row("import")} .status:text-is('ok')", 1);
        await page.HasAsync(".tally", 0);

        await page.HasAsync(".result:has-text('has succeeded')", 1);
        await page.HasAsync(".result", 2);
        await Chromium.KeepAsync(page, "actions-results");
    }

    [Fact]
    public async Task The_result_of_an_action_that_removes_its_row_is_in_view_until_it_is_closed()
    {
        var (page, _) = await OpenQueuesAsync();
        await page.SetViewportSizeAsync(390, 500);

        await page.PressAsync(Button("Delete: queue-10"), "Enter");
        await page.HasAsync(Row("queue-10"), 0);
        await Expect(page.Locator(".result:has-text('Deleted queue-10')")).ToBeInViewportAsync();
        await page.HasAsync("#feature-tables :focus", 1);

        await page.PressAsync(".result button", "Enter");
        await page.HasAsync(".result", 0);
    }

    [Fact]
    public async Task A_link_in_a_list_keeps_the_focus_when_the_list_is_drawn_again()
    {
        var (first, second) = (FakeCluster.IdentityOf(1), FakeCluster.IdentityOf(2));
        var page = await OpenAsync(Cluster);
        await page.IsLiveAsync();
        Cluster.Join(first);
        var link = $"#events a:text-is('{first.EndPoint}')";
        await page.FocusAsync(link);

        Cluster.Join(second);
        await page.TellsAsync("member-up", $"{second.EndPoint}");
        await page.HasAsync($"{link}:focus", 1);

        await page.Keyboard.PressAsync("Enter");
        await page.PressAsync(".back a", "Enter");
        await page.HasAsync("#members:focus", 1);
    }

    [Theory]
    [InlineData(1280)]
    [InlineData(390)]
    public async Task All_views_and_an_action_can_be_reached_by_keyboard_alone(int width)
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
            Shop.AddJob(swim, "import", Never)
        );
        var page = await Browser.OpenAsync($"{shop.Dashboards[^1].Page}", width, height: 600);
        page.Dialog += (_, dialog) => dialog.AcceptAsync();

        await EnterAsync("#rows a:text-is('web-1')");
        await page.ReadsAsync("#member-title:focus", "web-1");
        await EnterAsync("#member-page summary:text-is('Details')");
        await EnterAsync(".views a[href='#cluster']");
        await page.HasAsync("#cluster-title:focus", 1);
        await EnterAsync("#observers a:text-is('web-1')");
        await EnterAsync(".skip");
        await page.HasAsync("#members:focus", 1);
        await EnterAsync("#feature-links a[href='#page/jobs']");
        await EnterAsync(Button("Run now: import"));
        await page.HasAsync(".result:has-text('has succeeded')", 1);
        await page.HasAsync($"{Button("Run now: import")}:focus", 1);

        // Presses Tab until the element has the focus, and then Enter.
        async Task EnterAsync(string selector)
        {
            await page.HasAsync($"{selector}:visible", 1);

            for (var stops = 0; await page.Locator($"{selector}:focus").CountAsync() == 0; stops++)
            {
                Assert.True(stops < 100, $"Tab does not reach {selector}");
                await page.Keyboard.PressAsync("Tab");
            }

            await Expect(page.Locator(selector)).ToBeInViewportAsync();
            await page.Keyboard.PressAsync("Enter");
        }
    }

    private static string Button(string label) => $"button[aria-label='{label}']";

    private static string Row(string name) =>
        $"#feature-tables section:first-child tbody:has(td:first-child span:text-is('{name}'))";

    private async Task<IPage> OpenJobsAsync(Shop shop, int count)
    {
        await shop.Dashboards[^1].UntilAsync("pages/jobs", one => one.Rows("jobs").Count == count);
        var page = await Browser.OpenAsync($"{shop.Dashboards[^1].Page}#page/jobs");
        page.Dialog += (_, dialog) => dialog.AcceptAsync();
        return page;
    }

    private async Task<(IPage, QueuePage)> OpenQueuesAsync()
    {
        var queues = new QueuePage();
        Cluster.GetPages().Add(queues);
        var page = await OpenAsync(Cluster, Controlled);
        page.Dialog += (_, dialog) => dialog.AcceptAsync();
        await page.ClickAsync("#feature-links a[href='#page/queues']");
        await page.HasAsync("#feature-title:focus", 1);
        return (page, queues);
    }

    private sealed class QueuePage : IDashboardPage
    {
        private static readonly PageColumn[] Columns =
        [
            new("name", "Queue", PageColumnKind.Text),
            new("status", "Status", PageColumnKind.Status),
            new("purge", "Purge", PageColumnKind.Action),
            new("delete", "Delete", PageColumnKind.Action),
        ];

        public ConcurrentDictionary<string, string> Statuses { get; } =
            new(Enumerable.Range(10, 15).ToDictionary(number => $"queue-{number}", _ => "full"));

        public string Name => "queues";

        public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
        {
            var rows =
                from queue in Statuses.ToArray()
                orderby queue.Value != "blocked", queue.Key
                select new JsonObject
                {
                    ["name"] = queue.Key,
                    ["status"] = queue.Value,
                    ["purge"] = queue.Key,
                    ["delete"] = queue.Key,
                };
            return new(new PageContent("Queues", [new("queues", "Queues", Columns, [.. rows])]));
        }

        public Task<PageActionResult> ActAsync(
            string action,
            string argument,
            CancellationToken cancellationToken
        )
        {
            if (action == "delete")
            {
                return Task.FromResult(
                    new PageActionResult(Statuses.TryRemove(argument, out _), $"Deleted {argument}.")
                );
            }

            Statuses[argument] = "empty";
            return Task.FromResult(new PageActionResult(true, $"Purged {argument}."));
        }
    }
}
