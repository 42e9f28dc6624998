namespace Swim.Host.Tests.Simulated;

/// <summary>R14.12, R16.10: whole members that check the port of a member whose probe has failed.</summary>
public sealed class FastCrashDetectionTests : PathTest
{
    private const int ClosedPortEntry = 101;

    // The shortest suspicion, in seconds. A Down within this time must have come from a closed port.
    private const double ShortestSuspicion = 4;

    private static readonly SwimNodeOptions Slow = Defaults with { FastCrashDetection = false };

    private int EarlyDowns => Cluster.Machines.Sum(one => one.Logged(ClosedPortEntry));

    [Theory]
    [InlineData(5, 1, 2.4)]
    [InlineData(5, 3, 5)]
    [InlineData(3, 1, 2.4)]
    public void R14_12_A_crash_whose_connections_end_unnoticed_is_known_without_the_wait_of_a_suspicion(
        int size,
        int crashed,
        double median
    )
    {
        var seconds = Enumerable.Range(1, 7).Select(SecondsUntilKnown).Order().ToList();

        Assert.InRange(seconds[3], 0.9, median);

        double SecondsUntilKnown(int randomSeed)
        {
            var cluster = new VirtualCluster(randomSeed) { ChecksSteps = true };
            var all = cluster.Form(size);
            cluster.Run(3 + cluster.Random.NextDouble());
            Array.ForEach(all[^crashed..], one => one.Process.KillUnwatched());
            return cluster.Within(20, () => cluster.IsWhole);
        }
    }

    [Fact]
    public void R14_12_The_log_and_the_explanation_name_the_closed_port()
    {
        var all = Cluster.Form(5);
        all[4].Crash();
        Cluster.Within(ShortestSuspicion, () => Cluster.IsWhole);

        var prober = all[..4].First(one => one.Logged(ClosedPortEntry) == 1);
        var why = SwimExplanation.Of(all[4].EndPoint, prober.Parts.Diagnosis.Evidence.Read());
        Assert.Equal(SwimCause.Crashed, why.Cause);
        Assert.Contains("reported its port as closed", why.Summary, StringComparison.Ordinal);
        Assert.Equal(
            [EvidenceKind.OwnClosedPortReport, EvidenceKind.Expired],
            why.Steps.TakeLast(2).Select(step => step.Kind)
        );
        Assert.All(all[..4], one => Assert.Equal(1, one.Logged(11)));
    }

    [Fact]
    public void R16_10_A_crash_is_known_early_if_the_member_has_just_joined()
    {
        var all = Cluster.Form(5);
        Cluster.Run(10);
        var victim = Cluster.Start(Defaults, all[0]);
        Cluster.Within(1, () => all[0].Member.IsActive(victim.Identity));
        victim.Crash();

        Cluster.Within(7, () => EarlyDowns > 0);
    }

    [Theory]
    [InlineData("the setting is off")]
    [InlineData("the machine is lost")]
    [InlineData("ICMP is dropped")]
    [InlineData("TCP is dropped")]
    [InlineData("streams are off")]
    [InlineData("a Down is final")]
    [InlineData("local health is off")]
    [InlineData("suspicions need no confirmations")]
    public void R14_12_A_crash_takes_the_usual_time_if(string condition)
    {
        var lan = Defaults.Config;
        Cluster.Network.HasStreams = condition != "TCP is dropped";
        var all = Cluster.Form(
            5,
            condition switch
            {
                "the setting is off" => Slow,
                "streams are off" => Defaults with { Streams = false },
                "a Down is final" => Defaults with { Config = lan with { DownIsFinal = true } },
                "local health is off" => Defaults with { Config = lan with { MaxLocalHealth = 0 } },
                "suspicions need no confirmations" => Defaults with
                {
                    Config = lan with { SuspicionConfirmations = 0 },
                },
                _ => Defaults,
            }
        );
        all[^1].IsUnplugged = condition == "the machine is lost";
        all[^1].Icmp.AreDropped = condition == "ICMP is dropped";
        all[^1].Crash();

        Assert.InRange(Cluster.Within(15, () => Cluster.IsWhole), ShortestSuspicion, 15);
        Assert.Equal(0, EarlyDowns);
    }

    [Theory]
    [InlineData(30)]
    [InlineData(60)]
    public void R14_12_Lost_packets_make_no_member_Down_early(int percent)
    {
        Cluster.Form(5);
        Cluster.Degrade(percent);
        Cluster.Run(120);

        Assert.Equal(0, EarlyDowns);
        Assert.Contains(Cluster.Machines, one => one.Process.Errands.OfType<CheckUdpPort>().Any());
    }

    [Theory]
    [InlineData("")]
    [InlineData(Rejected)]
    [InlineData(Forwarded)]
    public void R14_12_A_paused_member_is_not_Down_early_even_if_it_has_only_TCP(string how)
    {
        var all = Cluster.Form(5, Defaults, one => BlockUdp(one, one.Number == 5 ? how : ""));

        for (var pauses = 0; pauses < 5; pauses++)
        {
            all[4].Process.Pause(3.5);
            Cluster.Run(15);
        }

        Assert.Equal(0, EarlyDowns);
        Assert.Contains(all[0].Process.Events, one => one.Kind == SwimEventKind.MemberSuspected);
    }

    [Fact]
    public void R16_10_A_paused_member_with_only_TCP_is_not_Down_early_for_one_that_has_never_heard_it()
    {
        var all = Cluster.Form(4, Slow, one => one.ForwardsOnlyTcp = one.Number == 4);
        all[3].Process.Pause(20);
        var newcomer = Cluster.Start(Defaults, all[0]);
        Cluster.Within(10, () => newcomer.Member.Snapshot.IsUnreachable(all[3].Identity));
        Cluster.Run(5);

        Assert.Equal(0, EarlyDowns);
    }

    [Fact]
    public void R16_10_A_paused_member_is_not_Down_early_if_a_firewall_rejects_only_the_check()
    {
        var all = Cluster.Form(5, Defaults, one => one.RejectsNewFlows = true);
        Cluster.Run(10);
        all[4].Process.Pause(20);
        Cluster.Within(10, () => all[0].Member.Snapshot.IsUnreachable(all[4].Identity));
        Cluster.Run(5);

        Assert.Equal(0, EarlyDowns);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(60)]
    public void R16_10_A_refusal_from_before_the_probe_does_not_confirm_a_closed_port(int clockStep)
    {
        var all = Cluster.Form(5);
        Cluster.Run(60);

        // The streams of the probes in these pauses are refused, while the port looks open.
        all[4].RejectsTcp = true;

        for (var pauses = 0; pauses < 5; pauses++)
        {
            all[4].Process.Pause(3);
            Cluster.Run(10);
        }

        (all[4].RejectsTcp, all[4].RejectsNewFlows) = (false, true);
        Array.ForEach(all, one => one.Process.Errands.Clear());
        all[4].Process.Pause(3);

        // The time of day jumps during each probe, which must not make that probe look longer.
        for (var steps = 0; steps < 6; steps++)
        {
            Cluster.Run(0.5);
            Array.ForEach(all, one => one.ClockError += TimeSpan.FromSeconds(clockStep));
        }

        Cluster.Run(10);

        Assert.Equal(0, EarlyDowns);
        Assert.Contains(all[..4], one => one.Process.Errands.OfType<CheckUdpPort>().Any());
    }

    [Fact]
    public void R14_12_A_member_behind_a_rejecting_firewall_blames_no_other_and_is_back_after_it()
    {
        var all = Cluster.Form(5);
        Cluster.Run(10);
        Cluster.CutOff(all[4], ScriptedFaults.Firewall);
        Cluster.Within(ShortestSuspicion, () => EarlyDowns > 0);
        (all[4].RejectsTcp, all[4].RejectsUdp) = (false, false);
        Cluster.Within(3, () => Cluster.IsWhole);

        Assert.Equal(0, all[4].Logged(ClosedPortEntry));
        var prober = all.First(one => one.Logged(ClosedPortEntry) == 1);
        var why = SwimExplanation.Of(all[4].EndPoint, prober.Parts.Diagnosis.Evidence.Read());
        Assert.Contains("firewall that rejected", why.Summary, StringComparison.Ordinal);
    }
}
