namespace Swim.Browser.Tests;

/// <summary>What is wrong is the first that a reader sees, in a real browser.</summary>
public sealed class TroublePageTests(Chromium browser) : PageTests(browser)
{
    [Fact]
    public async Task Members_in_trouble_are_named_and_listed_first_as_long_as_it_lasts()
    {
        var cluster = Scene.ClusterOf(members: 6);
        var page = await OpenAsync(cluster);
        await page.ReadsAsync("#last-trouble", "none seen");
        await page.HasAsync(".banner:visible", 0);

        cluster.Publish(FakeCluster.IdentityOf(1), MemberStatus.Down, ushort.MaxValue);
        cluster.Publish(FakeCluster.IdentityOf(3), MemberStatus.Down);
        cluster.Publish(FakeCluster.IdentityOf(4), MemberStatus.Down);
        cluster.Publish(FakeCluster.IdentityOf(5), MemberStatus.Suspect);
        await page.ReadsAsync("#trouble-down:visible", "2 members stopped answering: web-3, web-4");
        await page.ReadsAsync("#trouble-suspect:visible", "1 member is suspect: web-5");
        await page.ListsAsync("web-5", "web-3", "web-4", "api-1", "web-2", "web-1");
        await page.ReadsAsync("#last-trouble", "now");

        cluster.Join(FakeCluster.IdentityOf(3, generation: 2));
        cluster.Join(FakeCluster.IdentityOf(4, generation: 2));
        cluster.Publish(FakeCluster.IdentityOf(5), MemberStatus.Alive, incarnation: 1);
        await page.HasAsync(".banner:visible, .tiles .lit", 0);
    }

    [Fact]
    public async Task A_hint_marks_its_member_and_hides_no_trouble_of_a_feature()
    {
        var cluster = Scene.ClusterOf(members: 3);
        cluster.GetPages().Add(new TroubledPage("caches"));
        cluster.GetPages().Add(new TroubledPage("jobs"));
        var page = await OpenAsync(cluster);
        await page.HasAsync(".banner:visible", 2);

        var blocked = FakeCluster.IdentityOf(2);
        cluster.Hints =
        [
            new(
                SwimHintKind.TcpBlocked,
                DateTimeOffset.UtcNow,
                cluster.Identity,
                blocked.EndPoint,
                "Allow TCP."
            ),
        ];
        cluster.Resynchronize();

        await page.ReadsAsync("#hints-title", "web-2 needs attention");
        await page.ReadsAsync("#hints:visible p", "Allow TCP.");
        await page.HasAsync("#feature-troubles .banner:visible:has-text('It waits.')", 2);
        await Chromium.KeepAsync(page, "hint-and-troubles");
        await page.ReadsAsync($"tr[data-endpoint='{blocked.EndPoint}'] .alarm:visible", "TCP blocked");
        await page.HasAsync("#rows .alarm:visible", 1);
    }

    [Fact]
    public async Task A_member_that_is_down_stands_above_the_troubles_of_features()
    {
        var cluster = Scene.ClusterOf(members: 3);
        cluster.GetPages().Add(new TroubledPage("caches"));
        cluster.Publish(FakeCluster.IdentityOf(1), MemberStatus.Down);
        var page = await OpenAsync(cluster);
        await page.HasAsync(".banner:visible", 2);

        Assert.True(
            await page.TopAsync("#trouble-down") < await page.TopAsync("#feature-troubles"),
            "the symptom is above its cause"
        );
    }

    [Fact]
    public async Task A_member_that_is_down_is_told_from_another_of_its_name()
    {
        var cluster = Scene.ClusterOf(members: 2);
        cluster.Learn(FakeCluster.IdentityOf(1), MemberStatus.Down);
        cluster.Learn(FakeCluster.IdentityOf(2), MemberStatus.Alive);
        cluster.Describe(FakeCluster.IdentityOf(2), "web-1");
        var page = await OpenAsync(cluster);
        await page.ReadsAsync("#trouble-down a", "web-1 (10.1.0.2:7946)");
        await page.Locator("#trouble-down a").ClickAsync();
        await page.ReadsAsync("#member-status", "down");
    }

    [Fact]
    public async Task A_tile_with_trouble_has_a_colour_and_a_click_lists_what_it_counts()
    {
        await using var scene = await Scene.StartAsync(members: 4);
        await scene.CrashAsync(2);
        var page = await Browser.OpenAsync(scene.Url);
        await page.IsLiveAsync();
        Assert.NotEqual(await page.ColourAsync("#tile-alive"), await page.ColourAsync("#tile-down"));
        Assert.Equal(await page.ColourAsync("#tile-alive"), await page.ColourAsync("#tile-suspect"));

        await page.Locator("#filter").FillAsync("api");
        await page.Locator("#tile-down").ClickAsync();
        await page.ListsAsync("web-2");
        await page.Locator("#tile-down[aria-pressed=true]").PressAsync("Enter");
        await page.HasAsync("#rows tr", 4);
    }

    [Fact]
    public async Task The_last_trouble_outlasts_its_event_and_is_no_join_or_leave()
    {
        await using var scene = await Scene.StartAsync(members: 3, eventCapacity: 1);
        await scene.BecomeAsync(MemberStatus.Suspect, [1]);
        await scene.BecomeAsync(MemberStatus.Alive, [1], incarnation: 1);
        scene.Clock.Advance(TimeSpan.FromHours(1));
        await scene.JoinAsync(3);
        await scene.BecomeAsync(MemberStatus.Down, [2], ushort.MaxValue);
        var page = await Browser.OpenAsync(scene.Url);
        await page.ReadsAsync("#last-trouble", "1 h ago");
    }

    [Fact]
    public async Task The_cluster_view_says_how_many_it_asked_and_names_the_latest_that_are_down()
    {
        await using var scene = await Scene.StartAsync(members: 63);
        await scene.CrashAsync(1, 2);
        await scene.CrashAsync(7, 8, 9, 10, 11, 12);
        var page = await Browser.OpenAsync($"{scene.Url}#cluster");
        await page.ReadsAsync("#cluster-summary", "Asked 16 of 55 active members. Only this one answered.");
        await page.ReadsAsync(
            "#trouble-down:visible",
            "8 members stopped answering: web-7, web-8, web-9, web-10, web-11, web-12 and 2 more"
        );
        await page.GetByText("2 more").ClickAsync();
        await page.ReadsAsync("#shown:visible", "8 of 63");
    }

    [Fact]
    public async Task On_a_phone_the_timeline_is_above_the_members_and_the_plots_are_below()
    {
        await using var scene = await Scene.StartAsync(members: 3);
        await scene.CrashAsync(2);
        var page = await Browser.OpenAsync(scene.Url, width: 390);
        await page.IsLiveAsync();
        string[] parts = ["#trouble-down", ".tiles", "#events", "#members", "#probes"];
        var tops = await Task.WhenAll(parts.Select(page.TopAsync));
        Assert.Equal(tops.Order(), tops);
    }

    [Fact]
    public async Task Hints_of_any_kind_are_on_top_of_every_view_and_no_seeds_is_no_alarm()
    {
        var cluster = Scene.ClusterOf(members: 2);
        await using var server = await DashboardServer.StartAsync(cluster);
        var page = await Browser.OpenAsync(server.Page.ToString(), timeZone: "Asia/Tokyo");

        cluster.Hints = [Hint(SwimHintKind.NoSeeds, "It begins a cluster of its own.")];
        await page.ReadsAsync("#remarks:visible", "It begins a cluster of its own.");
        await page.HasAsync("#hints:visible", 0);
        await page.ReadsAsync("#last-trouble", "none seen");

        cluster.Hints =
        [
            .. cluster.Hints,
            Hint(
                SwimHintKind.AddressConflict,
                "10.1.0.2:7946 has used the address 10.1.0.1:7946 since 23:59:48Z."
            ),
        ];
        await page.ReadsAsync(
            "#hints:visible p",
            "web-1 (10.1.0.2:7946) has used the address 10.1.0.1:7946 since 08:59:48."
        );
        await page.ReadsAsync("#last-trouble", "now");
        Assert.NotEqual(await page.ColourAsync("#hints"), await page.ColourAsync("#remarks"));
        Assert.True(
            await page.TopAsync("#hints") < await page.TopAsync(".tiles"),
            "the hints are below the tiles"
        );

        await page.Locator("#identity").ClickAsync();
        await page.ReadsAsync("#member-title", "api-1");
        await page.HasAsync(".banner:visible", 2);
        await page.ReadsAsync("#hints-title", "api-1 needs attention");
        await Chromium.KeepAsync(page, "light-hints");
        cluster.Hints = [];
        await page.HasAsync("#hints:visible", 0);

        cluster.Hints =
        [
            Hint(SwimHintKind.NoSeeds, "It begins a cluster of its own."),
            Hint(SwimHintKind.CheckFailed, "no-seeds: Set Seeds."),
        ];
        await page.ReadsAsync("#hints:visible p", "no-seeds: Set Seeds.");
        await page.HasAsync(".banner:visible", 1);

        SwimHint Hint(SwimHintKind kind, string text) =>
            new(kind, DateTimeOffset.UnixEpoch, cluster.Identity, cluster.Identity.EndPoint, text);
    }

    [Fact]
    public async Task A_member_that_was_declared_down_says_so_and_does_not_name_itself_as_silent()
    {
        // It can neither refute nor renew its identity.
        var cluster = new FakeCluster(generation: ulong.MaxValue);
        cluster.Learn(cluster.Identity, MemberStatus.Down, ushort.MaxValue - 1);
        Assert.Equal(ConnectionState.Defunct, cluster.ConnectionState);
        var page = await OpenAsync(cluster);
        await page.HasAsync("#hints:visible:has-text('It takes no part')", 1);
        await page.HasAsync("#trouble-down:visible", 0);
    }

    private sealed class TroubledPage(string name) : IDashboardPage
    {
        public string Name => name;

        public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken) =>
            new(new PageContent(name, []) { Troubles = [new(PageTone.Bad, "It waits.")] });
    }
}
