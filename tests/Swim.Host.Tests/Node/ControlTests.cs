namespace Swim.Host.Tests;

/// <summary><see cref="ISwimControl"/> and <see cref="SwimNodeOptions.AllowedNetworks"/> on real sockets.</summary>
public sealed class ControlTests : IAsyncDisposable
{
    private readonly TestCluster _cluster = new();

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Concurrent_changes_of_tags_all_count_and_keep_the_other_tags()
    {
        var node = _cluster.Start(TestCluster.Options with { Tags = Tags("zone", "old") });

        await Task.WhenAll(
            Enumerable
                .Range(0, 20)
                .Select(number => Task.Run(() => node.ChangeTagsAsync(Tags($"tag{number}"), [])))
        );
        var tags = await node.ChangeTagsAsync(Tags(), ["old", "missing"], Deadline.Token);

        Assert.Equal((21, true), (tags.Count, tags.ContainsKey("zone")));
        Assert.Equal(tags, node.GetMetadata(node.Identity).Tags);
    }

    [Theory]
    [InlineData("swim:offer", "other", "must not begin with swim:")]
    [InlineData("zone", "zone", "both set and deleted")]
    public async Task A_wrong_change_of_tags_changes_nothing(string added, string deleted, string reason)
    {
        var node = _cluster.Start();

        var error = await Assert.ThrowsAsync<ArgumentException>(() =>
            node.ChangeTagsAsync(Tags("role", added), [deleted], Deadline.Token)
        );

        Assert.Contains(reason, error.Message);
        Assert.Empty(node.GetMetadata(node.Identity).Tags);
    }

    [Fact]
    public async Task A_tag_of_a_feature_is_neither_changed_nor_deleted()
    {
        using var host = TestHost.Create(swim => swim.AddTags(_ => Tags("service.stock")));
        await host.StartAsync(Deadline.Token);
        var control = host.Services.GetRequiredService<ISwimControl>();

        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            control.ChangeTagsAsync(Tags("zone"), ["service.stock"], Deadline.Token)
        );
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            control.ChangeTagsAsync(Tags("service.stock"), [], Deadline.Token)
        );

        Assert.Equal(
            Tags("service.stock", "role"),
            await control.ChangeTagsAsync(Tags("role"), [], Deadline.Token)
        );
        await host.StopAsync(Deadline.Token);
    }

    [Fact]
    public async Task A_change_of_tags_outlasts_a_change_of_readiness_and_a_refused_one_does_not()
    {
        var tags = new LastingTags([]);
        var node = _cluster.Start(TestCluster.Options with { Tags = tags.Begin(Tags("zone", "canary")) });

        await tags.ChangeAsync(node, Tags("draining"), ["canary"], Deadline.Token);
        await Assert.ThrowsAsync<ArgumentException>(() =>
            tags.ChangeAsync(node, Tags("swim:offer"), [], Deadline.Token)
        );
        await tags.EditAsync(node, all => all["not-ready"] = "on", Deadline.Token);

        Assert.Equal(["draining", "not-ready", "zone"], node.GetMetadata(node.Identity).Tags.Keys.Order());
    }

    [Fact]
    public async Task A_tag_of_readiness_is_neither_changed_nor_deleted()
    {
        var tags = new LastingTags([], all => all["not-ready"] = "database");
        var node = _cluster.Start(TestCluster.Options with { Tags = tags.Begin(Tags()) });

        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            tags.ChangeAsync(node, Tags(), ["not-ready"], Deadline.Token)
        );
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            tags.ChangeAsync(node, Tags("not-ready"), [], Deadline.Token)
        );

        Assert.Equal("database", node.GetMetadata(node.Identity).Tags["not-ready"]);
    }

    [Fact]
    public async Task A_join_ends_when_the_node_is_disposed()
    {
        using var silent = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var node = _cluster.Start(TestCluster.Options with { Streams = false });
        var joining = node.JoinAsync(
            [SeedAddress.Parse($"{silent.Client.LocalEndPoint}")],
            TimeSpan.FromHours(1),
            Deadline.Token
        );
        await silent.ReceiveAsync(Deadline.Token);

        await node.DisposeAsync();

        Assert.NotNull(Assert.Single(await joining).Failure);
    }

    [Fact]
    public async Task A_connection_and_a_datagram_from_outside_the_allowed_networks_are_refused()
    {
        // The node advertises an address within the range and knows no member, so it sends nothing. The test is the outsider.
        var node = _cluster.Start(
            TestCluster.Options with
            {
                AdvertiseEndPoint = IPEndPoint.Parse("192.0.2.1:7946"),
                AllowedNetworks = [IPNetwork.Parse("192.0.2.0/24")],
            }
        );
        using var connection = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await Assert.ThrowsAsync<SocketException>(async () =>
        {
            await connection.ConnectAsync(node.LocalEndPoint, Deadline.Token);
            await connection.ReceiveAsync(new byte[1], Deadline.Token);
        });
        await Deadline.UntilAsync(
            () => node.Hints.Any(hint => hint.Text.Contains("the sender 127.0.0.1,")),
            () => "there is a hint"
        );

        using var sender = new UdpClient();
        await sender.SendAsync(new byte[20], node.LocalEndPoint, Deadline.Token);
        await Deadline.UntilAsync(
            () => node.Statistics.PacketsRefused.ContainsKey(SwimError.OutsideNetworks),
            () => "it is counted"
        );
    }

    private static Dictionary<string, string> Tags(params string[] keys) =>
        keys.ToDictionary(key => key, _ => "on");
}
