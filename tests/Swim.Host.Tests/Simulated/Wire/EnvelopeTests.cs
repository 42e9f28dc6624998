namespace Swim.Host.Tests.Simulated;

/// <summary>R18.1, R18.2: what names and keys keep out.</summary>
public sealed class EnvelopeTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly SwimNodeOptions _encrypted = Defaults with { Keys = [SwimKey.Create()] };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Nothing_on_the_network_says_who_talks_to_whom(bool hasStreams)
    {
        List<byte> wire = [];
        _cluster.Tap = (_, _, bytes) => wire.AddRange(bytes);
        var all = _cluster.Form(4, _encrypted with { Streams = hasStreams, Name = "a-speaking-name" });
        _cluster.Within(40, () =>
            all[3].Member.Snapshot.GetMetadata(all[0].Identity).Name == "a-speaking-name"
        );
        Assert.Equal(-1, wire.ToArray().IndexOf("speaking"u8));
        Assert.Equal(-1, wire.ToArray().IndexOf<byte>([10, 0, 0, 2, 7946 / 256, 7946 % 256]));
        Assert.Equal(hasStreams, all[3].Process.Frames.Count > 0);
    }

    [Fact]
    public void A_minute_that_is_sent_again_changes_no_member_and_is_counted()
    {
        var (all, stranger) = (_cluster.Form(5, _encrypted), _cluster.Add());
        _cluster.Run(20);
        List<(VirtualMachine To, byte[] Bytes)> capture = [];
        _cluster.Tap = (_, to, bytes) => capture.Add((to, bytes));
        _cluster.Run(60);
        _cluster.Tap = null;
        Assert.InRange(capture.Count, 500, int.MaxValue);
        AssertRefused();
        _cluster.Run(600);
        capture.Reverse();
        AssertRefused();

        // It sent some of them, and received others.
        all[0].Start();
        _cluster.Run(20);
        AssertRefused();

        void AssertRefused()
        {
            var (handled, refused) = (Handled(), all.Sum(one => one.Refused(SwimError.Replayed)));

            // A copy can make its receiver ask for a proof, and the sender refuses that question as too late.
            _cluster.Tap = (_, _, bytes) => refused += bytes[Envelope.TagSize] == Envelope.HelloKind ? 1 : 0;
            capture.ForEach(copy => copy.To.Receive(copy.Bytes, stranger));
            Assert.Equal(handled, Handled());

            // Those of sessions that a member does not know wait for a proof, which does not come.
            _cluster.Run(5.1);
            Assert.Equal(refused + capture.Count, all.Sum(one => one.Refused(SwimError.Replayed)));
            Assert.True(_cluster.IsWhole);
        }

        long Handled() =>
            all.Sum(one => one.Member.Telemetry.Statistics.Messages.Sum(kind => kind.PacketsReceived));
    }

    [Fact]
    public void Both_sides_learn_that_their_keys_differ()
    {
        var (member, key) = (_cluster.Start(_encrypted), _cluster.DrawKey());
        var (other, plain) = (
            _cluster.Start(Defaults with { Keys = [key] }, member),
            _cluster.Start(Defaults, member)
        );
        _cluster.Run(1);
        Assert.Contains(
            $"their key {key}; it uses {_encrypted.Keys[0]}",
            other.Hint(SwimHintKind.Refused)!.Text
        );
        Assert.Contains("which are not encrypted", plain.Hint(SwimHintKind.Refused)!.Text);
        Assert.Equal(2, member.Hints.Count(hint => hint.Kind == SwimHintKind.Stranger));
        Assert.Empty(member.Member.Snapshot.MembershipState);

        // A refusal is an answer: a stream would get the same.
        Assert.Empty(plain.Process.Frames);
    }

    [Fact]
    public void A_running_cluster_gets_another_name_and_then_keys_member_by_member()
    {
        var all = _cluster.Form(2);
        var renamed = Defaults with { ClusterName = "shop" };
        SwimNodeOptions[] steps =
        [
            Defaults with
            {
                AcceptedClusterNames = ["shop"],
            },
            renamed with
            {
                AcceptedClusterNames = ["swim"],
            },
            renamed,
            .. Enum.GetValues<SwimEncryption>()
                .Reverse()
                .Select(level => renamed with { Keys = _encrypted.Keys, Encryption = level }),
        ];

        foreach (var (step, one) in steps.SelectMany(step => all.Select(one => (step, one))))
        {
            one.Options = step with { Seeds = [all[0].Seed, all[1].Seed] };
            one.Start();
            _cluster.Run(3);
            Assert.True(_cluster.IsWhole);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Two_clusters_stay_apart_whatever_their_seeds_are_and_whose_address_they_take(bool shareKey)
    {
        var options = (shareKey ? _encrypted : Defaults) with
        {
            Seeds = [SeedAddress.Parse("10.0.0.1"), SeedAddress.Parse("10.0.0.2")],
        };
        var all = Enumerable
            .Range(0, 4)
            .Select(index => _cluster.Start(options with { ClusterName = $"{index % 2}" }))
            .ToArray();
        _cluster.Run(5);
        Assert.True(all[0].Sees(all[2]) && all[1].Sees(all[3]));
        (all[2].Options, all[3].Options) = (all[3].Options, all[2].Options);
        all[2].Start();
        all[3].Start();
        _cluster.Run(60);
        Assert.True(all[0].Sees(all[3]) && all[1].Sees(all[2]));
        Assert.DoesNotContain(all[0].Process.Events, told =>
            told.Identity == all[1].Identity || told.Identity == all[2].Identity
        );
        Assert.NotEqual(0, all[0].Refused(SwimError.ForeignCluster));
    }

    [Fact]
    public void Packets_that_were_proved_leave_their_room_to_later_ones()
    {
        var (held, packet) = (new HeldPackets(new MemberClock(Midnight)), new byte[60_000]);
        for (var session = 0UL; session < 40; session++)
        {
            held.Add(new(session, 0), packet, null);
            Assert.False(held.TryTakeStale(out _));
            Assert.True(held.TryTake(session, out _));
        }
    }
}
