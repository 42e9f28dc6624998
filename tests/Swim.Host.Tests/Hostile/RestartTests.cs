using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Swim.Host.Tests.Hostile;

/// <summary>Processes that restart at their address, with a clock behind or without seeds, or that share one.</summary>
[Collection(nameof(Alone))]
public sealed class RestartTests
{
    private static readonly SwimNodeOptions Options = TestCluster.Options with
    {
        Config = SwimConfig.Lan(),
        LeaveOnDispose = false,
        SeedRefreshPeriod = null,
    };

    /// <summary>R13.5: its identity is older than that of its former life, and leaps above it.</summary>
    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(3_600, false)]
    [InlineData(3_600, true)]
    [InlineData(315_360_000, false)]
    [InlineData(315_360_000, true)]
    public async Task A_member_that_restarts_with_a_clock_behind_is_admitted_at_once_and_quietly(
        int secondsBehind,
        bool hasFile
    )
    {
        using var folder = new Folder();
        await using var cluster = new TestCluster();
        var others = await cluster.FormAsync(2, Options);
        var options = Options with { MembersPath = hasFile ? folder["members"] : null };
        var former = cluster.Start(options, others[0]);
        await former.SeesAsync(others);
        await others[1].SeesAsync(others[0], former);
        await former.DisposeAsync();
        var (logged, sent) = (EntriesIn(cluster), PacketsOf(others));

        var started = Stopwatch.GetTimestamp();
        var node = cluster.Start(
            options with
            {
                BindEndPoint = former.LocalEndPoint,
                TimeProvider = new ClockBehind(TimeSpan.FromSeconds(secondsBehind)),
            },
            hasFile ? [] : [others[0]]
        );
        await node.SeesAsync(others);
        await others[0].SeesAsync(others[1], node);
        await others[1].SeesAsync(others[0], node);

        var took = Stopwatch.GetElapsedTime(started);
        Assert.InRange(took, TimeSpan.Zero, Options.Config.ProbePeriod * 2);
        Assert.True(node.Identity.Generation > former.Identity.Generation);

        // It stays quiet for longer than it took.
        await Deadline.UntilAsync(() => node.Statistics.ProbesAnswered >= 2, () => "it made two probes");
        var (packets, entries) = (PacketsOf([node, .. others]) - sent, EntriesIn(cluster) - logged);
        Report($"admitted after {took.TotalMilliseconds} ms, {packets} packets, {entries} log entries");
        Assert.InRange(packets, 1, 99);
        Assert.InRange(entries, 0, 9);
    }

    /// <summary>R13.5: a fault of the user, which stays within bounds and is named.</summary>
    [Fact]
    public async Task Two_processes_that_claim_one_address_calm_down_and_one_log_entry_names_both()
    {
        await using var cluster = new TestCluster();
        await using var address = new Relay();
        var witness = cluster.Start(Options);
        var shared = Options with { AdvertiseEndPoint = address.EndPoint };
        SwimNode[] rivals = [cluster.Start(shared, witness), cluster.Start(shared, witness)];
        address.PassOnTo(rivals[0].LocalEndPoint, rivals[1].LocalEndPoint);

        var conflict = Assert.Single(
            await cluster.Log.UntilAsync(TestLog.AddressConflict, 1, "the conflict is named")
        );
        Assert.All(rivals, rival => Assert.Contains($"{rival.Identity}", conflict.Message));

        var probes = witness.Statistics.ProbesAnswered;
        await Deadline.UntilAsync(
            () => witness.Statistics.ProbesAnswered >= probes + 3,
            () => "the witness makes three more probes"
        );
        Assert.Single(cluster.Log.Entries(TestLog.AddressConflict));
        await Deadline.UntilAsync(
            () => rivals.Any(rival => rival.Hints.Any(hint => hint.Kind == SwimHintKind.AddressConflict)),
            () => "the one that waits gives a hint"
        );
        // Three of each at once. The one that won may be told late that its former identities are gone, and renew once more.
        Assert.InRange(cluster.Log.Entries(TestLog.Rejoined).Count, 1, 8);
        var packets = PacketsOf([witness, .. rivals]);
        Report($"{packets} packets, {cluster.Log.Entries(TestLog.Rejoined).Count} renewals");
        Assert.InRange(packets, 1, 300);
    }

    /// <summary>R13.6: the one that stayed calls the others by their old names, and finds them.</summary>
    [Fact]
    public async Task A_cluster_of_which_all_but_one_restart_without_seeds_is_whole_soon()
    {
        await using var cluster = new TestCluster();
        var nodes = await cluster.FormAsync(6, Options);
        await StopAllButFirstAsync(nodes);
        await RestartAsync(cluster, nodes, Options);
    }

    /// <summary>
    /// The same when the probes of the one that stayed have failed for a while, so that it probes seldom (R14.1). Fifteen
    /// seconds of the LAN preset are as many probe periods.
    /// </summary>
    [Fact]
    public async Task A_cluster_of_which_all_but_one_were_gone_for_a_while_is_whole_soon()
    {
        // With roll calls (R14.7) it stays in good health, which restarted-without-seeds.txt plays.
        var options = Options with
        {
            Config = RelayedCluster.Options.Config with { AccountableAccusers = false },
        };
        await using var cluster = new TestCluster();
        var nodes = await cluster.FormAsync(6, options);
        await StopAllButFirstAsync(nodes);
        await Deadline.UntilAsync(
            () => nodes[0].Snapshot.LocalHealth == options.Config.MaxLocalHealth,
            () => $"its health is the worst; {nodes[0].Statistics}"
        );
        await RestartAsync(cluster, nodes, options);
    }

    private static async Task StopAllButFirstAsync(SwimNode[] nodes)
    {
        foreach (var node in nodes[1..])
        {
            await node.DisposeAsync();
        }
    }

    /// <summary>Starts all but the first again, without seeds, and waits until all know all others.</summary>
    private static async Task RestartAsync(TestCluster cluster, SwimNode[] nodes, SwimNodeOptions options)
    {
        var started = Stopwatch.GetTimestamp();

        for (var index = 1; index < nodes.Length; index++)
        {
            nodes[index] = cluster.Start(options with { BindEndPoint = nodes[index].LocalEndPoint });
        }

        foreach (var node in nodes)
        {
            await node.SeesAsync(nodes.Where(other => other != node));
        }

        var took = Stopwatch.GetElapsedTime(started);
        Report($"whole after {took.TotalMilliseconds} ms");
        Assert.InRange(took, TimeSpan.Zero, options.Config.ProbePeriod * 15);
    }

    private static void Report(string figures) => TestContext.Current.TestOutputHelper?.WriteLine(figures);

    private static long PacketsOf(IEnumerable<SwimNode> nodes) =>
        nodes.Sum(node => node.Statistics.PacketsSent);

    /// <summary>How many entries an operator would read, without those about a busy machine.</summary>
    private static int EntriesIn(TestCluster cluster) =>
        cluster
            .Log.Entries()
            .Count(entry =>
                entry.Level >= LogLevel.Information && entry.Id is not (TestLog.RunsLate or TestLog.KeepsUp)
            );
}
