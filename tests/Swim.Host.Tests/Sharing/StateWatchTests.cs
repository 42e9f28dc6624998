namespace Swim.Host.Tests.Sharing;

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

    [Fact]
    public async Task An_own_implementation_of_a_cluster_is_watched_through_its_snapshots()
    {
        var node = Cluster.Start();
        await SetAsync(node, "flag=1");
        await using var reader = StateWatch
            .PollAsync(StateWatch.Of(node, "flag", isPrefix: false), Deadline.Token)
            .GetAsyncEnumerator(Deadline.Token);
        Assert.Equal("flag=1", await ReadAsync(reader));

        await node.RemoveStateAsync("flag", Deadline.Token);

        Assert.Equal("flag=gone", await ReadAsync(reader));
    }

    [Fact]
    public void A_key_that_no_application_can_write_is_refused_at_once()
    {
        var node = Cluster.Start();

        Assert.Throws<ArgumentException>("key", () => node.WatchSharedKeyAsync("", Deadline.Token));
        Assert.Throws<ArgumentException>(
            "prefix",
            () => node.WatchSharedPrefixAsync("swim:", Deadline.Token)
        );
    }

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
