using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Web.Tests.Forwarding.Support;
using Yarp.ReverseProxy.Forwarder;

namespace Swim.Web.Tests.Forwarding;

/// <summary>What a page of another origin gets from a hub while an instance stops, or after it has ended.</summary>
public sealed class AffinityEndTests : IAsyncDisposable
{
    private const string Origin = "http://shop.example";
    private const string Negotiation = "/hub/negotiate?negotiateVersion=1";

    private readonly Shards _shards = new()
    {
        Configure = (builder, swim) =>
        {
            swim.AddInstanceAffinity();
            builder.Logging.SetMinimumLevel(LogLevel.Trace).AddFilter("Microsoft", LogLevel.Warning);
            builder.Services.AddCors().AddDistributedMemoryCache().AddSession().AddSignalR();
            builder.Services.AddDataProtection().DisableAutomaticKeyGeneration();
        },
        Map = (app, _) =>
        {
            app.UseCors();
            app.MapHub<EmptyHub>("/hub").RequireCors(policy => policy.WithOrigins(Origin).AllowCredentials());
        },
    };

    public ValueTask DisposeAsync() => _shards.DisposeAsync();

    [Theory]
    [InlineData("*/*", Origin, true)]
    [InlineData("text/event-stream", Origin, true)]
    [InlineData("*/*", "http://other.example", false)]
    [Trait("Tier", "Slow")]
    public async Task A_stopping_instance_answers_with_the_CORS_headers_of_the_hub(
        string accept,
        string origin,
        bool isAllowed
    )
    {
        var (home, entry) = await StartPairAsync();
        var token = await NegotiateAsync(home);
        entry.App.Lifetime.StopApplication();

        using var response = await SendAsync(
            HttpMethod.Get,
            entry,
            $"/hub?id={token}",
            ("Accept", accept),
            ("Origin", origin)
        );

        Assert.Equal(isAllowed, response.Headers.Contains("Access-Control-Allow-Origin"));
        Assert.Equal(isAllowed, response.Headers.Contains("Access-Control-Allow-Credentials"));
    }

    [Fact]
    public async Task A_message_that_cannot_be_forwarded_is_refused_with_the_CORS_headers_of_the_hub()
    {
        var (home, entry) = await StartPairAsync(swim =>
            swim.AddInstanceAffinity(options =>
            {
                options.RetryTimeout = TimeSpan.Zero;
                options.ConfigureHandler = handler =>
                    handler.ConnectCallback = (_, _) => throw new IOException("No route.");
            })
        );

        using var response = await SendAsync(
            HttpMethod.Post,
            entry,
            $"/hub?id={await NegotiateAsync(home)}",
            ("Origin", Origin)
        );

        AssertRefused(response);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_stopping_instance_passes_a_negotiation_to_one_that_stays()
    {
        var (staying, stopping) = await StartPairAsync();
        stopping.App.Lifetime.StopApplication();

        Assert.Contains(TokenOf(staying), await NegotiateAsync(stopping));
    }

    [Theory]
    [InlineData("POST", Negotiation)]
    [InlineData("GET", "/hub")]
    public async Task R29_8_A_stopping_instance_without_another_refuses_a_new_connection(
        string method,
        string path
    )
    {
        var only = await _shards.StartAsync(forwards: false);
        only.App.Lifetime.StopApplication();

        using var response = await SendAsync(new(method), only, path, ("Origin", Origin));

        AssertRefused(response);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task R29_8_A_stopping_instance_whose_member_has_left_refuses_a_negotiation(
        bool afterMiddleware
    )
    {
        var (_, stopping) = await StartPairAsync(swim =>
            swim.AddInstanceAffinity(options => options.ForwardAfterMiddleware = afterMiddleware)
        );
        stopping.App.Lifetime.StopApplication();
        await stopping.Cluster.LeaveAsync(Deadline.Token);
        var directory = stopping.Services.GetRequiredService<Yarp.InstanceDirectory>();
        await Deadline.UntilAsync(() => directory.FindSuccessor() is null, () => "the member has left");

        using var response = await SendAsync(HttpMethod.Post, stopping, Negotiation, ("Origin", Origin));

        AssertRefused(response);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task R29_8_A_negotiation_that_a_stopping_home_refuses_runs_at_the_first_instance(
        bool afterMiddleware
    )
    {
        var (home, entry) = await StartPairAsync(swim =>
            swim.AddInstanceAffinity(options => options.ForwardAfterMiddleware = afterMiddleware)
        );
        var cookie = ("Cookie", $"swim-circuit={TokenOf(home)}");
        home.App.Lifetime.StopApplication();

        Assert.Contains(TokenOf(entry), await NegotiateAsync(entry, cookie));

        entry.App.Lifetime.StopApplication();
        using var response = await SendAsync(HttpMethod.Post, entry, Negotiation, cookie, ("Origin", Origin));
        AssertRefused(response);
    }

    [Theory]
    [InlineData(HttpTransportType.WebSockets)]
    [InlineData(HttpTransportType.ServerSentEvents)]
    [InlineData(HttpTransportType.LongPolling)]
    [Trait("Tier", "Slow")]
    public async Task A_client_whose_requests_all_reach_a_stopping_instance_is_connected_until_that_leaves(
        HttpTransportType transport
    )
    {
        var (_, stopping) = await StartPairAsync();
        stopping.App.Lifetime.StopApplication();
        await using var client = new HubConnectionBuilder()
            .WithUrl(stopping.Url + Negotiation.Split("/negotiate")[0], transport)
            .Build();
        var closed = new TaskCompletionSource();
        client.Closed += _ => Task.FromResult(closed.TrySetResult());

        await client.StartAsync(Deadline.Token).Within("the client connects");
        await stopping.StopAsync(Deadline.Token).Within("the instance stops", TimeSpan.FromSeconds(20));
        await closed.Task.Within("the connection ends");
    }

    [Fact]
    public async Task A_forwarder_that_the_application_has_registered_is_used()
    {
        var forwarder = new CountingForwarder();
        var (home, entry) = await StartPairAsync(swim =>
            swim.Services.AddSingleton<IHttpForwarder>(forwarder)
        );

        await NegotiateAsync(entry, ("Cookie", $"swim-circuit={TokenOf(home)}"));

        Assert.Equal(1, forwarder.Calls);
    }

    [Fact]
    public async Task The_cookie_of_a_circuit_leads_no_negotiation_to_a_draining_instance()
    {
        var (home, entry) = await StartPairAsync();
        var cookie = ("Cookie", $"swim-circuit={TokenOf(home)}");
        Assert.Contains(TokenOf(home), await NegotiateAsync(entry, cookie));

        var tags = home.Cluster.GetMetadata(home.Cluster.Identity).Tags.ToDictionary();
        tags[MemberMetadata.DrainingTag] = "true";
        await home.Cluster.UpdateTagsAsync(tags, Deadline.Token);
        await Deadline.UntilAsync(
            () => entry.Cluster.GetMetadata(home.Cluster.Identity).IsDraining,
            () => "the tag arrives"
        );

        Assert.Contains(TokenOf(entry), await NegotiateAsync(entry, cookie));
    }

    [Fact]
    public async Task A_browser_reconnects_before_its_ended_instance_is_declared_down_and_its_session_waits()
    {
        var (home, entry) = await StartPairAsync(swim =>
            swim.AddClusterPresence()
                .Configure(options =>
                    options.ConfigureNode = node =>
                        node with
                        {
                            LeaveOnDispose = false,
                            FastCrashDetection = false,
                            Config = Nodes.Patient with { SuspectToDownAfter = TimeSpan.FromHours(1) },
                        }
                )
        );
        var cookie = ("Cookie", $"swim-circuit={TokenOf(home)}");
        Assert.Contains(TokenOf(home), await NegotiateAsync(entry, cookie));

        // The messages of presence keep a connection open, whose end shows the crash.
        using var user = home.Services.GetRequiredService<ISwimPresence>().Track("ann");
        var presence = entry.Services.GetRequiredService<ISwimPresence>();
        await Deadline.PollAsync(
            async () => await presence.IsOnlineAsync("ann", Deadline.Token),
            () => "the user is known"
        );
        var homeToken = TokenOf(home);
        await home.AbandonAsync();

        Assert.Contains(TokenOf(entry), await NegotiateAsync(entry, cookie));
        Assert.Single(entry.Cluster.Members);

        // A firewall gives the same signs as this end, so neither a page nor a negotiation may move the session.
        var session = ("Cookie", $".AspNetCore.Session=1; .AspNetCore.Session.swim-instance={homeToken}");
        entry.Services.GetRequiredService<IOptions<Yarp.OwnerForwardingOptions>>().Value.RetryTimeout =
            TimeSpan.Zero;
        using var page = await SendAsync(HttpMethod.Get, entry, "/cart", session);
        using var negotiation = await SendAsync(HttpMethod.Post, entry, Negotiation, session);
        using var socket = await SendAsync(
            HttpMethod.Get,
            entry,
            "/cart",
            session,
            ("Sec-WebSocket-Version", "13")
        );

        Assert.Equal((503, 200), ((int)page.StatusCode, (int)negotiation.StatusCode));
        Assert.Equal(HttpStatusCode.NotFound, socket.StatusCode);
        Assert.All([page, negotiation], response => Assert.False(response.Headers.Contains("Set-Cookie")));
    }

    [Fact]
    public async Task Forwarding_logs_no_token_at_any_level()
    {
        var (home, entry) = await StartPairAsync();
        var token = await NegotiateAsync(home);

        using var response = await SendAsync(HttpMethod.Get, entry, $"/hub?id={token}&access_token=secret");
        await entry.LoggedAsync(1);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.DoesNotContain(token.Split('.')[2], $"{entry.Log}");
        Assert.DoesNotContain("secret", $"{entry.Log}");
    }

    private static void AssertRefused(HttpResponseMessage response)
    {
        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);

        // Status code pages replace an answer that has no content.
        Assert.NotNull(response.Content.Headers.ContentType);
        Assert.Equal([Origin], response.Headers.GetValues("Access-Control-Allow-Origin"));
    }

    [Fact]
    public async Task The_token_of_an_instance_is_forgotten_when_it_leaves_although_its_process_still_runs()
    {
        var (first, second) = await StartPairAsync();
        var directory = second.Services.GetRequiredService<Yarp.InstanceDirectory>();
        Assert.True(directory.Knows(TokenOf(first)));

        await first.Cluster.LeaveAsync(Deadline.Token);

        await Deadline.UntilAsync(() => !directory.Knows(TokenOf(first)), () => "the token is forgotten");
    }

    private static string TokenOf(Shard shard) =>
        shard.Services.GetRequiredService<Yarp.InstanceToken>().Text;

    private async Task<(Shard First, Shard Second)> StartPairAsync(Action<ISwimBuilder>? add = null)
    {
        var first = await _shards.StartAsync(forwards: false, add);
        var second = await _shards.StartAsync(forwards: false, add);
        var directory = second.Services.GetRequiredService<Yarp.InstanceDirectory>();
        await Deadline.UntilAsync(() => directory.FindSuccessor() is not null, () => "the instances meet");
        return (first, second);
    }

    private async Task<string> NegotiateAsync(Shard entry, params (string, string)[] headers)
    {
        using var response = await SendAsync(HttpMethod.Post, entry, Negotiation, headers);
        var answer = await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Deadline.Token);
        return JsonElement.Parse(answer).GetProperty("connectionToken").GetString()!;
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method,
        Shard entry,
        string path,
        params (string Name, string Value)[] headers
    )
    {
        using var request = new HttpRequestMessage(method, entry.Url + path);
        Array.ForEach(headers, header => request.Headers.Add(header.Name, header.Value));
        return await _shards.Client.SendAsync(request, Deadline.Token).Within($"{path} is answered");
    }

    private sealed class EmptyHub : Hub;

    private sealed class CountingForwarder : IHttpForwarder
    {
        private readonly IHttpForwarder _inner = new ServiceCollection()
            .AddLogging()
            .AddHttpForwarder()
            .BuildServiceProvider()
            .GetRequiredService<IHttpForwarder>();

        public int Calls { get; private set; }

        public ValueTask<ForwarderError> SendAsync(
            HttpContext context,
            string destinationPrefix,
            HttpMessageInvoker httpClient,
            ForwarderRequestConfig requestConfig,
            HttpTransformer transformer
        ) =>
            SendAsync(
                context,
                destinationPrefix,
                httpClient,
                requestConfig,
                transformer,
                CancellationToken.None
            );

        public ValueTask<ForwarderError> SendAsync(
            HttpContext context,
            string destinationPrefix,
            HttpMessageInvoker httpClient,
            ForwarderRequestConfig requestConfig,
            HttpTransformer transformer,
            CancellationToken cancellationToken
        )
        {
            Calls++;
            return _inner.SendAsync(
                context,
                destinationPrefix,
                httpClient,
                requestConfig,
                transformer,
                cancellationToken
            );
        }
    }
}
