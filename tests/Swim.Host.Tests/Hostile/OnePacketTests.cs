using System.Diagnostics;

namespace Swim.Host.Tests.Hostile;

/// <summary>
/// R18.4: the worst that one datagram of a stranger can say. Without keys the cluster is whole again within three probe periods;
/// with keys it notices nothing.
/// </summary>
[Collection(nameof(Alone))]
[Trait("Tier", "Long")]
public sealed class OnePacketTests
{
    private static readonly SwimNodeOptions Plain = TestCluster.Options with
    {
        Config = SwimConfig.Lan(),
        SeedRefreshPeriod = null,
    };

    /// <summary>What a packet says of each member.</summary>
    public enum Claim
    {
        SuspectAtTheHighestIncarnation,
        DownInEveryLife,
        Left,
        LeftInTheNextLife,
        AliveInTheLastLife,
    }

    [Theory]
    [InlineData(Claim.SuspectAtTheHighestIncarnation)]
    [InlineData(Claim.DownInEveryLife)]
    [InlineData(Claim.Left)]
    [InlineData(Claim.LeftInTheNextLife)]
    [InlineData(Claim.AliveInTheLastLife)]
    public async Task Without_keys_its_harm_is_over_within_three_probe_periods(Claim claim)
    {
        await using var cluster = new TestCluster();
        var nodes = await cluster.FormAsync(3, Plain);
        var (harmed, sent) = await HarmAsync(cluster, nodes, claim, TimeSpan.Zero);
        Assert.InRange(harmed, TimeSpan.Zero, Plain.Config.ProbePeriod * 3);
        Assert.InRange(sent, 1, 500);
    }

    /// <summary>
    /// The bound of generations is that of each clock. What is just below it at the member with the fastest clock is above it at
    /// the others, and so is the identity with which the victim would pass it, until their clocks are there too.
    /// </summary>
    [Fact]
    public async Task Where_clocks_differ_a_last_life_harms_for_longer_by_that_time()
    {
        var difference = TimeSpan.FromSeconds(4);
        await using var cluster = new TestCluster();
        var fast = cluster.Start(Plain);
        var slow = Plain with { TimeProvider = new ClockBehind(difference) };
        SwimNode[] nodes = [fast, cluster.Start(slow, fast), cluster.Start(slow, fast)];

        foreach (var node in nodes)
        {
            await node.SeesAsync(nodes.Where(other => other != node));
        }

        var (harmed, _) = await HarmAsync(cluster, nodes, Claim.AliveInTheLastLife, difference);
        Assert.InRange(harmed, TimeSpan.Zero, difference + Plain.Config.ProbePeriod * 3);
    }

    [Fact]
    public async Task With_keys_each_is_refused_and_counted()
    {
        await using var cluster = new TestCluster();
        var nodes = await cluster.FormAsync(3, Plain with { Keys = [SwimKey.Create()] });
        var before = nodes[0].Snapshot.MembershipState.ToHashSet();
        var claims = Enum.GetValues<Claim>();

        foreach (var claim in claims)
        {
            Send(nodes, claim);
        }

        await Deadline.UntilAsync(
            () =>
                nodes[0].Statistics.PacketsRefused.GetValueOrDefault(SwimError.NotEncrypted) == claims.Length,
            () => $"all are refused: {string.Join(", ", nodes[0].Statistics.PacketsRefused)}"
        );
        Assert.Equal(before, nodes[0].Snapshot.MembershipState.ToHashSet());
    }

    /// <summary>Sends the packet. How long it took until all saw each other for good, and how many packets members sent.</summary>
    private static async Task<(TimeSpan Harmed, long Sent)> HarmAsync(
        TestCluster cluster,
        SwimNode[] nodes,
        Claim claim,
        TimeSpan longer
    )
    {
        var before = nodes.Sum(node => node.Statistics.PacketsSent);
        var identities = nodes.Select(node => node.Identity).ToArray();
        var clock = Stopwatch.StartNew();
        Send(nodes, claim);
        var harmed = TimeSpan.Zero;

        // Harm may spread, so whole is what stays whole.
        await Deadline.UntilAsync(
            () =>
            {
                if (!IsWhole(nodes))
                {
                    harmed = clock.Elapsed;
                }

                return clock.Elapsed > longer + Plain.Config.ProbePeriod * 4;
            },
            () => "the time is over"
        );
        var sent = nodes.Sum(node => node.Statistics.PacketsSent) - before;
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{claim}: harm for {harmed.TotalMilliseconds} ms, {sent} packets, "
                + $"{cluster.Log.Entries(TestLog.Rejoined).Count} renewals"
        );
        // It did reach them: each had to take another identity.
        Assert.All(nodes.Zip(identities), pair => Assert.NotEqual(pair.Second, pair.First.Identity));
        return (harmed, sent);
    }

    private static bool IsWhole(SwimNode[] nodes) =>
        nodes.All(node =>
            // The sender may be a member too, for a while.
            node.Members.Select(member => member.Identity)
                .ToHashSet()
                .IsSupersetOf(nodes.Where(other => other != node).Select(other => other.Identity))
        );

    private static void Send(SwimNode[] nodes, Claim claim)
    {
        using var stranger = new RawPeer();
        var highest = PlausibleIdentityCodec.HighestAt(TimeProvider.System) - 1000;
        stranger.Gossip(
            nodes[0],
            [.. nodes.Reverse().SelectMany(node => Records(node.Identity, claim, highest))]
        );
    }

    private static MemberRecord<NodeIdentity>[] Records(NodeIdentity member, Claim claim, ulong highest)
    {
        const ushort Left = ushort.MaxValue;
        const ushort Last = Left - 1;
        var next = new NodeIdentity(member.EndPoint, member.Generation + 1);

        return claim switch
        {
            Claim.SuspectAtTheHighestIncarnation => [new(member, Last, MemberStatus.Suspect, null)],
            Claim.DownInEveryLife =>
            [
                new(member, Last, MemberStatus.Down, null),
                new(next, Last, MemberStatus.Down, null),
                new(new NodeIdentity(member.EndPoint, highest), Last, MemberStatus.Down, null),
            ],
            Claim.Left => [new(member, Left, MemberStatus.Down, null)],
            Claim.LeftInTheNextLife => [new(next, Left, MemberStatus.Down, null)],
            _ => [new(new NodeIdentity(member.EndPoint, highest), 0, MemberStatus.Alive, null)],
        };
    }
}
