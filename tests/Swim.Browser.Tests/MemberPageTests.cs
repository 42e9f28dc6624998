using Swim.Core;

namespace Swim.Browser.Tests;

/// <summary>The page of one member, in a real browser.</summary>
public sealed class MemberPageTests(Chromium browser) : PageTests(browser)
{
    private static readonly NodeIdentity Web = FakeCluster.IdentityOf(1, generation: 77);
    private static readonly NodeIdentity Db = FakeCluster.IdentityOf(2);

    /// <summary>By the keyboard, and again from the address alone, as one who was sent it.</summary>
    [Fact]
    public async Task A_row_leads_to_the_page_of_its_member_which_has_an_address_of_its_own()
    {
        Cluster.Learn(Web, MemberStatus.Alive, incarnation: 3);
        Cluster.Describe(Web, "web-1", ("zone", "eu-1"), ("rack", "12"));
        Cluster.Learn(Db, MemberStatus.Alive);
        var page = await OpenAsync(Cluster);
        await page.Row(Web.EndPoint.ToString()).GetByRole(Microsoft.Playwright.AriaRole.Link).FocusAsync();
        await page.Keyboard.PressAsync("Enter");

        await page.ReadsAsync("#member-title:focus", "web-1");
        await page.HasAsync("#overview-page:visible", 0);
        Assert.EndsWith($"#member/{Web.EndPoint}", page.Url);

        var sent = await Browser.OpenAsync(page.Url);
        await sent.ReadsAsync("#member-title", "web-1");
        await sent.ReadsAsync("#member-address", Web.EndPoint.ToString());
        await sent.ReadsAsync("#member-status", "alive");
        await sent.ReadsAsync("#member-tags", "rack12zoneeu-1");

        // Only those who ask for it see the generation.
        await sent.HasAsync("#member-details:visible", 0);
        await sent.GetByText("Details").ClickAsync();
        await sent.HasAsync("#member-details:visible :text-is('77')", 1);
        await sent.HasAsync("#member-details:visible :text-is('3')", 1);

        await sent.GetByText("All members").ClickAsync();
        await sent.HasAsync("#rows tr:visible", 3);
    }

    /// <summary>In the words of <c>swim why</c>, with names, and while the page is open.</summary>
    [Fact]
    public async Task The_page_says_why_the_member_went_down()
    {
        Cluster.Learn(Web, MemberStatus.Alive);
        Cluster.Describe(Web, "web-1");
        await using var server = await DashboardServer.StartAsync(Cluster);
        var page = await Browser.OpenAsync($"{server.Page}#member/{Web.EndPoint}");
        await page.HasAsync("#why:has-text('show no problem with web-1.')", 1);

        var time = new DateTimeOffset(2026, 1, 5, 7, 59, 48, TimeSpan.Zero);
        Cluster.Evidence =
        [
            Noticed(time, EvidenceKind.ProbeFailed),
            Noticed(time, EvidenceKind.Suspected),
            Noticed(time.AddSeconds(4), EvidenceKind.Expired),
        ];
        Cluster.Publish(Web, MemberStatus.Down);
        var why = SwimExplanation.Of(Web.EndPoint, Cluster.Evidence);
        Assert.Equal(SwimCause.Crashed, why.Cause);
        await page.ReadsAsync("#why", Named(why.Summary));
        await page.ReadsAsync("#member-status", "down");
        Assert.Equal(
            why.Steps.Select(step => Named(step.Text)),
            await page.Locator("#why-steps span").AllInnerTextsAsync()
        );

        static string Named(string text) =>
            text.Replace($"{Web.EndPoint}", "web-1").Replace("07:59:48Z", "07:59:48");
    }

    [Fact]
    public async Task An_explanation_has_the_clock_of_the_reader_and_the_names_of_all_members()
    {
        await using var scene = await Scene.StartAsync(members: 5);
        await scene.CrashAsync(2);
        var page = await Browser.OpenAsync($"{scene.Url}#member/{Db.EndPoint}", timeZone: "Asia/Kolkata");
        await page.HasAsync("#why:has-text('web-2 crashed'):has-text('at 08:40:00,')", 1);
        await page.ReadsAsync("#why-steps time >> nth=0", "08:40:00");
        await page.ReadsAsync("#why-steps span >> nth=0", "api-1 got no answer from web-2");
        await page.ReadsAsync("#zone", "Times in GMT+5:30");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Leaving_is_offered_only_in_the_details_of_this_member_and_with_control(
        bool allowsControl
    )
    {
        Cluster.Learn(Web, MemberStatus.Alive);
        await using var server = await DashboardServer.StartAsync(
            Cluster,
            new() { AllowControl = allowsControl }
        );
        var page = await Browser.OpenAsync(server.Page.ToString());
        await page.IsLiveAsync();
        await page.HasAsync("#leave:visible", 0);

        await page.Locator("#identity").ClickAsync();
        await page.GetByText("Details").ClickAsync();
        await page.ReadsAsync("#member-details dt:text-is('Connection') + dd", "active");
        await page.HasAsync("#leave:visible", allowsControl ? 1 : 0);

        await page.GotoAsync($"{server.Page}#member/{Web.EndPoint}");
        await page.HasAsync("#member-details:visible :text-is('77')", 1);
        await page.HasAsync("#leave:visible", 0);
    }

    [Fact]
    public async Task The_page_says_what_others_believe_and_who_cannot_reach_the_member()
    {
        Cluster.Learn(Web, MemberStatus.Alive);
        Cluster.Learn(Db, MemberStatus.Alive);
        Cluster.Describe(Db, "db-1");
        Cluster.Beliefs =
        [
            new(Web, 0, false, [Record(Db), Record(Cluster.Identity)], true, []),
            new(Db, 0, false, [Record(Web), Record(Cluster.Identity)], true, [Web]),
        ];
        await using var server = await DashboardServer.StartAsync(Cluster);
        var page = await Browser.OpenAsync($"{server.Page}#member/{Web.EndPoint}");
        await page.ReadsAsync("#beliefs-summary", "2 members answered, and all say the same: alive.");
        await page.ReadsAsync("#member-links", $"{Web.EndPoint} is reached only through others by db-1");
        await page.HasAsync("#links-sound:visible", 0);
        await page.ReadsAsync("#member-sync", "In sync with the majority of the 3 members that answered.");
        await page.ReadsAsync("#member-keys", "The cluster has no keys: packets are plain.");
    }

    /// <summary>What a member calls itself comes from the network.</summary>
    [Fact]
    public async Task A_name_with_markup_is_shown_as_it_is_written()
    {
        const string Hostile = "<img src=x onerror=alert(1)>";
        Cluster.Learn(Web, MemberStatus.Alive);
        Cluster.Describe(Web, Hostile, (Hostile, "</script><b id=injected>"));
        Cluster.Beliefs = [new(Web, 0, false, [Record(Cluster.Identity)], true, [Cluster.Identity])];
        await using var server = await DashboardServer.StartAsync(Cluster);
        var page = await Browser.OpenAsync(server.Page.ToString());
        await page.ReadsAsync($"#rows tr[data-endpoint='{Web.EndPoint}'] .name", Hostile);
        await page.GotoAsync($"{server.Page}#member/{Web.EndPoint}");
        await page.ReadsAsync("#member-title", Hostile);
        await page.HasAsync("#member-links li", 1);
        await page.GotoAsync($"{server.Page}#cluster");
        await page.HasAsync("#links td[data-state]", 1);
        await page.HasAsync("#injected, img:not(.mark)", 0);
    }

    [Theory]
    [InlineData("why/0.0.0.0:7946")]
    [InlineData("beliefs/web-1")]
    public async Task What_is_no_address_is_refused(string path)
    {
        await using var server = await DashboardServer.StartAsync(Cluster);
        using var refused = await server.Client.GetAsync(path, Deadline.Token);
        Assert.Equal(HttpStatusCode.BadRequest, refused.StatusCode);
        Assert.Contains("is no address of a member", await refused.Content.ReadAsStringAsync(Deadline.Token));
    }

    private static MemberRecord<NodeIdentity> Record(NodeIdentity member) =>
        new(member, 0, MemberStatus.Alive, null);

    private SwimEvidence Noticed(DateTimeOffset time, EvidenceKind kind) =>
        new(time, Cluster.Identity, kind, Web, Web, 0, 1, [], [], 0, TimeSpan.FromSeconds(4), true);
}
