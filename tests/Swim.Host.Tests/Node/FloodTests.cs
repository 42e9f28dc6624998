namespace Swim.Host.Tests;

/// <summary>R18.4: valid packets of a sender that is no member, as fast as a member can take them.</summary>
[Collection(nameof(Alone))]
[Trait("Tier", "Long")]
public sealed class FloodTests : NodeTests
{
    private static readonly SwimNodeOptions Plain = TestCluster.Options with
    {
        // A suspicion may arise while answers wait behind the flood; there is time to refute it.
        Config = SwimConfig.Local() with
        {
            SuspectToDownAfter = TimeSpan.FromSeconds(3),
        },
    };

    private static readonly SwimNodeOptions Encrypted = Plain with { Keys = [SwimKey.Create()] };

    [Theory]
    [InlineData(MessageKind.Ping, false)]
    [InlineData(MessageKind.Announce, false)]
    [InlineData(MessageKind.Ping, true)]
    [InlineData(MessageKind.Announce, true)]
    public async Task Made_up_members_harm_no_member(MessageKind kind, bool hasKeys)
    {
        var nodes = await Cluster.FormAsync(3, hasKeys ? Encrypted : Plain);
        SwimError? refusal = hasKeys ? SwimError.NotEncrypted : null;
        await AssertUnharmedAsync(nodes, refusal, Flood.OfStrangers(kind, nodes[0]));
    }

    [Fact]
    public async Task Pings_of_one_sender_harm_no_member()
    {
        var nodes = await Cluster.FormAsync(3, Plain);
        var ping = RawPacket.Encode(Header(MessageKind.Ping, Peer.Identity, nodes[0].Identity));
        await AssertUnharmedAsync(nodes, refusal: null, _ => ping);
    }

    /// <summary>Connections that say something wrong, and others that say nothing.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Streams_harm_no_member(bool hasKeys)
    {
        var nodes = await Cluster.FormAsync(3, hasKeys ? Encrypted : Plain);
        var silent = new List<RawStream>();
        await AssertUnharmedAsync(nodes, () => OpenStreamsAsync(nodes[0], silent));
        silent.ForEach(stream => stream.Dispose());
    }

    private static async Task<long> OpenStreamsAsync(SwimNode target, List<RawStream> silent)
    {
        var clock = Stopwatch.StartNew();
        var opened = 0L;

        for (; clock.Elapsed < Flood.Duration; opened++)
        {
            try
            {
                var stream = await RawStream.ConnectAsync(target.LocalEndPoint);

                if (opened % 10 == 0 && silent.Count < 1000)
                {
                    silent.Add(stream);
                    continue;
                }

                using (stream)
                {
                    await stream.SendAsync([.. RawStream.Frame(6, 0), .. RawPacket.Tag, 0, 0]);
                }
            }
            catch (SocketException)
            {
                // The node has enough of them, and closed it.
            }
        }

        return opened;
    }

    [Fact]
    public async Task Forged_Downs_are_refused_where_members_have_keys()
    {
        var nodes = await Cluster.FormAsync(3, Encrypted);
        await AssertUnharmedAsync(nodes, SwimError.NotEncrypted, Downs(nodes));
    }

    /// <summary>The name of the cluster and the id of its key are no secret. Each packet costs a decryption.</summary>
    [Fact]
    public async Task Packets_that_claim_to_have_the_key_harm_no_member()
    {
        var nodes = await Cluster.FormAsync(3, Encrypted);
        await AssertUnharmedAsync(nodes, SwimError.Forged, Flood.OfForgeries(Encrypted.Keys[0]));
    }

    [Fact]
    public async Task Captured_packets_harm_no_member()
    {
        await using var relay = new Relay();
        var (nodes, copies) = await CaptureAsync(relay, Encrypted, 100);
        await AssertUnharmedAsync(nodes, SwimError.Replayed, number => copies[number % copies.Length]);
    }

    [Fact]
    public async Task Junk_harms_no_member_and_every_datagram_is_accounted_for()
    {
        await using var relay = new Relay();
        var (nodes, copies) = await CaptureAsync(relay, Plain, 15);

        // A notice has no checksum, so it would be no junk after some of its bits are flipped.
        var packets = Array.FindAll(copies, copy => copy[Envelope.TagSize] != Envelope.NoticeKind);
        var junk = Flood.OfJunk(packets, Plain.Config.MaxPacketSize);
        var (upsets, empty) = (Upsets(), 0L);
        var sent = await AssertUnharmedAsync(nodes, () => Flood.RunAsync(nodes[0], NextJunk), 32 << 20);
        Assert.Equal(upsets, Upsets());
        Assert.All(nodes, node => Assert.Equal(2, node.Members.Count));

        await nodes[0].DisposeAsync();
        var (total, eighth) = (nodes[0].Statistics, (sent / 8) + 1);
        var (reasons, refused) = (total.PacketsRefused, total.PacketsRefused.Values.Sum());
        Assert.InRange(total.PacketsReceived, 1, sent + relay.PassedOn);

        // R20.11: a member ignores an empty datagram, and does not count it as refused.
        var harmless = eighth + relay.PassedOn + empty;
        Assert.InRange(total.PacketsReceived - total.ReceiveQueueDrops - refused, 1, harmless);
        Assert.InRange(refused, total.PacketsReceived / 2, 7 * eighth);
        Assert.InRange(reasons[SwimError.DataTooBig], 1, eighth);
        Assert.InRange(reasons[SwimError.Decode], 1, 6 * eighth);
        Assert.InRange(reasons[SwimError.ForeignCluster], 1, 6 * eighth);

        // A few flips can make an encrypted packet of a plain one.
        Assert.Equal(3, reasons.Keys.Except([SwimError.UnknownKey]).Count());
        Assert.Equal((0, 0), (total.SendFailures, total.ReceiveFailures));
        Assert.Equal(
            reasons.ToDictionary(pair => $"{pair.Key}", pair => pair.Value),
            Cluster.Log.RefusedByReason
        );

        byte[] NextJunk(long number)
        {
            var datagram = junk(number);
            empty += datagram.Length == 0 ? 1 : 0;
            return datagram;
        }

        int Upsets() =>
            Cluster
                .Log.Entries()
                .Count(entry =>
                    entry.Id
                        is TestLog.MemberDown
                            or TestLog.Renamed
                            or TestLog.Idle
                            or TestLog.Defunct
                            or TestLog.Rejoined
                );
    }

    [Fact]
    public async Task Forged_Downs_are_refuted_once_they_end()
    {
        var nodes = await Cluster.FormAsync(3, Plain);

        await Flood.RunAsync(nodes[0], Downs(nodes));
        await AssertWholeAsync(nodes);
        Assert.All(nodes, node => Assert.Equal(2, node.Members.Count));
    }

    /// <summary>Three members, and what was sent to the first.</summary>
    private async Task<(SwimNode[], byte[][])> CaptureAsync(Relay relay, SwimNodeOptions options, int count)
    {
        var target = Cluster.Start(options with { AdvertiseEndPoint = relay.EndPoint });
        relay.PassOnTo(target.LocalEndPoint);
        SwimNode[] nodes = [target, Cluster.Start(options, target), Cluster.Start(options, target)];
        await AssertWholeAsync(nodes);
        await Deadline.UntilAsync(() => relay.Copies.Length >= count, () => $"{count} packets are captured");
        return (nodes, relay.Copies);
    }

    /// <summary>A packet that claims to come from the second node, and says that all are Down.</summary>
    private static Func<long, byte[]> Downs(SwimNode[] nodes)
    {
        var packet = RawPacket.Encode(
            Header(MessageKind.Gossip, nodes[1].Identity, nodes[0].Identity),
            [.. nodes.Select(node => Down(node.Identity, 7))]
        );
        return _ => packet;
    }

    /// <summary>Sends packets to the first node, which refuses all of them for this reason, or none.</summary>
    private async Task AssertUnharmedAsync(SwimNode[] nodes, SwimError? refusal, Func<long, byte[]> next)
    {
        var sent = await AssertUnharmedAsync(nodes, () => Flood.RunAsync(nodes[0], next));
        await AssertAccountedAsync(nodes, sent, refusal);

        if (refusal is not null)
        {
            Assert.All(nodes, node => Assert.Equal(2, node.Members.Count));
        }
    }

    /// <summary>
    /// Each datagram that arrived was read, refused or dropped, and where there are keys none was read but those of members.
    /// </summary>
    private static async Task AssertAccountedAsync(SwimNode[] nodes, long sent, SwimError? refusal)
    {
        // Few packets come over streams, which are not counted as received; and some arrive now.
        const int Others = 200;
        SwimNodeStatistics now = null!;
        var (refused, read) = (0L, 0L);

        await Deadline.UntilAsync(
            () =>
            {
                now = nodes[0].Statistics;
                // A packet that introduces too many members is read, and refused then.
                refused = now
                    .PacketsRefused.Where(pair => pair.Key != SwimError.NoRoom)
                    .Sum(pair => pair.Value);
                read = now.Messages.Sum(message => message.PacketsReceived);
                return Math.Abs(now.PacketsReceived - refused - now.ReceiveQueueDrops - read) <= Others;
            },
            () => $"{now.PacketsReceived} = {refused} refused + {now.ReceiveQueueDrops} dropped + {read} read"
        );

        var ofMembers = nodes[1..].Sum(node => node.Statistics.PacketsSent);
        Assert.InRange(now.PacketsReceived, sent / 10, sent + ofMembers);

        if (refusal is { } reason)
        {
            Assert.InRange(read, 1, ofMembers + Others);
            Assert.InRange(now.PacketsRefused[reason], refused - Others, sent);
        }
        else
        {
            Assert.InRange(refused, 0, Others);
        }
    }

    /// <summary>Attacks the first node, which stays a member as before; how much was sent.</summary>
    private async Task<long> AssertUnharmedAsync(
        SwimNode[] nodes,
        Func<Task<long>> attack,
        long bytes = 50 << 20
    )
    {
        // Members that answered each other stay, however many others are made up.
        foreach (var node in nodes)
        {
            await Deadline.UntilAsync(
                () => node.Statistics.ProbesAnswered >= 5,
                () => "both others answered"
            );
        }

        var before = nodes.Select(node => node.Identity).ToArray();
        var memory = ManagedHeap.MeasureLiveBytes();
        var sent = await attack();
        await AssertWholeAsync(nodes);
        var grown = ManagedHeap.MeasureLiveBytes() - memory;
        var statistics = nodes[0].Statistics;

        TestContext.Current.TestOutputHelper?.WriteLine(
            $"sent {sent}, {statistics}, refused [{string.Join(", ", statistics.PacketsRefused)}], "
                + $"knows {nodes[0].Snapshot.Members.Count}, memory grew by {grown >> 20} MiB"
        );

        Assert.Equal(before, nodes.Select(node => node.Identity));
        Assert.InRange(grown, long.MinValue, bytes);

        foreach (var identity in before)
        {
            Assert.DoesNotContain(Cluster.Log.Entries(TestLog.MemberDown), entry =>
                entry.Message.Contains(identity.ToString(), StringComparison.Ordinal)
            );
        }

        return sent;
    }

    private static async Task AssertWholeAsync(SwimNode[] nodes)
    {
        // Beside made-up ones, where there are no keys.
        await Deadline.UntilAsync(
            () =>
                nodes.All(node =>
                {
                    var known = node.Members.Select(member => member.Identity).ToHashSet();
                    return nodes.All(other => other == node || known.Contains(other.Identity));
                }),
            () =>
                $"all see each other; they know {string.Join(", ", nodes.Select(node => node.Members.Count))}"
        );
        Assert.All(nodes, node => Assert.Equal(ConnectionState.Active, node.ConnectionState));
    }
}
