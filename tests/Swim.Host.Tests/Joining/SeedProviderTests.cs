namespace Swim.Host.Tests;

/// <summary>Seeds that come from elsewhere, and change while a node runs.</summary>
public sealed class SeedProviderTests : NodeTests
{
    // Long enough that nothing happens in a test because time went by.
    private static readonly TimeSpan Never = TimeSpan.FromHours(1);

    private static SwimNodeOptions Unhurried =>
        TestCluster.Options with
        {
            JoinRetryMin = Never,
            JoinRetryMax = Never,
            SeedRefreshPeriod = null,
        };

    [Fact]
    public async Task A_file_is_read_line_by_line()
    {
        using var seeds = new FileSeedProvider(Folder["seeds"]);
        Assert.Empty(await seeds.GetSeedsAsync(Deadline.Token));

        await File.WriteAllTextAsync(
            Folder["seeds"],
            "# ours\n10.0.0.1:7946\n\n  seed.example.org:1  # by name\n[fd00::1]:7946",
            Deadline.Token
        );
        var read = await seeds.GetSeedsAsync(Deadline.Token);
        Assert.Equal(
            ["10.0.0.1:7946", "seed.example.org:1", "[fd00::1]:7946"],
            read.Select(seed => seed.ToString())
        );
    }

    [Fact]
    public async Task A_file_with_invalid_lines_only_is_refused_by_the_first()
    {
        using var seeds = new FileSeedProvider(Folder["seeds"]);
        await File.WriteAllTextAsync(Folder["seeds"], "# seeds\nnot a seed\n", Deadline.Token);
        var refused = await Assert.ThrowsAsync<FormatException>(async () =>
            await seeds.GetSeedsAsync(Deadline.Token)
        );
        Assert.StartsWith($"Line 2 of {Folder["seeds"]} is invalid. The host 'not a seed'", refused.Message);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("10.0.0.1", 1)]
    [InlineData("two words", 1)]
    [InlineData("swim.example.org", 0)]
    [InlineData("swim.example.org", 65536)]
    public void A_name_that_is_none_is_refused(string host, int port) =>
        Assert.ThrowsAny<ArgumentException>(() => new DnsSeedProvider(host, port));

    [Fact]
    public async Task A_name_stands_for_all_its_addresses()
    {
        var first = Cluster.Start();
        var node = Cluster.Start(
            TestCluster.Options with
            {
                SeedProviders = [new DnsSeedProvider("localhost", first.LocalEndPoint.Port)],
            }
        );
        await node.SeesAsync(first);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_joins_when_the_watched_file_names_a_member(bool isReplaced)
    {
        await File.WriteAllTextAsync(Folder["seeds"], "# none yet\n", Deadline.Token);
        using var seeds = new FileSeedProvider(Folder["seeds"]);
        var first = Cluster.Start();
        var node = Cluster.Start(Unhurried with { SeedProviders = [seeds] });
        Assert.Equal(ConnectionState.Idle, node.ConnectionState);

        // As editors and Kubernetes do: a new file in the place of the old one.
        var written = isReplaced ? "beside" : "seeds";
        await File.WriteAllTextAsync(Folder[written], $"{first.LocalEndPoint}\n", Deadline.Token);

        if (isReplaced)
        {
            Folder.Move("beside", "seeds");
        }

        await node.SeesAsync(first);
    }

    [Fact]
    public async Task A_bad_line_among_the_seeds_is_named_once_and_the_good_ones_count()
    {
        using var seeds = new FileSeedProvider(Folder["seeds"]);
        var first = Cluster.Start();
        File.WriteAllText(Folder["seeds"], $"127.0.0.1:port\n{first.LocalEndPoint}\n");
        var second = Cluster.Start(TestCluster.Options with { SeedProviders = [seeds] });

        await second.SeesAsync(first);
        Assert.StartsWith("Line 1 of ", (await second.HintAsync(SwimHintKind.BadSeeds)).Text);
        Assert.Single(Cluster.Log.Entries(TestLog.Hint), entry => entry.Message.EndsWith("[BadSeeds]"));
    }
}
