namespace Swim.Host.Tests;

/// <summary>Readers of the shared state get the current values, and then each change.</summary>
public sealed class StateWatchTests : NodeTests
{
    [Fact]
    public async Task A_reader_of_a_prefix_gets_the_values_and_then_changes_removals_and_expiry()
    {
        var writer = Cluster.Start();
        await SetAsync(writer, "flag/b=1", "flag/a=1", "other=1");
        var node = Cluster.Start(writer);
        await node.WaitWhileJoiningAsync(Deadline.Token);
        await using var reader = node.WatchSharedPrefixAsync("flag/", Deadline.Token)
            .GetAsyncEnumerator(Deadline.Token);
        Assert.Equal("flag/a=1 flag/b=1", await ReadAsync(reader, 2));

        await SetAsync(writer, "other=2", "flag/a=");
        Assert.Equal("flag/a=", await ReadAsync(reader));
        await writer.RemoveStateAsync("flag/b", Deadline.Token);
        Assert.Equal("flag/b=gone", await ReadAsync(reader));
        await node.SetStateAsync("flag/c", "brief", TimeSpan.FromMilliseconds(1), Deadline.Token);
        Assert.Equal("flag/c=brief flag/c=gone", await ReadAsync(reader, 2));

        await node.DisposeAsync();
        Assert.False(await reader.MoveNextAsync());
    }

    [Fact]
    public async Task A_reader_of_a_key_in_a_service_gets_each_change_of_only_that_key()
    {
        await using var host = TestHost.Create((ISwimBuilder _) => { });
        await using var reader = host
            .Cluster.WatchSharedKeyAsync("flag", Deadline.Token)
            .GetAsyncEnumerator(Deadline.Token);
        var first = ReadAsync(reader);
        await host.StartedAsync();
        await SetAsync(host.Cluster, "flags=0", "flag=1");
        Assert.Equal("flag=1", await first);

        await SetAsync(host.Cluster, "flag=2", "flags=3", "flag=2", "flag=4");

        Assert.Equal("flag=2 flag=2 flag=4", await ReadAsync(reader, 3));
    }

    [Fact]
    public async Task A_slow_reader_gets_the_latest_value_of_each_key_that_has_changed()
    {
        var node = Cluster.Start();
        await SetAsync(node, "removed=0", "same=0");
        await using var reader = node.WatchSharedPrefixAsync("", Deadline.Token)
            .GetAsyncEnumerator(Deadline.Token);
        await ReadAsync(reader, 2);

        await node.RemoveStateAsync("removed", Deadline.Token);
        await SetAsync(node, ["once=1", .. Enumerable.Range(1, 1000).Select(count => $"busy={count}")]);

        Assert.Equal("busy=1000 once=1 removed=gone", await ReadAsync(reader, 3));
        await SetAsync(node, "last=1");
        Assert.Equal("last=1", await ReadAsync(reader));
    }

    /// <summary>The feed does not tell of the key "early" at first, so only a search of the state would find that key.</summary>
    [Fact]
    public async Task A_reader_that_falls_behind_looks_only_at_the_keys_whose_changes_it_has_lost()
    {
        var node = Cluster.Start();
        var changes = new Feed<SharedItem<NodeIdentity>>(capacity: 2);
        await SetAsync(node, "first=0");
        await using var reader = Watch(changes, () => node.Snapshot);
        await ReadAsync(reader);

        await SetAsync(node, "x=1", "y=1", "z=1", "early=1");
        Array.ForEach(["x", "y", "z"], key => changes.Publish(key, StateOf(node, key)));
        Assert.Equal("x=1 y=1 z=1", await ReadAsync(reader, 3));

        changes.Publish("early", StateOf(node, "early"));
        changes.Complete();
        Assert.Equal("early=1", await ReadAsync(reader, 2));
    }

    [Fact]
    public async Task A_reader_that_has_lost_too_many_keys_gets_no_unchanged_value_again()
    {
        var node = Cluster.Start();
        var changes = new Feed<SharedItem<NodeIdentity>>(capacity: 2);
        var watch = new StateWatch("", isPrefix: true, () => node.Snapshot);
        using var queue = watch.Subscribe(changes);
        await SetAsync(node, "old=0");
        Assert.Single(watch.CatchUp(queue));

        await SetAsync(node, "new=1");

        foreach (var index in Enumerable.Range(0, 2 * StateWatch.MaxLostKeys))
        {
            changes.Publish($"{index}", new(SharedItemKind.State, $"{index}", default, 1, 0, default));
        }

        Assert.Equal("new", Assert.Single(watch.ReadNext(queue)).Key);
    }

    [Fact]
    public async Task A_reader_gets_no_queued_change_that_is_older_than_the_values_that_it_has_got()
    {
        var node = Cluster.Start();
        var changes = new Feed<SharedItem<NodeIdentity>>(capacity: 2);
        var watch = new StateWatch("key", isPrefix: false, () => node.Snapshot);
        using var queue = watch.Subscribe(changes);

        foreach (var write in new[] { "key=1", "key=2" })
        {
            await SetAsync(node, write);
            changes.Publish("key", StateOf(node, "key"));
        }

        Assert.Equal("2", Assert.Single(watch.CatchUp(queue)).Text);
        Assert.Empty(watch.ReadNext(queue));
    }

    /// <summary>The state of a second node stands in for a state that has forgotten the removal of a key.</summary>
    [Fact]
    public async Task A_reader_that_is_far_behind_learns_that_a_key_is_gone_although_the_state_has_forgotten_it()
    {
        var node = Cluster.Start();
        var changes = new Feed<SharedItem<NodeIdentity>>(capacity: 2);
        await SetAsync(node, "forgotten=1");
        await using var reader = Watch(changes, () => node.Snapshot);
        Assert.Equal("forgotten=1", await ReadAsync(reader));

        node = Cluster.Start();
        await SetAsync(node, "new=1");

        foreach (var key in Enumerable.Range(0, StateWatch.MaxLostKeys + 1).Select(count => $"{count}"))
        {
            changes.Publish(key, new(SharedItemKind.State, key, default, 1, 0, default));
        }

        changes.Complete();
        Assert.Equal("forgotten=gone new=1", await ReadAsync(reader, 3));
    }

    [Fact]
    public async Task A_reader_of_all_keys_gets_no_reserved_key()
    {
        var node = Cluster.Start();
        await node.GetContext().SetStateAsync("swim:before", new byte[1]).Within("the write ends");
        await SetAsync(node, "tail=1");
        await using var reader = node.WatchSharedPrefixAsync("", Deadline.Token)
            .GetAsyncEnumerator(Deadline.Token);
        Assert.Equal("tail=1", await ReadAsync(reader));

        await node.GetContext().SetStateAsync("swim:after", new byte[1]).Within("the write ends");
        await SetAsync(node, "tail=2");

        Assert.Equal("tail=2", await ReadAsync(reader));
    }

    [Fact]
    public void A_key_that_no_application_can_write_is_refused_at_once()
    {
        var node = Cluster.Start();

        Assert.Throws<ArgumentException>("key", () => node.WatchSharedKeyAsync("", Deadline.Token));
        Assert.Throws<ArgumentException>("prefix", () =>
            node.WatchSharedPrefixAsync("swim:", Deadline.Token)
        );
    }

    private static IAsyncEnumerator<SwimSharedValue> Watch(
        Feed<SharedItem<NodeIdentity>> changes,
        Func<SwimSnapshot<NodeIdentity>> readSnapshot
    ) =>
        StateWatch
            .ReadAsync(() => new StateWatch("", isPrefix: true, readSnapshot), changes, Deadline.Token)
            .GetAsyncEnumerator(Deadline.Token);

    private static SharedItem<NodeIdentity> StateOf(SwimNode node, string key) =>
        node.Snapshot.States.Single(state => state.Key == key);

    private static async Task SetAsync(ISwimCluster cluster, params string[] assignments)
    {
        foreach (var parts in assignments.Select(one => one.Split('=')))
        {
            await cluster.SetStateAsync(parts[0], parts[1], Deadline.Token);
        }
    }

    private static async Task<string> ReadAsync(IAsyncEnumerator<SwimSharedValue> reader, int count = 1)
    {
        List<string> read = [];

        while (read.Count < count && await reader.MoveNextAsync())
        {
            read.Add($"{reader.Current.Key}={reader.Current.Text ?? "gone"}");
        }

        return string.Join(' ', read);
    }
}
