namespace Swim.Host.Tests.Simulated;

/// <summary>R14.13: whole members that watch their successors in the ring.</summary>
public sealed class WatchTests : PathTest
{
    // Two examinations of 20 ms, and the round trips of a network without delays.
    private const double CrashSeconds = 0.06;

    private IEnumerable<SwimEvent<NodeIdentity>> Accusations =>
        Cluster
            .Machines.SelectMany(one => one.Process.Events)
            .Where(one =>
                one
                    is { Kind: SwimEventKind.MemberSuspected }
                        or { Kind: SwimEventKind.MemberDown, After.HasLeft: false }
            );

    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    [InlineData(5, false)]
    [InlineData(30, true)]
    public void R14_13_All_know_of_a_crash_without_a_probe(int size, bool hasKeys)
    {
        var all = Cluster.Form(size, OptionsOf(hasKeys));
        all[^1].Crash();

        Cluster.Within(CrashSeconds, () => Cluster.IsWhole);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void R14_13_Each_survivor_reports_a_suspicion_and_then_a_Down_and_names_the_closed_port(int size)
    {
        var all = Cluster.Form(size);
        all[^1].Crash();
        Cluster.Run(1);

        foreach (var survivor in all[..^1])
        {
            var kinds = survivor.Process.Events.Where(Accusations.Contains).Select(one => one.Kind);
            var why = SwimExplanation.Of(all[^1].EndPoint, survivor.Parts.Diagnosis.Evidence.Read());
            Assert.Equal([SwimEventKind.MemberSuspected, SwimEventKind.MemberDown], kinds);
            Assert.Contains("reported its port as closed", why.Summary, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void R14_13_A_member_that_only_hears_of_a_Down_tells_a_crash_from_a_pause(bool crashes)
    {
        var all = Cluster.Form(12);

        if (crashes)
        {
            all[^1].Crash();
        }
        else
        {
            all[^1].Process.Pause(600);
        }

        Cluster.Within(60, () => all[..^1].All(one => one.Process.Context.Snapshot!.Members.Count == 10));
        Cluster.Run(1);

        var evidence = all[..^1].Select(one => one.Parts.Diagnosis.Evidence.Read()).ToList();
        var expected = crashes ? "the process has exited" : "may also be paused";
        Assert.Contains(evidence, own => own.Any(piece => piece.Kind == EvidenceKind.ToldDown));
        Assert.All(evidence, own =>
            Assert.Contains(
                expected,
                SwimExplanation.Of(all[^1].EndPoint, own).Summary,
                StringComparison.Ordinal
            )
        );
    }

    [Fact]
    public void R14_13_Neighbours_that_crash_together_are_found_one_after_the_other()
    {
        var watcher = Cluster.Form(12)[0];
        var first = SuccessorOf(watcher);
        var second = SuccessorOf(first);
        Array.ForEach([first, second, SuccessorOf(second)], one => one.Crash());

        Cluster.Within(3 * CrashSeconds, () => Cluster.IsWhole);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(30)]
    public void R14_13_Each_member_watches_one_other_and_sends_nothing_for_that(int size)
    {
        var all = Cluster.Form(size);
        var opened = Frames(StreamPurpose.Watch, all);
        Cluster.Run(120);

        Assert.All(all, one => Assert.Equal(2, one.Process.Transport.OpenWatches));
        Assert.Equal(opened, Frames(StreamPurpose.Watch, all));
        Assert.All(all, one => Assert.Empty(one.Process.Errands.OfType<CheckUdpPort>()));
    }

    [Fact]
    public void R14_13_A_proxy_that_ends_idle_connections_causes_no_suspicion_and_the_watch_returns()
    {
        var all = Cluster.Form(5);

        for (var timeouts = 0; timeouts < 10; timeouts++)
        {
            Array.ForEach(all, one => one.Process.Transport.EndWatches());
            Cluster.Run(1.5);
        }

        Assert.Empty(Accusations);
        all[4].Crash();
        Cluster.Within(CrashSeconds, () => Cluster.IsWhole);
    }

    /// <summary>Each case lacks one sign of a crash: the silence, the closed UDP port, or the refused connection.</summary>
    [Theory]
    [InlineData(false, true, true)]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    public void R14_13_A_running_member_that_loses_its_connections_is_not_suspected(
        bool isPaused,
        bool rejectsChecks,
        bool refusesTcp
    )
    {
        var target = Cluster.Form(5)[4];
        target.Process.Pause(isPaused ? 0.4 : 0);
        target.KillSidecar();
        (target.RejectsNewFlows, target.RejectsTcp) = (rejectsChecks, refusesTcp);
        Cluster.Run(10);

        Assert.Empty(Accusations);
    }

    [Fact]
    public void R14_13_A_watcher_behind_a_rejecting_firewall_declares_nobody_Down()
    {
        var watcher = Cluster.Form(5)[0];
        var target = SuccessorOf(watcher);
        (watcher.RejectsTcp, watcher.RejectsUdp) = (true, true);
        target.Process.Transport.EndWatches();
        Cluster.Run(0.3);

        Assert.Contains(watcher.Process.Events, one => one.Kind == SwimEventKind.MemberSuspected);
        Assert.DoesNotContain(watcher.Process.Events, one => one.Kind == SwimEventKind.MemberDown);
    }

    [Fact]
    public void R14_13_A_leave_whose_datagrams_are_lost_is_not_taken_for_a_crash()
    {
        var leaver = Cluster.Form(5)[4];
        leaver.DropsUdp = true;
        leaver.Leave();
        Cluster.Run(0.001);
        leaver.Crash();
        leaver.DropsUdp = false;
        Cluster.Within(CrashSeconds, () => Cluster.IsWhole);

        Assert.Empty(Accusations);
    }

    [Fact]
    public void R14_13_The_attempts_to_watch_a_member_that_refuses_connections_become_rare()
    {
        var all = Cluster.Form(3, Defaults, one => one.RejectsTcp = one.Number == 3);
        Cluster.Run(200);
        var attempts = Frames(StreamPurpose.Watch, all[2]);
        Cluster.Run(128);

        Assert.Equal(attempts + 2, Frames(StreamPurpose.Watch, all[2]));
    }

    [Fact]
    public void R14_13_A_member_keeps_the_connections_of_few_watchers_whose_machines_are_lost()
    {
        var first = Cluster.Start();

        for (var lost = 0; lost < 8; lost++)
        {
            var watcher = Cluster.Start(Defaults, first);
            Cluster.Run(2);
            watcher.IsUnplugged = true;
            watcher.Process.KillUnwatched();
            Cluster.Within(30, () => first.Sees());
        }

        Cluster.Run(1);
        Assert.Equal(4, first.Process.Transport.OpenWatches);
    }

    [Fact]
    public void R20_11_The_end_of_a_process_is_known_although_it_was_Down_before_the_verdict()
    {
        var all = Cluster.Form(3);
        all[0].Messages.AddPublication("news");
        var subscription = all[1].Messages.Subscribe("news");
        Cluster.Run(5);

        // A reset needs contact with a third member, which takes longer than the Down.
        all[0].ResetsAtCrash = true;
        all[0].Crash();
        Cluster.Within(CrashSeconds, () => Cluster.IsWhole);

        Cluster.Within(2, () => subscription.Story == "Vanished");
        Assert.True(subscription.Read[0].HasSenderEnded);
    }

    [Fact]
    public void R20_11_The_end_of_a_process_is_known_although_it_was_Down_during_the_backoff_of_a_dial()
    {
        var all = Cluster.Form(2, Defaults with { Config = SwimConfig.Local() });
        all[1].Messages.AddPublication("news");
        all[0].Messages.Subscribe("news");
        Cluster.Within(1, () => FateOfSubscriber() == Fate.Heard);

        // A connection that ends within its first second counts as a failed dial.
        all[0].Crash();

        Cluster.Within(1, () => FateOfSubscriber() == Fate.Ended);

        Fate FateOfSubscriber() => all[1].Process.Context.StateOf(all[0].Identity).Fate;
    }

    private VirtualMachine SuccessorOf(VirtualMachine one) =>
        Cluster.Machines.Single(other => other.Identity == one.Member.Snapshot.Successor.Value);
}
