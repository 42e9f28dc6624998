namespace Swim.Host.Tests.Simulated;

/// <summary>R16.10: each verdict on a process, against a crash, a pause, a sidecar and each kind of firewall.</summary>
public sealed class VerdictTests : PathTest
{
    private const int ClosedPortEntry = 101;

    /// <summary>
    /// The verdicts are those of members (crashed), of a channel (ended), of a lease that begins (closed), of a handover (gone), of a new member that has the
    /// process as a seed (vacant), and of a lease that lacks a quorum (lost).
    /// </summary>
    [Theory]
    [InlineData("crashes", "crashed ended closed gone vacant lost")]
    [InlineData("crashes, and its connections are reset", "crashed ended closed gone vacant lost")]
    [InlineData("crashes behind a sidecar", "ended closed gone vacant lost")]
    [InlineData("crashes, and hides closed ports", "")]
    [InlineData("loses its machine", "")]
    [InlineData("is paused", "")]
    [InlineData("is paused, and its sidecar is dead", "")]
    [InlineData("is paused, and only TCP is forwarded", "")]
    [InlineData("is paused, and new flows are rejected", "closed gone")]
    [InlineData("runs, and its sidecar is dead", "")]
    [InlineData("runs, and only TCP is forwarded", "")]
    [InlineData("is behind a firewall that drops", "")]
    [InlineData("is behind a firewall that rejects by ICMP", "")]
    // A firewall that resets TCP and rejects UDP gives all signs of a crash.
    [InlineData("is behind a firewall that resets", "crashed ended closed gone vacant lost")]
    public void R16_10_The_verdicts_on_a_process_that(string fault, string expected)
    {
        var all = Cluster.Form(3, prepare: one => Prepare(one, one.Number == 3 ? fault : ""));
        var (observer, subject, process) = (all[0], all[2], all[2].Identity);
        var context = observer.Process.Context;
        subject.Messages.AddPublication("news");
        observer.Messages.Subscribe("news");
        Cluster.Run(10);

        Inflict(subject, fault);
        Cluster.Run(3);
        var hasEnded = context.StateOf(process).HasEnded;
        var isGone = false;
        observer.Do(() => observer.Member.Judge.AwaitVacancy(process, () => isGone = true));
        var newcomer = Cluster.Add();
        newcomer.Options = Defaults with { Seeds = [newcomer.Seed, subject.Seed] };
        newcomer.Start();

        for (var second = 0; second < 150; second++)
        {
            context.Await(AwaitedVerdict.Ended, process);
            context.Await(AwaitedVerdict.Lost, process);
            Cluster.Run(1);
        }

        (string Name, bool Holds)[] verdicts =
        [
            ("crashed", all[..2].Any(one => one.Logged(ClosedPortEntry) > 0)),
            ("ended", hasEnded),
            ("closed", context.View.Silences.GetValueOrDefault(process) is { IsPortClosed: true }),
            ("gone", isGone),
            ("vacant", newcomer.Process.IsReady && newcomer.Sees()),
            ("lost", context.View.Lost.Contains(process)),
        ];
        Assert.Equal(expected, string.Join(' ', verdicts.Where(one => one.Holds).Select(one => one.Name)));
    }

    [Fact]
    public void R16_10_The_checks_of_a_crash_serve_every_later_verdict()
    {
        var all = Cluster.Form(2);
        var (context, process) = (all[0].Process.Context, all[1].Identity);
        all[1].Messages.AddPublication("news");
        all[0].Messages.Subscribe("news");
        Cluster.Run(10);

        all[1].Crash();
        Cluster.Run(1);
        context.Await(AwaitedVerdict.Ended, process);
        Cluster.Run(1);

        Assert.Equal((1, true), (all[0].Logged(ClosedPortEntry), context.StateOf(process).HasEnded));
        Assert.True(context.View.Silences[process].IsPortClosed);

        // The watch checks at once. The channel needs a later check, because its proof begins with a failed dial (R20.11).
        Assert.Equal(2, all[0].Process.Errands.OfType<CheckUdpPort>().Count());
    }

    [Fact]
    public void R16_10_A_closed_port_also_answers_an_earlier_check()
    {
        var (asker, vacant) = (Cluster.Start(), Cluster.Add());
        Signs[] asked =
        [
            new(new NodeIdentity(vacant.EndPoint, 1)),
            new(NodeIdentity.Unknown(vacant.EndPoint)),
        ];
        var ended = 0;

        foreach (var signs in asked)
        {
            vacant.Icmp.AreDropped = signs == asked[0];
            asker.Do(() => asker.Member.Judge.Ports.CheckUdp(signs, since: 0, () => ended++));
            Cluster.Run(0.1);
        }

        Assert.Equal((2, true), (ended, asked[0].UdpClosedAt >= 0));
    }

    [Fact]
    public void R20_11_A_process_that_was_heard_stays_so_until_its_next_closure()
    {
        var all = Cluster.Form(2);
        var (judge, closure) = (all[0].Member.Judge, new Closure(all[1].Identity, wasReset: false));
        List<Fate> verdicts = [];
        judge.Judged = (_, fate) => verdicts.Add(fate);
        all[0].Do(() => judge.Examine(closure));
        Cluster.Within(3, () => verdicts.Contains(Fate.Heard));

        all[1].Crash();
        all[0].Do(() => judge.Examine(closure));
        Cluster.Run(1);
        Assert.Equal(Fate.Heard, verdicts[^1]);

        all[0].Do(() => judge.Examine(new Closure(all[1].Identity, wasReset: false)));
        Cluster.Within(3, () => verdicts[^1] == Fate.Ended);
    }

    private static void Prepare(VirtualMachine machine, string fault)
    {
        machine.ResetsAtCrash = fault.EndsWith("are reset", StringComparison.Ordinal);
        machine.HasSidecar = fault.EndsWith("a sidecar", StringComparison.Ordinal);
        machine.HidesClosedPorts = fault.EndsWith("hides closed ports", StringComparison.Ordinal);
        machine.ForwardsOnlyTcp = fault.EndsWith("is forwarded", StringComparison.Ordinal);
        machine.RejectsNewFlows = fault.EndsWith("flows are rejected", StringComparison.Ordinal);
    }

    private void Inflict(VirtualMachine machine, string fault)
    {
        if (fault.EndsWith("sidecar is dead", StringComparison.Ordinal))
        {
            machine.KillSidecar();
        }

        switch (fault.Split(' '))
        {
            case ["crashes" or "crashes,", ..]:
                machine.Crash();
                break;
            case ["loses", ..]:
                machine.Lose();
                break;
            case ["is", "paused" or "paused,", ..]:
                machine.Process.Pause(1000);
                break;
            case [.., "drops"]:
                Cluster.Split(machine);
                break;
            case [.., "ICMP"]:
                Cluster.CutOff(machine, ScriptedFaults.IcmpFirewall);
                break;
            case [.., "resets"]:
                Cluster.CutOff(machine, ScriptedFaults.Firewall);
                break;
        }
    }
}
