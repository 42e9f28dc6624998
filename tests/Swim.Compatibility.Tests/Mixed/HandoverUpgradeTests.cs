using Swim.Host;

namespace Swim.Compatibility.Tests.Mixed;

/// <summary>R17.6 to R17.8, in one cluster with a member of the previous release.</summary>
[Collection(nameof(MixedClusters))]
public sealed class HandoverUpgradeTests
{
    private static readonly string Large = new('x', 20_000);

    [Fact]
    public async Task A_member_gets_the_state_of_a_released_member_and_hands_its_own_over()
    {
        await using var seed = await ReleasedSeed.StartAsync();
        await seed.Member.AskAsync($"set old {Large}");
        var options = seed.Options with { Config = SwimConfig.Lan(), LeaveTimeout = Deadline.Generous };

        await using (var tool = SwimNode.Start(options))
        {
            await tool.WaitWhileJoiningAsync(Deadline.Token);
            Assert.True(tool.TryGetState("old", out _));
            await tool.SetStateAsync("new", Large, Deadline.Token);
        }

        var view = await seed.Member.LookAsync();
        Assert.Equal(Large, view.States["new"]);
        Assert.Empty(view.Refused.Keys.Intersect(Refusals.Unreadable));
    }

    [Fact]
    public async Task A_released_member_replaces_a_value_whose_version_is_a_time()
    {
        await using var seed = await ReleasedSeed.StartAsync();
        await using var node = SwimNode.Start(seed.Options);
        await node.SetStateAsync("key", "first", Deadline.Token);
        await seed.Member.UntilAsync(view => view.States.ContainsKey("key"), "the value arrives");

        await seed.Member.AskAsync("set key second");

        Assert.True(
            await node.WatchSharedKeyAsync("key", Deadline.Token)
                .AnyAsync(value => value.Text == "second", Deadline.Token)
        );
    }
}
