using Microsoft.Extensions.Time.Testing;
using static Swim.TestKit.Nodes;

namespace Swim.AspNetCore.Tests;

/// <summary>How the dashboard gathers and compares the beliefs of members, without a browser.</summary>
public sealed class BeliefTests
{
    private static readonly NodeIdentity Two = FakeCluster.IdentityOf(2);
    private static readonly NodeIdentity Three = FakeCluster.IdentityOf(3);

    private readonly FakeCluster _cluster = new();

    public BeliefTests() => _cluster.Learn([Alive(Two), Alive(Three)]);

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task A_member_that_a_list_lacks_is_disputed_only_if_the_list_is_complete(
        bool isComplete,
        int disputed
    )
    {
        var view = await CompareAsync(
            new SwimBeliefs(Two, 0, false, [Alive(_cluster.Identity)], isComplete, [])
        );

        Assert.Equal(disputed, view.Differing);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task A_member_that_left_is_no_broken_link(bool hasLeft, int links)
    {
        var record = hasLeft ? Left(Three) : Down(Three);

        var view = await CompareAsync(
            new SwimBeliefs(Two, 0, false, [record, Alive(_cluster.Identity)], true, [])
        );

        Assert.Equal(links, view.Links.Count);
    }

    [Fact]
    public async Task A_member_is_missed_if_only_peers_know_it_and_its_latest_record_is_down()
    {
        var (crashed, removed) = (FakeCluster.IdentityOf(4), FakeCluster.IdentityOf(5));
        var (left, refuted) = (FakeCluster.IdentityOf(6), FakeCluster.IdentityOf(7));
        var predecessor = FakeCluster.IdentityOf(0, generation: 0);
        _cluster.Remove(removed);

        var view = await CompareAsync(
            new(
                Two,
                0,
                false,
                [Down(crashed, 1), Down(removed), Down(left), Down(refuted), Down(Three)],
                true,
                []
            ),
            new(
                Three,
                0,
                false,
                [Down(crashed, 2), Left(left), Alive(refuted, 1), Down(predecessor)],
                true,
                []
            )
        );

        Assert.Equal(
            [($"{crashed}", 2, false), ($"{removed}", 0, true)],
            view.Missed!.Select(one => (one.Identity, one.Incarnation, one.IsRemoved))
        );
        Assert.DoesNotContain(view.Members, one => one.EndPoint == $"{removed.EndPoint}");
    }

    [Fact]
    public async Task Beliefs_are_gathered_again_after_four_seconds()
    {
        var clock = new FakeTimeProvider();
        var gathering = new BeliefGathering(_cluster, clock);
        var questions = new List<int>();

        for (var count = 0; count < 3; count++)
        {
            await gathering.ReadAsync(null, Deadline.Token);
            questions.Add(_cluster.Questions);
            clock.Advance(TimeSpan.FromSeconds(2));
        }

        Assert.Equal([1, 1, 2], questions);
    }

    [Fact]
    public async Task Beliefs_are_gathered_again_when_the_member_in_focus_has_changed()
    {
        var clock = new FakeTimeProvider();
        var gathering = new BeliefGathering(_cluster, clock);
        await gathering.ReadAsync(Two.EndPoint, Deadline.Token);
        clock.Advance(TimeSpan.FromSeconds(1));
        _cluster.Learn([Down(Two)]);

        var gathered = await gathering.ReadAsync(Two.EndPoint, Deadline.Token);

        Assert.Equal([Three], gathered.Asked);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task The_member_in_the_path_is_listed_although_all_agree_on_it()
    {
        await using var server = await DashboardServer.StartAsync(_cluster);

        var view = await server.GetAsync($"beliefs/{Three.EndPoint}");

        Assert.Equal(
            $"{Three.EndPoint}",
            Assert.Single(view.GetProperty("members").EnumerateArray()).Text("endpoint")
        );
    }

    private async Task<BeliefsView> CompareAsync(params SwimBeliefs[] beliefs)
    {
        _cluster.Beliefs = beliefs;
        var gathered = await new BeliefGathering(_cluster, TimeProvider.System).ReadAsync(
            null,
            Deadline.Token
        );
        return new BeliefComparison(gathered, _cluster.Snapshot).View(null);
    }
}
