using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Time.Testing;

namespace Swim.Web.Tests.SignalR;

/// <summary>The backlogs of all clients of an instance share one budget. The first message to a client is in its transport, and in no backlog.</summary>
public sealed class BacklogBudgetTests : HubFarm
{
    private const int Budget = 1_000_000;

    private static readonly string Tenth = new('x', Budget / 10);

    // The default budget has room for a little less than 80 of these.
    private static readonly string Mebibyte = new('x', 1 << 20);

    private readonly FakeTimeProvider _clock = new(DateTimeOffset.UtcNow);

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

    [Fact]
    public async Task By_default_a_sender_waits_for_clients_only_while_they_keep_reading()
    {
        var server = await StartWithClockAsync();
        await HoldAsync(server, "healthy");
        var first = await HoldAsync(server, "first");
        var second = await HoldAsync(server, "second");
        Assert.All(Send(server, "first", 25, Mebibyte), send => Assert.True(send.IsCompleted));
        var last = Send(server, "second", 25, Mebibyte)[^1];

        for (var round = 1; round <= 3; round++)
        {
            _clock.Advance(TimeSpan.FromSeconds(0.9));
            await ReadOneAsync(first);
            await ReadOneAsync(second);
            Assert.False(last.IsCompleted);
        }

        await AdvanceUntilAsync(last);

        Assert.All(Send(server, "second", 5, Mebibyte), send => Assert.True(send.IsCompleted));
        Assert.DoesNotContain([first, second], client => client.IsAborted);

        // A client that reads again counts towards the budget again, so its senders wait.
        await ReadOneAsync(first);
        await ReadOneAsync(second);
        Assert.False(Send(server, "first", 1)[0].IsCompleted);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task By_default_stalled_clients_delay_no_send_and_make_room_for_one_that_reads()
    {
        var server = await StartWithClockAsync();
        var healthy = await HoldAsync(server, "healthy");
        List<HeldConnection> stalled = [];

        for (var number = 0; number < 12; number++)
        {
            stalled.Add(await HoldAsync(server, $"{number}"));
            Assert.All(Send(server, $"{number}", 11, Mebibyte), send => Assert.True(send.IsCompleted));
            Assert.InRange(server.Backplane.Backlogs.Bytes, 0, 80 << 20);
            _clock.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.All(Send(server, "healthy", 30, Mebibyte), send => Assert.True(send.IsCompleted));

        Assert.False(healthy.IsAborted);
        Assert.InRange(stalled.Count(client => client.IsAborted), 7, 8);
        await healthy.ReadAsync(30);
    }

    [Fact]
    public async Task By_default_a_sender_waits_for_slow_clients_as_long_as_that_delays_no_other()
    {
        var server = await StartWithClockAsync();
        await server.Manager.OnDisconnectedAsync(await HoldAsync(server, "gone")).Within("the client leaves");
        await HoldAsync(server, "first");
        await HoldAsync(server, "second");
        Assert.All(Send(server, "first", 25, Mebibyte), send => Assert.True(send.IsCompleted));
        Send(server, "second", 1);

        _clock.Advance(TimeSpan.FromSeconds(2));
        var last = Send(server, "second", 25, Mebibyte)[^1];

        Assert.False(last.IsCompleted);
        await AdvanceUntilAsync(HoldAsync(server, "healthy"));
        await AdvanceUntilAsync(last);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task By_default_stalled_clients_do_not_delay_the_clients_of_another_instance()
    {
        var server = await StartAsync();
        var other = await StartAsync(server);
        await HoldAsync(server, "first");
        await HoldAsync(server, "second");
        var healthy = await HoldAsync(other, "second");
        Assert.All(Send(server, "first", 25, Mebibyte), send => Assert.True(send.IsCompleted));

        var reading = healthy.ReadAsync(20);

        await Task.WhenAll([reading, .. Send(server, "second", 20, Mebibyte)]).Within("the sends");
    }

    [Fact]
    public async Task With_a_budget_that_the_application_has_set_a_sender_waits_for_stalled_clients_too()
    {
        var server = await StartWithClockAsync(options => options.MaxTotalBacklogBytes = Budget);
        await HoldAsync(server, "healthy");
        await HoldAsync(server, "stalled");
        Assert.All(Send(server, "stalled", 4), send => Assert.True(send.IsCompleted));

        _clock.Advance(TimeSpan.FromSeconds(2));

        Assert.False(Send(server, "stalled", 3)[^1].IsCompleted);
    }

    /// <summary>Reads a message, and waits until the next has left the backlog.</summary>
    private static async Task ReadOneAsync(HeldConnection client)
    {
        await client.ReadAsync(1);
        await Deadline.UntilAsync(() => client.HasMessage, () => "the next message is written");
    }

    private async Task<HubServer> StartWithClockAsync(Action<SwimSignalROptions>? configure = null)
    {
        var server = Own(new HubServer(AddBackplane));
        await server.StartAsync();
        await AdvanceUntilAsync(server.Backplane.WaitUntilReadyAsync());
        return server;

        void AddBackplane(ISignalRServerBuilder signalR)
        {
            signalR.Services.AddSingleton<TimeProvider>(_clock);
            OnSwim(seed: null, configure)(signalR);
        }
    }

    private Task AdvanceUntilAsync(Task task) =>
        Deadline.UntilAsync(
            () =>
            {
                _clock.Advance(TimeSpan.FromSeconds(0.1));
                return task.IsCompleted;
            },
            () => "the wait ends"
        );

    private static async Task<HeldConnection> HoldAsync(HubServer server, string user)
    {
        var client = new HeldConnection(user);
        await client.ConnectAsync(server).Within("the client connects");
        return client;
    }

    private static Task[] Send(HubServer server, string user, int count, string? text = null) =>
        [
            .. Enumerable
                .Range(0, count)
                .Select(_ => server.Clients.User(user).SendAsync("Text", text ?? Tenth)),
        ];
}
