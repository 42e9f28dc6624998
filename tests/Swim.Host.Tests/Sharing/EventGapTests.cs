using System.Net;
using Microsoft.Extensions.Time.Testing;

namespace Swim.Host.Tests.Sharing;

/// <summary>A reader gets the events of an outage, or learns that it may have missed some.</summary>
public sealed class EventGapTests
{
    [Fact]
    public async Task The_events_of_a_short_outage_arrive_after_it()
    {
        await using var cluster = new TestCluster();
        var nodes = await cluster.FormAsync(3);
        var events = nodes[2].SubscribeAsync("price", Deadline.Token);
        nodes[2].IsCutOff = true;
        await nodes[0].PublishAsync("price", "12 €", Deadline.Token);
        await Task.WhenAll(nodes[2].SeesAsync(0), nodes[0].SeesAsync(1), nodes[1].SeesAsync(1));

        nodes[2].IsCutOff = false;
        Assert.Equal("12 €", (await FirstAsync(events)).Text);
    }

    [Fact]
    public async Task After_a_long_outage_a_reader_gets_a_mark_or_else_a_count_with_its_next_event()
    {
        var clock = new SleepingClock();
        await using var cluster = new TestCluster();
        var nodes = await cluster.FormAsync(2, TestCluster.Options with { TimeProvider = clock });
        await nodes[1].SettleAsync();
        var plain = nodes[1].SubscribeAsync("price", Deadline.Token);
        var marked = nodes[1].SubscribeWithGapsAsync("price", Deadline.Token);

        clock.Slept = TimeSpan.FromHours(1);
        Assert.True((await FirstAsync(marked)).IsGap);
        await nodes[0].PublishAsync("price", "13", Deadline.Token);
        Assert.True(await FirstAsync(plain) is { Text: "13", Missed: 1, IsGap: false });
    }

    /// <summary>Each word is an event of another member, or seconds that pass. A new process has just started.</summary>
    [Theory]
    [InlineData("MemberSuspected 5 MemberDown 20 MemberUp", 0)]
    [InlineData("MemberSuspected 15 MemberDown 20 MemberUp", 1)]
    [InlineData("MemberSuspected 70 MemberRefuted", 1)]
    [InlineData("MemberSuspected 1 MemberRefuted 70 MemberSuspected 1 MemberRefuted", 0)]
    [InlineData("MemberDown 90000 MemberForgotten 1 MemberUp", 1)]
    [InlineData("MemberDown 600 new MemberUp", 0)]
    [InlineData("MemberUp Active MemberDown Idle 600 new MemberUp Active", 1)]
    [InlineData("MemberUp Active left Idle 600 new MemberUp Active", 0)]
    [InlineData("MemberUp Active MemberDown Idle 600 MemberUp Active", 1)]
    [InlineData("MemberUp Active Defunct 1 Active", 1)]
    public void Only_members_that_ran_apart_for_long_make_a_gap(string story, int expected)
    {
        var (clock, found) = (new FakeTimeProvider(), 0);
        var gaps = new EventGaps(TimeSpan.FromSeconds(1), clock, () => found++);
        var other = Start();

        foreach (var word in story.Split(' '))
        {
            if (int.TryParse(word, out var seconds))
            {
                clock.Advance(TimeSpan.FromSeconds(seconds));
            }
            else if (word == "new")
            {
                other = Start();
            }
            else
            {
                var (kind, cause) =
                    word == "left"
                        ? (SwimEventKind.MemberDown, ChangeCause.Leave)
                        : (Enum.Parse<SwimEventKind>(word), ChangeCause.Gossip);
                gaps.Occurred(
                    new(kind, cause, true, kind != SwimEventKind.MemberForgotten, in other, in other)
                );
            }
        }

        Assert.Equal(expected, found);

        MemberRecord<NodeIdentity> Start() =>
            new(
                new(
                    IPEndPoint.Parse("127.0.0.1:1"),
                    (ulong)clock.GetUtcNow().ToUnixTimeMilliseconds() * 1000
                ),
                0,
                MemberStatus.Alive,
                null
            );
    }

    private static Task<ClusterEvent> FirstAsync(IAsyncEnumerable<ClusterEvent> events) =>
        events.FirstAsync(Deadline.Token).AsTask().Within("an event arrives");

    /// <summary>That of a machine that slept: only the time of day shows it.</summary>
    private sealed class SleepingClock : TimeProvider
    {
        public TimeSpan Slept { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Slept;
    }
}
