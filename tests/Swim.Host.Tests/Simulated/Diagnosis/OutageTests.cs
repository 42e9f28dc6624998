namespace Swim.Host.Tests.Simulated;

/// <summary>R13, R14: splits, sick members, pauses and restarts, and what members say of them.</summary>
public sealed class OutageTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly SwimNodeOptions _options = Defaults with { SeedRefreshPeriod = null };

    [Theory]
    [InlineData(4, false)]
    [InlineData(1, false)]
    [InlineData(1, true)]
    public void Sides_that_declared_each_other_down_are_whole_soon_after_the_network_is(
        int side,
        bool downIsFinal
    )
    {
        var all = _cluster.Form(
            8,
            _options with
            {
                Config = SwimConfig.Lan() with { DownIsFinal = downIsFinal },
            }
        );
        var before = all[0].Identity;
        _cluster.Split(all[..side]);
        _cluster.Within(300, () => all[0].Sees(all[1..side]) && all[^1].Sees(all[side..^1]));
        _cluster.Network.Heal();
        _cluster.Within(downIsFinal ? 90 : 25, () => _cluster.IsWhole);
        Assert.Equal(downIsFinal, all[0].Identity != before);
    }

    [Theory]
    [InlineData(100, 0, 1)]
    [InlineData(100, 0, 0)]
    [InlineData(80, 80, 0)]
    [Trait("Tier", "Slow")]
    public void A_sick_member_is_noticed_and_harms_no_healthy_one(int lostIn, int lostOut, int hears)
    {
        var all = _cluster.Form(8);
        _cluster.Network.Deafen(8, lostIn * 10_000, [hears]);
        _cluster.Network.Mute(8, lostOut * 10_000);
        _cluster.Run(180);
        var told = all[..7]
            .SelectMany(one => one.Process.Events)
            .ToLookup(next => next.Identity == all[7].Identity, next => next.Kind);
        Assert.DoesNotContain(told[false], kind =>
            kind is SwimEventKind.MemberDown or SwimEventKind.Rejoined
        );
        Assert.Contains(told[true], kind =>
            kind is SwimEventKind.MemberSuspected or SwimEventKind.LinkImpaired
        );
    }

    [Theory]
    [InlineData(3)]
    [InlineData(3_600)]
    [InlineData(315_360_000)]
    public void A_member_that_restarts_with_a_clock_behind_is_admitted_at_once_and_quietly_and_says_so(
        int seconds
    )
    {
        var all = _cluster.Form(3, _options);
        var sent = Sent(all[..2]);
        all[2].ClockError = TimeSpan.FromSeconds(-seconds);
        all[2].Start();
        _cluster.Within(2, () => _cluster.IsWhole);
        _cluster.Run(2);
        Assert.InRange(Sent(all) - sent, 1, 99);
        Assert.InRange(
            all[2].Process.Log.Entries().Count(entry => entry.Level >= LogLevel.Information),
            1,
            7
        );
        Assert.Equal(seconds > 5, all[2].Hint(SwimHintKind.ClockBehind) is not null);
        all[2].ClockError = default;
        _cluster.Run(2);
        Assert.Empty(all[2].Hints);
    }

    [Fact]
    public void A_forged_identity_that_a_running_member_has_to_pass_says_nothing_of_its_clock()
    {
        var all = _cluster.Form(2);
        _cluster.Run(70);
        var ahead = new NodeIdentity(all[0].EndPoint, all[0].Identity.Generation + (1UL << 40));
        all[0].Hears(all[1], Alive(ahead));
        _cluster.Run(5);
        Assert.True(all[0].Identity.Generation > ahead.Generation);
        Assert.Empty(all[0].Hints);
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(25, 0)]
    public void R13_5_A_member_that_is_displaced_four_times_within_a_minute_reports_a_conflict(
        double pause,
        int reports
    )
    {
        var member = _cluster.Form(2, _options)[0];

        for (var count = 0; count < 6; count++)
        {
            var rival = new NodeIdentity(member.EndPoint, member.Identity.Generation + 10);
            MemberRecord<NodeIdentity>[] gossip = [new(rival, 0, MemberStatus.Alive, accuser: null)];
            member.Do(() => member.Member.Instance.ApplyMany(gossip, false, member.Member.Runtime));
            _cluster.Run(pause);
        }

        Assert.Equal(6, member.Logged(TestLog.Rejoined));
        Assert.Equal(reports, member.Logged(TestLog.AddressConflict));
        Assert.Equal(reports > 0, member.Hint(SwimHintKind.AddressConflict) is not null);
    }

    [Fact]
    public void Two_processes_that_claim_one_address_calm_down_and_one_says_so()
    {
        var (witness, shared) = (
            _cluster.Start(),
            _options with
            {
                AdvertiseEndPoint = IPEndPoint.Parse("10.9.9.9:7946"),
            }
        );
        _cluster.Start(shared, witness).OwnsAdvertised = true;
        _cluster.Run(0.001);
        _cluster.Start(shared, witness).OwnsAdvertised = true;
        _cluster.Run(6);
        Assert.Equal(1, _cluster.Running.Sum(one => one.Logged(TestLog.AddressConflict)));
        Assert.Contains(_cluster.Running, one => one.Hint(SwimHintKind.AddressConflict) is { IsOwn: true });
        Assert.InRange(_cluster.Running.Sum(one => one.Logged(TestLog.Rejoined)), 1, 8);
        Assert.InRange(Sent(_cluster.Running), 1, 300);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public void A_cluster_of_which_all_but_one_restart_without_seeds_is_whole_soon(int secondsAway)
    {
        foreach (var one in _cluster.Form(6, _options)[1..])
        {
            one.Crash();
            one.Options = _options;
            _cluster.After(secondsAway, () => one.Start());
        }

        _cluster.Run(secondsAway);
        _cluster.Within(15, () => _cluster.IsWhole);
    }

    [Fact]
    public void A_member_that_is_made_to_believe_all_others_down_knows_better_within_three_probe_periods()
    {
        var all = _cluster.Form(3, _options);
        all[0].Hears(all[1], Down(all[2].Identity));
        all[0].Hears(all[1], Down(all[1].Identity));
        Assert.True(all[0].Sees());
        _cluster.Within(3, () => _cluster.IsWhole);
        Assert.Equal(0, all.Sum(one => one.Logged(TestLog.Rejoined)));
    }

    [Fact]
    public void A_member_whose_renewals_and_incarnations_were_used_up_is_back_within_three_probe_periods()
    {
        var all = _cluster.Form(3, _options);

        foreach (var incarnation in new ushort[] { 65534, 65534, 65534, 65533 })
        {
            all[1].Hears(all[2], Suspect(all[1].Identity, incarnation));
            _cluster.Run(0.01);
        }

        var down = new MemberRecord<NodeIdentity>(all[1].Identity, 65534, MemberStatus.Down, null);
        all[0].Hears(all[2], down);
        all[1].Hears(all[2], down);
        _cluster.Within(3.1, () => all[1].Identity != down.Identity && _cluster.IsWhole);
    }

    [Fact]
    public void A_member_that_was_paused_declares_no_member_down_before_it_keeps_up()
    {
        var all = _cluster.Form(2, _options with { RecordingPath = "recording" });
        all[1].IsUnplugged = true;
        all[1].Crash();
        _cluster.Within(5, () => all[0].Logged(TestLog.Suspected) == 1);
        all[0].Process.Pause(60);
        _cluster.Run(60.9);
        Assert.True(all[0].Member.Snapshot.IsImpaired && all[0].Sees(all[1]));
        _cluster.Within(60, () => all[0].Sees());

        var replayed = ReplayedNode.Of(new MemoryStream(all[0].Process.Recording.ToArray()));
        Assert.InRange(replayed.Entries[^1].Microseconds / 1e6, _cluster.Seconds - 1, _cluster.Seconds);
    }

    [Theory]
    [InlineData(SwimHintKind.Silence, SwimCause.Partition)]
    [InlineData(SwimHintKind.CutOff, SwimCause.Partition)]
    [InlineData(SwimHintKind.OthersGone, SwimCause.OthersGone)]
    public void A_member_that_no_other_answers_says_why_until_one_does(
        SwimHintKind kind,
        SwimCause afterwards
    )
    {
        var all = _cluster.Form(3);
        var gone = kind == SwimHintKind.OthersGone ? all[1..] : [];
        _cluster.Split(kind == SwimHintKind.Silence ? [all[0]] : []);
        all[0].HasRoute = kind != SwimHintKind.CutOff;
        Array.ForEach(gone, one => one.Crash());
        _cluster.Run(400);
        Assert.Equal((kind, 1), (Assert.Single(all[0].Hints).Kind, all[0].Logged(TestLog.Hint)));
        _cluster.Network.Heal();
        all[0].HasRoute = true;
        Array.ForEach(gone, one => one.Start());
        _cluster.Within(60, () => _cluster.IsWhole);
        Assert.Empty(all[0].Hints);
        Assert.Equal(afterwards, all[0].Why(all[0]));
    }

    [Fact]
    public void A_member_that_no_other_hears_says_within_half_a_minute_that_it_is_cut_off()
    {
        var all = _cluster.Form(8);
        _cluster.Network.Mute(8, 1_000_000);
        _cluster.Within(30, () => all[7].Sees());
        _cluster.Run(120);
        Assert.Contains("still arrived", all[7].Hint(SwimHintKind.CutOff)?.Text);
        _cluster.Network.Heal();
        _cluster.Within(60, () => _cluster.IsWhole);
        Assert.Empty(all[7].Hints);
    }

    [Fact]
    public void A_short_blackout_of_many_members_gives_an_early_hint_and_no_down()
    {
        var all = _cluster.Form(12);
        Array.ForEach(all, one => one.HasRoute = false);
        _cluster.Run(8);
        Assert.All(all, one => Assert.NotNull(one.Hint(SwimHintKind.CutOff)));
        _cluster.Run(12);
        Array.ForEach(all, one => one.HasRoute = true);
        _cluster.Run(30);
        Assert.All(all, one => Assert.Empty(one.Hints));
        Assert.DoesNotContain(all.SelectMany(one => one.Process.Events), next =>
            next.Kind == SwimEventKind.MemberDown
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_lost_link_is_named_until_it_is_restored_or_the_member_is_gone(bool isRestored)
    {
        var all = _cluster.Form(4);
        _cluster.Network.Cut([1], [2]);
        _cluster.Run(400);
        Assert.Equal(
            (all[1].EndPoint, SwimCause.LostLink, 0),
            (all[0].Hint(SwimHintKind.LostLink)?.Member, all[0].Why(all[1]), all[0].Logged(TestLog.Hint))
        );
        Assert.Equal([all[1].Identity], all[0].Member.Snapshot.ImpairedLinks);
        _cluster.After(0, isRestored ? _cluster.Network.Heal : all[1].Stop);
        _cluster.Within(20, () => all[0].Hints.Count == 0 && !all[0].Member.Snapshot.ImpairedLinks.Any());
    }

    [Fact]
    public void The_latest_128_probes_are_kept_with_their_times()
    {
        var one = _cluster.Form(2)[0];
        _cluster.Run(300);
        var probes = one.Member.Telemetry.RecentProbes();
        Assert.Equal(128, probes.Length);
        Assert.All(probes, (probe, index) =>
            Assert.InRange(
                _cluster.Seconds - (probe.StartedAt - Midnight).TotalSeconds,
                127 - index,
                129 - index
            )
        );
        Assert.All(probes, probe => Assert.InRange(probe.RoundTrip!.Value.TotalMilliseconds, 0.2, 1));
    }

    private static long Sent(VirtualMachine[] all) =>
        all.Sum(one => one.Member.Telemetry.Statistics.PacketsSent);
}
