namespace Swim.Host.Tests.Simulated;

/// <summary>R18.6: a member neither hears, knows nor contacts an address outside its allowed networks.</summary>
public sealed class AllowedNetworkTests
{
    private const int Hint = 70;

    private static readonly SwimNodeOptions Limited = Defaults with
    {
        AllowedNetworks = [IPNetwork.Parse("10.0.0.0/24")],
    };

    private readonly VirtualCluster _cluster = new() { ChecksSteps = true };

    [Fact]
    public void An_outsider_gets_no_answer_and_is_named_in_a_hint_that_ends()
    {
        var inside = _cluster.Form(2, Limited);
        var outsider = AddOutsider(inside[0]).Start();
        _cluster.Run(300);

        Assert.True(outsider.Sees());
        Assert.True(inside[0].Sees(inside[1]));
        Assert.NotEqual(0, inside[0].Refused(SwimError.OutsideNetworks));
        Assert.Contains("the sender 10.9.0.3,", inside[0].Hint(SwimHintKind.OutsideNetworks)!.Text);
        Assert.InRange(inside[0].Logged(Hint), 1, 2);

        outsider.Crash();
        _cluster.Within(250, () => inside[0].Hint(SwimHintKind.OutsideNetworks) is null);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Members_inside_form_an_encrypted_cluster_and_refuse_nothing(bool blocksDatagrams)
    {
        _cluster.BlocksDatagrams = blocksDatagrams;
        var all = _cluster.Form(3, Limited with { Keys = [_cluster.DrawKey()] });
        _cluster.Run(30);

        Assert.All(all, one => Assert.Equal(0, one.Refused(SwimError.OutsideNetworks)));
    }

    [Fact]
    public void A_sender_inside_that_advertises_an_address_outside_is_refused()
    {
        var one = _cluster.Start(Limited);
        _cluster.Start(Defaults with { AdvertiseEndPoint = IPEndPoint.Parse("10.9.0.1:7946") }, one);
        _cluster.Run(30);

        Assert.Empty(one.Member.Snapshot.MembershipState);
        Assert.Contains("the advertised address 10.9.0.1:7946", one.Hint(SwimHintKind.OutsideNetworks)!.Text);
    }

    [Fact]
    public void An_outsider_that_another_member_has_admitted_is_dropped_from_gossip_and_syncs_and_never_contacted()
    {
        var open = _cluster.Start();
        var outsider = AddOutsider(open).Start();
        var limited = _cluster.Add(
            Limited with
            {
                RecordingPath = "recording",
                RecordBroadcastPayloads = true,
            },
            open
        );
        _cluster.Tap = (from, to, _) => Assert.False(from == limited && to == outsider);
        limited.Start();
        _cluster.Run(60);
        open.SetState("colour", 1);
        outsider.Crash();
        _cluster.Run(60);

        Assert.Equal([open.Identity], limited.Member.Snapshot.MembershipState.Select(one => one.Identity));
        Assert.True(limited.Member.Snapshot.TryGetState("colour", out _));
        Assert.True(open.Sees(limited));
        Assert.DoesNotContain(limited.Process.Events, one => one.Identity.HasSameAddress(outsider.Identity));
        Assert.NotEmpty(ReplayedNode.Of(new MemoryStream(limited.Process.Recording.ToArray())).Steps);
    }

    [Fact]
    public void A_request_to_probe_an_outsider_is_refused()
    {
        var inside = _cluster.Form(2, Limited);
        var outsider = AddOutsider();
        _cluster.Tap = (_, to, _) => Assert.NotEqual(outsider, to);
        var header = new PacketHeader<NodeIdentity>(
            inside[1].Identity,
            0,
            inside[0].Identity,
            MessageKind.PingReq,
            new NodeIdentity(outsider.EndPoint, 1),
            7,
            0
        );

        inside[0].Receive(RawPacket.Encode(header), inside[1]);
        _cluster.Run(2);

        Assert.Equal(1, inside[0].Refused(SwimError.OutsideNetworks));
        Assert.Contains(
            "the advertised address 10.9.0.3:7946",
            inside[0].Hint(SwimHintKind.OutsideNetworks)!.Text
        );
    }

    [Fact]
    public void Seeds_outside_are_not_asked_whether_configured_resolved_or_remembered()
    {
        var outsiders = new[] { AddOutsider(), AddOutsider(), AddOutsider() };
        _cluster.Names["seed.example.org"] = [outsiders[1].EndPoint];
        var one = _cluster.Add(
            Limited with
            {
                Seeds = [SeedAddress.Parse("seed.example.org")],
                MembersPath = "members",
            },
            outsiders[0]
        );
        one.MembersLines = new MembersFile(1, [outsiders[2].EndPoint]).Lines;
        _cluster.Tap = (_, _, _) => Assert.Fail("A datagram was sent.");
        one.Start();
        _cluster.Run(70);

        Assert.Empty(one.Process.Frames);
        Assert.DoesNotContain(one.Process.Errands, errand => errand is CheckUdpPort);
        Assert.All(outsiders, seed =>
            Assert.Contains($"the seed {seed.EndPoint}", one.Hint(SwimHintKind.OutsideNetworks)!.Text)
        );
        Assert.Contains("are outside AllowedNetworks (10.0.0.0/24)", one.Hint(SwimHintKind.NoAnswer)!.Text);
    }

    [Fact]
    public void Packets_from_many_addresses_make_one_short_hint_and_one_log_entry_a_minute()
    {
        var one = _cluster.Start(Limited);
        var outsider = AddOutsider();

        for (var count = 0; count < 6000; count++)
        {
            outsider.EndPoint = IPEndPoint.Parse($"10.9.{count / 200}.{count % 200}:7946");
            one.Receive([1, 2, 3], outsider);
            _cluster.Run(0.1);
        }

        Assert.Equal(6000, one.Refused(SwimError.OutsideNetworks));
        Assert.InRange(one.Logged(Hint), 1, 11);
        Assert.InRange(one.Hint(SwimHintKind.OutsideNetworks)!.Text.Length, 100, 300);
    }

    [Fact]
    public void A_member_that_chooses_its_address_takes_one_within_the_networks_and_keeps_it()
    {
        var one = _cluster.Add(Limited);
        one.Addresses =
        [
            new(IPAddress.Parse("192.168.0.1"), "eth0", ReachesSeeds: true, IsDefault: true),
            new(one.EndPoint.Address, "eth1"),
        ];
        one.Start();
        _cluster.Run(30);
        Assert.Equal(one.EndPoint, one.Identity.EndPoint);

        one.Addresses = one.Addresses[..1];
        Assert.Contains(
            "Its machine has 192.168.0.1 (eth0)",
            Assert.Throws<ArgumentException>(one.Start).Message
        );
    }

    private VirtualMachine AddOutsider(params VirtualMachine[] seeds)
    {
        var outsider = _cluster.Add(null, seeds);
        outsider.EndPoint = IPEndPoint.Parse($"10.9.0.{outsider.Number}:7946");
        return outsider;
    }
}
