using Microsoft.AspNetCore.SignalR;
using Swim.Web.SignalR;

namespace Swim.Web.Tests.SignalR;

/// <summary>A message goes to the instances that have a receiver, to no others, and in its sender's order.</summary>
public sealed class HubRoutingTests : HubFarm
{
    [Fact]
    public async Task A_message_goes_only_to_instances_that_have_a_receiver()
    {
        var sender = await StartAsync();
        var (busy, idle) = (await StartAsync(sender), await StartAsync(sender));
        var client = await ConnectAsync(busy, user: "ann");
        var bystander = await ConnectAsync(idle, hub: "other", user: "ann");
        await Task.WhenAll(client.JoinAsync("red"), bystander.JoinAsync("red"), sender.WaitForTablesAsync(2));
        var clients = sender.Clients;
        IClientProxy[] targets =
        [
            clients.All,
            clients.Group("red"),
            clients.Groups("blue", "red"),
            clients.User("ann"),
            clients.Client(client.Id),
        ];

        foreach (var target in targets)
        {
            await target.SendAsync("Text", "hello", Deadline.Token);
            await client.ExpectAsync("hello");
        }

        await clients.Group("blue").SendAsync("Text", "to no client", Deadline.Token);
        Assert.Equal(
            [5, 5, 0],
            [sender.Count("messages.sent"), busy.Count("messages.received"), idle.Count("messages.received")]
        );
    }

    [Fact]
    public async Task An_instance_gets_no_more_messages_when_its_last_receiver_is_gone()
    {
        var sender = await StartAsync();
        var other = await StartAsync(sender);
        var (leaving, staying) = (await ConnectAsync(other, user: "ann"), await ConnectAsync(other));
        await Task.WhenAll(leaving.JoinAsync("red"), staying.JoinAsync("blue"), sender.WaitForTablesAsync(1));

        await leaving.DisposeAsync();
        await other.Groups.RemoveFromGroupAsync(staying.Id, "blue", Deadline.Token);

        await Deadline.UntilAsync(SendsNothing, () => "the routes are withdrawn");
        await sender.Clients.All.SendAsync("Text", "still here", Deadline.Token);
        await staying.ExpectAsync("still here");

        bool SendsNothing()
        {
            var before = sender.Count("messages.sent");
            _ = sender.Clients.Groups("red", "blue").SendAsync("Unheard");
            _ = sender.Clients.User("ann").SendAsync("Unheard");
            _ = sender.Clients.Client(leaving.Id).SendAsync("Unheard");
            return sender.Count("messages.sent") == before;
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_hundred_thousand_groups_are_routed_by_an_old_instance_and_by_a_newcomer()
    {
        const int Count = 100_000;
        var old = await StartAsync();
        var owner = await StartAsync(old);
        var client = await ConnectAsync(owner);

        foreach (var some in Enumerable.Range(0, Count).Chunk(5000))
        {
            await Task.WhenAll(some.Select(i => owner.Groups.AddToGroupAsync(client.Id, $"group-{i}")));
        }

        foreach (var sender in new[] { old, await StartAsync(old) })
        {
            await sender.WaitForTablesAsync(2);
            var numbers = Enumerable.Range(0, 200).Select(i => i * 1000 + 999).ToList();
            await Task.WhenAll(
                numbers.Select(i => sender.Clients.Group($"group-{i}").SendAsync("Text", $"{i}"))
            );

            await client.ExpectAsync(numbers.Where(i => i < Count).Select(i => $"{i}"));
            Assert.Equal(100, sender.Count("messages.sent"));
        }
    }

    [Fact]
    public async Task One_senders_messages_keep_their_order_across_all_groups_users_and_connections()
    {
        var sender = await StartAsync();
        HubClient[] both =
        [
            await ConnectAsync(sender, user: "ann"),
            await ConnectAsync(await StartAsync(sender), user: "ann"),
        ];
        await Task.WhenAll(both.Select(client => client.JoinAsync("red")));
        var clients = sender.Clients;
        IClientProxy[][] rounds =
        [
            [clients.All],
            [clients.Group("red")],
            [clients.Client(both[0].Id), clients.Client(both[1].Id)],
            [clients.User("ann")],
        ];
        var numbers = Enumerable.Range(0, 1000).ToList();

        await Task.WhenAll(
            numbers.SelectMany(i => rounds[i % 4].Select(target => target.SendAsync("Text", $"{i}")))
        );

        await Task.WhenAll(both.Select(client => client.ExpectAsync(numbers.Select(i => $"{i}"))));
    }

    [Fact]
    public async Task Joining_a_group_waits_until_every_instance_knows_it_also_for_a_second_member()
    {
        var (tap, sender, owner) = await StartTappedAsync();
        HubClient[] both = [await ConnectAsync(owner), await ConnectAsync(owner)];
        await tap.PauseAsync();

        var joins = both.Append(both[0])
            .Select(client => owner.Groups.AddToGroupAsync(client.Id, "red"))
            .ToList();

        Assert.All(joins, join => Assert.False(join.IsCompleted));
        await tap.ResumeAsync();
        await joins[1].Within("the second join");
        await sender.Clients.Group("red").SendAsync("Text", "hello", Deadline.Token);
        await Task.WhenAll(both.Select(client => client.ExpectAsync("hello")));
    }

    [Theory]
    [InlineData("")]
    [InlineData("ann")]
    public async Task A_second_connection_waits_until_every_instance_knows_its_id(string user)
    {
        var (tap, sender, owner) = await StartTappedAsync();
        await new HeldConnection(user).ConnectAsync(owner).Within("the first connection");
        var second = new HeldConnection(user);

        await tap.PauseAsync();
        var connecting = second.ConnectAsync(owner);
        Assert.False(connecting.IsCompleted);
        await tap.ResumeAsync();
        await connecting.Within("the second connection");

        await sender.Clients.Client(second.ConnectionId).SendAsync("Text", "hello", Deadline.Token);
        await second.ReadAsync(1);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task An_instance_that_was_too_slow_to_confirm_a_group_still_reaches_it()
    {
        var (tap, sender, owner) = await StartTappedAsync();
        var client = await ConnectAsync(owner);
        await tap.PauseAsync();

        await owner
            .Groups.AddToGroupAsync(client.Id, "red", Deadline.Token)
            .Within("the join ends without the confirmation");
        await sender.Clients.Group("red").SendAsync("Text", "hello", Deadline.Token);

        await client.ExpectAsync("hello");
        await tap.ResumeAsync();
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_lost_change_of_routes_is_reported_and_loses_no_hub_message()
    {
        var (tap, sender, owner) = await StartTappedAsync();
        var client = await ConnectAsync(owner);
        var self = sender.Cluster.Identity;
        await tap.PauseAsync();

        var joining = client.JoinAsync("red");
        await tap.ResumeAsync(message =>
            message.Sender != self && HubFrameCodec.Read(message.Payload) is RouteChange
        );
        await joining;
        await sender.Clients.Group("red").SendAsync("Text", "hello", Deadline.Token);

        await client.ExpectAsync("hello");
        Assert.Equal(1, sender.Count("losses/gap"));
        Assert.Equal(202, Assert.Single(sender.Warnings).Id.Id);
        await sender.WaitForTablesAsync(1);
    }

    [Theory]
    [InlineData("shop", "blog")]
    [InlineData(
        "A.Name.That.Is.Longer.Than.The.Eighty.Characters.Of.A.Message's.Name.Ünd.Ends.With.One",
        "A.Name.That.Is.Longer.Than.The.Eighty.Characters.Of.A.Message's.Name.Ünd.Ends.With.Two"
    )]
    [Trait("Tier", "Slow")]
    public async Task Two_applications_in_one_cluster_stay_apart_unless_they_share_a_name(
        string one,
        string other
    )
    {
        var first = await StartAsync(application: one);
        var stranger = await StartAsync(first, application: other);
        var worker = await StartAsync(first, options => options.Name = one, application: "worker");
        var (client, strangersClient) = (await ConnectAsync(first), await ConnectAsync(stranger));

        await stranger.Clients.All.SendAsync("Text", "from the stranger", Deadline.Token);
        await strangersClient.ExpectAsync("from the stranger");
        await worker.Clients.All.SendAsync("Text", "from the worker", Deadline.Token);

        await client.ExpectAsync("from the worker");
        Assert.Equal([0, 0], [stranger.Count("messages.sent"), stranger.Count("messages.received")]);
    }

    private async Task<(ReaderTap Tap, HubServer Tapped, HubServer Other)> StartTappedAsync()
    {
        var tapped = await StartAsync();
        var other = await StartAsync(tapped);
        await tapped.WaitForTablesAsync(1);
        return (Own(new ReaderTap(tapped)), tapped, other);
    }
}
