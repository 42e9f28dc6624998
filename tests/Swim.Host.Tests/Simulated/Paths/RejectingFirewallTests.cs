namespace Swim.Host.Tests.Simulated;

/// <summary>R16.10: a firewall that rejects TCP with an ICMP error proves no end, and what the check of a seed shows.</summary>
public sealed class RejectingFirewallTests : PathTest
{
    private const int ClosedPortEntry = 101;

    [Theory]
    [InlineData("running", "Open")]
    [InlineData("sidecar", "Closed")]
    [InlineData("vacant", "Closed")]
    [InlineData("vacant, TCP dropped", "Closed")]
    [InlineData("vacant, streams off", "Closed")]
    [InlineData("UDP and TCP rejected", "Rejected")]
    [InlineData("TCP rejected", "Rejected")]
    [InlineData("own firewall", "Rejected")]
    [InlineData("TCP reset", "Silent")]
    [InlineData("hidden ports", "Silent")]
    [InlineData("lost", "Silent")]
    [InlineData("no route", "Silent")]
    public void R16_10_The_check_of_a_seed_tells_a_closed_port_from_a_firewall(string state, string expected)
    {
        var asker = Cluster.Start(Defaults with { Streams = state != "vacant, streams off" });
        var seed = Cluster.Add();
        Cluster.Network.HasStreams = state != "vacant, TCP dropped";
        seed.HasSidecar = state == "sidecar";
        seed.RejectsTcpByIcmp = state is "UDP and TCP rejected" or "TCP rejected";
        seed.RejectsUdp = state == "UDP and TCP rejected";
        seed.RejectsTcp = state == "TCP reset";
        seed.HidesClosedPorts = state == "hidden ports";
        seed.IsUnplugged = state == "lost";
        asker.HasRoute = state != "no route";
        asker.RejectsUdp = asker.HasOwnFirewall = state == "own firewall";

        if (state is "running" or "UDP and TCP rejected" or "TCP rejected" or "TCP reset")
        {
            seed.Start();
        }

        Assert.Equal(expected, $"{CheckSeed(asker, seed)}");
    }

    [Fact]
    public void R16_10_A_rejection_counts_until_a_dial_gets_another_answer()
    {
        var (asker, seed) = (Cluster.Start(Defaults), Cluster.Add());
        seed.RejectsTcpByIcmp = true;
        Assert.Equal(SeedPorts.Rejected, CheckSeed(asker, seed));

        // A firewall that has used up its ICMP errors is silent.
        Cluster.Network.HasStreams = false;
        Assert.Equal(SeedPorts.Rejected, CheckSeed(asker, seed));

        (Cluster.Network.HasStreams, seed.RejectsTcpByIcmp) = (true, false);
        Assert.Equal(SeedPorts.Closed, CheckSeed(asker, seed));
    }

    [Fact]
    public void R16_10_A_member_behind_a_rejecting_firewall_has_not_ended_for_one_that_leaves()
    {
        var all = Cluster.Form(2);
        var hasEnded = false;
        Cluster.CutOff(all[1], ScriptedFaults.IcmpFirewall);
        all[0].Do(() => all[0].Member.Judge.AwaitVacancy(all[1].Identity, () => hasEnded = true));
        Cluster.Run(4);

        Assert.False(hasEnded);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R16_10_A_member_behind_a_rejecting_firewall_is_not_Down_early(bool wasTcpDropped)
    {
        Cluster.Network.HasStreams = !wasTcpDropped;
        var all = Cluster.Form(5);
        Cluster.Run(60);
        Cluster.Network.HasStreams = true;
        Cluster.CutOff(all[4], ScriptedFaults.IcmpFirewall);
        Cluster.Within(60, () => all[0].Sees(all[1..4]));

        Assert.Contains(all[..4], one => one.Process.Errands.OfType<CheckUdpPort>().Any());
        Assert.All(all[..4], one => Assert.Equal(0, one.Logged(ClosedPortEntry)));
    }

    [Fact]
    public void R16_10_The_port_of_a_silent_member_behind_a_rejecting_firewall_is_not_closed()
    {
        var all = Cluster.Form(3);
        Cluster.CutOff(all[2], ScriptedFaults.IcmpFirewall);
        Cluster.Within(60, () => all[0].Sees(all[1]));
        var (context, process) = (all[0].Process.Context, all[2].Identity);
        context.Await(AwaitedVerdict.Ended, process);
        Cluster.Run(2);

        var signs = all[0].Member.Judge.Table.Find(process)!;
        Assert.True(signs.UdpRejectedAt >= signs.SilentSince);
        Assert.False(context.View.Silences[process].IsPortClosed);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void R20_11_Where_TCP_is_always_rejected_a_closed_UDP_port_is_no_end(int size)
    {
        var all = Cluster.Form(size, prepare: one => one.RejectsTcpByIcmp = true);
        all[1].Messages.AddPublication("news");
        var subscription = all[0].Messages.Subscribe("news");
        Cluster.Run(10);

        all[1].RejectsUdp = true;
        Cluster.Within(60, () => subscription.Story == "Vanished");

        Assert.False(subscription.Read[0].HasSenderEnded);
    }

    [Fact]
    public void R20_11_A_crash_is_an_end_again_once_the_firewall_is_gone()
    {
        var all = Cluster.Form(2);
        all[1].Messages.AddPublication("news");
        all[0].Messages.Subscribe("news");
        Cluster.Run(5);
        all[0].Do(() => all[0].Member.Paths.NoteDial(all[1].Identity, DialEnd.Rejected));

        all[1].Crash();

        Cluster.Within(1, () => all[0].Messages.Logic.Closures.FateOf(all[1].Identity) == Fate.Ended);
    }

    private SeedPorts CheckSeed(VirtualMachine asker, VirtualMachine seed)
    {
        List<SeedPorts> results = [];
        var judge = asker.Member.Judge;
        asker.Do(() =>
            judge.CheckSeeds([NodeIdentity.Unknown(seed.EndPoint)], one =>
                results.Add(judge.PortsOf(one)!.Value)
            )
        );
        Cluster.Run(3.1);
        return Assert.Single(results);
    }
}
