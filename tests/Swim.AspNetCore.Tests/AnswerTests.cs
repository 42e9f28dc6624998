using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Swim.AspNetCore.Tests;

/// <summary>Details of the dashboard's routes and their answers, without a browser.</summary>
public sealed class AnswerTests
{
    private static readonly NodeIdentity Other = FakeCluster.IdentityOf(2);
    private static readonly SwimDashboardOptions WithControl = new() { AllowControl = true };

    private readonly FakeCluster _cluster = new();

    [Fact]
    public async Task JSON_must_not_be_cached()
    {
        await using var server = await DashboardServer.StartAsync(_cluster);

        var reply = await server.SendAsync(HttpMethod.Get, "members");

        Assert.True(reply.Response.Headers.CacheControl?.NoStore);
    }

    [Fact]
    public async Task Text_that_is_no_address_is_a_bad_request()
    {
        await using var server = await DashboardServer.StartAsync(_cluster);

        var reply = await server.SendAsync(HttpMethod.Get, "why/web-1");

        reply.AssertError(HttpStatusCode.BadRequest, "no address of a member");
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("?evidence=none", 0)]
    public async Task An_explanation_can_be_read_without_its_evidence(string query, int pieces)
    {
        _cluster.Evidence =
        [
            new(
                default,
                _cluster.Identity,
                EvidenceKind.Joined,
                Other,
                Other,
                0,
                0,
                [],
                [],
                0,
                default,
                true
            ),
        ];
        await using var server = await DashboardServer.StartAsync(_cluster);

        var view = await server.GetAsync($"why/{Other.EndPoint}{query}");

        Assert.Equal(pieces, view.GetProperty("evidence").GetArrayLength());
    }

    [Fact]
    public async Task Members_that_cannot_save_keys_are_listed()
    {
        ((FakeKeys)_cluster.Keys).UnableToSave = [Other];
        await using var server = await DashboardServer.StartAsync(_cluster);

        var listed = (await server.GetAsync("keys")).GetProperty("unableToSave").EnumerateArray();

        Assert.Equal($"{Other.EndPoint}", Assert.Single(listed).GetString());
    }

    [Fact]
    public async Task The_longest_payload_is_published()
    {
        await using var server = await DashboardServer.StartAsync(_cluster, WithControl);

        var reply = await server.PostAsync("publish?name=long", new string('x', SharedItem.MaxLength));

        Assert.Equal(HttpStatusCode.OK, reply.StatusCode);
    }

    [Fact]
    public async Task An_answer_that_is_not_UTF8_has_no_text()
    {
        var handlers = new Dictionary<string, QueryHandler>
        {
            ["bytes"] = (_, _) => new(new byte[] { 0xFF }),
        };
        await using var node = SwimNode.Start(
            new() { BindEndPoint = new(IPAddress.Loopback, 0), QueryHandlers = handlers }
        );
        await using var server = await DashboardServer.StartAsync(node, WithControl);

        var reply = await server.PostAsync("query?name=bytes&seconds=30");

        var answer = Assert.Single(JsonElement.Parse(reply.Body).EnumerateArray());
        Assert.Equal([0xFF], answer.GetProperty("payload").GetBytesFromBase64());
        Assert.Null(answer.Text("text"));
    }

    [Theory]
    [InlineData("/admin/swim", HttpStatusCode.OK)]
    [InlineData("/tenants/{tenant}", HttpStatusCode.NotFound)]
    public async Task A_path_with_a_parameter_has_no_signpost(string pattern, HttpStatusCode status)
    {
        await using var server = await DashboardServer.StartAsync(_cluster, pattern: pattern);

        Assert.Equal(status, (await server.SendAsync(HttpMethod.Get, "/.well-known/swim")).StatusCode);
    }

    [Fact]
    public async Task The_member_is_followed_before_the_first_request()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddRoutingCore();
        await using var app = builder.Build();
        var isFollowed = false;
        app.MapSwim("/swim", Resolve);

        await app.StartAsync(Deadline.Token);

        Assert.True(isFollowed);

        ISwimCluster Resolve(IServiceProvider services)
        {
            isFollowed = true;
            return _cluster;
        }
    }

    [Fact]
    public void An_answer_with_null_in_a_list_is_not_read() =>
        Assert.Throws<JsonException>(() =>
            DashboardJson.Read<KeysView>(JsonElement.Parse("""{"keys":[],"awaited":[null]}"""))
        );

    [Fact]
    public void The_refresh_period_is_a_minute_at_most() =>
        Assert.Throws<ArgumentException>(
            "RefreshPeriod",
            new SwimDashboardOptions { RefreshPeriod = TimeSpan.FromSeconds(61) }.Validate
        );
}
