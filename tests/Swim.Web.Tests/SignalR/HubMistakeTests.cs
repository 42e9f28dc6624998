using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Swim.Web.SignalR;

namespace Swim.Web.Tests.SignalR;

/// <summary>Wrong setups and bad input give a clear error, and leave the backplane working.</summary>
public sealed class HubMistakeTests : HubFarm
{
    [Theory]
    [InlineData("", "builder.Services.AddSwim().")]
    [InlineData("blue", "builder.Services.AddSwim(\"blue\").")]
    public void A_missing_member_is_an_error_that_names_the_call(string cluster, string call)
    {
        var error = Assert.Throws<InvalidOperationException>(() =>
            new HubServer(signalR => signalR.AddSwim(cluster))
        );

        Assert.EndsWith(call, error.Message);
    }

    [Theory]
    [InlineData(" ", 1 << 20, "Name")]
    [InlineData(null, 1000, "MaxClientBacklogBytes")]
    public void An_option_out_of_bounds_is_an_error_that_names_it(string? name, int backlog, string option)
    {
        var error = Assert.Throws<ArgumentException>(() => new HubServer(OnSwim(null, Configure)));

        Assert.StartsWith(option, error.Message);

        void Configure(SwimSignalROptions options)
        {
            options.Name = name;
            options.MaxClientBacklogBytes = backlog;
        }
    }

    [Fact]
    public async Task A_named_cluster_carries_the_messages_whatever_the_order_of_the_calls()
    {
        var first = await StartAsync();
        var client = await ConnectAsync(first);
        var named = Own(
            new HubServer(signalR =>
            {
                signalR.AddSwim().AddSwim("blue");
                signalR.Services.AddSignalR();
                signalR.Services.AddSwim("blue").Configure(options => Isolate(options, SeedOf(first)));
            })
        );
        await named.StartAsync();

        await named.Clients.All.SendAsync("Text", "hello", Deadline.Token);

        await client.ExpectAsync("hello");
    }

    [Fact]
    public async Task A_member_with_the_packets_of_foca_logs_an_error_and_serves_its_own_clients()
    {
        var server = Own(
            new HubServer(signalR =>
            {
                OnSwim(null)(signalR);
                var foca = Foca.FocaProtocol.ForNodes(Foca.FocaFormat.Postcard);
                signalR.Services.AddSwim(options =>
                    options.ConfigureNode = node => node with { WireProtocol = foca }
                );
            })
        );
        var client = await ConnectAsync(await server.StartAsync());

        await server.Clients.All.SendAsync("Text", "hello", Deadline.Token);

        await client.ExpectAsync("hello");
        Assert.Equal(209, Assert.Single(server.Warnings).Id.Id);
    }

    [Fact]
    public async Task A_client_whose_protocol_the_sender_lacks_stays_connected_and_is_reported()
    {
        var full = await StartAsync();
        var plain = await StartAsync(full, hasMessagePack: false);
        var (json, binary) = (await ConnectAsync(full), await ConnectAsync(full, HubClient.MsgPack));

        await plain.Clients.All.SendAsync("Text", "only JSON", Deadline.Token);
        var error = await Assert.ThrowsAsync<IOException>(() =>
            plain.Clients.Client(binary.Id).InvokeAsync<string>("Ask", "?", Deadline.Token)
        );
        await full.Clients.All.SendAsync("Text", "both", Deadline.Token);

        await json.ExpectAsync("only JSON", "both");
        await binary.ExpectAsync("both");
        Assert.Contains("'messagepack'", error.Message);
        Assert.Equal(205, Assert.Single(full.Warnings).Id.Id);
        Assert.Equal(1, full.Count("losses/protocol"));
    }

    [Theory]
    [InlineData(HubClient.Json, HubClient.MsgPack)]
    [InlineData(HubClient.MsgPack, HubClient.Json)]
    [Trait("Tier", "Slow")]
    public async Task A_protocol_that_cannot_write_a_message_does_not_keep_it_from_the_other_clients(
        string able,
        string unable
    )
    {
        var sender = await StartAsync();
        var other = await StartAsync(sender);
        HubClient[] receivers = [await ConnectAsync(sender, able), await ConnectAsync(other, able)];
        var bystander = await ConnectAsync(other, unable);
        await ConnectAsync(sender, unable);
        object value = able == HubClient.Json ? new Reading(21.5) : double.NaN;
        var received = receivers.Select(Receive).ToList();
        receivers[1].Connection.On("Echo", (object _) => "echo");

        await sender
            .Clients.Clients([receivers[0].Id, receivers[1].Id])
            .SendAsync("Value", value, Deadline.Token);

        await Task.WhenAll(received).Within("the value at both receivers");
        Assert.Equal("echo", await EchoAsync(receivers[1]));
        Assert.Empty(other.Warnings);
        var error = await Assert.ThrowsAnyAsync<Exception>(() => EchoAsync(bystander));
        Assert.IsNotType<IOException>(error);

        await sender.Clients.Client(bystander.Id).SendAsync("Value", value, Deadline.Token);
        await sender.Clients.Client(bystander.Id).SendAsync("Text", "next", Deadline.Token);

        await bystander.ExpectAsync("next");
        Assert.Equal(205, Assert.Single(other.Warnings).Id.Id);

        Task<string> EchoAsync(HubClient client) =>
            sender.Clients.Client(client.Id).InvokeAsync<string>("Echo", value, Deadline.Token);

        static Task Receive(HubClient client)
        {
            var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            client.Connection.On<object>("Value", _ => arrived.SetResult());
            return arrived.Task;
        }
    }

    [Fact]
    public async Task A_send_throws_if_only_the_protocol_of_a_bystander_can_write_the_message()
    {
        var sender = await StartAsync();
        var receiver = await ConnectAsync(sender, HubClient.Json);
        await ConnectAsync(sender, HubClient.MsgPack);

        await Assert.ThrowsAsync<ArgumentException>(() => SendAsync(receiver.Id));
        await SendAsync("nobody");

        Task SendAsync(string id) =>
            sender.Clients.Clients([id]).SendAsync("Value", double.NaN, Deadline.Token);
    }

    [Fact]
    public async Task A_message_that_is_too_long_or_cannot_be_serialized_fails_and_reaches_no_client()
    {
        var sender = await StartAsync();
        HubClient[] both = [await ConnectAsync(sender), await ConnectAsync(await StartAsync(sender))];
        var tooLong = new string('x', MessagingOptions.MaxPayloadBytes);
        both[1].Connection.On("Long", () => tooLong);

        await Assert.ThrowsAsync<ArgumentException>(() =>
            sender.Clients.All.SendAsync("Text", tooLong, Deadline.Token)
        );
        await Assert.ThrowsAsync<NotSupportedException>(() =>
            sender.Clients.All.SendAsync("Text", typeof(int), Deadline.Token)
        );
        var error = await Assert.ThrowsAsync<IOException>(() =>
            sender.Clients.Client(both[1].Id).InvokeAsync<string>("Long", Deadline.Token)
        );

        Assert.Contains("exceeds", error.Message);
        await sender.Clients.All.SendAsync("Text", "next", Deadline.Token);
        await Task.WhenAll(both.Select(client => client.ExpectAsync("next")));
    }

    [Fact]
    public async Task A_cancelled_token_does_not_keep_a_message_from_its_clients()
    {
        var sender = await StartAsync();
        var client = await ConnectAsync(await StartAsync(sender));
        await sender.Clients.All.SendAsync("Text", "first", Deadline.Token);

        await sender.Clients.All.SendAsync("Text", "left", new CancellationToken(canceled: true));

        await client.ExpectAsync("first", "left");
    }

    [Fact]
    public async Task A_group_change_for_a_connection_that_does_not_exist_does_nothing()
    {
        var first = await StartAsync();
        var second = await StartAsync(first);

        await second.Groups.AddToGroupAsync("absent", "red", Deadline.Token).Within("the change");
    }

    [Fact]
    public async Task Frames_that_cannot_be_read_are_counted_logged_once_and_skipped()
    {
        var server = await StartAsync();
        var client = await ConnectAsync(server);
        var other = await StartAsync(server);
        var messenger = other.App.Services.GetRequiredService<ISwimMessenger>();
        byte[][] frames =
        [
            [2, 6],
            [],
            [1],
            [1, 200],
            [1, 6, 255, 255, 255, 127],
            HubFrameCodec.Write(new GroupChange("", "", "", true)),
        ];

        foreach (var frame in frames)
        {
            await messenger.SendAsync(server.Cluster.Identity, "signalr.chat", frame, Deadline.Token);
        }

        var error = await Assert.ThrowsAsync<SwimMessageException>(() =>
            messenger.CallAsync(server.Cluster.Identity, "signalr.chat", frames[0], null, Deadline.Token)
        );
        await other.Clients.All.SendAsync("Text", "hello", Deadline.Token);

        await client.ExpectAsync("hello");
        Assert.Contains("reads version 1", error.Message);
        Assert.Equal(frames.Length + 1, server.Count("losses/unreadable"));
        Assert.Contains("It has version 2", Assert.Single(server.Warnings).Message);
    }

    /// <summary>MessagePack cannot write a type that is not public.</summary>
    private sealed record Reading(double Degrees);
}
