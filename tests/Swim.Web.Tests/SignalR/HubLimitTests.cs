using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Swim.Web.SignalR;

namespace Swim.Web.Tests.SignalR;

/// <summary>The backplane gives back what it holds for a client or a peer, and acts alike on both sides of its thresholds.</summary>
[Trait("Tier", "Slow")]
public sealed class HubLimitTests : HubFarm
{
    [Fact]
    public async Task A_client_that_has_caught_up_may_fall_behind_by_the_whole_limit_again()
    {
        var server = await StartAsync(configure: options => options.MaxClientBacklogBytes = 100_000);
        var client = new HeldConnection();
        await client.ConnectAsync(server).Within("the client connects");
        var text = new string('x', 30_000);

        for (var round = 0; round < 4; round++)
        {
            await SendAsync(3);
            Assert.False(client.IsAborted);
            await client.ReadAsync(3);
        }

        await SendAsync(5);
        Assert.True(client.IsAborted);

        Task SendAsync(int count) =>
            Task.WhenAll(Enumerable.Range(0, count).Select(_ => server.Clients.All.SendAsync("Text", text)))
                .Within("the sends");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    [InlineData(9)]
    public async Task Any_number_of_connections_can_be_excluded(int count)
    {
        var server = await StartAsync();
        var included = new HeldConnection();
        var excluded = Enumerable.Range(0, count).Select(_ => new HeldConnection()).ToList();
        var connecting = excluded.Append(included).Select(client => client.ConnectAsync(server));
        await Task.WhenAll(connecting).Within("the clients connect");

        var ids = excluded.ConvertAll(client => client.ConnectionId);
        await server.Clients.AllExcept(ids).SendAsync("Text", "hello", Deadline.Token);

        await included.ReadAsync(1);
        Assert.DoesNotContain(excluded, client => client.HasMessage);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_question_to_a_client_is_forgotten_when_it_is_answered_or_cancelled(bool isAnswered)
    {
        var server = await StartAsync();
        var client = new HeldConnection();
        await client.ConnectAsync(server).Within("the client connects");
        using var patience = new CancellationTokenSource();
        var asking = server.Clients.Client(client.ConnectionId).InvokeAsync<string>("Ask", patience.Token);
        await client.ReadAsync(1);
        var id = client.LastInvocationId!;
        Assert.True(server.Manager.TryGetReturnType(id, out _));

        var answer = CompletionMessage.WithResult(id, "yes");
        await (
            isAnswered
                ? server.Manager.SetConnectionResultAsync(client.ConnectionId, answer)
                : patience.CancelAsync()
        );
        await Task.WhenAny(asking).Within("the question ends");

        await Deadline.UntilAsync(() => !server.Manager.TryGetReturnType(id, out _), () => "it is forgotten");
    }

    [Fact]
    public void Each_outage_of_a_peer_has_the_whole_buffer()
    {
        var buffer = new HubPeer(default).Outage;

        for (var outage = 0; outage < 2; outage++)
        {
            buffer.Begin();
            Assert.True(buffer.TryAdd(new byte[HubPeer.MaxOutageBytes], out _));
            Assert.False(buffer.TryAdd(new byte[1], out _));
            buffer.End(_ => { });
        }
    }
}
