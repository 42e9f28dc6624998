namespace Swim.Host.Tests.Simulated;

/// <summary>R16.11: long data arrives whether TCP passes, is off, fails or stalls.</summary>
public sealed class DatagramStreamTests : PathTest
{
    private const string Off = "off";
    private const string Refused = "refused";
    private const string Tunnel = "tunnel";

    public static TheoryData<string> Faults => [Off, Dropped, Refused, Tunnel];

    [Theory, MemberData(nameof(Faults))]
    public void R16_11_Long_values_events_and_tags_reach_running_members(string fault)
    {
        var all = Form(Cluster, 3, fault);
        Cluster.Run(30);

        all[0].SetState("value", new byte[SharedItem.MaxLength]);
        all[1].Do(() => all[1].Member.Writes.Publish("event", new byte[9000]));
        all[2].Tag(("a", new('x', 1000)), ("b", new('y', 1000)));

        Cluster.Within(1.5, () =>
            all.All(one =>
                one.Member.Snapshot.TryGetState("value", out _)
                && one.Process.Published.Count == 1
                && one.Member.Snapshot.GetMetadata(all[2].Identity).Tags.Count == 2
            )
        );
    }

    [Theory]
    [InlineData(Off, 0, 3)]
    [InlineData(Dropped, 0, 3)]
    [InlineData(Tunnel, 0, 3)]
    [InlineData(Dropped, 10, 3)]
    [InlineData(Tunnel, 10, 3)]
    [Trait("Tier", "Slow")]
    public void R16_11_A_rolling_deployment_keeps_1000_values_of_20_KB(string fault, int loss, int size)
    {
        var cluster = new VirtualCluster { KeepsHistory = false };
        var all = Form(cluster, size, fault).ToList();
        cluster.Degrade(loss);

        for (var key = 0; key < 1000; key++)
        {
            all[0].SetState($"{key}", [.. Enumerable.Repeat((byte)key, 20_000)]);
        }

        cluster.Within(600, () => all.All(one => one.Member.Snapshot.StateCount == 1000));

        foreach (var old in all.ToList())
        {
            var next = Break(cluster.Add(old.Options with { Seeds = [] }, [.. all]), fault).Start();
            cluster.Within(600, () => next.Process.IsReady);
            Assert.Equal(
                1000,
                next.Member.Snapshot.StateCount - (size - all.Count(one => one.Number <= size))
            );
            old.SetState($"last {old.Number}", new byte[20_000]);
            old.Process.Stop();
            cluster.Within(30, () => !old.IsRunning);
            Assert.Equal(0, old.Logged(TestLog.DataNotHandedOver));
            all = [.. all.Skip(1), next];
            cluster.Within(60, () =>
                all.All(one => one.Member.Snapshot.TryGetState($"last {old.Number}", out _))
            );
        }

        Assert.All(all, one =>
            Assert.All(Enumerable.Range(0, 1000), key =>
                Assert.True(
                    one.Member.Snapshot.TryGetState($"{key}", out var value) && value.Span[^1] == (byte)key
                )
            )
        );
    }

    [Theory]
    [InlineData(1e9)]
    [InlineData(4e6)]
    public void R16_11_No_probe_waits_behind_a_long_transfer(double bitsPerSecond)
    {
        var old = Form(Cluster, 1, Off)[0];
        Enumerable.Range(0, 100).ToList().ForEach(key => old.SetState($"{key}", new byte[60_000]));
        var next = Cluster.Add(old.Options, old);
        next.BitsPerSecond = bitsPerSecond;
        List<SwimProbe> probes = [];
        old.Process.ProbeEnded += probes.Add;
        next.Start();

        Cluster.Within(30, () => next.Process.IsReady && probes.Count > 0);

        Assert.All(probes, probe => Assert.InRange(probe.RoundTrip!.Value.TotalSeconds, 0, 0.1));
    }

    [Theory]
    [InlineData("")]
    [InlineData(Off)]
    public void R17_8_A_member_that_leaves_during_its_fetch_does_not_wait_behind_the_contents(string fault)
    {
        var old = Form(Cluster, 1, fault)[0];
        Enumerable.Range(0, 100).ToList().ForEach(key => old.SetState($"{key}", new byte[20_000]));
        old.BitsPerSecond = 1e6;
        var next = Cluster.Start(old.Options, old);
        Cluster.Run(0.5);
        next.Publish("last");

        Assert.InRange(Stop(next), 0, 1.5);
        Assert.Equal(0, next.Logged(TestLog.DataNotHandedOver));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R16_11_A_long_value_and_a_new_member_reach_200_members_without_TCP()
    {
        var cluster = new VirtualCluster { KeepsHistory = false };
        var all = Form(cluster, 200, Dropped);
        Enumerable.Range(0, 5).ToList().ForEach(key => all[key].SetState($"{key}", new byte[20_000]));
        cluster.Within(30, () => all.All(one => one.Member.Snapshot.StateCount == 5));

        var next = cluster.Start(null, all[0]);

        cluster.Within(10, () => next.Process.IsReady);
        Assert.Equal(5, next.Member.Snapshot.StateCount);
    }

    [Fact]
    public void R16_11_Streams_return_to_TCP_when_it_passes_again()
    {
        var all = Form(Cluster, 2, Dropped);
        Cluster.Run(5);
        Cluster.Network.HasStreams = true;
        Cluster.Run(11);
        var segments = 0;
        Cluster.CarriesSegment = (_, segment) => (segments += segment.Bytes.Length) >= 0;

        all[0].SetState("long", new byte[30_000]);

        Cluster.Within(0.5, () => Has(all[1], "long"));
        Assert.Equal(0, segments);
    }

    [Fact]
    public void R16_11_A_healthy_network_carries_no_segment()
    {
        var segments = 0;
        Cluster.CarriesSegment = (_, _) => ++segments > 0;
        var all = Cluster.Form(3);
        all[0].SetState("long", new byte[30_000]);
        Stop(all[0]);
        Cluster.Run(30);

        Assert.Equal(0, segments);
        Assert.True(Has(all[1], "long") && Has(all[2], "long"));
    }

    [Fact]
    public void R18_4_A_sender_that_does_not_receive_at_its_address_gets_no_more_than_it_sends()
    {
        var (member, forger) = (Cluster.Start(), Cluster.Start());
        var victim = new NodeIdentity(Cluster.Add().EndPoint, 1);
        member.SetState("long", new byte[30_000]);
        Dictionary<VirtualMachine, int> bytes = new() { [member] = 0, [forger] = 0 };
        Cluster.Tap = (from, _, datagram) => bytes[from] += datagram.Length;

        foreach (var id in Enumerable.Range(1, 600).Select(count => 2 * (ulong)count))
        {
            ChannelSegment open = new(SegmentKind.Open, victim, id, 0);
            var guess = open with { Kind = SegmentKind.Data, Token = id, Bytes = new byte[] { 0 } };
            forger.Do(() =>
                Array.ForEach([open, guess], one => forger.Member.SendSegment(member.Identity, one))
            );
        }

        Cluster.Run(60);

        Assert.InRange(bytes[member], 1, bytes[forger] / 2);
        Assert.Empty(member.Member.Snapshot.Members);
    }

    [Fact]
    public void R18_4_Damaged_segments_harm_no_member() => RandomRuns.Play(1, 3, seed =>
        {
            var cluster = new VirtualCluster(seed) { ChecksSteps = true };
            var all = Form(cluster, 2, Off);
            var isDamaging = true;
            cluster.CarriesSegment = (from, segment) =>
            {
                if (!isDamaging || segment.Bytes.IsEmpty || cluster.Random.Next(4) > 0)
                {
                    return true;
                }

                byte[] bytes = [.. Damage.OfAny([segment.Bytes.ToArray()], cluster.Random).Take(1000)];
                var to = all.Single(one => one != from).Identity;
                from.Member.SendDatagram(to, (segment with { Bytes = bytes }).ToPacket());
                return false;
            };

            for (var key = 0; key < 30; key++, cluster.Run(1))
            {
                all[0].SetState($"{key}", new byte[3000]);
            }

            isDamaging = false;
            cluster.Within(60, () => all[1].Member.Snapshot.StateCount == 30);
            Assert.All(all[1].Member.Snapshot.Data.Items, item =>
                Assert.Equal(new byte[3000], item.Content.ToArray())
            );
        });

    [Fact]
    public void R16_11_A_stream_does_not_take_the_answer_of_a_channel_for_its_own()
    {
        var all = Form(Cluster, 2, Off);
        Cluster.Run(40);
        Cluster.CarriesSegment = (from, segment) =>
        {
            if (from == all[1])
            {
                from.Member.SendDatagram(
                    all[0].Identity,
                    (segment with { Token = segment.Token | 1 }).ToPacket()
                );
            }

            return from == all[0];
        };
        var streams = all[0].Member.Paths.Carriers.Datagrams;

        all[0].Do(() => streams.Open(all[1].Identity));
        Cluster.Run(1);

        Assert.False(streams.IsOpen(all[1].Identity));
    }

    private static VirtualMachine[] Form(VirtualCluster cluster, int size, string fault)
    {
        cluster.Network.HasStreams = fault != Dropped;
        cluster.MaxPacketBytes = fault == Tunnel ? 1280 : null;
        return cluster.Form(size, Defaults with { Streams = fault != Off }, one => Break(one, fault));
    }

    private static VirtualMachine Break(VirtualMachine machine, string fault)
    {
        machine.RejectsTcp = fault == Refused;
        return machine;
    }
}
