using System.Net;

namespace Swim.Host.Tests.Starting;

/// <summary>Seeds that are late, stopped, or only names.</summary>
public sealed class SeedTests
{
    [Fact]
    public async Task A_name_is_as_good_as_an_address()
    {
        await using var cluster = new TestCluster();
        var first = cluster.Start();
        var seed = SeedAddress.Parse($"localhost:{first.LocalEndPoint.Port}");
        var second = cluster.Start(TestCluster.Options with { Seeds = [seed] });

        await second.SeesAsync(first);
        await first.SeesAsync(second);
    }

    /// <summary>A name may stand for all members, as a service of an orchestrator does.</summary>
    [Fact]
    public async Task A_name_that_stands_for_the_node_itself_too_is_no_fault()
    {
        await using var cluster = new TestCluster();
        var first = cluster.Start();

        await Ports.TryAsync(async port =>
        {
            var second = cluster.Start(
                TestCluster.Options with
                {
                    BindEndPoint = new IPEndPoint(IPAddress.Loopback, port),
                    Seeds = [SeedAddress.Parse($"localhost:{port}")],
                },
                first
            );

            await second.SeesAsync(first);
            Assert.Empty(second.Statistics.PacketsRefused);
        });
    }

    /// <summary>All members can have the same configuration.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_leaves_out_itself_among_its_seeds(bool byAdvertisedEndPoint)
    {
        await using var cluster = new TestCluster();
        var first = cluster.Start();

        await Ports.TryAsync(async port =>
        {
            var bind = new IPEndPoint(IPAddress.Loopback, port);
            var advertised = new IPEndPoint(IPAddress.Parse("127.0.0.2"), port);
            var itself = SeedAddress.Parse((byAdvertisedEndPoint ? advertised : bind).ToString());
            var options = TestCluster.Options with
            {
                BindEndPoint = byAdvertisedEndPoint ? new IPEndPoint(IPAddress.Any, port) : bind,
                AdvertiseEndPoint = byAdvertisedEndPoint ? advertised : null,
                Seeds = [itself],
            };
            var second = cluster.Start(options, first);
            await second.SeesAsync(first);
            Assert.Equal(0, second.Statistics.PacketsRefused.Values.Sum());
        });
    }

    [Fact]
    public async Task A_name_that_does_not_resolve_is_logged_and_no_obstacle()
    {
        await using var cluster = new TestCluster();
        var seed = SeedAddress.Parse($"{Names.Unresolvable}:7946");
        var node = cluster.Start(TestCluster.Options with { Seeds = [seed] });

        var entries = await cluster.Log.UntilAsync(TestLog.SeedUnresolved, 1, "the name is looked up");
        Assert.Contains(seed.ToString(), entries[0].Message);

        // Others can still join through this node.
        var other = cluster.Start(node);
        await node.SeesAsync(other);
    }

    [Fact]
    public async Task A_seed_that_does_not_resolve_does_not_stand_in_the_way_of_another()
    {
        await using var cluster = new TestCluster();
        var first = cluster.Start();
        var seed = SeedAddress.Parse($"{Names.Unresolvable}:7946");
        var second = cluster.Start(TestCluster.Options with { Seeds = [seed] }, first);
        await second.SeesAsync(first);
    }

    [Fact]
    public async Task A_seed_that_starts_later_is_joined()
    {
        await using var cluster = new TestCluster();

        await Ports.TryAsync(async port =>
        {
            var endPoint = new IPEndPoint(IPAddress.Loopback, port);
            var seed = SeedAddress.Parse(endPoint.ToString());
            var early = cluster.Start(TestCluster.Options with { Seeds = [seed] });
            await cluster.Log.UntilAsync(TestLog.AskingSeed, 2, "the seed is asked in vain");

            var late = cluster.Start(TestCluster.Options with { BindEndPoint = endPoint });
            await early.SeesAsync(late);
            await late.SeesAsync(early);
        });
    }

    /// <summary>
    /// Another member joined through this node before its own seed ran. That makes the node active, but not
    /// a member of the cluster it was told to join: if it stopped asking, two clusters would remain.
    /// </summary>
    [Fact]
    public async Task A_seed_that_starts_after_others_joined_is_joined_too()
    {
        await using var cluster = new TestCluster();

        await Ports.TryAsync(async port =>
        {
            var endPoint = new IPEndPoint(IPAddress.Loopback, port);
            var seed = SeedAddress.Parse(endPoint.ToString());
            var early = cluster.Start(TestCluster.Options with { Seeds = [seed] });
            await cluster.Log.UntilAsync(TestLog.AskingSeed, 1, "the seed is asked in vain");
            var guest = cluster.Start(early);
            await early.SeesAsync(guest);

            var late = cluster.Start(TestCluster.Options with { BindEndPoint = endPoint });
            await early.SeesAsync(guest, late);
            await guest.SeesAsync(early, late);
            await late.SeesAsync(early, guest);
        });
    }

    /// <summary>Asking is for those that are not in yet; a name would be looked up each time.</summary>
    [Fact]
    public async Task A_seed_that_is_a_member_is_not_asked_any_more()
    {
        await using var cluster = new TestCluster();
        using var seed = new RawPeer();

        var node = cluster.Start(
            TestCluster.SlowToSuspect with
            {
                Seeds = [seed.Seed],
                JoinRetryMin = TimeSpan.FromMilliseconds(10),
                JoinRetryMax = TimeSpan.FromMilliseconds(10),
            }
        );

        await seed.ReceiveUntilAsync(MessageKind.Announce);
        await seed.AnnounceAsync(node);
        await seed.ReceiveUntilAsync(MessageKind.Ping);
        var asked = cluster.Log.Entries(TestLog.AskingSeed).Count;

        // Time enough for dozens more.
        await seed.ReceiveUntilAsync(MessageKind.Ping);
        await seed.ReceiveUntilAsync(MessageKind.Ping);
        Assert.InRange(cluster.Log.Entries(TestLog.AskingSeed).Count, asked, asked + 2);
    }

    /// <summary>Each wait is between half and all of twice the one before, up to the longest.</summary>
    [Fact]
    public async Task The_waits_between_retries_grow_up_to_the_longest()
    {
        await using var cluster = new TestCluster();
        using var silent = new RawPeer();
        var clock = new SteppedClock();
        var (shortest, longest) = (TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(5));

        cluster.Start(
            TestCluster.Options with
            {
                Seeds = [silent.Seed],
                TimeProvider = clock,
                // The time to connect would be a wait on this clock too.
                Streams = false,
                JoinRetryMin = shortest,
                JoinRetryMax = longest,
            }
        );

        double[] expected = [0.5, 1, 2, 4, 5, 5];

        foreach (var seconds in expected)
        {
            Assert.Single(await silent.ReceiveUntilAsync(MessageKind.Announce));
            var wait = await clock.WaitBegunAsync();
            Assert.InRange(wait.TotalSeconds, seconds / 2, seconds);
            clock.Advance(wait);
        }
    }

    /// <summary>By the defaults, however long the node was alone before.</summary>
    [Fact]
    public async Task A_seed_that_starts_after_minutes_is_found_within_five_seconds()
    {
        await using var cluster = new TestCluster();
        using var silent = new RawPeer();
        var clock = new SteppedClock();
        cluster.Start(
            new SwimNodeOptions
            {
                BindEndPoint = TestCluster.Options.BindEndPoint,
                Seeds = [silent.Seed],
                TimeProvider = clock,
                // The time to connect would be a wait on this clock too.
                Streams = false,
            }
        );

        while (clock.Elapsed < TimeSpan.FromMinutes(3))
        {
            Assert.Single(await silent.ReceiveUntilAsync(MessageKind.Announce));
            var wait = await clock.WaitBegunAsync();
            Assert.InRange(wait, TimeSpan.Zero, TimeSpan.FromSeconds(4.5));
            clock.Advance(wait);
        }
    }
}
