using Microsoft.AspNetCore.SignalR;

namespace Swim.Web.Tests.SignalR;

/// <summary>The backlogs of all clients of an instance share one budget. The first message to a client is in its transport, and in no backlog.</summary>
public sealed class BacklogBudgetTests : HubFarm
{
    private const int Budget = 1_000_000;

    private static readonly string Tenth = new('x', Budget / 10);

    [Fact]
    public async Task A_sender_waits_for_slow_clients_once_half_of_the_budget_is_used()
    {
        var server = await StartAsync(configure: options => options.MaxTotalBacklogBytes = Budget);
        var first = await HoldAsync(server, "first");
        var second = await HoldAsync(server, "second");
        var healthy = await HoldAsync(server, "healthy");
        Assert.All(Send(server, "first", 4), send => Assert.True(send.IsCompleted));

        var sends = Send(server, "second", 4);
        Assert.Equal([true, true, false, false], sends.Select(send => send.IsCompleted));
        Assert.True(Send(server, "healthy", 1)[0].IsCompleted);

        // A sender continues when its own message is written, and all continue when there is room.
        await second.ReadAsync(2);
        await sends[2].Within("the send that was written");
        await first.ReadAsync(4);
        await sends[3].Within("the send that has room");
        await second.ReadAsync(2);
        Assert.Equal(0, server.Backplane.Backlogs.Bytes);
        Assert.DoesNotContain([first, second, healthy], client => client.IsAborted);
    }

    [Fact]
    public async Task A_message_for_many_clients_counts_once()
    {
        var server = await StartAsync(configure: options => options.MaxTotalBacklogBytes = Budget);
        var clients = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => HoldAsync(server, "all")));

        Assert.All(Send(server, "all", 5), send => Assert.True(send.IsCompleted));

        Assert.DoesNotContain(clients, client => client.IsAborted);
        await Task.WhenAll(clients.Select(server.Manager.OnDisconnectedAsync)).Within("the clients leave");
        Assert.Equal(0, server.Backplane.Backlogs.Bytes);
    }

    [Fact]
    public async Task Messages_of_another_instance_disconnect_the_client_that_is_furthest_behind()
    {
        var sender = await StartAsync();
        var server = await StartAsync(sender, configure: options => options.MaxTotalBacklogBytes = Budget);
        var furthest = await HoldAsync(server, "furthest");
        var other = await HoldAsync(server, "other");

        await Task.WhenAll([.. Send(sender, "furthest", 8), .. Send(sender, "other", 5)]).Within("the sends");

        await Deadline.UntilAsync(
            () => server.Count("losses/slow_client") == 7,
            () => "a backlog is dropped"
        );
        Assert.True(furthest.IsAborted);
        await other.ReadAsync(5);
        await Deadline.UntilAsync(
            () => server.Warnings.Any(entry => entry.Id.Id == 220),
            () => "it is logged"
        );
    }

    private static async Task<HeldConnection> HoldAsync(HubServer server, string user)
    {
        var client = new HeldConnection(user);
        await client.ConnectAsync(server).Within("the client connects");
        return client;
    }

    private static Task[] Send(HubServer server, string user, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => server.Clients.User(user).SendAsync("Text", Tenth))];
}
