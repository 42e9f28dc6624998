namespace Swim.Host.Tests;

/// <summary>The queues between a node and the readers of its events.</summary>
public sealed class EventFeedTests
{
    private const int Capacity = 8;

    private readonly NodeTelemetry _telemetry = new(null, null, TimeProvider.System);
    private readonly SwimInstance<NodeIdentity> _instance = new(
        At(1),
        SwimConfig.Simple(),
        NodeIdentityCodec.Instance,
        1
    );

    private readonly NodeReaders _feed;

    public EventFeedTests() => _feed = new NodeReaders(Capacity, _telemetry);

    [Fact]
    public async Task A_reader_is_resynchronized_first_and_then_gets_every_event_in_order()
    {
        await using var reader = Read();
        Publish(Up(99));
        await reader.ResynchronizedAsync();
        PublishMany(Capacity);

        for (var port = 1; port <= Capacity; port++)
        {
            Assert.Equal(Up(port).Event, await reader.NextEventAsync());
        }

        Assert.Equal(0, _telemetry.Statistics.Resynchronizations);
    }

    [Theory]
    [InlineData(Capacity + 1)]
    [InlineData(10_000)]
    public async Task A_reader_that_falls_behind_holds_on_to_the_capacity_only_and_is_resynchronized_once(
        int count
    )
    {
        await using var reader = Read();
        await reader.NextAsync();
        var published = PublishMany(count);
        GC.Collect();
        Assert.InRange(published.Count(snapshot => snapshot.IsAlive), 0, Capacity);
        Assert.Equal(1, _telemetry.Statistics.Resynchronizations);
        Assert.Equal(_instance.Identity, (await reader.ResynchronizedAsync()).Identity);
        Publish(Up(99));
        Assert.Equal(Up(99).Event, await reader.NextEventAsync());
    }

    /// <summary>The fast one misses nothing, the slow one is told that it did, and neither waits for the other.</summary>
    [Fact]
    public async Task Readers_go_at_their_own_pace()
    {
        await using var fast = Read();
        await using var slow = Read();
        await fast.NextAsync();
        await slow.NextAsync();

        for (var port = 1; port <= 100; port++)
        {
            Publish(Up(port));
            Assert.Equal(Up(port).Event, await fast.NextEventAsync());

            if (port == Capacity)
            {
                Assert.Equal(Up(1).Event, await slow.NextEventAsync());
            }
        }

        // One place had become free, then the queue was full again and lost.
        await slow.ResynchronizedAsync();
        Assert.Equal(1, _telemetry.Statistics.Resynchronizations);
    }

    [Fact]
    public async Task After_the_end_what_waits_is_still_read_and_a_new_reader_learns_what_held_last()
    {
        await using var reader = Read();
        await reader.NextAsync();
        Publish(Up(1));
        Publish(Up(2));
        _feed.End(new ObjectDisposedException(null));

        Assert.Equal(Up(1).Event, await reader.NextEventAsync());
        Assert.Equal(Up(2).Event, await reader.NextEventAsync());
        await reader.EndsAsync();
        await using var late = Read();
        await late.ResynchronizedAsync();
        await late.EndsAsync();
    }

    [Fact]
    public async Task A_reader_that_waits_can_be_cancelled_and_the_others_continue()
    {
        using var cancel = new CancellationTokenSource();
        await using var cancelled = _feed.WatchAsync(_instance, cancel.Token).Read();
        await using var other = Read();
        await cancelled.NextAsync();
        await other.NextAsync();
        var waiting = cancelled.MoveNextAsync().AsTask();

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.Within("the wait ends"));

        Publish(Up(1));
        Assert.Equal(Up(1).Event, await other.NextEventAsync());
    }

    /// <summary>A reader that is done is forgotten: what comes later is not kept for it.</summary>
    [Fact]
    public async Task A_reader_that_stopped_costs_nothing()
    {
        await using (var reader = Read())
        {
            await reader.NextAsync();
        }

        var published = PublishMany(Capacity);
        GC.Collect();
        Assert.DoesNotContain(published, snapshot => snapshot.IsAlive);
        Assert.Equal(0, _telemetry.Statistics.Resynchronizations);
    }

    [Theory]
    [InlineData(false, "price 1, price 0")]
    [InlineData(true, " 1, price 0, price 0")]
    public async Task A_gap_is_a_mark_or_else_a_count_with_the_next_event(bool withGaps, string expected)
    {
        var events = _feed.SubscribeAsync("price", withGaps, Deadline.Token);
        Array.ForEach(["", "other", "price", "price"], name => _feed.Publish(new(name, default, default, 0)));
        _feed.End(new ObjectDisposedException(null));
        var read = await events.Select(next => $"{next.Name} {next.Missed}").ToListAsync(Deadline.Token);
        Assert.Equal(expected, string.Join(", ", read));
    }

    [Theory]
    [InlineData(null, "price prices other")]
    [InlineData("price", "price")]
    public async Task A_subscriber_gets_the_events_of_exactly_its_name_or_else_all(
        string? name,
        string expected
    )
    {
        var events = _feed.SubscribeAsync(name, withGaps: false, Deadline.Token);
        Array.ForEach(["price", "prices", "other"], one => _feed.Publish(new(one, default, default, 0)));
        _feed.End(new ObjectDisposedException(null));
        var read = await events.Select(next => next.Name).ToListAsync(Deadline.Token);
        Assert.Equal(expected, string.Join(' ', read));
    }

    private void Publish(WatchedEvent next) => _feed.Occurred(next.Event!.Value, next.Snapshot);

    private IAsyncEnumerator<WatchedEvent> Read() => _feed.WatchAsync(_instance, Deadline.Token).Read();

    /// <summary>Publishes events, and tells of each whether its snapshot is still held by any reader.</summary>
    private List<WeakReference> PublishMany(int count)
    {
        var published = new List<WeakReference>();

        for (var port = 1; port <= count; port++)
        {
            var next = Up(port);
            published.Add(new WeakReference(next.Snapshot));
            Publish(next);
        }

        return published;
    }

    private WatchedEvent Up(int number) =>
        new(
            new(SwimEventKind.MemberUp, ChangeCause.Gossip, false, true, default, Alive(At(number))),
            _instance.Snapshot
        );
}
