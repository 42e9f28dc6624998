namespace Swim.Host.Tests.Simulated;

/// <summary>R17.8: what a stop hands over, how long that takes, and what it logs when it cannot.</summary>
public sealed class LeaveHandoverTests
{
    private const int KnowsNoMember = 14;
    private const int LeaveUnconfirmed = 66;

    private readonly VirtualCluster _cluster = new() { ChecksSteps = true };

    [Theory]
    [InlineData(1)]
    [InlineData(2000)]
    [InlineData(SharedItem.MaxLength)]
    public void R17_8_what_is_written_just_before_a_stop_reaches_all_members_and_the_recordings_replay(
        int size
    )
    {
        var all = _cluster.Form(6, Defaults with { RecordingPath = "recording" });
        all[5].SetState("key", new byte[size]);
        all[5].Do(() => all[5].Member.Writes.Publish("event", new byte[size]));

        Assert.InRange(Stop(all[5]), 0, 0.05);
        _cluster.Run(5);

        Assert.All(all[..5], one => Assert.True(Has(one, "key")));
        Assert.All(all[..5], one => Assert.Equal(size, Assert.Single(one.Process.Published).Payload.Length));
        Assert.All(all[..5], one => ReplayedNode.Of(new MemoryStream(one.Process.Recording.ToArray())));
    }

    [Fact]
    public void R17_8_a_member_whose_TCP_is_off_hands_a_long_value_over_at_once()
    {
        var all = _cluster.Form(2, Defaults with { Streams = false });
        all[0].SetState("long", new byte[3000]);

        Assert.InRange(Stop(all[0]), 0, 0.05);

        Assert.True(all[1].Member.Snapshot.TryGetState("long", out _));
    }

    [Fact]
    public void R17_8_the_last_holder_hands_over_what_another_member_has_written()
    {
        var all = _cluster.Form(3);
        _cluster.Split(all[0]);
        all[2].SetState("key", new byte[2000]);
        Stop(all[2]);
        _cluster.Network.Heal();

        Stop(all[1]);

        Assert.True(Has(all[0], "key"));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R17_8_no_stop_of_a_scale_in_counts_as_a_failure()
    {
        _cluster.ChecksSteps = false;
        var all = _cluster.Form(40);
        Array.ForEach(all[2..], one =>
            _cluster.After(0.03 * _cluster.Random.NextDouble(), one.Process.DisposeNode)
        );

        _cluster.Within(1, () => _cluster.Running.Length == 2 && _cluster.IsWhole);

        Assert.All(
            all[..2].SelectMany(one => one.Process.Events).Where(one => one.Kind == SwimEventKind.MemberDown),
            down => Assert.True(down.After.HasLeft)
        );
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R17_8_a_member_finds_its_only_successor_behind_more_silent_members_than_it_asks_first()
    {
        _cluster.ChecksSteps = false;
        var all = _cluster.Form(SuccessorSearch.FirstWindow + 4);
        var leaver = all[0];
        var last = leaver.Member.Snapshot.Members[^1].Identity;
        Array.ForEach(all[1..], one => one.IsUnplugged = one.Identity != last);
        leaver.SetState("key", new byte[2000]);

        Stop(leaver);

        Assert.Equal(0, leaver.Logged(TestLog.DataNotHandedOver));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(24)]
    [Trait("Tier", "Slow")]
    public void R17_8_members_that_all_stop_together_neither_wait_nor_warn(int size)
    {
        _cluster.ChecksSteps = false;
        var all = _cluster.Form(size);
        Array.ForEach(all, one => one.SetState($"{one.Number}", new byte[2000]));

        Assert.InRange(Stop(all), 0, 0.05);

        Assert.All(all, one =>
            Assert.Equal(0, one.Logged(TestLog.DataNotHandedOver) + one.Logged(LeaveUnconfirmed))
        );
    }

    [Fact]
    public void R17_8_members_that_stop_one_after_the_other_do_not_warn_that_they_are_alone()
    {
        var all = _cluster.Form(2);
        all[1].SetState("key", 1);

        Stop(all);

        Assert.Equal(0, all[1].Logged(KnowsNoMember));
    }

    [Fact]
    public void R17_8_a_member_that_gets_no_answer_names_its_data_within_LeaveTimeout()
    {
        var all = _cluster.Form(2);
        _cluster.Split(all[1]);
        all[1].SetState("order\n7", 1);

        Assert.InRange(Stop(all[1]), 0, Defaults.LeaveTimeout.TotalSeconds);

        var warning = Assert.Single(all[1].Process.Log.Entries(TestLog.DataNotHandedOver)).Message;
        Assert.Contains(
            $"values: 1, events: 0, custom broadcasts: 0; the newest are '{PrintableText.Of("order\n7")}'",
            warning
        );
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void R17_8_a_member_that_cannot_resolve_its_seeds_warns_if_it_has_data(bool writes, int warnings)
    {
        var tool = _cluster.Start(Defaults with { Seeds = [SeedAddress.Parse("unknown")] });

        if (writes)
        {
            tool.SetState("key", 1);
        }

        Stop(tool);

        Assert.Equal(warnings, tool.Logged(TestLog.DataNotHandedOver));
    }

    [Fact]
    public void R17_8_a_stopping_member_hands_over_a_leave_whose_gossip_is_spent()
    {
        var all = _cluster.Form(3);
        var first = all[0].Identity;
        Stop(all[0]);
        _cluster.Run(5);
        Stop(all[2]);
        var successor = _cluster.Start(Defaults, all[1]);
        _cluster.Run(2);
        Assert.Equal(Standing.Unknown, successor.Member.Snapshot.StandingOf(first));

        Stop(all[1]);

        Assert.Equal(Standing.Left, successor.Member.Snapshot.StandingOf(first));
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(4, false)]
    public void R17_8_a_leave_is_passed_from_newcomer_to_newcomer_for_thirty_periods(
        int newcomers,
        bool isKnown
    )
    {
        var all = _cluster.Form(2);
        var first = all[0].Identity;
        Stop(all[0]);
        var last = all[1];

        for (var count = 0; count < newcomers; count++)
        {
            _cluster.Run(8);
            var successor = _cluster.Start(Defaults, last);
            _cluster.Run(2);
            Stop(last);
            last = successor;
        }

        Assert.Equal(isKnown ? Standing.Left : Standing.Unknown, last.Member.Snapshot.StandingOf(first));
    }

    [Fact]
    public void R17_8_a_member_without_data_waits_only_one_probe_for_silent_members()
    {
        var all = _cluster.Form(2);
        _cluster.Split(all[1]);

        Assert.InRange(Stop(all[1]), 0, Defaults.Config.ProbeRtt.TotalSeconds + 0.05);

        Assert.Equal((0, 1), (all[1].Logged(TestLog.DataNotHandedOver), all[1].Logged(LeaveUnconfirmed)));
    }

    [Fact]
    public void R17_8_a_late_write_reaches_a_member_that_only_the_seeds_name()
    {
        var options = Defaults with { Seeds = [SeedAddress.Parse("service")] };
        _cluster.Names["service"] = [];
        var all = _cluster.Form(2, options);
        all[1].Process.Stop(finishSeconds: 10);
        _cluster.Run(1);
        all[0].IsUnplugged = true;
        var newcomer = _cluster.Start();
        _cluster.Names["service"] = [newcomer.EndPoint];

        all[1].SetState("late", 1);

        _cluster.Within(2, () => Has(newcomer, "late"));
    }

    /// <summary>The answers of the only peer are held up until it has let a newcomer in, and has left too.</summary>
    [Fact]
    public void R17_8_a_member_asks_its_seeds_again_after_its_last_peer_has_gone()
    {
        var options = Defaults with { Seeds = [SeedAddress.Parse("service")] };
        _cluster.Names["service"] = [];
        var all = _cluster.Form(2, options);
        var (leaver, peer) = (all[0], all[1]);
        _cluster.Names["service"] = [peer.EndPoint];
        _cluster.Network.Cut([peer.Number], [leaver.Number]);
        leaver.Process.Stop(finishSeconds: 0.5);
        _cluster.Run(0.4);
        leaver.SetState("late", new byte[2000]);
        _cluster.Run(0.6);
        var newcomer = _cluster.Start(Defaults, peer);
        _cluster.Run(0.1);
        _cluster.Names["service"] = [newcomer.EndPoint];
        peer.Process.Stop(finishSeconds: 5);
        _cluster.Run(0.1);
        Assert.False(Has(peer, "late"));

        _cluster.Network.Heal();

        _cluster.Within(2, () => !leaver.IsRunning);
        Assert.True(Has(newcomer, "late"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void R17_8_a_member_that_has_restarted_without_seeds_gets_the_state_of_the_last_holder(int first)
    {
        var all = _cluster.Form(2);
        all[0].SetState("key", new byte[2000]);
        Stop(all[first]);
        all[first].Options = Defaults;
        all[first].Start();

        Stop(all[1 - first]);

        Assert.True(Has(all[first], "key"));
    }

    [Fact]
    public void R17_8_the_last_member_does_not_wait_for_the_closed_ports_of_those_that_have_left()
    {
        var all = _cluster.Form(3);
        all[0].SetState("key", 1);

        Assert.All(all, one => Assert.InRange(Stop(one), 0, 0.05));
    }

    [Fact]
    public void R17_8_the_core_gets_no_handover_that_is_meant_for_an_earlier_process()
    {
        var all = _cluster.Form(2, Defaults with { RecordingPath = "recording" });
        all[0].Crash();
        all[0].Start();

        Stop(all[1]);

        var steps = ReplayedNode.Of(new MemoryStream(all[0].Process.Recording.ToArray())).Steps;
        var packets = steps.Select(step => step.Entry.Event).Where(one => one.IsPacketReceived);
        Assert.DoesNotContain(packets, one => one.packet.Items.Any(item => item.Key == "swim:handover"));
    }

    [Fact]
    public void R17_8_lost_datagrams_of_a_handover_are_repeated()
    {
        _cluster.ChecksSteps = false;
        var all = _cluster.Form(2);
        all[1].Process.Stop(finishSeconds: 0.5);
        _cluster.Run(0.49);
        _cluster.Degrade(percent: 15);
        Enumerable.Range(0, 30).ToList().ForEach(key => all[1].SetState($"{key}", new byte[600]));

        _cluster.Within(1, () => !all[1].IsRunning);

        Assert.Equal(30, all[0].Member.Snapshot.States.Count());
    }

    private static bool Has(VirtualMachine machine, string key) =>
        machine.Member.Snapshot.TryGetState(key, out _);

    /// <summary>Returns the seconds until the last of these members has ended.</summary>
    private double Stop(params VirtualMachine[] machines)
    {
        var beganAt = _cluster.Seconds;
        _cluster.After(0, () => Array.ForEach(machines, one => one.Process.DisposeNode()));
        _cluster.Within(10, () => !machines.Any(one => one.IsRunning));
        return machines.Max(one => one.Process.EndedAt!.Value) - beganAt;
    }
}
