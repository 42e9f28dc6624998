using System.Globalization;

namespace Swim.Host.Tests;

/// <summary>R17.2: an event is told to each member once.</summary>
public sealed class ClusterEventTests : NodeTests
{
    [Fact]
    public async Task An_event_says_who_published_it_and_comes_after_what_its_publisher_had_read()
    {
        var nodes = await Cluster.AcquaintAsync(2);
        await using var first = nodes[0].SubscribeAsync(cancellationToken: Deadline.Token).Read();
        await using var second = nodes[1].SubscribeAsync(cancellationToken: Deadline.Token).Read();

        await nodes[0].PublishAsync("deploy", Encoding.UTF8.GetBytes("v2"), Deadline.Token);
        var deploy = await second.NextAsync();
        Assert.Equal(
            ("deploy", "v2", nodes[0].Identity),
            (deploy.Name, Encoding.UTF8.GetString(deploy.Payload.Span), deploy.Publisher)
        );

        await nodes[1].PublishAsync("done", default, Deadline.Token);
        Assert.Equal("deploy", (await first.NextAsync()).Name);
        var done = await first.NextAsync();
        Assert.Equal("done", done.Name);
        Assert.True(done.Time > deploy.Time);
    }

    [Fact]
    public async Task A_slow_reader_misses_the_oldest_and_learns_how_many()
    {
        var node = Cluster.Start(TestCluster.Options with { EventQueueCapacity = 4 });
        await using var events = node.SubscribeAsync(cancellationToken: Deadline.Token).Read();

        for (var number = 0; number < 10; number++)
        {
            await node.PublishAsync(number.ToString(CultureInfo.InvariantCulture), default, Deadline.Token);
        }

        var next = await events.NextAsync();
        Assert.Equal(("6", 6), (next.Name, next.Missed));
        next = await events.NextAsync();
        Assert.Equal(("7", 0), (next.Name, next.Missed));
    }

    [Fact]
    public async Task The_sequence_ends_with_the_node()
    {
        var node = Cluster.Start();
        await using var events = node.SubscribeAsync(cancellationToken: Deadline.Token).Read();
        await node.DisposeAsync();
        await events.EndsAsync();
        Assert.Throws<ObjectDisposedException>(() => node.SubscribeAsync(cancellationToken: Deadline.Token));
    }

    [Theory]
    [InlineData("", 0, "name must have from 1 to 80 characters")]
    [InlineData("swim:query", 0, "name must not begin with swim:")]
    [InlineData("event", 65537, "payload must have at most 65536 bytes, and not 65537")]
    public async Task What_is_out_of_bounds_is_named(string name, int length, string message)
    {
        var node = Cluster.Start();
        var refused = await Assert.ThrowsAsync<ArgumentException>(() =>
            node.PublishAsync(name, new byte[length], Deadline.Token)
        );
        Assert.StartsWith(message, refused.Message);
    }
}
