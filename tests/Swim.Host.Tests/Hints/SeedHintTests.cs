namespace Swim.Host.Tests.Hints;

/// <summary>A member says when its seeds are not what its operator may think.</summary>
public sealed class SeedHintTests
{
    [Fact]
    public async Task A_member_without_seeds_says_so_once_and_until_another_joins()
    {
        await using var cluster = new TestCluster();
        var first = cluster.Start();
        Assert.Equal(SwimHintKind.NoSeeds, Assert.Single(first.Hints).Kind);

        cluster.Start(first);
        await first.WaitUntilActiveAsync(Deadline.Token).Within("the second joins");
        Assert.DoesNotContain(first.Hints, hint => hint.Kind == SwimHintKind.NoSeeds);
        Assert.Single(cluster.Log.Entries(), entry => entry.Message.Contains("a cluster of its own"));
    }

    [Fact]
    public async Task A_bad_line_among_the_seeds_is_named_once_and_the_good_ones_count()
    {
        using var folder = new Folder();
        using var seeds = new FileSeedProvider(folder["seeds"]);
        await using var cluster = new TestCluster();
        var first = cluster.Start();
        File.WriteAllText(folder["seeds"], $"127.0.0.1:port\n{first.LocalEndPoint}\n");
        var second = cluster.Start(TestCluster.Options with { SeedProviders = [seeds] });

        await second.SeesAsync(first);
        Assert.StartsWith("Line 1 of ", (await second.HintAsync(SwimHintKind.BadSeeds)).Text);
        Assert.Single(cluster.Log.Hints(SwimHintKind.BadSeeds));
    }

    [Fact]
    public async Task A_seed_that_left_is_no_reason_for_a_hint()
    {
        await using var cluster = new TestCluster();
        var nodes = await cluster.FormAsync(
            2,
            TestCluster.Options with
            {
                JoinRetryMax = TestCluster.Options.JoinRetryMin,
            }
        );
        await nodes[0].LeaveAsync(Deadline.Token);
        await cluster.Log.UntilAsync(
            TestLog.AskingSeed,
            cluster.Log.Entries(TestLog.AskingSeed).Count + 8,
            "it is asked"
        );
        Assert.DoesNotContain(nodes[1].Hints, hint => hint.Kind == SwimHintKind.NoAnswer);
    }
}
