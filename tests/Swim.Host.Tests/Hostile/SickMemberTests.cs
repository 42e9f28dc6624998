namespace Swim.Host.Tests.Hostile;

/// <summary>One of eight members has a broken network. It harms no healthy member (R13, R14).</summary>
[Collection(nameof(Alone))]
[Trait("Tier", "Long")]
public sealed class SickMemberTests
{
    private const string Measurement = "A measurement, for SWIM_PRESET=lan. OutageTests play the same.";
    private const int Size = 8;
    private const int Sick = 7;

    // So many probes of each healthy member, one for each probe period: three minutes with the preset of local networks.
    private static readonly int Probes = RelayedCluster.IsLan ? 180 : 50;

    private static readonly SwimEventKind[] Noticed =
    [
        SwimEventKind.MemberSuspected,
        SwimEventKind.MemberDown,
        SwimEventKind.LinkImpaired,
    ];

    public static bool IsAsked => RelayedCluster.IsLan;

    [Fact(Skip = Measurement, SkipUnless = nameof(IsAsked))]
    public async Task A_member_that_hears_only_one_other_is_noticed_and_harms_no_healthy_member()
    {
        await using var cluster = new RelayedCluster();
        var healthy = await RunAsync(cluster, (from, to) => to == Sick && from != 1 ? 1 : 0);
        AssertUnharmed(cluster, healthy);
        Assert.Contains(healthy, seen => seen.About(cluster.Nodes[Sick].Identity, Noticed).Length > 0);
    }

    [Fact(Skip = Measurement, SkipUnless = nameof(IsAsked))]
    public async Task A_member_that_hears_no_other_is_declared_down_and_harms_no_healthy_member()
    {
        await using var cluster = new RelayedCluster();
        var healthy = await RunAsync(cluster, (_, to) => to == Sick ? 1 : 0);
        AssertUnharmed(cluster, healthy);
        Assert.All(
            healthy,
            seen =>
                Assert.Equal(
                    MemberStatus.Down,
                    seen.Node.Snapshot.RecordOf(cluster.Nodes[Sick].Identity).Status
                )
        );
    }

    [Fact(Skip = Measurement, SkipUnless = nameof(IsAsked))]
    public async Task A_member_that_loses_most_packets_is_noticed_and_harms_no_healthy_member()
    {
        await using var cluster = new RelayedCluster();
        var healthy = await RunAsync(cluster, (from, to) => from == Sick || to == Sick ? 0.8 : 0);
        AssertUnharmed(cluster, healthy);
        Assert.Contains(healthy, seen => seen.About(cluster.Nodes[Sick].Identity, Noticed).Length > 0);
    }

    /// <summary>Lets packets be lost for a while; what the healthy members tell of that time.</summary>
    private static async Task<EventRecord[]> RunAsync(RelayedCluster cluster, Func<int, int, double> loss)
    {
        await cluster.FormAsync(Size);
        EventRecord[] healthy = [.. cluster.Nodes.Where((_, index) => index != Sick).Select(EventRecord.Of)];
        var until = healthy.Select(seen => ProbesOf(seen.Node) + Probes).ToArray();
        cluster.Lose(loss);

        await Deadline.UntilAsync(
            () => healthy.Zip(until).All(pair => ProbesOf(pair.First.Node) >= pair.Second),
            () => $"each healthy member makes {Probes} probes",
            RelayedCluster.Options.Config.ProbePeriod * Probes * 4
        );

        return healthy;
    }

    private static long ProbesOf(SwimNode node) =>
        node.Statistics.ProbesAnswered
        + node.Statistics.ProbesAnsweredIndirectly
        + node.Statistics.ProbesFailed;

    private static void AssertUnharmed(RelayedCluster cluster, EventRecord[] healthy)
    {
        foreach (var seen in healthy)
        {
            Assert.Equal(0, seen.Node.Statistics.Resynchronizations);
            Assert.DoesNotContain(seen.Events, occurred => occurred.Kind == SwimEventKind.Rejoined);

            foreach (var other in healthy)
            {
                Assert.Empty(
                    seen.About(other.Node.Identity, SwimEventKind.MemberDown, SwimEventKind.MemberRenamed)
                );
            }
        }

        Assert.Empty(cluster.Log.Entries(TestLog.Rejoined));

        var found = healthy
            .Select(seen => seen.DownAfter(cluster.Nodes[Sick].Identity))
            .OfType<TimeSpan>()
            .Order()
            .ToList();
        TestContext.Current.TestOutputHelper?.WriteLine(
            found.Count == 0
                ? "no healthy member declared it Down"
                : $"{found.Count} healthy members declared it Down, after {found[0].TotalSeconds:F1} to {found[^1].TotalSeconds:F1} s"
        );
    }
}
