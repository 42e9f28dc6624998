using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using static Swim.Web.Tests.SignalR.HubClient;

namespace Swim.Web.Tests.SignalR;

public sealed class SwimBackplaneTests(ThreeServersOnSwim servers)
    : BackplaneContract(servers),
        IClassFixture<ThreeServersOnSwim>;

[Trait("Tier", "Long")]
public sealed class RedisBackplaneTests : BackplaneContract, IClassFixture<ThreeServersOnRedis>
{
    public RedisBackplaneTests(ThreeServersOnRedis servers)
        : base(servers) => Needs.Redis();
}

/// <summary>
/// What an application can expect of any SignalR backplane. The tests use only SignalR's own API, and run against Swim's backplane and
/// against Microsoft's for Redis.
/// </summary>
public abstract class BackplaneContract(ThreeServers servers) : HubFarm
{
    public static TheoryData<string> Protocols => [Json, MsgPack];

    private HubServer A => servers.Servers[0];

    private HubServer B => servers.Servers[1];

    private HubServer C => servers.Servers[2];

    [Fact]
    public async Task All_reaches_each_client_once_except_the_excluded()
    {
        var all = await ConnectSixAsync();

        await ExpectOnlyAsync(A.Clients.All, all, all);
        await ExpectOnlyAsync(
            B.Clients.AllExcept(all[0].Id, all[2].Id, all[5].Id),
            all,
            all[1],
            all[3],
            all[4]
        );
        string[] many = [.. Enumerable.Range(0, 20).Select(i => $"unknown-{i}"), all[1].Id, all[4].Id];
        await ExpectOnlyAsync(A.Clients.AllExcept(many), all, all[0], all[2], all[3], all[5]);
    }

    [Fact]
    public async Task Groups_reach_their_members_except_the_excluded()
    {
        var all = await ConnectSixAsync();
        await Task.WhenAll(all[0].JoinAsync("red"), all[2].JoinAsync("red"), all[3].JoinAsync("red"));
        await Task.WhenAll(all[1].JoinAsync("blue"), all[5].JoinAsync("blue"));

        await ExpectOnlyAsync(C.Clients.Group("red"), all, all[0], all[2], all[3]);
        await ExpectOnlyAsync(A.Clients.GroupExcept("red", all[0].Id, all[3].Id), all, all[2]);
        await ExpectOnlyAsync(
            B.Clients.Groups("red", "blue", "empty", ""),
            all,
            all[0],
            all[1],
            all[2],
            all[3],
            all[5]
        );
        await ExpectOnlyAsync(B.Clients.Group("Red"), all);

        await all[2].Connection.InvokeAsync(nameof(ChatHub.TellOthers), "red", "from a hub", Deadline.Token);
        await Task.WhenAll(all[0].ExpectAsync("from a hub"), all[3].ExpectAsync("from a hub"));
        await ExpectOnlyAsync(B.Clients.Group("red"), all, all[0], all[2], all[3]);
    }

    [Fact]
    public async Task Users_reach_all_their_connections()
    {
        var all = await ConnectSixAsync();

        await ExpectOnlyAsync(C.Clients.User("ann"), all, all[0], all[2], all[3]);
        await ExpectOnlyAsync(A.Clients.Users("bob", "cy", "absent"), all, all[1], all[4]);
        await ExpectOnlyAsync(A.Clients.Group("ann"), all);

        await all[2].DisposeAsync();
        await ExpectOnlyAsync(C.Clients.User("ann"), [all[0], all[1], all[3]], all[0], all[3]);
    }

    [Fact]
    public async Task Connections_are_reached_by_their_ids()
    {
        var all = await ConnectSixAsync();

        await ExpectOnlyAsync(A.Clients.Client(all[1].Id), all, all[1]);
        await ExpectOnlyAsync(A.Clients.Client(all[3].Id), all, all[3]);
        await ExpectOnlyAsync(A.Clients.Client("absent"), all);
        await ExpectOnlyAsync(
            B.Clients.Clients(all[0].Id, all[2].Id, all[5].Id, "absent"),
            all,
            all[0],
            all[2],
            all[5]
        );
    }

    [Fact]
    public async Task A_group_change_for_a_connection_elsewhere_holds_at_every_instance_when_it_returns()
    {
        var client = await ConnectAsync(B);

        for (var i = 0; i < 30; i++)
        {
            var (changer, sender) = (servers.Servers[i % 3], servers.Servers[i / 3 % 3]);
            await changer.Groups.AddToGroupAsync(client.Id, $"room-{i}", Deadline.Token);
            await sender.Clients.Group($"room-{i}").SendAsync("Text", $"in {i}", Deadline.Token);
            await client.ExpectAsync($"in {i}");
            await changer.Groups.RemoveFromGroupAsync(client.Id, $"room-{i}", Deadline.Token);
            await sender.Clients.Group($"room-{i}").SendAsync("Text", $"out {i}", Deadline.Token);
        }

        await ExpectOnlyAsync(A.Clients.Group("room-0"), [client]);
    }

    [Fact]
    public async Task Joining_twice_counts_once_and_leaving_keeps_the_other_members()
    {
        HubClient[] both = [await ConnectAsync(B), await ConnectAsync(B)];
        await Task.WhenAll(both[0].JoinAsync("twice"), both[1].JoinAsync("twice"));
        await A.Groups.AddToGroupAsync(both[0].Id, "twice", Deadline.Token);
        await ExpectOnlyAsync(C.Clients.Group("twice"), both, both);

        await A.Groups.RemoveFromGroupAsync(both[0].Id, "twice", Deadline.Token);
        await A.Groups.RemoveFromGroupAsync(both[0].Id, "twice", Deadline.Token);
        await ExpectOnlyAsync(C.Clients.Group("twice"), both, both[1]);
    }

    [Fact]
    public async Task Two_hubs_stay_apart()
    {
        var chat = await ConnectAsync(B, user: "dee");
        var other = await ConnectAsync(B, user: "dee", hub: "other");
        await Task.WhenAll(chat.JoinAsync("same"), other.JoinAsync("same"));

        await ExpectOnlyAsync(A.Clients.Group("same"), [chat], chat);
        await ExpectOnlyAsync(A.Clients.User("dee"), [chat], chat);
        await ExpectOnlyAsync(A.Clients.Client(other.Id), [chat]);

        var otherHub = A.App.Services.GetRequiredService<IHubContext<OtherHub>>();
        await otherHub.Clients.All.SendAsync("Text", "for the other hub", Deadline.Token);
        await other.ExpectAsync("for the other hub");
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task Messages_to_a_group_keep_their_order(string protocol)
    {
        var client = await ConnectAsync(C, protocol);
        await client.JoinAsync("ordered");
        var texts = Enumerable
            .Range(0, 300)
            .Select(i => $"{i} ü 😀")
            .Append(new string('x', 200_000))
            .ToList();

        foreach (var text in texts)
        {
            await A.Clients.Group("ordered").SendAsync("Text", text, Deadline.Token);
        }

        await client.ExpectAsync(texts);
    }

    [Theory]
    [InlineData(HttpTransportType.LongPolling, false)]
    [InlineData(HttpTransportType.ServerSentEvents, false)]
    [InlineData(HttpTransportType.WebSockets, true)]
    public async Task Clients_that_negotiate_are_reached(HttpTransportType transport, bool isStateful)
    {
        var client = Own(await HubClient.ConnectAsync(B.Url, transport: transport, isStateful: isStateful));

        await ExpectOnlyAsync(A.Clients.Client(client.Id), [client], client);
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task A_client_result_comes_back_to_the_instance_that_asked(string protocol)
    {
        var client = await ConnectAsync(B, protocol);
        client.Connection.On<Order, Order>("Double", order => order with { Count = 2 * order.Count });
        client.Connection.On<string, string?>("Ask", question =>
            question == "null" ? null : $"re: {question}"
        );

        var orders = await Task.WhenAll(
            servers.Servers.Select(
                (server, i) =>
                    server
                        .Clients.Client(client.Id)
                        .InvokeAsync<Order>("Double", new Order("tea", i, [1, 2]), Deadline.Token)
            )
        );

        Assert.Equal([0, 2, 4], orders.Select(order => order.Count));
        Assert.All(orders, order => Assert.Equal([1, 2], order.Picture));
        Assert.Null(await AskAsync<string?>(A, client.Id, "null"));
        var asker = await ConnectAsync(C);
        Assert.Equal(
            "re: hub",
            await asker.Connection.InvokeAsync<string>(
                nameof(ChatHub.AskClient),
                client.Id,
                "hub",
                Deadline.Token
            )
        );
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task A_client_error_or_a_result_of_the_wrong_type_is_a_hub_exception(string protocol)
    {
        var client = await ConnectAsync(B, protocol);
        client.Connection.On<string, string>("Ask", question =>
            question == "fail" ? throw new InvalidOperationException("No tea.") : question
        );

        foreach (var server in new[] { A, B })
        {
            var error = await Assert.ThrowsAsync<HubException>(() =>
                AskAsync<string>(server, client.Id, "fail")
            );
            Assert.Equal("No tea.", error.Message);
            await Assert.ThrowsAsync<HubException>(() => AskAsync<int>(server, client.Id, "no number"));
            Assert.Equal("still here", await AskAsync<string>(server, client.Id, "still here"));
        }
    }

    [Fact]
    public async Task Asking_a_connection_that_does_not_exist_fails()
    {
        var error = await Assert.ThrowsAsync<IOException>(() => AskAsync<string>(A, "absent", "?"));

        Assert.Equal("Connection 'absent' does not exist.", error.Message);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Asking_ends_when_the_client_disconnects(int asker)
    {
        var client = await ConnectAsync(B);
        var asked = client.NeverAnswer();
        var asking = AskAsync<string>(servers.Servers[asker], client.Id, "?");
        await asked.Within("the client is asked");

        await client.DisposeAsync();

        // Microsoft's backplane throws an IOException for a client of its own instance, and a HubException for one elsewhere.
        var error = await Assert.ThrowsAnyAsync<Exception>(() => asking.Within("asking ends"));
        Assert.True(error is IOException or HubException, $"{error}");
        Assert.Contains("disconnected", error.Message);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Asking_ends_when_the_caller_cancels(int asker)
    {
        var client = await ConnectAsync(B);
        var asked = client.NeverAnswer();
        using var cancel = new CancellationTokenSource();
        var asking = servers
            .Servers[asker]
            .Clients.Client(client.Id)
            .InvokeAsync<string>("Ask", "?", cancel.Token);
        await asked.Within("the client is asked");

        await cancel.CancelAsync();

        var error = await Assert.ThrowsAsync<HubException>(() => asking.Within("asking ends"));
        Assert.Equal("Invocation canceled by the server.", error.Message);
    }

    /// <summary>
    /// Drains the fences, which are the texts that end each check. The tests share their servers, so a fence that is still on its way to an instance
    /// without a client could reach a client of the next test.
    /// </summary>
    public override async ValueTask DisposeAsync()
    {
        var clients = await Task.WhenAll(servers.Servers.Select(server => ConnectAsync(server)));

        foreach (var server in servers.Servers)
        {
            await server.Clients.All.SendAsync("Text", "end", Deadline.Token);

            foreach (var client in clients)
            {
                while (await client.NextAsync() is var text and not "end")
                {
                    Assert.Equal("fence", text);
                }
            }
        }

        await base.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    private static Task<T> AskAsync<T>(HubServer server, string connectionId, string question) =>
        server.Clients.Client(connectionId).InvokeAsync<T>("Ask", question, Deadline.Token);

    /// <summary>Two clients at each instance, one with each protocol.</summary>
    private Task<HubClient[]> ConnectSixAsync() =>
        Task.WhenAll(
            ConnectAsync(A, Json, "ann"),
            ConnectAsync(A, MsgPack, "bob"),
            ConnectAsync(B, Json, "ann"),
            ConnectAsync(B, MsgPack, "ann"),
            ConnectAsync(C, Json, "cy"),
            ConnectAsync(C, MsgPack)
        );

    /// <summary>Sends a text, and then a fence from each instance. A client that gets the text wrongly or twice sees it before the last fence.</summary>
    private async Task ExpectOnlyAsync(IClientProxy target, HubClient[] all, params HubClient[] receivers)
    {
        var text = $"{Guid.NewGuid()}";
        await target.SendAsync("Text", text, Deadline.Token);
        await Task.WhenAll(receivers.Select(client => client.ExpectAsync(text)));

        foreach (var server in servers.Servers)
        {
            await server.Clients.All.SendAsync("Text", "fence", Deadline.Token);
            await Task.WhenAll(all.Select(client => client.ExpectAsync("fence")));
        }
    }
}
