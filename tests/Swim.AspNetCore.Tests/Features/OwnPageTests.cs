using System.Text.Json.Nodes;

namespace Swim.AspNetCore.Tests;

/// <summary>Pages that a user adds, and those that every member has, through the routes of real members.</summary>
public sealed class OwnPageTests : TwoMembers
{
    private const string Token = "a-token-of-sixteen-letters";

    private static readonly SwimDashboardOptions Controlled = new() { AllowControl = true };

    [Fact]
    public async Task A_cluster_without_features_lists_no_page_and_announces_nothing()
    {
        await using var server = await DashboardServer.StartAsync(Nodes[0]);

        Assert.Empty((await server.GetAsync("pages")).Names());
        Assert.False((await server.GetAsync("pages/jobs")).GetProperty("isUsed").GetBoolean());
        Assert.Empty(Nodes[0].GetMetadata(Nodes[0].Identity).Capabilities);
        (await server.SendAsync(HttpMethod.Get, "pages/No!")).AssertError(
            HttpStatusCode.BadRequest,
            "lower case"
        );
        (await server.SendAsync(HttpMethod.Get, $"pages/state?find={new string('x', 1025)}")).AssertError(
            HttpStatusCode.BadRequest,
            "at most 1024"
        );
    }

    [Fact]
    public async Task A_member_without_the_page_shows_the_reports_of_all_and_relays_actions_but_no_secret()
    {
        var pages = new[] { new QueuePage(), new QueuePage() };
        Nodes[0].AddDashboardPage(pages[0]);
        Nodes[1].AddDashboardPage(pages[1]);
        await using var server = await DashboardServer.StartAsync(Start(Nodes[0]), Controlled);
        await using var own = await DashboardServer.StartAsync(Nodes[0], Controlled);

        await server.UntilAsync("pages/queues", page => page.Rows("queues").Count == 2);
        Assert.Equal(["queues"], (await server.GetAsync("pages")).Names());
        Assert.Contains("looked up a b", (await server.GetAsync("pages/queues?find=a%20b")).Text("summary"));
        Assert.Contains("secret", (await own.PostAsync("pages/queues")).Body);
        Assert.DoesNotContain("secret", (await server.PostAsync("pages/queues")).Body);

        Assert.Contains("Purged mail", (await server.PostAsync("pages/queues/purge?argument=mail")).Body);
        Assert.Equal(1, pages.Sum(page => page.Purges));
        (await server.PostAsync("pages/queues/purge?argument=x")).AssertError(
            HttpStatusCode.BadRequest,
            "No such queue"
        );
        (await server.PostAsync("pages/none/purge")).AssertError(
            HttpStatusCode.BadRequest,
            "No member has the page"
        );
    }

    [Fact]
    public async Task Readers_share_one_round_of_reports_and_a_member_whose_report_fails_is_named()
    {
        var page = new QueuePage();
        Nodes[0].AddDashboardPage(page);
        Nodes[1].AddDashboardPage(new QueuePage { IsBroken = true });
        await using var server = await DashboardServer.StartAsync(Nodes[0]);
        Assert.Equal(0, page.Reports);

        var read = await server.UntilAsync("pages/queues", one => one.Items("unanswered").Count == 1);
        Assert.Equal($"{Nodes[1].Identity.EndPoint}", read.Items("unanswered")[0].Text("endpoint"));

        var before = page.Reports;
        var began = TimeProvider.System.GetTimestamp();

        // Readers that come together share a running round, and those that come later share its result.
        for (var wave = 0; wave < 10; wave++)
        {
            await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => server.GetAsync("pages/queues")));
        }

        Assert.InRange(page.Reports - before, 0, 1 + TimeProvider.System.GetElapsedTime(began).Seconds);
    }

    [Fact]
    public async Task A_page_that_throws_is_a_trouble_and_leaves_the_others_readable()
    {
        Nodes[0].AddDashboardPage(new QueuePage { IsBroken = true });
        await Nodes[0].SetStateAsync("flag", "on", Deadline.Token);
        await using var server = await DashboardServer.StartAsync(Nodes[0]);

        var list = await server.GetAsync("pages");

        Assert.Equal(["state", "queues"], list.Names());
        Assert.Contains("The broker is away", list[1].Items("troubles")[0].Text("text"));
        Assert.Contains(
            "two pages",
            Assert.Throws<ArgumentException>(() => Nodes[0].AddDashboardPage(new QueuePage())).Message
        );
    }

    [Theory]
    [InlineData("pages/state")]
    [InlineData("pages/queues/purge?argument=mail")]
    public async Task Actions_and_values_need_the_same_authorization_as_leaving(string path)
    {
        var page = new QueuePage();
        Nodes[0].AddDashboardPage(page);
        await using var readOnly = await DashboardServer.StartAsync(Nodes[0]);
        await using var guarded = await DashboardServer.StartAsync(
            Nodes[0],
            Controlled with
            {
                ControlToken = Token,
            }
        );
        var control = ("X-Swim-Control", "1");
        var bearer = ("Authorization", $"Bearer {Token}");

        (await readOnly.PostAsync(path)).AssertError(HttpStatusCode.Forbidden, "read-only");
        (await guarded.PostAsync(path)).AssertError(HttpStatusCode.Forbidden, "control token");
        (await guarded.SendAsync(HttpMethod.Post, path, null, bearer)).AssertError(
            HttpStatusCode.Forbidden,
            "own page"
        );
        Assert.Equal(0, page.Purges);
        Assert.Equal(
            HttpStatusCode.OK,
            (await guarded.SendAsync(HttpMethod.Post, path, null, control, bearer)).StatusCode
        );
    }

    [Fact]
    public async Task The_state_has_sizes_and_expiry_for_all_and_values_only_for_those_who_may_control()
    {
        await Nodes[0].SetStateAsync("password", "hunter2", Deadline.Token);
        await Nodes[0].SetStateAsync("session", new byte[] { 0xff, 1 }, TimeSpan.FromDays(2), Deadline.Token);
        await using var server = await DashboardServer.StartAsync(Nodes[1], Controlled);

        var page = await server.UntilAsync("pages/state", one => one.Rows("keys").Count == 2);
        var revealed = JsonElement.Parse((await server.PostAsync("pages/state")).Body);

        Assert.DoesNotContain("hunter2", $"{page}");
        Assert.Equal([7, 2], page.Rows("keys").Select(row => row.GetProperty("bytes").GetInt32()));
        Assert.Null(page.Rows("keys")[0].Text("expiresAt"));
        var left = page.Rows("keys")[1].GetProperty("expiresAt").GetDateTimeOffset() - DateTimeOffset.UtcNow;
        Assert.InRange(left.TotalHours, 47.9, 48.1);
        Assert.Equal(["hunter2", "0xff01"], revealed.Rows("keys").Select(row => row.Text("value")));
        Assert.Single((await server.GetAsync("pages/state?find=SESS")).Rows("keys"));
    }

    [Fact]
    public async Task A_receiver_that_does_not_read_appears_as_a_backlog_and_no_payload_does()
    {
        using var unread = Nodes[1].Messenger.Subscribe("orders");
        await using var server = await DashboardServer.StartAsync(Nodes[0]);
        await Deadline.UntilAsync(
            () => Nodes[0].Messenger.GetReceivers("orders").Count == 1,
            () => "the subscription is known"
        );
        var payload = string.Concat(Enumerable.Repeat("secret", 200_000));

        for (var count = 0; count < 40; count++)
        {
            _ = Nodes[0].Messenger.SendAsync(Nodes[1].Identity, "orders", payload, Deadline.Token).AsTask();
        }

        var page = await server.UntilAsync("pages/messages", one =>
            one.Items("troubles").Count == 1 && one.Rows("topics")[0].GetProperty("sent").GetInt32() > 0
        );

        Assert.Equal("full", Assert.Single(page.Rows("backlogs")).Text("status"));
        Assert.Equal("orders", Assert.Single(page.Rows("topics")).Text("name"));
        Assert.DoesNotContain("secret", $"{page}");
    }

    [Fact]
    public void A_report_of_another_version_is_read_as_null()
    {
        var report = new PageReport(new(Nodes[0].Identity.EndPoint, null), JsonElement.Parse("[1]"));

        Assert.Null(report.Read(DashboardJson.Default.ErrorView));
    }

    private sealed class QueuePage : IDashboardPage
    {
        public string Name => "queues";

        public bool IsBroken { get; init; }

        public int Reports { get; private set; }

        public int Purges { get; private set; }

        public JsonNode Report() => IsBroken ? throw new IOException("The broker is away.") : ++Reports;

        public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
        {
            var rows = request.Reports.Select(report => new JsonObject
            {
                ["member"] = report.Member.ToJson(),
                ["head"] = request.MayControl ? "secret" : null,
            });
            PageTable table = new(
                "queues",
                "Queues",
                [new("member", "Member", PageColumnKind.Member)],
                [.. rows]
            );
            return new(
                new PageContent("Queues", [table]) { Summary = $"It has looked up {request.LookUp}." }
            );
        }

        public Task<PageActionResult> ActAsync(
            string action,
            string argument,
            CancellationToken cancellationToken
        )
        {
            Purges += argument == "mail" ? 1 : throw new ArgumentException("No such queue.");
            return Task.FromResult(new PageActionResult(true, $"Purged {argument}."));
        }
    }
}
