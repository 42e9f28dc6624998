using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Hosting;
using Swim.Web.Tests.Forwarding.Support;

namespace Swim.Web.Tests.Forwarding;

/// <summary>R29.8: clients whose requests go to three instances in turn.</summary>
[Trait("Tier", "Slow")]
public sealed class AffinityTests : IAsyncLifetime
{
    private readonly EphemeralDataProtectionProvider _protection = new();
    private readonly List<Shard> _instances = [];
    private readonly CookieContainer _cookies = new();
    private Shards _shards = null!;
    private int _turn;

    public async ValueTask InitializeAsync()
    {
        _shards = new Shards { Configure = AddServices, Map = Map };

        for (var count = 0; count < 3; count++)
        {
            _instances.Add(await _shards.StartAsync(forwards: false));
        }

        await Acquaintance.WaitAsync(_instances.Select(instance => instance.Cluster), said =>
            said.Tags.ContainsKey(Swim.Yarp.InstanceToken.Tag)
        );
    }

    public ValueTask DisposeAsync() => _shards.DisposeAsync();

    [Theory]
    [InlineData(HttpTransportType.WebSockets)]
    [InlineData(HttpTransportType.ServerSentEvents)]
    [InlineData(HttpTransportType.LongPolling)]
    public async Task A_hub_client_reaches_the_instance_at_which_it_has_negotiated(
        HttpTransportType transport
    )
    {
        await using var client = await ConnectAsync(transport);

        for (var call = 0; call < 6; call++)
        {
            Assert.Equal(
                $"a {client.ConnectionId} kept",
                await client.InvokeAsync<string>("Where", Deadline.Token)
            );
        }

        // SignalR has missed no feature of the client's connection.
        Assert.Empty(await _instances[0].LoggedAsync(10));
    }

    [Theory]
    [InlineData(HttpTransportType.WebSockets)]
    [InlineData(HttpTransportType.ServerSentEvents)]
    public async Task A_forwarded_connection_neither_holds_up_the_stop_of_its_first_instance_nor_causes_a_warning(
        HttpTransportType transport
    )
    {
        await using var client = await ConnectAsync(transport);
        var closed = new TaskCompletionSource();
        client.Closed += _ => Task.FromResult(closed.TrySetResult());

        _instances[1].App.Lifetime.StopApplication();

        await closed.Task.Within("the connection ends");
        Assert.Empty(await _instances[1].LoggedAsync(4));
    }

    [Fact]
    public async Task A_hub_connection_that_its_instance_resets_causes_no_warning_at_the_first_instance()
    {
        await using var client = await ConnectAsync(HttpTransportType.WebSockets);

        await client.SendAsync("Reset", Deadline.Token);

        var entry = _instances[1];
        await Deadline.UntilAsync(
            () => entry.Requests("forwarded") + entry.Requests("failed") > 0,
            () => "the request ends"
        );
        Assert.Empty(await entry.LoggedAsync(4));
    }

    [Fact]
    public async Task A_polling_client_connects_and_stays_although_its_first_poll_reaches_a_stopping_instance()
    {
        _instances[1].App.Lifetime.StopApplication();

        await using var client = await ConnectAsync(HttpTransportType.LongPolling);

        for (var call = 0; call < 6; call++)
        {
            Assert.StartsWith("a ", await client.InvokeAsync<string>("Where", Deadline.Token));
        }
    }

    [Fact]
    public async Task The_refresh_of_a_login_reaches_the_instance_of_its_connection()
    {
        using var negotiation = await _shards.Client.PostAsync(
            $"{_instances[0].Url}/hub/negotiate?negotiateVersion=1",
            null,
            Deadline.Token
        );
        var answer = JsonElement.Parse(await negotiation.Content.ReadAsStringAsync(Deadline.Token));
        var token = answer.GetProperty("connectionToken").GetString()!;

        foreach (var instance in _instances)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"{instance.Url}/hub/refresh");
            request.Headers.Add("X-SignalR-Connection-Token", token);
            using var response = await _shards.Client.SendAsync(request, Deadline.Token);

            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
            Assert.Equal("{}", await response.Content.ReadAsStringAsync(Deadline.Token));
        }
    }

    [Fact]
    public async Task A_stateful_connection_continues_through_another_instance()
    {
        await using var client = await ConnectAsync(HttpTransportType.WebSockets, isStateful: true);
        var before = await client.InvokeAsync<string>("Where", Deadline.Token);

        _instances[1].App.Lifetime.StopApplication();
        await Deadline.UntilAsync(() => _turn > 2, () => "the client connects again");

        Assert.Equal(before, await client.InvokeAsync<string>("Where", Deadline.Token));
    }

    [Fact]
    public async Task A_session_counts_on_at_its_instance_and_begins_again_at_one_other_when_that_is_gone()
    {
        using var client = new HttpClient(
            new RoundRobin(this, new SocketsHttpHandler { UseProxy = false, CookieContainer = _cookies })
        );

        for (var count = 1; count <= 20; count++)
        {
            Assert.Equal($"a {count}", await client.GetStringAsync("http://127.0.0.1/count", Deadline.Token));
        }

        await _instances[0].StopAsync(Deadline.Token);
        _instances.RemoveAt(0);
        await Task.WhenAll(_instances.Select(instance => instance.Cluster.SeesAsync(1)));
        var heir = (await client.GetStringAsync("http://127.0.0.1/count", Deadline.Token))[..1];

        for (var count = 2; count <= 5; count++)
        {
            Assert.Equal(
                $"{heir} {count}",
                await client.GetStringAsync("http://127.0.0.1/count", Deadline.Token)
            );
        }
    }

    [Fact]
    public async Task A_client_without_a_session_gets_no_cookie_and_is_not_forwarded()
    {
        foreach (var instance in _instances)
        {
            using var response = await _shards.Client.GetAsync($"{instance.Url}/name", Deadline.Token);
            Assert.Equal(instance.Name, await response.Content.ReadAsStringAsync(Deadline.Token));
            Assert.False(response.Headers.Contains("Set-Cookie"));
        }
    }

    [Theory]
    [InlineData("swim.000000000000000000000000.abc")]
    [InlineData("swim.127.0.0.1:80.abc")]
    [InlineData("swim.")]
    public async Task R29_8_A_forged_or_stale_token_gets_the_answer_for_an_unknown_connection(string id)
    {
        using var response = await _shards.PostAsync(_instances[1], $"/hub?id={id}");

        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
    }

    [Fact]
    public async Task R29_8_A_token_of_another_application_does_not_lead_there()
    {
        await using var other = new Shard("other", shard =>
        {
            shard.Builder.Environment.ApplicationName = "other";
            shard.Builder.Services.AddSingleton<IHostEnvironment>(shard.Builder.Environment);
            shard.Builder.Configuration["Swim:Keys"] = _instances[0].Builder.Configuration["Swim:Keys"];
            shard.AddMember(_instances[0].Cluster).AddInstanceAffinity();
        });
        other.App.MapGet("/name", () => "other");
        await other.StartAsync(Deadline.Token);
        var token = other.Cluster.GetMetadata(other.Cluster.Identity).Tags["swim:affinity"];
        await Acquaintance.WaitAsync([_instances[0].Cluster, other.Cluster]);

        Assert.Equal("a", await _shards.GetAsync(_instances[0], $"/name?id=swim.{token}.x"));
    }

    [Fact]
    public async Task A_browser_negotiates_with_Blazor_again_where_it_did_first()
    {
        using var client = new HttpClient(
            new RoundRobin(this, new SocketsHttpHandler { UseProxy = false, CookieContainer = _cookies })
        );
        List<string> instances = [];

        for (var round = 0; round < 3; round++)
        {
            using var response = await client.PostAsync(
                "http://127.0.0.1/_blazor/negotiate?negotiateVersion=1",
                null,
                Deadline.Token
            );
            var answer = JsonElement.Parse(await response.Content.ReadAsStringAsync(Deadline.Token));
            instances.Add(answer.GetProperty("connectionToken").GetString()!.Split('.')[1]);
        }

        Assert.Single(instances.Distinct());
        Assert.Equal("/_blazor", Assert.Single(_cookies.GetAllCookies()).Path);
    }

    private static void Map(WebApplication app, Shard shard)
    {
        app.UseSession();
        app.MapHub<WhereHub>("/hub", options =>
        {
            options.AllowStatefulReconnects = true;
            options.EnableAuthenticationRefresh = true;
        });

        app.MapBlazorHub();
        app.MapGet("/name", () => shard.Name);
        app.MapGet("/count", (HttpContext context) =>
        {
            var count = (context.Session.GetInt32("count") ?? 0) + 1;
            context.Session.SetInt32("count", count);
            return $"{shard.Name} {count}";
        });
    }

    private void AddServices(WebApplicationBuilder builder, ISwimBuilder swim)
    {
        swim.AddInstanceAffinity();
        builder
            .Services.AddSingleton<IDataProtectionProvider>(_protection)
            .AddDistributedMemoryCache()
            .Wrap<IDistributedCache>()
            .AddSession();
        builder.Services.AddServerSideBlazor();
    }

    private async Task<HubConnection> ConnectAsync(HttpTransportType transport, bool isStateful = false)
    {
        var builder = new HubConnectionBuilder().WithUrl(
            "http://127.0.0.1/hub?own=kept",
            transport,
            options =>
            {
                options.UseStatefulReconnect = isStateful;
                options.HttpMessageHandlerFactory = inner => new RoundRobin(this, inner);
                options.WebSocketFactory = async (context, stop) =>
                {
                    var socket = new System.Net.WebSockets.ClientWebSocket();
                    await socket.ConnectAsync(Next(context.Uri), stop);
                    return socket;
                };
            }
        );
        var client = builder.Build();
        await client.StartAsync(Deadline.Token).Within("the client connects");
        return client;
    }

    private Uri Next(Uri uri)
    {
        var instance = _instances[(Interlocked.Increment(ref _turn) - 1) % _instances.Count];
        return new UriBuilder(uri) { Port = new Uri(instance.Url).Port }.Uri;
    }

    private sealed class RoundRobin(AffinityTests test, HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        )
        {
            request.RequestUri = test.Next(request.RequestUri!);
            return base.SendAsync(request, cancellationToken);
        }
    }

    private sealed class WhereHub(ISwimCluster cluster) : Hub
    {
        public void Reset() => Context.GetHttpContext()!.Abort();

        public string Where() =>
            $"{cluster.GetMetadata(cluster.Identity).Name} {Context.ConnectionId} {Context.GetHttpContext()!.Request.Query["own"]}";
    }
}
