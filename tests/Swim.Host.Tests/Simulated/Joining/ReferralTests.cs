namespace Swim.Host.Tests.Simulated;

/// <summary>R16.13: a member joins through any address that reaches another member.</summary>
public sealed class ReferralTests
{
    private readonly VirtualCluster _cluster = new();
    private SwimNodeOptions _options = Defaults;

    public static MatrixTheoryData<bool, PacketChannel?> KeysAndProtocols =>
        new([false, true], [null, PacketChannel.Datagram, PacketChannel.Stream]);

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void R16_13_A_member_joins_through_a_second_address_and_then_rests(bool hasKey, bool lacksUdp)
    {
        Prepare(hasKey);
        _cluster.BlocksDatagrams = lacksUdp;
        var seed = StartSeed();
        var added = Add(seed.SecondEndPoint).Start();

        _cluster.Within(0.2, () => _cluster.IsWhole && added.Process.IsReady);
        Assert.Empty(added.Process.Context.View.Seeds.Present);
        _cluster.Run(50);
        Assert.InRange(added.Logged(20), 1, 2);
    }

    [Theory]
    [MemberData(nameof(KeysAndProtocols))]
    public void R16_13_A_member_joins_through_a_balancer_that_first_returns_its_requests(
        bool hasKey,
        PacketChannel? only
    )
    {
        Prepare(hasKey, only);
        var seed = StartSeed();
        var added = AddBalanced().Start();
        _cluster.Run(10);
        Assert.Equal(LifeStage.Seeking, added.Member.Life.Now.Stage);

        _cluster.Balancer.Machines.AddRange([seed, seed, seed]);
        _cluster.Within(19, () => _cluster.IsWhole && added.Process.IsReady);
    }

    [Theory]
    [MemberData(nameof(KeysAndProtocols))]
    public void R16_13_The_only_instance_behind_a_balancer_serves_after_a_set_AloneAfter(
        bool hasKey,
        PacketChannel? only
    )
    {
        Prepare(hasKey, only);
        _options = _options with { AloneAfter = TimeSpan.FromSeconds(30) };
        var first = AddBalanced().Start();
        _cluster.Run(29.9);
        Assert.False(first.Process.IsReady);

        _cluster.Run(0.2);
        Assert.True(first.Process.IsReady);
        Assert.True(
            first.Process.Context.View
                is { Permit: { MayTrustCache: true, MayFoundLease: true }, MayBeUnheard: false }
        );
        Assert.DoesNotContain(first.Process.Log.Entries(), entry => entry.Level >= LogLevel.Warning);
    }

    [Fact]
    public void R16_13_Requests_that_get_lost_behind_a_balancer_count_as_a_silent_seed()
    {
        _cluster.Balancer.Machines.Add(StartSeed());
        var added = AddBalanced();
        _cluster.Balancer.Flows[added] = added;
        _cluster.Split(added);
        added.Start();
        _cluster.Run(200);

        Assert.False(added.Process.IsReady);
        Assert.False(added.Parts.Permit.MayFoundLease);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    public void R16_13_Newcomers_find_the_one_old_instance_among_themselves_and_closed_ports(int started)
    {
        var seed = StartSeed();
        seed.SetState("flag", 1);
        _cluster.Balancer.Machines.Add(seed);
        var added = Enumerable.Range(0, 8).Select(_ => AddBalanced()).ToList()[..started];
        added.ForEach(one => one.Start());
        _cluster.Happened = () =>
            Assert.DoesNotContain(added, one => one.Member.Life.Now.Stage == LifeStage.Alone);

        _cluster.Within(3, () => added.TrueForAll(one => one.Process.IsReady));
        Assert.All(added, one => Assert.Single(one.Member.Snapshot.States));
    }

    [Fact]
    public void R16_13_The_only_instance_still_recognizes_itself_when_its_balancer_ceases_to_forward_UDP()
    {
        var first = AddBalanced().Start();
        _cluster.Run(35);
        _cluster.Balancer.Only = PacketChannel.Stream;
        _cluster.Run(150);

        Assert.Contains("each request returns", first.Hint(SwimHintKind.NotAdmitted)?.Text);
    }

    [Fact]
    public void R16_13_A_member_whose_seeds_are_itself_and_a_closed_port_is_the_first()
    {
        var first = Add(_cluster.Add().SecondEndPoint);
        first.Options = first.Options with { Seeds = [.. first.Options.Seeds, SeedAt(first.SecondEndPoint)] };
        first.Start();

        _cluster.Run(4);
        Assert.False(first.Parts.Permit.MayTrustCache);
        _cluster.Within(1, () => first.Parts.Permit.MayTrustCache);
    }

    [Theory]
    [InlineData("name")]
    [InlineData("key")]
    [InlineData("network")]
    public void R16_13_An_alias_lets_no_stranger_in(string difference)
    {
        Prepare(hasKey: true);
        var seed = _cluster.Start(
            difference == "network"
                ? _options with
                {
                    AllowedNetworks = [IPNetwork.Parse("10.0.0.1/32")],
                }
                : _options
        );
        Prepare(hasKey: difference == "key");
        _options = difference == "name" ? _options with { ClusterName = "other" } : _options;
        var stranger = Add(seed.SecondEndPoint).Start();
        _cluster.Run(20);

        Assert.True(seed.Sees() && stranger.Sees());
        Assert.False(stranger.Member.Seeds.IsIndirect(NodeIdentity.Unknown(seed.SecondEndPoint)));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(7, 0)]
    public void R16_13_A_request_for_another_address_changes_nothing_and_gets_at_most_its_own_size(
        ulong generation,
        int answers
    )
    {
        var (seed, victim) = (StartSeed(), _cluster.Add());
        var named = new NodeIdentity(VirtualBalancer.EndPoint, generation);
        var request = RawPacket.Encode(
            new(new(victim.EndPoint, seed.Identity.Generation), 0, named, MessageKind.Announce, default, 0, 0)
        );
        List<byte[]> sent = [];
        _cluster.Tap = (_, _, bytes) => sent.Add(bytes);
        seed.Receive(request, victim);
        _cluster.Run(10);

        Assert.Equal(answers, sent.Count);
        Assert.All(sent, answer => Assert.InRange(answer.Length, 1, request.Length));
        Assert.Empty(seed.Member.Snapshot.MembershipState);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R16_13_The_hint_names_both_addresses_of_a_seed_that_advertises_one_out_of_reach(bool hasKey)
    {
        Prepare(hasKey);
        var seed = _cluster.Start(
            _options with
            {
                AdvertiseEndPoint = IPEndPoint.Parse("192.0.2.9:7946"),
                Streams = false,
            }
        );
        var added = Add(seed.EndPoint).Start();
        _cluster.Run(15);

        Assert.Matches($"{seed.EndPoint}.*192.0.2.9:7946", added.Hint(SwimHintKind.NoAnswer)?.Text);
    }

    [Fact]
    public void R16_13_A_request_that_comes_back_does_not_hide_that_another_seed_is_silent()
    {
        var (one, silent) = (_cluster.Add(), _cluster.Add());
        silent.IsUnplugged = true;
        one.Options = Defaults with { Seeds = [SeedAt(one.SecondEndPoint), silent.Seed] };
        one.Start();
        _cluster.Run(15);

        Assert.Contains("firewalls", one.Hint(SwimHintKind.NoAnswer)?.Text);
    }

    /// <summary>Containers on two machines have the same private address, and each machine's published port is a seed.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R16_13_A_request_that_comes_back_does_not_hide_that_the_advertised_address_is_wrong(
        bool hasKey
    )
    {
        Prepare(hasKey);
        VirtualMachine[] both = [_cluster.Add(), _cluster.Add()];

        foreach (var machine in both)
        {
            machine.Options = _options with
            {
                AdvertiseEndPoint = IPEndPoint.Parse("172.17.0.2:7946"),
                Seeds = [.. both.Select(seed => SeedAt(seed.SecondEndPoint))],
            };
            machine.Start();
            _cluster.Run(0.1);
        }

        _cluster.Run(15);

        Assert.All(both, one => Assert.Contains("Set Advertise", one.Hint(SwimHintKind.WrongAddress)?.Text));
    }

    [Fact]
    public void R16_13_The_join_of_an_operator_names_the_member_behind_an_alias()
    {
        var (seed, other) = (StartSeed(), StartSeed());
        IReadOnlyList<JoinResult> results = [];
        other.Do(() =>
            other.Parts.JoinRequests.Begin(
                [SeedAt(seed.SecondEndPoint), SeedAt(other.SecondEndPoint)],
                TimeSpan.FromSeconds(1),
                all => results = all
            )
        );
        _cluster.Run(1.1);

        Assert.Equal([seed.Identity], results[0].Members);
        Assert.Contains("this member itself", results[1].Failure);
    }

    [Fact]
    public void R16_13_The_number_of_an_address_is_that_of_the_wire_format() =>
        Assert.Equal(693758440800UL, Referral.NumberOf(NodeIdentity.Unknown(VirtualBalancer.EndPoint)));

    [Fact]
    public void R16_13_A_stranger_that_asks_from_many_ports_causes_one_hint()
    {
        var seed = StartSeed();
        Prepare(hasKey: true);
        var stranger = AddBalanced().Start();
        _cluster.Run(0.1);
        _cluster.Balancer.Machines.Add(seed);
        _cluster.Run(15);

        Assert.Single(seed.Hints, hint => hint.Kind == SwimHintKind.Stranger);
        Assert.Contains("ClusterName and keys", stranger.Hint(SwimHintKind.NoAnswer)?.Text);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R16_13_Two_of_three_strict_members_are_a_majority(bool isBalanced)
    {
        _options = _options with { StrictGuarantees = true };
        VirtualMachine[] all = [AddBalanced(), AddBalanced(), AddBalanced()];

        foreach (var one in all[..2])
        {
            one.Options = isBalanced
                ? one.Options
                : _options with
                {
                    Seeds = [.. all.Select(seed => SeedAt(seed.SecondEndPoint))],
                };
            one.Start();
        }

        _cluster.Run(8);
        Assert.True(all[0].Parts.Permit.MayTrustCache);
    }

    [Fact]
    public void R16_13_A_member_joins_although_a_balancer_without_TCP_keeps_its_datagrams_at_a_dead_instance()
    {
        Prepare(hasKey: true, PacketChannel.Datagram);
        _cluster.Balancer.Machines.Add(StartSeed());
        var added = AddBalanced();
        _cluster.Balancer.Flows[added] = AddBalanced();
        added.Start();

        _cluster.Within(8, () => _cluster.IsWhole);
    }

    private static SeedAddress SeedAt(IPEndPoint address) => SeedAddress.Parse($"{address}");

    private void Prepare(bool hasKey, PacketChannel? only = null)
    {
        _options = hasKey ? _options with { Keys = [_cluster.DrawKey()] } : _options;
        _cluster.Balancer.Only = only;
    }

    private VirtualMachine StartSeed()
    {
        var seed = _cluster.Start(_options);
        _cluster.Run(5);
        return seed;
    }

    private VirtualMachine Add(IPEndPoint seed) => _cluster.Add(_options with { Seeds = [SeedAt(seed)] });

    private VirtualMachine AddBalanced()
    {
        _cluster.Balancer.Machines.Add(Add(VirtualBalancer.EndPoint));
        return _cluster.Balancer.Machines[^1];
    }
}
