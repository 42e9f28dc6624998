namespace Swim.Host.Tests.Simulated;

/// <summary>R12.3, R16.8: seeds that are late, wrong, only names, or reached over TCP alone.</summary>
public sealed class JoiningTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly ScriptedSeeds _provider = new();
    private readonly SwimNodeOptions _named = Defaults with { Seeds = [SeedAddress.Parse("all")] };

    [Fact]
    public void The_waits_between_retries_double_up_to_the_longest_and_end_with_the_answer()
    {
        var seed = _cluster.Add();
        var one = _cluster.Start(Defaults, seed);
        List<double> asked = [];
        var datagrams = 0;
        one.Process.Log.OnLog += entry =>
            asked.AddRange(entry.Id == TestLog.AskingSeed ? [_cluster.Seconds] : []);
        _cluster.Tap = (_, _, _) => datagrams++;
        _cluster.Run(180);

        // R16.13: the refused stream of a round is followed by one request from a new port.
        Assert.InRange(datagrams, asked.Count, 2 * asked.Count);
        var waits = asked.Zip(asked.Skip(1), (earlier, later) => later - earlier);
        Assert.All(waits, (wait, round) =>
            Assert.InRange(wait / Math.Min(4, Math.Pow(2, round - 1)), 0.49, 1.01)
        );
        seed.Start();
        _cluster.Within(4.1, () => _cluster.IsWhole);
        var rounds = one.Logged(TestLog.AskingSeed);
        _cluster.Run(130);
        Assert.Equal(rounds, one.Logged(TestLog.AskingSeed));
    }

    [Fact]
    public void A_seed_that_starts_after_others_joined_is_joined_too()
    {
        var seed = _cluster.Add();
        var early = _cluster.Start(Defaults, seed);
        _cluster.Start(Defaults, early);
        _cluster.Run(30);
        Assert.Equal(SwimHintKind.NotAdmitted, Assert.Single(early.Hints).Kind);
        seed.Start();
        _cluster.Within(6, () => _cluster.IsWhole);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_that_is_alone_again_or_returns_asks_its_seeds_at_once(bool hadLeft)
    {
        var all = _cluster.Form(2, Defaults with { SeedRefreshPeriod = null });
        var spare = _cluster.Add();
        all[1].Options = all[1].Options with { Seeds = [all[0].Seed, spare.Seed] };
        all[1].Start();
        _cluster.Run(5);
        spare.Start();
        all[hadLeft ? 1 : 0].Leave();
        _cluster.After(hadLeft ? 1 : 100, () => all[1].Do(all[1].Member.Rejoin));
        _cluster.Within(2, () => all[1].Member.IsActive(spare.Identity));
    }

    [Fact]
    public void A_member_leaves_out_itself_among_its_seeds_and_their_names()
    {
        var (first, second) = (_cluster.Start(), _cluster.Add());
        _cluster.Names["all"] = [first.EndPoint, second.EndPoint];
        second.Options = Defaults with { Seeds = [first.Seed, second.Seed, SeedAddress.Parse("all")] };
        second.Start();
        _cluster.Within(0.01, () => _cluster.IsWhole);
        Assert.Equal(1, second.Logged(TestLog.AskingSeed));
        first.Options = Defaults with { Seeds = [first.Seed] };
        Assert.NotNull(first.Start().Hint(SwimHintKind.NoSeeds));
    }

    [Fact]
    public void A_name_server_that_fails_is_a_warning_at_once()
    {
        _cluster.IsNameServerDown = true;
        var one = _cluster.Start(_named);
        _cluster.Run(1);
        Assert.Equal(1, one.Logged(TestLog.SeedUnresolved));
    }

    [Fact]
    public void A_name_that_does_not_resolve_is_tried_each_round_logged_once_and_named()
    {
        var one = _cluster.Start(_named);
        _cluster.Run(59);
        Assert.Equal((1, 0), (one.Logged(TestLog.SeedMissingYet), one.Logged(TestLog.SeedUnresolved)));
        Assert.Contains("cannot be resolved: all:7946. Correct Seeds", one.Hint(SwimHintKind.NoAnswer)!.Text);
        _cluster.Run(20);
        Assert.Equal(1, one.Logged(TestLog.SeedUnresolved));
        _cluster.Names["all"] = [_cluster.Start().EndPoint];
        _cluster.Within(4.1, () => _cluster.IsWhole);
        Assert.Empty(one.Hints);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_slow_name_server_or_provider_holds_up_no_other_seed_and_its_answer_counts_at_once(
        bool isProvider
    )
    {
        var (near, far) = (_cluster.Start(), _cluster.Start());
        (_cluster.Names["all"], _provider.Seeds) = ([far.EndPoint], [far.Seed]);
        var one = _cluster.Add(isProvider ? Provided : _named, near);
        _cluster.LookupSeconds = one.HandlerSeconds = 20;
        one.Start();
        _cluster.Within(0.2, () => one.Sees(near));
        _cluster.Run(19);
        Assert.Single(one.Process.Errands);
        _cluster.Within(1.5, () => one.Sees(near, far));
    }

    [Fact]
    public void A_name_server_that_never_answers_is_named()
    {
        _cluster.LookupSeconds = 1000;
        var one = _cluster.Start(_named);
        _cluster.Run(15);
        Assert.Equal(SwimHintKind.NoAnswer, Assert.Single(one.Hints).Kind);
    }

    [Fact]
    public void A_provider_that_fails_is_logged_and_its_last_seeds_stand()
    {
        var seed = _cluster.Add();
        (_provider.Seeds, _cluster.Names["all"]) = (_named.Seeds, [seed.EndPoint]);
        var one = _cluster.Start(Provided);
        _cluster.Run(1);
        _provider.Seeds = null;
        _cluster.Run(10);
        seed.Start();
        _cluster.Within(4.1, () => _cluster.IsWhole);
        Assert.NotEqual(0, one.Logged(TestLog.SeedsUnavailable));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Clusters_that_began_apart_become_one_when_seeds_name_the_other(bool isTold)
    {
        var one = _cluster.Start(Provided, _cluster.Start());
        var other = _cluster.Start();
        _cluster.Run(5);

        // The change comes while the provider reads.
        one.HandlerSeconds = 1;
        one.Do(one.Parts.Joiner!.ProviderChanged);
        _cluster.Run(0.5);
        _provider.Seeds = [other.Seed];
        one.Do(isTold ? one.Parts.Joiner.ProviderChanged : () => { });
        _cluster.Within(isTold ? 3 : 63, () => _cluster.IsWhole);
    }

    [Fact]
    public void Without_syncs_a_newcomer_asks_for_feeds_until_it_knows_all()
    {
        var options = Defaults with
        {
            Config = SwimConfig.Lan() with { MaxPacketSize = 300, PeriodicAnnounce = null, Syncs = false },
        };
        var all = _cluster.Form(30, options);
        _cluster.Run(20);
        var newcomer = _cluster.Start(options, all[0]);
        _cluster.Within(2, () => newcomer.Sees(all));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 2)]
    public void Over_TCP_alone_members_join_at_once_and_return_after_a_split_or_a_restart(
        bool hasKeys,
        int index
    )
    {
        _cluster.BlocksDatagrams = true;
        var options = Defaults with { Keys = hasKeys ? [_cluster.DrawKey()] : [], SeedRefreshPeriod = null };
        var all = _cluster.Form(3, options);
        var last = _cluster.Start(options, all[0]);
        _cluster.Within(0.05, () => last.Sees(all));
        _cluster.Run(90);
        Assert.Equal((true, 0), (_cluster.IsWhole, last.Logged(TestLog.MemberDown)));
        Assert.Contains(StreamPurpose.Copy, last.Process.Frames);
        _cluster.Split(all[index]);
        _cluster.Within(400, () => all[index].Sees() && !last.Member.IsActive(all[index].Identity));
        _cluster.Network.Heal();
        _cluster.Within(120, () => _cluster.IsWhole);
        last.Start();
        _cluster.Within(60, () => _cluster.IsWhole);
    }

    [Fact]
    public void Seeds_that_answer_datagrams_are_not_asked_over_streams_and_many_silent_ones_take_turns()
    {
        var second = _cluster.Form(2)[1];
        Assert.DoesNotContain(StreamPurpose.Announce, second.Process.Frames);
        _cluster.BlocksDatagrams = true;
        var one = _cluster.Start(Defaults, [.. Enumerable.Range(0, 40).Select(_ => _cluster.Add())]);
        var seed = _cluster.Machines[^2].Start();
        _cluster.Run(0.1);
        Assert.Equal(16, one.Process.Frames.Count);
        _cluster.Within(2, () => one.Sees(seed));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_stream_lets_no_member_in_whose_datagrams_arrive_and_name_a_wrong_address(bool hasKeys)
    {
        var options = Defaults with { Keys = hasKeys ? [_cluster.DrawKey()] : [] };
        var seed = _cluster.Start(options);

        // The notice of the seed comes after the head start of datagrams.
        seed.Process.Pause(0.1);
        var lost = _cluster.Start(
            options with
            {
                AdvertiseEndPoint = IPEndPoint.Parse("10.9.9.9:7946"),
            },
            seed
        );
        _cluster.Run(60);
        Assert.Empty(lost.Member.Snapshot.MembershipState);
        Assert.NotEmpty(lost.Process.Frames);
        Assert.StartsWith(
            "10.0.0.1:7946 hears this member",
            Assert.Single(lost.Hints, hint => hint.IsCause).Text
        );

        // Without keys it is let in before it answered, so it goes up and down at the seed.
        Assert.Equal(hasKeys ? null : lost.Identity.EndPoint, seed.Hint(SwimHintKind.WrongAddress)?.Member);
    }

    [Theory]
    [InlineData("127.0.0.1:7947", true)]
    [InlineData("10.0.0.77:7947", false)]
    public void A_member_that_cannot_send_to_its_peers_is_told_to_set_Bind_only_if_it_listens_on_loopback(
        string address,
        bool isTold
    )
    {
        var one = _cluster.Add(null, _cluster.Start());
        one.EndPoint = IPEndPoint.Parse(address);
        one.Start();
        _cluster.Within(1, () => _cluster.IsWhole);

        one.HasRoute = false;
        _cluster.Run(2);

        Assert.Equal(
            isTold,
            one.Process.Log.Entries(TestLog.Hint).Any(entry => entry.Message.Contains("Set Bind"))
        );
    }

    [Theory]
    [InlineData("127.0.0.1", true)]
    [InlineData("10.0.0.77", false)]
    public void A_member_whose_seed_may_be_the_port_of_a_container_is_told_to_set_Bind_only_on_loopback(
        string address,
        bool isTold
    )
    {
        var container = _cluster.Add();
        (container.EndPoint, container.IsUnplugged) = (IPEndPoint.Parse($"{address}:7947"), true);
        var one = _cluster.Add(null, container);
        one.EndPoint = IPEndPoint.Parse($"{address}:7946");
        one.Start();
        _cluster.Run(60);

        Assert.Equal(isTold, one.Hint(SwimHintKind.NoAnswer)!.Text.Contains("set Bind to :7946"));
        Assert.Equal(isTold, one.Hint(SwimHintKind.NotAdmitted)!.Text.Contains("set Bind to :7946"));
    }

    [Fact]
    public void A_provider_that_changes_all_the_time_holds_up_no_other_seed()
    {
        var one = _cluster.Start(Provided, _cluster.Start());
        one.HandlerSeconds = 1;

        for (var change = 0; change < 10; change++, _cluster.Run(0.05))
        {
            one.Do(one.Parts.Joiner!.ProviderChanged);
        }

        Assert.True(_cluster.IsWhole);
    }

    [Fact]
    public void A_seed_that_left_does_not_excuse_one_that_is_silent()
    {
        var seed = _cluster.Start();
        var one = _cluster.Start(Defaults, seed, _cluster.Add());
        _cluster.Run(5);
        seed.Stop();
        _cluster.Within(30, () => one.Hint(SwimHintKind.NoAnswer) is not null);
    }

    [Fact]
    public void Members_whose_datagrams_stop_use_streams_after_eight_periods_and_so_end_a_split()
    {
        var all = _cluster.Form(4, Defaults with { SeedRefreshPeriod = null });
        _cluster.BlocksDatagrams = true;
        Assert.InRange(_cluster.Within(10, () => all[0].Member.Paths.HearsNoDatagrams), 7, 9);
        _cluster.Split(all[2..]);
        _cluster.Within(400, () => all.All(one => one.Member.Snapshot.Members.Count == 1));
        _cluster.Network.Heal();
        _cluster.Within(120, () => _cluster.IsWhole);
    }

    private SwimNodeOptions Provided => Defaults with { SeedProviders = [_provider] };
}
