using System.Text.Json.Nodes;
using Microsoft.Extensions.Caching.Hybrid;
using Swim.Partitioning;
using static Microsoft.Playwright.Assertions;

namespace Swim.Browser.Tests;

/// <summary>The pages of features in a real browser, with real members. Their screenshots are test output.</summary>
public sealed class FeatureBrowserTests(Chromium browser) : PageTests(browser)
{
    private static readonly string[] All = ["jobs", "caches", "services", "ownership", "messages", "state"];
    private static readonly LocatorAssertionsToContainTextOptions Patient = new() { Timeout = 30_000 };

    [Fact]
    public async Task A_job_that_throws_one_that_hangs_and_a_cleared_cache_are_one_click_from_the_first_page_of_any_member()
    {
        await using var shop = await Shop.StartAsync();
        await UseAsync(shop);
        var page = await Browser.OpenAsync($"{shop.Dashboards[^1].Page}");
        await page.HasAsync("#feature-links a", All.Length);
        await page.HasAsync("#feature-troubles .banner", 0);
        await KeepAllAsync(page, "3-healthy", All);
        await KeepLargeAsync(shop, isInTrouble: false);

        shop.Work["import"] = _ => throw new IOException("The supplier's server answered 503.");
        shop.Work["sync"] = stop => Task.Delay(Timeout.Infinite, stop);
        await shop.ClearCacheAsync(1);

        foreach (var dashboard in shop.Dashboards)
        {
            await dashboard.UntilAsync("pages", list =>
                list[0].Items("troubles").Count == 2 && list[1].Items("troubles").Count == 1
            );
            await Browser.ClosePagesAsync();
            page = await Browser.OpenAsync($"{dashboard.Page}");
            await page.ClickAsync("#feature-troubles [data-page=jobs] a");
            await ContainsAsync(
                Row(page, "jobs", "import"),
                "failing",
                "web-",
                "IOException: The supplier's server answered 503."
            );
            await ContainsAsync(Row(page, "jobs", "sync"), "overdue", "web-");
            await ContainsAsync(Row(page, "leaders", "scheduler"), "leading");
            await Expect(Row(page, "jobs", "scheduler")).ToHaveCountAsync(0);

            await page.GoBackAsync();
            await page.ClickAsync("#feature-troubles [data-page=caches] a");
            await ContainsAsync(
                Row(page, "clearings", "prices"),
                "web-2",
                "sent a message that it cannot read"
            );
        }

        await using var dissenter = ClusterOwnership.Start(
            shop.Bare,
            new() { Strategy = OwnershipStrategy.BoundedRing }
        );
        using var unread = await BreakServiceAndMessagesAsync(shop);
        await page.ReloadAsync();
        await page.HasAsync("#feature-links .tally", All.Length - 1);
        await KeepAllAsync(page, "3-trouble", All[..^1]);
        await page.GotoAsync($"{shop.Dashboards[^1].Page}#");
        await KeepLooksAsync(page, "overview-3-trouble");
        await KeepLargeAsync(shop, isInTrouble: true);
        await Browser.ClosePagesAsync();
    }

    [Fact]
    public async Task Hostile_names_errors_topics_keys_and_values_stay_text_and_the_buttons_work()
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
            Shop.AddJob(swim.AddOwnership(), "<b>job</b>\u202E", "0 3 1 1 *")
        );
        shop.Work["<b>job</b>\u202E"] = _ => throw new IOException(Shop.Hostile);
        using var topic = shop.Bare.Messenger.Subscribe("<b>topic</b>\u202E");
        await shop.Bare.SetStateAsync("<b>key</b>\u202E", Shop.Hostile, Deadline.Token);
        var url = shop.Dashboards[^1].Page;
        await shop.Dashboards[^1].UntilAsync("pages/jobs", one => one.Rows("jobs").Count == 1);
        var page = await Browser.OpenAsync($"{url}#page/jobs");
        page.Dialog += (_, dialog) => dialog.AcceptAsync();

        await page.ClickAsync("button[data-action=run]");
        await ShowsAsTextAsync(".result", @"<b>job</b>\u202E has failed at web-1", Shop.HostileShown);
        await page.ClickAsync("button[data-action=trace]");
        await ShowsAsTextAsync(".result pre", Shop.HostileShown, "NamedJob.RunAsync");
        await page.GotoAsync($"{url}#page/messages");
        await ShowsAsTextAsync("[data-table=topics]", @"<b>topic</b>\u202E");
        await page.GotoAsync($"{url}#page/ownership");
        await page.FillAsync("#feature-find", Shop.Hostile);
        await ShowsAsTextAsync("[data-table=keys]", Shop.HostileShown);
        await page.GotoAsync($"{url}#page/state");
        await ShowsAsTextAsync("[data-table=keys]", @"<b>key</b>\u202E");
        await page.HasAsync("td.detail", 0);
        await page.ClickAsync("#feature-reveal");
        await ShowsAsTextAsync("[data-table=keys]", Shop.HostileShown);
        await page.GotoAsync($"{url}#");
        await ShowsAsTextAsync("#feature-troubles", Shop.HostileShown);

        await using var readOnly = await DashboardServer.StartAsync(shop.Bare);
        page = await Browser.OpenAsync($"{readOnly.Page}#page/jobs");
        await ShowsAsTextAsync("[data-table=jobs]", Shop.HostileShown);
        await page.HasAsync("button[data-action]", 0);
        await Browser.ClosePagesAsync();

        async Task ShowsAsTextAsync(string selector, params string[] texts)
        {
            await ContainsAsync(page.Locator(selector), texts);
            await page.HasAsync($"{selector} :is(img, b)", 0);
            Assert.DoesNotContain('\u202E', await page.InnerTextAsync("body"));
        }
    }

    [Fact]
    public async Task A_feature_that_is_not_used_has_no_link_and_its_page_says_so()
    {
        var page = await OpenAsync(Scene.ClusterOf(3));
        await page.IsLiveAsync();
        var url = page.Url;

        foreach (var name in All)
        {
            await page.GotoAsync($"{url}#page/{name}");
            await page.ReadsAsync("#feature-title", char.ToUpperInvariant(name[0]) + name[1..]);
            await page.ReadsAsync("#feature-summary", "No member of the cluster uses this feature.");
            await page.HasAsync("#feature-links a", 0);
            await KeepLooksAsync(page, $"{name}-empty");
        }
    }

    private static ILocator Row(IPage page, string table, string name) =>
        page.Locator($"[data-table={table}] tbody:has(td:first-child span:text-is('{name}'))").First;

    private static async Task ContainsAsync(ILocator element, params string[] texts)
    {
        foreach (var text in texts)
        {
            await Expect(element).ToContainTextAsync(text, Patient);
        }
    }

    /// <summary>Gives every page something to show, and waits until the cluster is calm.</summary>
    private static async Task UseAsync(Shop shop)
    {
        var agent = shop.Dashboards[^1];
        await agent.UntilAsync("pages/jobs", page =>
            page.HasRow("jobs", "import", "ok") && page.Rows("runs").Count >= 4
        );
        await shop.Get<HybridCache>(0).RemoveAsync("tea", Deadline.Token);
        await shop.Get<ISwimMessenger>(0).PublishAsync("orders", "tea", Deadline.Token);
        await shop.Bare.SetStateAsync("flags/checkout", "on", TimeSpan.FromHours(3), Deadline.Token);
        await agent.UntilAsync("pages", list =>
            list.EnumerateArray().Count(one => one.Items("troubles").Count == 0) == All.Length
        );
    }

    /// <summary>Gives the bare member a service that is not ready, and a subscription that it does not read.</summary>
    private static async Task<ISwimSubscription> BreakServiceAndMessagesAsync(Shop shop)
    {
        var tags = new Dictionary<string, string>
        {
            ["service.billing"] = "http://*:9090",
            ["not-ready"] = "database",
        };
        await shop.Bare.UpdateTagsAsync(tags, Deadline.Token);
        var unread = shop.Bare.Messenger.Subscribe("audit");
        var sender = shop.Get<ISwimMessenger>(0);
        await Deadline.UntilAsync(
            () => sender.GetReceivers("audit").Count == 1,
            () => "the subscription is known"
        );
        var payload = new byte[new MessagingOptions().QueueBytes / 8];

        for (var count = 0; count < 10; count++)
        {
            _ = sender.SendAsync(shop.Bare.Identity, "audit", payload, Deadline.Token).AsTask();
        }

        await shop.Dashboards[^1]
            .UntilAsync("pages", list =>
                list.EnumerateArray().Count(one => one.Items("troubles").Count > 0) == All.Length - 1
            );
        return unread;
    }

    private static async Task KeepAllAsync(IPage page, string scene, string[] names)
    {
        foreach (var name in names)
        {
            await page.ClickAsync($"#feature-links a[href='#page/{name}']");
            await page.Locator($"#feature-links a[href='#page/{name}'][aria-current]").WaitForAsync();
            await page.Locator("#feature-tables table").First.WaitForAsync();
            await KeepLooksAsync(page, $"{name}-{scene}");
        }
    }

    private static async Task KeepLooksAsync(IPage page, string name)
    {
        foreach (var (look, width) in new[] { ("phone", 390), ("dark", 1280), ("light", 1280) })
        {
            await page.SetViewportSizeAsync(width, 900);
            await page.EmulateMediaAsync(
                new() { ColorScheme = look == "dark" ? ColorScheme.Dark : ColorScheme.Light }
            );
            await Chromium.KeepAsync(page, $"page-{name}-{look}", isWhole: false);
            Assert.Equal((name, look, 0), (name, look, await page.OverflowAsync()));
        }
    }

    /// <summary>A hundred members without sockets. The real pages draw them, from copies of the reports of the real members.</summary>
    private async Task KeepLargeAsync(Shop shop, bool isInTrouble)
    {
        var large = new FakeCluster();
        large.Describe(large.Identity, "api-1");

        for (var number = 1; number < 100; number++)
        {
            var member = FakeCluster.IdentityOf(number);
            large.Learn(member, MemberStatus.Alive);
            var service =
                number == 7 ? "billing"
                : number % 3 == 0 ? "catalog"
                : "stock";
            var readiness = ("not-ready", isInTrouble && number is 7 or 20 ? "database" : "false");
            large.Describe(member, $"web-{number}", ($"service.{service}", "http://*:8080"), readiness);
        }

        var real = shop.Get<ISwimCluster>(1);
        large.GetPages().Add(real.GetPages().Find("services")!);
        large.GetPages().Add(new Multiplied(real, "jobs"));
        large.GetPages().Add(new Multiplied(real, "caches"));
        large.GetPages().Add(new Multiplied(real, "ownership"));
        await using var server = await DashboardServer.StartAsync(large);
        var page = await Browser.OpenAsync($"{server.Page}");
        await KeepAllAsync(
            page,
            isInTrouble ? "100-trouble" : "100-healthy",
            ["jobs", "caches", "services", "ownership"]
        );
        await page.CloseAsync();
    }

    private sealed class Multiplied(ISwimCluster real, string name) : IDashboardPage
    {
        public string Name => name;

        private IDashboardPage Page => real.GetPages().Find(name)!;

        public JsonNode? Report() => Page.Report();

        public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
        {
            var reports = request.Snapshot.Members.Select(member =>
                request.Reports[0] with
                {
                    Member = PageMember.Of(request.Snapshot, member.Identity),
                }
            );

            // Only a real member can send the list of jobs that the reports refer to.
            var own = request.Reports[0] with { Member = PageMember.Of(real.Snapshot, real.Identity) };
            return Page.ReadAsync(
                request with
                {
                    Snapshot = real.Snapshot,
                    Reports = [own, .. reports],
                },
                cancellationToken
            );
        }
    }
}
