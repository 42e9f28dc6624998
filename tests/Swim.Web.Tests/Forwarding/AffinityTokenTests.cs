using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.SignalR;
using Swim.Web.Tests.Forwarding.Support;

namespace Swim.Web.Tests.Forwarding;

/// <summary>
/// The texts of the token of an instance. Clients keep them during an upgrade, and show
/// them to instances of either release, so a test that fails here is never corrected by changing its text.
/// </summary>
[Trait("Tier", "Slow")]
public sealed class AffinityTokenTests : IAsyncLifetime
{
    private readonly HttpClient _client = new(
        new SocketsHttpHandler { UseProxy = false, UseCookies = false }
    );
    private readonly Shards _shards = new() { Configure = AddServices, Map = Map };
    private Shard _home = null!;
    private Shard _other = null!;

    /// <summary>The affinity token of the home instance, which the other instance reads from the tag <c>swim:affinity</c>.</summary>
    private string Token => _other.Cluster.GetMetadata(_home.Cluster.Identity).Tags["swim:affinity"];

    public async ValueTask InitializeAsync()
    {
        _home = await _shards.StartAsync(forwards: false);
        _other = await _shards.StartAsync(forwards: false);
        await Acquaintance.WaitAsync([_home.Cluster, _other.Cluster], said =>
            said.Tags.ContainsKey("swim:affinity")
        );
    }

    public ValueTask DisposeAsync()
    {
        _client.Dispose();
        return _shards.DisposeAsync();
    }

    [Fact]
    public async Task An_instance_writes_its_token_into_a_tag_a_connection_token_and_two_cookies()
    {
        using var hub = await SendAsync(_home, HttpMethod.Post, "/hub/negotiate?negotiateVersion=1");
        using var circuit = await SendAsync(_home, HttpMethod.Post, "/_blazor/negotiate?negotiateVersion=1");
        using var session = await SendAsync(_home, HttpMethod.Get, "/begin");
        var negotiation = JsonElement.Parse(await hub.Content.ReadAsStringAsync(Deadline.Token));

        Assert.Matches("^[0-9a-f]{24}$", Token);
        Assert.Matches(
            $@"^swim\.{Token}\.[\w-]{{22}}$",
            negotiation.GetProperty("connectionToken").GetString()
        );
        Assert.Equal(
            [$"swim-circuit={Token}; samesite=lax; httponly"],
            circuit.Headers.GetValues("Set-Cookie")
        );
        Assert.Contains(
            $".AspNetCore.Session.swim-instance={Token}; path=/; samesite=lax; httponly",
            session.Headers.GetValues("Set-Cookie")
        );
    }

    [Theory]
    [InlineData("?id=swim.TOKEN.abc", null, "a ?id=abc")]
    [InlineData("?own=1&id=swim.TOKEN.abc&more=2", null, "a ?own=1&id=abc&more=2")]
    [InlineData("", "swim-circuit=TOKEN", "a ")]
    [InlineData("", ".AspNetCore.Session=x; .AspNetCore.Session.swim-instance=TOKEN", "a ")]
    [InlineData("", ".AspNetCore.Session.swim-instance=TOKEN", "b ")]
    public async Task Another_instance_reads_the_token_from_the_query_or_a_cookie(
        string query,
        string? cookies,
        string answer
    )
    {
        var path = $"/where{query.Replace("TOKEN", Token)}";
        using var response = await SendAsync(_other, HttpMethod.Get, path, cookies?.Replace("TOKEN", Token));

        Assert.Equal(answer, await response.Content.ReadAsStringAsync(Deadline.Token));
    }

    private static void AddServices(WebApplicationBuilder builder, ISwimBuilder swim)
    {
        swim.AddInstanceAffinity();
        builder
            .Services.AddSingleton<IDataProtectionProvider>(new EphemeralDataProtectionProvider())
            .AddDistributedMemoryCache()
            .AddSession();
        builder.Services.AddServerSideBlazor();
    }

    private static void Map(WebApplication app, Shard shard)
    {
        app.UseSession();
        app.MapHub<EmptyHub>("/hub");
        app.MapBlazorHub();
        app.MapGet("/begin", (HttpContext context) => context.Session.SetInt32("count", 1));
        app.MapGet("/where", (HttpRequest request) => $"{shard.Name} {request.QueryString}");
    }

    private async Task<HttpResponseMessage> SendAsync(
        Shard instance,
        HttpMethod method,
        string path,
        string? cookies = null
    )
    {
        using var request = new HttpRequestMessage(method, instance.Url + path);

        if (cookies is not null)
        {
            request.Headers.Add("Cookie", cookies);
        }

        return await _client.SendAsync(request, Deadline.Token);
    }

    private sealed class EmptyHub : Hub;
}
