using Microsoft.Extensions.Time.Testing;

namespace Swim.Browser.Tests;

/// <summary>What several members believe, side by side: as JSON, and in a real browser.</summary>
public sealed class ClusterPageTests(Chromium browser) : PageTests(browser)
{
    private static NodeIdentity Two => FakeCluster.IdentityOf(2);

    private static NodeIdentity Three => FakeCluster.IdentityOf(3);

    private static NodeIdentity Four => FakeCluster.IdentityOf(4);

    /// <summary>
    /// The third and this one hold the fourth to be alive, the second holds it to be down. Only helpers bridge the link from the
    /// third to the second. The fourth does not answer.
    /// </summary>
    private void Split()
    {
        foreach (var member in new[] { Two, Three, Four })
        {
            Cluster.Learn(member, MemberStatus.Alive);
        }

        Cluster.Describe(Four, "db-4");
        Cluster.Beliefs =
        [
            new(Two, 0, false, [Down(Four), Alive(Three), Alive(Cluster.Identity)], true, []),
            new(Three, 0, true, [Alive(Two), Alive(Four), Alive(Cluster.Identity)], true, [Two]),
        ];
    }

    [Fact]
    public async Task The_json_says_where_members_disagree_and_who_cannot_reach_whom()
    {
        Split();
        await using var server = await DashboardServer.StartAsync(Cluster);
        var beliefs = await server.GetAsync("beliefs");

        var difference = Assert.Single(beliefs.GetProperty("members").EnumerateArray());
        Assert.Equal("db-4", difference.Text("name"));
        Assert.Equal(
            ["alive", "down", "alive", null],
            difference.GetProperty("beliefs").EnumerateArray().Select(status => status.GetString())
        );
        Assert.Equal(
            ["True 0", "True 1", "True 0", "False 0"],
            beliefs
                .GetProperty("observers")
                .EnumerateArray()
                .Select(each => $"{each.GetProperty("hasAnswered")} {each.GetProperty("differing")}")
        );
        Assert.Equal(
            [$"{Two.EndPoint} down {Four.EndPoint}", $"{Three.EndPoint} helpers {Two.EndPoint}"],
            beliefs.GetProperty("links").EnumerateArray().Select(Link).Order()
        );
    }

    /// <summary>A member that is forgotten here and has left there is gone at both: no one has to act.</summary>
    [Fact]
    public async Task Members_that_are_gone_everywhere_are_no_disagreement()
    {
        Cluster.Learn(Two, MemberStatus.Alive);
        Cluster.Beliefs = [new(Two, 0, false, [Nodes.Left(Four), Alive(Cluster.Identity)], true, [])];
        await using var server = await DashboardServer.StartAsync(Cluster);
        var beliefs = await server.GetAsync("beliefs");
        Assert.Equal(0, beliefs.GetProperty("differing").GetInt32());
        Assert.Empty(beliefs.GetProperty("links").EnumerateArray());
    }

    /// <summary>Each question goes to the whole cluster, so browsers must not multiply them.</summary>
    [Fact]
    public async Task However_many_ask_the_cluster_is_asked_once()
    {
        Split();
        var clock = new FakeTimeProvider();
        var gathering = new BeliefGathering(Cluster, clock);
        await AskAsync(null);
        await AskAsync(Four.EndPoint);
        await AskAsync(FakeCluster.IdentityOf(5).EndPoint);
        Assert.Equal(1, Cluster.Questions);

        clock.Advance(TimeSpan.FromSeconds(5));
        await AskAsync(null);
        Assert.Equal(2, Cluster.Questions);

        Task AskAsync(IPEndPoint? focus) =>
            Task.WhenAll(Enumerable.Range(0, 20).Select(_ => gathering.ReadAsync(focus, Deadline.Token)))
                .Within("all have their answer");
    }

    [Fact]
    public async Task The_page_shows_the_members_that_disagree_and_only_faulty_links()
    {
        Split();
        await using var server = await DashboardServer.StartAsync(Cluster);
        var page = await Browser.OpenAsync(server.Page.ToString());
        await page.GetByText("Cluster view").ClickAsync();
        await page.ReadsAsync(
            "#cluster-summary",
            "Asked 4 of 4 active members; 1 did not answer. The others disagree on 1 member."
        );
        await page.HasAsync("#observers tr", 4);
        await page.HasAsync("#differences tr", 1);
        await page.ReadsAsync("#differences th", "db-4");

        // Two rows and two columns, although there are four members.
        await page.HasAsync("#links tr", 2);
        await page.HasAsync("#links-heads th", 3);
        await page.HasAsync("#links td[data-state]", 2);
        await page.ReadsAsync("#links td[data-state=helpers] .unseen", "only through others");
        await Chromium.KeepAsync(page, "light-split");

        var phone = await Browser.OpenAsync(page.Url, width: 360, isDark: true);
        await phone.HasAsync("#links tr", 2);
        await Chromium.KeepAsync(phone, "phone-dark-split");
        Assert.Equal(0, await phone.OverflowAsync());
    }

    [Fact]
    public async Task Members_that_agree_are_said_to()
    {
        Cluster.Learn(Two, MemberStatus.Alive);
        Cluster.Beliefs = [new(Two, 0, false, [Alive(Cluster.Identity)], true, [])];
        await using var server = await DashboardServer.StartAsync(Cluster);
        var page = await Browser.OpenAsync($"{server.Page}#cluster");
        await page.ReadsAsync("#cluster-summary", "Asked 2 of 2 active members. They agree on all members.");
        await page.HasAsync("#links-none:visible", 1);
        await page.HasAsync("#differences-card:visible, #links-table:visible", 0);
    }

    private static MemberRecord<NodeIdentity> Alive(NodeIdentity member) =>
        new(member, 0, MemberStatus.Alive, null);

    private static MemberRecord<NodeIdentity> Down(NodeIdentity member) =>
        new(member, 0, MemberStatus.Down, null);

    private static string Link(JsonElement link) =>
        $"{link.GetProperty("from")} {link.GetProperty("state")} {link.GetProperty("to")}";
}
