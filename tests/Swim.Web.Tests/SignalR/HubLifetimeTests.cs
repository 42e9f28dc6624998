using System.Net;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.Hosting;

namespace Swim.Web.Tests.SignalR;

/// <summary>Instances that start and stop lose no message.</summary>
public sealed class HubLifetimeTests : HubFarm
{
    [Theory]
    [InlineData("is stopped")]
    [InlineData("adds the backplane before the member")]
    [InlineData("stops its services concurrently")]
    [InlineData("is only disposed")]
    [Trait("Tier", "Slow")]
    public async Task A_tool_that_sends_while_it_starts_and_stops_at_once_reaches_the_clients(string how)
    {
        var first = await StartAsync();
        var client = await ConnectAsync(first);
        await using var tool = new HubServer(signalR =>
        {
            if (how == "adds the backplane before the member")
            {
                signalR.AddSwim();
            }

            OnSwim(SeedOf(first))(signalR);
            signalR.Services.AddHostedService<EarlySender>();
            signalR.Services.Configure<HostOptions>(host =>
                host.ServicesStopConcurrently = how == "stops its services concurrently"
            );
        });

        await tool.StartAsync();
        await tool.EndAsync(stops: how != "is only disposed");

        await client.ExpectAsync("early 0", "early 1");
    }

    [Fact]
    public async Task Newcomers_that_start_together_reach_each_others_first_clients()
    {
        var first = await StartAsync();
        var newcomers = await Task.WhenAll(
            Enumerable.Range(0, 3).Select(_ => Task.Run(StartWithClientAsync))
        );

        foreach (var server in newcomers.Select(one => one.Server).Append(first))
        {
            await server.Clients.All.SendAsync("Text", server.Url, Deadline.Token);
            await Task.WhenAll(newcomers.Select(one => one.Client.ExpectAsync(server.Url)));
        }

        async Task<(HubServer Server, HubClient Client)> StartWithClientAsync()
        {
            var server = await StartAsync(first);
            return (server, await ConnectAsync(server));
        }
    }

    [Fact]
    public async Task A_newcomers_first_connection_waits_until_the_others_know_the_newcomer()
    {
        var first = await StartAsync();
        var tap = Own(new ReaderTap(first));
        await tap.PauseAsync();
        var newcomer = await StartAsync(first);

        var sending = newcomer.Clients.All.SendAsync("Unheard", Deadline.Token);
        var connecting = ConnectAsync(newcomer);

        Assert.False(sending.IsCompleted);
        await Deadline.UntilAsync(
            () => newcomer.Backplane.Driver.Shared.Peers.All.Length == 1,
            () => "the newcomer introduces itself"
        );
        await tap.ResumeAsync();
        var client = await connecting;
        await first.Clients.Client(client.Id).SendAsync("Text", "hello", Deadline.Token);
        await client.ExpectAsync("hello");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_client_does_not_report_that_it_is_connected_before_the_instance_is_ready()
    {
        var first = await StartAsync();
        var tap = Own(new ReaderTap(first));
        await ConnectAsync(first);
        await tap.PauseAsync();
        var newcomer = await StartAsync(first);
        var connection = Own(
            new HubConnectionBuilder().WithUrl($"{newcomer.Url}/chat", HttpTransportType.WebSockets).Build()
        );

        await connection.StartAsync(Deadline.Token);

        var isReady = newcomer.Backplane.WaitUntilReadyAsync().IsCompleted;
        await tap.ResumeAsync();
        Assert.True(isReady);
    }

    [Fact]
    public async Task A_stopping_instance_refuses_new_connections()
    {
        var server = await StartAsync();
        await ConnectAsync(server);

        server.App.Lifetime.StopApplication();

        var direct = await Assert.ThrowsAnyAsync<Exception>(() => ConnectAsync(server));
        var negotiated = await Assert.ThrowsAsync<HttpRequestException>(() =>
            HubClient.ConnectAsync(server.Url, transport: HttpTransportType.LongPolling)
        );
        Assert.Contains("'503'", direct.Message, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, negotiated.StatusCode);
    }

    [Fact]
    public async Task Replacing_the_other_instances_one_by_one_loses_nothing_and_warns_of_nothing()
    {
        var staying = await StartAsync();
        var client = await ConnectAsync(staying);
        await client.JoinAsync("red");
        var old = await StartAsync(staying);

        for (var round = 0; round < 3; round++)
        {
            var next = await StartAsync(old);
            await next.Clients.Group("red").SendAsync("Text", "first", Deadline.Token);
            await client.ExpectAsync("first");
            await old.Clients.Group("red").SendAsync("Text", "last", Deadline.Token);
            await old.DisposeAsync();
            await client.ExpectAsync("last");
            old = next;
        }

        await staying.WaitForTablesAsync(1);
        Assert.Empty(staying.Warnings);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task An_instance_whose_seed_is_silent_serves_its_own_clients_and_reports_what_it_could_not_send()
    {
        await using var silent = new Relay();
        var server = Own(new HubServer(OnSwim($"{silent.EndPoint}")));
        await server.Clients.All.SendAsync("Text", "before the start", Deadline.Token);
        await server.StartAsync();
        var client = await ConnectAsync(server);

        await server.Clients.Client(client.Id).SendAsync("Text", "hello", Deadline.Token);
        var waiting = server.Clients.All.SendAsync("Text", "to all", Deadline.Token);

        await client.ExpectAsync("hello");
        await server.App.StopAsync(Deadline.Token);
        await Assert.ThrowsAsync<SwimException>(() => waiting);
        await Deadline.UntilAsync(() => server.Count("losses/not_joined") == 1, () => "the loss is counted");
    }

    private sealed class EarlySender(IHubContext<ChatHub> hub) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken)
        {
            await hub.Clients.All.SendAsync("Text", "early 0", cancellationToken);
            await hub.Clients.All.SendAsync("Text", "early 1", cancellationToken);
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
