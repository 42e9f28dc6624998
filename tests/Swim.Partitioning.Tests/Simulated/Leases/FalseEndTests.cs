namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R20.11, R22.9: which signs make a process count as ended, and what that does to a lease. Member 0 is the holder.</summary>
public sealed class FalseEndTests : LeasedCluster
{
    // A connection of datagrams would refute most of these signs at once.
    public FalseEndTests() => Cluster.NeedTcp();

    public static TheoryData<int, int> Victims =>
        new()
        {
            { 2, 0 },
            { 2, 1 },
            { 3, 0 },
            { 3, 2 },
            { 5, 0 },
            { 12, 0 },
            { 12, 7 },
        };

    [Theory, MemberData(nameof(Victims))]
    [Trait("Tier", "Slow")]
    public void A_reset_of_TCP_for_five_seconds_cancels_nothing(int size, int victim)
    {
        var all = Form(size);
        all[victim].RejectsTcp = true;
        Cluster.Run(5);
        all[victim].RejectsTcp = false;
        Cluster.Run(40);

        Assert.Null(Assert.Single(Job.History).CancelledAt);
    }

    [Theory, MemberData(nameof(Victims))]
    [Trait("Tier", "Slow")]
    public void A_sidecar_that_is_down_for_long_gives_no_second_holder(int size, int victim)
    {
        var all = Form(size);
        all[victim].KillSidecar();
        Cluster.Run(60);
        all[victim].RejectsTcp = false;
        Cluster.Run(30);

        JobHistory.CheckStrictly(Job.History);
        Assert.Single(Job.Runners);
    }

    [Theory, MemberData(nameof(Victims))]
    [Trait("Tier", "Slow")]
    public void A_reset_and_then_a_partition_give_no_second_holder(int size, int victim)
    {
        var all = Form(size);
        all[victim].RejectsTcp = true;
        Cluster.Run(2);
        Cluster.Split(all[victim]);
        Cluster.Run(90);

        JobHistory.CheckStrictly(Job.History);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void A_member_behind_a_firewall_that_rejects_everything_takes_no_other_for_ended(int size)
    {
        var all = Form(size);
        RejectAll(all[^1], true);
        Cluster.Run(60);
        Assert.All(all[..^1], other => Assert.NotEqual(Fate.Ended, FateAt(all[^1], other)));

        RejectAll(all[^1], false);
        Cluster.Run(60);
        Assert.Null(Assert.Single(Job.History).CancelledAt);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(5, false)]
    [InlineData(3, true)]
    public void A_holder_behind_a_firewall_that_rejects_everything_gives_up_before_its_successor_begins(
        int size,
        bool isOwnFirewall
    )
    {
        var all = Form(size);
        all[0].HasOwnFirewall = isOwnFirewall;
        RejectAll(all[0], true);

        Assert.InRange(UntilRun(2, 10), 1, 5);
        Cluster.Run(60);
        JobHistory.CheckStrictly(Job.History);
    }

    [Theory]
    [InlineData(2, false, false)]
    [InlineData(2, true, false)]
    [InlineData(2, false, true)]
    [InlineData(3, true, false)]
    [InlineData(3, false, true)]
    [InlineData(12, true, true)]
    public void A_crash_moves_the_job_within_seconds(int size, bool resets, bool hasSidecar)
    {
        var holder = Form(size)[0];
        holder.ResetsAtCrash = resets;
        holder.HasSidecar = hasSidecar;
        holder.Crash();

        Assert.InRange(UntilRun(2, 10), 1, 4.5);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_firewall_that_rejects_by_ICMP_forges_no_end_even_after_a_reset(int size)
    {
        var all = Form(size);
        Cluster.CutOff(all[0], ScriptedFaults.IcmpFirewall);
        all[0].Messages.Sockets.ToList().ForEach(socket => socket.Reset(tellsOther: true));
        Cluster.Run(60);

        Assert.All(all[1..], other => Assert.NotEqual(Fate.Ended, FateAt(other, all[0])));
        JobHistory.CheckStrictly(Job.History);
    }

    [Fact]
    public void Two_resets_within_seconds_look_like_one_firewall()
    {
        var all = Form(3);
        RejectAll(all[1], true);
        Cluster.Run(3);
        RejectAll(all[0], true);
        Cluster.Run(30);

        Assert.Equal(Fate.Ended, FateAt(all[2], all[1]));
        Assert.Equal(Fate.Rejected, FateAt(all[2], all[0]));
        Assert.DoesNotContain(Job.History, run => run.Machine == all[2].Number);
    }

    [Fact]
    public void Crashes_with_resets_that_follow_each_other_move_the_job_to_the_last_member()
    {
        var all = Form(3);
        Array.ForEach(all, one => one.ResetsAtCrash = true);
        all[1].Crash();
        Cluster.Run(11);
        all[0].Crash();

        Assert.InRange(UntilRun(2, 10), 1, 5);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Of_two_crashes_at_once_one_that_closes_its_connections_in_order_vouches_for_the_other(
        int resetting
    )
    {
        var all = Form(3);
        all[resetting].ResetsAtCrash = true;
        Array.ForEach(all[..2], one => one.Crash());

        Assert.InRange(UntilRun(2, 10), 1, 6);
    }

    [Fact]
    public void Where_a_firewall_always_rejects_UDP_a_closed_port_proves_nothing()
    {
        var all = Cluster.Form(2, prepare: one => (one.Job, one.RejectsUdp) = (Job, true));
        Cluster.Within(30, () => Job.Runners is [_]);
        Cluster.Run(3);
        all[1].KillSidecar();
        Cluster.Run(60);

        Assert.Single(Job.History);
    }

    [Fact]
    public void A_datagram_of_a_holder_that_seemed_to_have_ended_cancels_the_run_of_its_successor()
    {
        // Between two members, a firewall that rejects everything cannot be told from a crash.
        var all = Form(2);
        RejectAll(all[0], true);
        UntilRun(2, 10);
        all[0].RejectsUdp = false;

        Cluster.Within(3, () => Job.History[1].EndedAt is not null);
        Assert.Equal(Fate.Heard, FateAt(all[1], all[0]));
        Cluster.Run(10);
        Assert.Equal([all[0]], Job.Runners);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_new_process_at_the_address_of_a_crashed_holder_does_not_disturb_its_successor(bool hasKeys)
    {
        var all = Form(3, Defaults with { Keys = hasKeys ? [Cluster.DrawKey()] : [] });
        all[0].Crash();
        UntilRun(2, 10);
        all[0].Options = all[0].Options with { Seeds = [all[1].Seed, all[2].Seed] };

        // The restarted member gets no answers at first, so its handshakes arrive long before its identity does.
        Cluster.Network.Deafen(all[0].Number, 1_000_000, []);
        all[0].Start();
        Cluster.Run(3);
        Cluster.Network.Heal();
        Cluster.Run(30);

        Assert.Equal(2, Job.History.Count);
        Assert.Null(Job.History[1].CancelledAt);
        Assert.Empty(Job.Log.Entries(32));
    }

    [Fact]
    public void The_report_of_another_member_does_not_end_a_holder_that_is_connected()
    {
        var all = Form(3);
        var poll = PollOf(NewsOf(ended: [all[0].Identity]));
        var reply = Ask(all[2], all[1], poll)!;

        Assert.Empty(reply.News.Ended);
    }

    [Theory]
    [InlineData(5, 4)]
    [InlineData(12, 7)]
    public void A_holder_that_is_disposed_during_its_run_gets_the_settle_time_to_end_it(
        int settleTime,
        int timeToStop
    )
    {
        Options.SettleTime = TimeSpan.FromSeconds(settleTime);
        Job.CancelSeconds = timeToStop;
        Form(3)[0].Process.DisposeNode();

        Assert.InRange(UntilRun(2, 30), settleTime, settleTime + 4);
    }

    private static void RejectAll(VirtualMachine machine, bool rejects)
    {
        machine.RejectsTcp = rejects;
        machine.RejectsUdp = rejects;
    }

    private static Fate FateAt(VirtualMachine observer, VirtualMachine subject) =>
        observer.Messages.Logic.Closures.FateOf(subject.Identity);
}
