using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Time.Testing;

namespace Swim.AspNetCore.Tests;

/// <summary>The page and the JSON behind it, over HTTP, with members on real sockets.</summary>
public sealed class EndpointTests : TwoMembers
{
    private static readonly (string, string) Control = ("X-Swim-Control", "1");
    private const string Token = "correct horse battery";

    [Fact]
    public async Task The_json_has_all_members_this_one_first()
    {
        await using var server = await DashboardServer.StartAsync(Nodes[0]);
        var members = (await server.GetAsync("members")).EnumerateArray().ToList();

        Assert.Equal(
            Nodes.Select(node => node.Identity.ToString()),
            members.Select(member => member.Text("identity"))
        );
        var second = members[1];
        Assert.Equal(Nodes[1].Identity.EndPoint.ToString(), second.Text("endpoint"));
        Assert.Equal(Nodes[1].Identity.Generation, second.GetProperty("generation").GetUInt64());
        Assert.Equal("alive", second.Text("status"));
        Assert.Equal(0, second.GetProperty("incarnation").GetInt32());
        Assert.InRange(
            DateTime.UtcNow - second.GetProperty("changedAt").GetDateTime(),
            TimeSpan.Zero,
            Deadline.Generous
        );

        var status = await server.GetAsync("status");
        Assert.Equal(Nodes[0].Identity.ToString(), status.Text("identity"));
        Assert.Equal("active", status.Text("connection"));
        Assert.Equal(2, status.GetProperty("alive").GetInt32());
        Assert.False(status.GetProperty("allowsControl").GetBoolean());
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_json_has_events_probes_and_messages()
    {
        Config = TestKit.Nodes.Patient;
        var first = Start();
        await using var server = await DashboardServer.StartAsync(first);
        await server.GetAsync("members");
        var second = Start(first);
        await second.WaitUntilActiveAsync(Deadline.Token).Within("the second is known");
        await Deadline.UntilAsync(
            () => first.RecentProbes.Any(probe => probe is { RoundTrip: not null, WasIndirect: false }),
            () => "a probe is answered"
        );

        // Only the events tell that the dashboard has applied it.
        using (var events = await EventReader.OpenAsync(server))
        {
            await events.UntilAsync("the second is up", (_, data) => Tells(data, "member-up", second));
        }

        Assert.Contains((await server.GetAsync("events")).EnumerateArray(), occurred =>
            occurred.Text("identity") == second.Identity.ToString()
        );

        var probe = (await server.GetAsync("probes"))
            .EnumerateArray()
            .First(probe =>
                probe.GetProperty("roundTripMilliseconds").ValueKind == JsonValueKind.Number
                && !probe.GetProperty("wasIndirect").GetBoolean()
            );
        Assert.InRange(
            probe.GetProperty("roundTripMilliseconds").GetDouble(),
            0.001,
            Deadline.Generous.TotalMilliseconds
        );

        var ping = Assert.Single((await server.GetAsync("messages")).EnumerateArray(), kind =>
            kind.Text("kind") == "ping"
        );
        Assert.InRange(ping.GetProperty("packetsSent").GetInt64(), 1, long.MaxValue);
    }

    [Fact]
    public async Task The_dashboard_is_read_only_unless_the_host_opts_in()
    {
        await using var server = await DashboardServer.StartAsync(Nodes[0]);
        (await server.LeaveAsync(Control)).AssertError(HttpStatusCode.Forbidden, "AllowControl");
        Assert.Equal(ConnectionState.Active, Nodes[0].ConnectionState);
    }

    [Fact]
    public async Task Where_there_is_a_token_only_who_has_it_can_control()
    {
        await using var server = await DashboardServer.StartAsync(
            Nodes[0],
            new() { AllowControl = true, ControlToken = Token }
        );

        foreach (var given in new[] { "", "Bearer correct horse batter", $"Basic {Token}", Token })
        {
            (await server.LeaveAsync(Control, ("Authorization", given))).AssertError(
                HttpStatusCode.Forbidden,
                "SWIM_CONTROL_TOKEN"
            );
        }

        Assert.Equal(ConnectionState.Active, Nodes[0].ConnectionState);
        var left = await server.LeaveAsync(Control, ("Authorization", $"Bearer {Token}"));
        Assert.Equal(HttpStatusCode.OK, left.StatusCode);
    }

    [Fact]
    public async Task Another_site_cannot_make_a_member_leave()
    {
        // With the token, so that the requests pass the check of readers and reach the check of controls.
        await using var server = await DashboardServer.StartAsync(
            Nodes[0],
            new() { AllowControl = true, ControlToken = Token }
        );
        server.Client.DefaultRequestHeaders.Authorization = new("Bearer", Token);
        var own = $"http://{server.Page.Authority}";

        (string, string)[][] refused =
        [
            [],
            [("Origin", own)],
            [Control, ("Origin", "http://evil.example")],
            [Control, ("Origin", $"http://localhost:{server.Page.Port}")],
            [Control, ("Origin", "null")],
            [Control, ("Sec-Fetch-Site", "cross-site")],
            [Control, ("Sec-Fetch-Site", "same-site"), ("Origin", own)],
        ];

        foreach (var headers in refused)
        {
            (await server.LeaveAsync(headers)).AssertError(HttpStatusCode.Forbidden, "X-Swim-Control");
        }

        Assert.Equal(ConnectionState.Active, Nodes[0].ConnectionState);
        var left = await server.LeaveAsync(Control, ("Origin", own), ("Sec-Fetch-Site", "same-origin"));
        Assert.Equal(HttpStatusCode.OK, left.StatusCode);
        Assert.True(Nodes[0].Snapshot.HasLeft);
        await Deadline.PollAsync(
            async () => (await server.GetAsync("members"))[0].Text("status") == "left",
            () => "the dashboard shows that the member has left"
        );
    }

    [Theory]
    [InlineData("evil.example", HttpStatusCode.Forbidden)]
    [InlineData("127.0.0.1.evil.example", HttpStatusCode.Forbidden)]
    [InlineData("localhost.evil.example", HttpStatusCode.Forbidden)]
    [InlineData("10.0.0.1", HttpStatusCode.Forbidden)]
    [InlineData("localhost:1234", HttpStatusCode.OK)]
    [InlineData("127.0.0.1", HttpStatusCode.OK)]
    [InlineData("[::1]:8080", HttpStatusCode.OK)]
    public async Task A_site_whose_name_resolves_to_loopback_cannot_read_it(
        string host,
        HttpStatusCode status
    )
    {
        await using var server = await DashboardServer.StartAsync(
            Nodes[0],
            new() { RequireLoopbackHost = true, ControlToken = Token }
        );
        server.Client.DefaultRequestHeaders.Authorization = new("Bearer", Token);

        foreach (var path in new[] { "", "members", "app.js" })
        {
            Assert.Equal(
                status,
                (await server.SendAsync(HttpMethod.Get, path, null, ("Host", host))).StatusCode
            );
        }
    }

    [Theory]
    [InlineData("/swim")]
    [InlineData("/tools/swim/")]
    [InlineData("/")]
    public async Task The_page_and_all_that_it_asks_for_is_there_under_a_strict_policy(string pattern)
    {
        await using var server = await DashboardServer.StartAsync(Nodes[0], pattern: pattern);
        var page = await server.Client.GetStringAsync("", Deadline.Token);

        // Nothing inline, which the policy would refuse, and nothing from elsewhere.
        Assert.DoesNotMatch(@"<script(?![^>]*src=)|<style|\sstyle=|\son\w+=|https?://", page);
        var names = Regex.Matches(page, @"(?:src|href)=""([^""#]+)""").Select(match => match.Groups[1].Value);
        Assert.Contains("app.js", names);

        foreach (var name in names.Append("").Append("members"))
        {
            using var response = await server.Client.GetAsync(name, Deadline.Token);
            Assert.Equal((name, HttpStatusCode.OK), (name, response.StatusCode));
            var policy = Assert.Single(response.Headers.GetValues("Content-Security-Policy"));
            Assert.StartsWith("default-src 'none'", policy);
            Assert.DoesNotContain("unsafe", policy);
            Assert.Equal("nosniff", Assert.Single(response.Headers.GetValues("X-Content-Type-Options")));
        }
    }

    /// <summary>Load balancers ask so whether a server is well.</summary>
    [Fact]
    public async Task The_page_answers_head_without_a_body()
    {
        await using var server = await DashboardServer.StartAsync(Nodes[0]);
        var head = await server.SendAsync(HttpMethod.Head, "");
        Assert.Equal((HttpStatusCode.OK, ""), (head.StatusCode, head.Body));
        Assert.True(head.Response.Content.Headers.ContentLength > 0);
    }

    [Fact]
    public async Task Without_its_slash_the_page_is_found_too()
    {
        await using var server = await DashboardServer.StartAsync(Nodes[0], pattern: "/a/swim");
        using var response = await server.Client.GetAsync(
            new Uri(server.Page, "/a/swim?x=1"),
            Deadline.Token
        );
        Assert.Equal(HttpStatusCode.TemporaryRedirect, response.StatusCode);
        Assert.Equal(
            new Uri(server.Page, "?x=1"),
            new Uri(response.RequestMessage!.RequestUri!, response.Headers.Location!)
        );
    }

    /// <summary>The last state stays visible, and the page shows that it has ended.</summary>
    [Fact]
    public async Task A_member_that_has_ended_says_so()
    {
        await using var server = await DashboardServer.StartAsync(Nodes[0], new() { AllowControl = true });
        using var events = await EventReader.OpenAsync(server);
        await Nodes[0].DisposeAsync();
        var last = await events.UntilAsync("that it left", (_, data) =>
            data.GetProperty("status").GetProperty("hasLeft").GetBoolean()
        );
        Assert.Equal("defunct", last.GetProperty("status").Text("connection"));

        while (await events.NextAsync() is not null)
        {
            // What is left in the stream.
        }

        (await server.LeaveAsync(Control)).AssertError(HttpStatusCode.ServiceUnavailable, "has ended");
        using var more = await server.Client.GetAsync("stream", Deadline.Token);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, more.StatusCode);
        Assert.Equal("left", (await server.GetAsync("members"))[0].Text("status"));
    }

    [Fact]
    public void Conventions_reach_the_page_and_all_that_is_behind_it()
    {
        var app = WebApplication.CreateSlimBuilder().Build();
        app.MapSwim("/swim", Nodes[0]).WithMetadata("mark");
        var endpoints = ((IEndpointRouteBuilder)app)
            .DataSources.SelectMany(source => source.Endpoints)
            .ToList();
        Assert.Contains(endpoints, endpoint =>
            ((RouteEndpoint)endpoint).RoutePattern.RawText == "/swim/leave"
        );
        Assert.All(endpoints, endpoint => Assert.Equal("mark", endpoint.Metadata.GetMetadata<string>()));
    }

    [Fact]
    public void Options_out_of_bounds_are_refused_by_name()
    {
        var app = WebApplication.CreateSlimBuilder().Build();
        var error = Assert.Throws<ArgumentException>(() =>
            app.MapSwim("/swim", Nodes[0], new SwimDashboardOptions { MaxEventStreams = 0 })
        );
        Assert.Contains("MaxEventStreams must be from 1 to 10000, but is 0.", error.Message);
    }

    internal static bool Tells(JsonElement data, string kind, SwimNode about) =>
        data.GetProperty("events")
            .EnumerateArray()
            .Any(occurred =>
                occurred.Text("kind") == kind && occurred.Text("identity") == about.Identity.ToString()
            );
}
