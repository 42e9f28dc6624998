using Microsoft.AspNetCore.SignalR.Client;
using Swim.Web.Tests.SignalR;

namespace Swim.Web.Tests.Presence;

/// <summary>Presence in real hosts, with Microsoft's SignalR client.</summary>
public sealed class PresenceHubTests : HubFarm
{
    [Fact]
    public async Task R28_1_A_client_of_a_hub_is_online_and_in_its_groups_at_another_instance_until_it_disconnects()
    {
        var (first, second) = await StartTwoAsync();
        var changes = Own(
            second.Presence.WatchAsync("room", Deadline.Token).GetAsyncEnumerator(Deadline.Token)
        );
        Assert.Equal(new(SwimPresenceChangeKind.Reset, "room", "", null), await NextAsync(changes));

        var anonymous = await ConnectAsync(first, "");
        var ann = await ConnectAsync(first, "ann");
        await anonymous.JoinAsync("room");
        await ann.JoinAsync("room");
        Assert.Equal(new(SwimPresenceChangeKind.Joined, "room", "ann", "seated"), await NextAsync(changes));
        Assert.True(await second.Presence.IsOnlineAsync("ann", Deadline.Token));
        Assert.Equal(1, await second.Presence.CountAsync(null, Deadline.Token));

        await ann.DisposeAsync();
        Assert.Equal(new(SwimPresenceChangeKind.Left, "room", "ann", "seated"), await NextAsync(changes));
        await second.ShowsAsync("ann", null);
        await second.StopAsync(Deadline.Token);
        Assert.False(await changes.MoveNextAsync());
    }

    [Fact]
    public async Task R28_1_A_connection_that_its_hub_refuses_does_not_stay_online()
    {
        var site = await Own(new PresenceSite()).StartedAsync();
        var changes = Own(site.Presence.WatchAllAsync(Deadline.Token).GetAsyncEnumerator(Deadline.Token));
        await NextAsync(changes);

        await Assert.ThrowsAnyAsync<Exception>(() => ConnectAsync(site, "banned"));

        Assert.Equal(SwimPresenceChangeKind.Joined, (await NextAsync(changes)).Kind);
        Assert.Equal(SwimPresenceChangeKind.Left, (await NextAsync(changes)).Kind);
    }

    [Fact]
    public async Task R28_7_A_stopping_instance_refuses_a_client_that_reconnects()
    {
        var site = await Own(new PresenceSite()).StartedAsync();
        await ConnectAsync(site, "ann");

        site.App.Lifetime.StopApplication();

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => ConnectAsync(site, "ann"));
        Assert.Contains("503", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task R28_4_A_client_that_moves_to_a_new_instance_causes_no_change()
    {
        var (old, staying) = await StartTwoAsync(PresenceSite.LongDelay);
        await ConnectAsync(old, "ann");
        await staying.ShowsAsync("ann", 1);
        var changes = Own(
            staying.Presence.WatchAsync(null, Deadline.Token).GetAsyncEnumerator(Deadline.Token)
        );
        await NextAsync(changes);

        await old.StopAsync(Deadline.Token);
        await staying.ShowsAsync("ann", 0);
        var fresh = await Own(
                new PresenceSite(staying, options => options.LeaveDelay = PresenceSite.LongDelay)
            )
            .StartedAsync();
        await ConnectAsync(fresh, "ann");
        await staying.ShowsAsync("ann", 1);

        await ConnectAsync(fresh, "bob");
        Assert.Equal(new(SwimPresenceChangeKind.Joined, null, "bob", null), await NextAsync(changes));
    }

    [Fact]
    public async Task R28_8_A_connection_beyond_a_limit_works_and_is_reported()
    {
        var site = await Own(new PresenceSite(null, options => options.MaxEntries = 1)).StartedAsync();
        await ConnectAsync(site, new string('x', 257));
        await ConnectAsync(site, "ann");
        var bob = await ConnectAsync(site, "bob");
        await bob.JoinAsync("room");

        Assert.Equal([new("ann", 1, null)], await site.Presence.ListAsync(cancellationToken: Deadline.Token));
        Assert.Equal(2, site.Meters.Sum("swim.presence.untracked"));
        await Deadline.UntilAsync(
            () =>
                site
                    .Log.ToString()!
                    .Contains(
                        "missing from presence. userId must be 1 to 256 bytes",
                        StringComparison.Ordinal
                    ),
            () => $"the limit is logged: {site.Log}"
        );
    }

    [Fact]
    public async Task R28_9_Disconnecting_a_user_closes_the_clients_at_all_instances_for_good()
    {
        var (first, second) = await StartTwoAsync();
        HubClient[] anns = [await ConnectAsync(first, "ann"), await ConnectAsync(second, "ann")];
        var bob = await ConnectAsync(second, "bob");
        await first.ShowsAsync("ann", 2);

        Assert.Equal(2, await first.Presence.DisconnectAsync("ann", Deadline.Token));

        await Deadline.UntilAsync(
            () => anns.All(client => client.Connection.State == HubConnectionState.Disconnected),
            () => "both clients are closed"
        );
        await first.ShowsAsync("ann", null);
        await bob.JoinAsync("room");
    }

    private static async Task<SwimPresenceChange> NextAsync(IAsyncEnumerator<SwimPresenceChange> changes)
    {
        Assert.True(await changes.MoveNextAsync());
        return changes.Current;
    }

    private async Task<HubClient> ConnectAsync(PresenceSite site, string user) =>
        Own(await HubClient.ConnectAsync(site.Url, user: user));

    private async Task<(PresenceSite, PresenceSite)> StartTwoAsync(TimeSpan leaveDelay = default)
    {
        var first = await Own(new PresenceSite(null, options => options.LeaveDelay = leaveDelay))
            .StartedAsync();
        return (
            first,
            await Own(new PresenceSite(first, options => options.LeaveDelay = leaveDelay)).StartedAsync()
        );
    }
}
