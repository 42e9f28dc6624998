namespace Swim.Host.Tests;

/// <summary>The timers that a node waits for.</summary>
public sealed class TimerQueueTests
{
    private readonly TimerQueue _queue = new();

    [Theory]
    [InlineData("", 1000, "", long.MaxValue)]
    [InlineData("Period@30 Gossip@10 Indirect@20", 9, "", 10)]
    [InlineData("Period@30 Gossip@10 Indirect@20", 20, "Gossip Indirect", 30)]
    [InlineData("Indirect@5 Period@5 Gossip@5", 5, "Indirect Period Gossip", long.MaxValue)]
    [InlineData("Period@5 Gossip@5 Indirect@5", 5, "Indirect Period Gossip", long.MaxValue)]
    [InlineData("Gossip@5 Indirect@5 Period@5", 5, "Indirect Period Gossip", long.MaxValue)]
    [InlineData("Indirect@6 Period@5", 10, "Period Indirect", long.MaxValue)]
    public void The_soonest_comes_first_then_the_earlier_stage_and_none_before_its_time(
        string added,
        long now,
        string taken,
        long next
    )
    {
        var timers = new Dictionary<string, SwimTimer<NodeIdentity>>
        {
            ["Indirect"] = new(Timer<NodeIdentity>.NewSendIndirectProbe(At(2), 1)),
            ["Period"] = new(Timer<NodeIdentity>.NewProbeRandomMember(1)),
            ["Gossip"] = new(Timer<NodeIdentity>.NewPeriodicGossip(1)),
        };
        Array.ForEach(Words(added), word =>
            _queue.Add(timers[word.Split('@')[0]], long.Parse(word.Split('@')[1]))
        );
        Assert.Equal(Words(taken).Select(word => timers[word]), Take(now));
        Assert.Equal(next, _queue.Earliest);
    }

    [Fact]
    public void Of_the_same_kind_at_the_same_time_the_one_that_was_set_first_comes_first()
    {
        var timers = Crowd(first: 2, count: 50)
            .Select(gone => new SwimTimer<NodeIdentity>(Timer<NodeIdentity>.NewRemoveDown(gone.Identity, 0)))
            .ToList();
        timers.ForEach(timer => _queue.Add(timer, 1));
        Assert.Equal(timers, Take(1));
    }

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private List<SwimTimer<NodeIdentity>> Take(long now) =>
        _queue.TryTakeDue(now, out var timer, out _) ? [timer, .. Take(now)] : [];
}
