namespace Swim.Host.Tests.Simulated;

/// <summary>R17.12: when a member that is alone is ready, and that no later instance changes that.</summary>
public sealed class LoneReadinessTests
{
    private static readonly SwimNodeOptions Listed = Defaults with { Seeds = [SeedAddress.Parse("pods")] };

    private readonly VirtualCluster _cluster = new();

    [Theory]
    [InlineData("never starts")]
    [InlineData("has another key")]
    [InlineData("hangs in its join")]
    [InlineData("takes the name away")]
    public void R17_12_The_only_instance_stays_ready_beside_a_new_pod_that(string fault)
    {
        var only = _cluster.Add(Listed);
        var added = _cluster.Add(
            fault == "has another key" ? Listed with { Keys = [_cluster.DrawKey()] } : Defaults
        );
        _cluster.Names["pods"] = [only.EndPoint];
        only.Start();
        _cluster.Run(10);
        _cluster.Happened = () => Assert.True(only.Process.IsReady);
        _cluster.Names["pods"] = fault == "takes the name away" ? [] : [only.EndPoint, added.EndPoint];

        if (fault is "has another key" or "hangs in its join")
        {
            // The pod lets an older member in only after its first minute (R16.4), and that member then fetches from it.
            _cluster.Split(added);
            added.Start();
            _cluster.Run(61);
            _cluster.Network.Heal();
            only.Process.Told += _ => added.Process.Pause(100);
        }

        _cluster.Run(60);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.15)]
    [InlineData(30)]
    public void R17_12_A_new_instance_is_not_ready_until_its_silent_seed_is_no_longer_listed(
        double aloneAfter
    )
    {
        var added = _cluster.Add(Listed with { AloneAfter = TimeSpan.FromSeconds(aloneAfter) });
        _cluster.Names["pods"] = [added.EndPoint, IPEndPoint.Parse("192.0.2.9:7946")];
        _cluster.LookupSeconds = 0.2;
        added.Start();
        Assert.Equal(aloneAfter == 0 ? Admission.Assumed : Admission.Waiting, added.Parts.Permit.Admission);
        _cluster.Run(60);
        Assert.False(added.Process.IsReady);

        _cluster.Names["pods"] = [added.EndPoint];
        _cluster.Within(10 + NameHistory.Memory.TotalSeconds, () => added.Process.IsReady);
    }

    [Fact]
    public void R17_12_The_only_instance_is_ready_if_its_name_also_has_an_address_of_the_other_family()
    {
        var only = _cluster.Add(Listed);
        _cluster.Names["pods"] = [only.EndPoint, IPEndPoint.Parse("[fd00::1]:7946")];
        only.Start();

        _cluster.Within(5, () => only.Process.IsReady);
        _cluster.Run(60);
        Assert.Empty(only.Hints);
    }

    [Fact]
    public void R17_12_An_instance_whose_provider_lists_nobody_waits_until_it_is_listed()
    {
        var provider = new ScriptedSeeds();
        var only = _cluster.Start(Defaults with { SeedProviders = [provider] });
        _cluster.Run(300);
        Assert.False(only.Parts.Permit.MayServe);
        Assert.Contains("no addresses from its file or providers", only.Hint(SwimHintKind.NotAdmitted)?.Text);

        provider.Seeds = [only.Seed];
        _cluster.Within(10, () => only.Process.IsReady);
    }

    [Theory]
    [InlineData("a name", 1, 4.5)]
    [InlineData("a list", 1, 4.5)]
    [InlineData("second addresses", 1, 4.5)]
    [InlineData("a list", 2, 30)]
    public void R17_12_The_only_running_instance_of_its_seeds_is_ready_if_the_other_ports_are_closed(
        string seeds,
        int others,
        double readyAt
    )
    {
        VirtualMachine[] all = [.. Enumerable.Range(0, 1 + others).Select(_ => _cluster.Add())];
        _cluster.Names["pods"] = [.. all.Select(one => one.EndPoint)];
        all[0].Options = Defaults with
        {
            Seeds =
                seeds == "a name"
                    ? Listed.Seeds
                    :
                    [
                        .. all.Select(one =>
                            SeedAddress.Parse($"{(seeds == "a list" ? one.EndPoint : one.SecondEndPoint)}")
                        ),
                    ],
        };
        all[0].Start();
        _cluster.Run(readyAt - 0.1);
        Assert.False(all[0].Process.IsReady);

        _cluster.Within(0.7, () => all[0].Process.IsReady);
        _cluster.Happened = () => Assert.True(all[0].Process.IsReady);
        all[1].Options = all[0].Options;
        all[1].Start();
        _cluster.Within(5, () => _cluster.IsWhole && all[1].Process.IsReady);
    }

    [Fact]
    public void R17_12_The_only_running_instance_is_ready_once_a_silent_machine_reports_a_closed_port()
    {
        var (only, other) = (_cluster.Add(Listed), _cluster.Add());
        _cluster.Names["pods"] = [only.EndPoint, other.EndPoint];
        other.IsUnplugged = true;
        only.Start();
        _cluster.Run(100);
        Assert.False(only.Process.IsReady);

        other.IsUnplugged = false;
        _cluster.Within(5, () => only.Process.IsReady);
    }

    [Theory]
    [InlineData("has a wrong port in its seeds")]
    [InlineData("is not among its seeds")]
    [InlineData("has a further name without addresses, and no name of its own")]
    [InlineData("is strict")]
    [InlineData("is rejected by a firewall")]
    public void R17_12_Closed_ports_do_not_make_a_member_ready_that(string fault)
    {
        var (added, other) = (_cluster.Add(Listed), _cluster.Add());
        _cluster.Names["pods"] = fault switch
        {
            "has a wrong port in its seeds" =>
            [
                new(added.EndPoint.Address, 7000),
                new(other.EndPoint.Address, 7000),
            ],
            "is not among its seeds" => [other.EndPoint],
            _ => [added.EndPoint, other.EndPoint],
        };
        added.Options = Listed with
        {
            StrictGuarantees = fault == "is strict",
            Seeds =
            [
                .. fault.EndsWith("of its own", StringComparison.Ordinal)
                    ? [added.Seed, other.Seed, SeedAddress.Parse("none")]
                    : Listed.Seeds,
            ],
        };
        other.RejectsTcpByIcmp = fault == "is rejected by a firewall";
        added.Start();
        _cluster.Run(120);

        Assert.False(added.Process.IsReady);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R17_12_A_member_that_has_begun_a_cluster_waits_only_for_the_state_of_an_older_one(
        bool isNewcomer
    ) =>
        Assert.Equal(
            isNewcomer,
            Life.AtStart(seeks: false, syncs: true, Admission.Admitted).Meet(joins: true, isNewcomer).CanServe
        );

    [Theory]
    [InlineData(null)]
    [InlineData("web")]
    public void R17_12_A_member_with_syncs_is_admitted_by_members_whose_syncs_are_off(string? name)
    {
        var withoutSyncs = Defaults with { Name = name, Config = Defaults.Config with { Syncs = false } };
        var old = _cluster.Start(withoutSyncs);
        _cluster.Start(withoutSyncs, old);
        _cluster.Run(30);

        var next = _cluster.Start(Defaults, old);

        _cluster.Within(120, () => next.Member.Life.Now.Admission == Admission.Admitted);
    }

    [Fact]
    public void R17_12_A_member_whose_seed_is_its_own_port_on_loopback_is_ready_once_running_members_have_had_time_to_find_it()
    {
        var only = _cluster.Add(Defaults with { Seeds = [SeedAddress.Parse("127.0.0.1:7946")] });
        only.Addresses = [];
        only.Options = only.Options with { AdvertiseEndPoint = only.EndPoint };
        only.Start();

        Assert.InRange(_cluster.Within(5, () => only.Process.IsReady), 4.5, 4.75);
    }
}
