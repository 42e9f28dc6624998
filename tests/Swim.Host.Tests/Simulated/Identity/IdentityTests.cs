namespace Swim.Host.Tests.Simulated;

/// <summary>The address and the clock of a machine change under its member.</summary>
public sealed class IdentityTests
{
    private static readonly OwnAddress Docker = new(IPAddress.Parse("172.17.0.1"), "docker0");
    private readonly VirtualCluster _cluster = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_address_that_comes_late_replaces_that_of_a_bridge_or_of_loopback(bool hasDocker)
    {
        var one = _cluster.Add(null, _cluster.Start());
        (one.Addresses, one.HasRoute) = (hasDocker ? [Docker] : [], !hasDocker);
        one.Start();
        _cluster.Run(20);
        Assert.Equal(hasDocker, one.Hint(SwimHintKind.NoAddress) is null);
        Assert.All(_cluster.Machines[0].Process.Events, told =>
            Assert.Equal(_cluster.Machines[0].Identity, told.Identity)
        );

        (one.Addresses, one.HasRoute) = ([Docker, new(one.EndPoint.Address, "eth0")], true);
        _cluster.Within(4, () => one.EndPoint.Equals(one.Identity.EndPoint));
        _cluster.Within(30, () => _cluster.IsWhole);
        Assert.Empty(one.Hints);
    }

    [Theory]
    [InlineData(SwimSigning.None)]
    [InlineData(SwimSigning.Required)]
    public void A_member_keeps_its_address_while_the_machine_has_it_and_then_takes_the_next(
        SwimSigning signing
    )
    {
        var all = _cluster.Form(
            4,
            Defaults with
            {
                Signing = signing,
                Name = "web",
                Keys = [_cluster.DrawKey()],
            },
            one => one.Addresses = [new(one.EndPoint.Address, "eth0")]
        );
        var (before, next) = (
            all[0].Identity,
            new OwnAddress(IPAddress.Parse("10.0.0.99"), "eth0", ReachesSeeds: true)
        );
        all[0].Addresses = [next, .. all[0].Addresses!];
        all[3].Crash();
        _cluster.Run(30);
        Assert.Equal(before, all[0].Identity);
        Assert.InRange(all[0].Process.Errands.Count, 2, 6);

        (all[0].Addresses, all[0].EndPoint) = ([next], new(next.Address, 7946));
        _cluster.Within(8, () =>
            _cluster.IsWhole
            && all[1].Member.Snapshot.GetMetadata(all[0].Identity).Name == "web"
            && all[0].Identity != before
        );
        Assert.True(all[1].Member.Snapshot.TryGetMember(before, out var former) && former.HasLeft);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_clock_that_was_in_2106_locks_no_member_out(bool restarts)
    {
        var one = _cluster.Add(Defaults with { MembersPath = "members" }, _cluster.Start());
        one.ClockError = TimeSpan.FromDays(80 * 365);
        one.Start();
        _cluster.Run(10);
        Assert.False(_cluster.IsWhole);
        one.SetState("early");
        one.ClockError = default;
        _cluster.After(restarts ? 0 : 1000, () => one.Start());
        _cluster.Within(restarts ? 1 : 20, () => _cluster.IsWhole);
        _cluster.Run(30);
        Assert.True(_cluster.IsWhole);
        Assert.Empty(one.Hints);
        Assert.Equal(!restarts, _cluster.Machines[0].Member.Snapshot.TryGetState("early", out _));
    }

    [Theory]
    [InlineData(0, 0, 1)]
    [InlineData(60, 0, 2)]
    [InlineData(-60, 0, 2)]
    [InlineData(0, 7, 2)]
    public void A_jump_of_either_clock_begins_a_new_session(int jumpSeconds, int pauseSeconds, int count)
    {
        var all = _cluster.Form(2, Defaults with { Keys = [_cluster.DrawKey()] });
        var sessions = new HashSet<(int, ulong)>();
        _cluster.Tap = (from, _, bytes) => sessions.Add((from.Number, Envelope.Number(bytes).Session));
        _cluster.Run(3);
        all[0].ClockError = TimeSpan.FromSeconds(jumpSeconds);
        all[0].Process.Pause(pauseSeconds);
        _cluster.Run(30);
        Assert.Equal((count + 1, true), (sessions.Count, _cluster.IsWhole));
    }

    [Theory]
    [InlineData("10.0.0.99", false, true)]
    [InlineData("10.0.0.99", true, false)]
    [InlineData("fd00::5", false, false)]
    public void A_member_moves_only_to_where_it_listens_and_not_after_it_left(
        string to,
        bool hasLeft,
        bool moves
    )
    {
        var one = _cluster.Form(1, prepare: machine => machine.Addresses = [Docker])[0];
        var before = one.Identity;
        one.Do(hasLeft ? one.Leave : () => { });
        one.Addresses = [new(IPAddress.Parse(to), "eth0")];
        _cluster.Run(10);
        Assert.Equal(moves, one.Identity != before);
    }

    [Fact]
    public void A_jump_of_the_clock_begins_a_new_session_for_streams_too()
    {
        var one = _cluster.Start(Defaults with { Keys = [_cluster.DrawKey()] });
        var before = Session();
        one.ClockError = TimeSpan.FromMinutes(1);
        one.Publish("any");
        Assert.NotEqual(before, Session());

        ulong Session() =>
            Envelope.Number(one.Member.Guard.Wrap(one.Identity, new byte[40], PacketChannel.Stream)).Session;
    }

    [Theory]
    [InlineData(true, 200, 0)]
    [InlineData(false, 40, 0)]
    [InlineData(false, 200, 2)]
    public void A_link_that_flaps_moves_no_member_to_another_network_for_good(
        bool keepsAddress,
        int seconds,
        int moves
    )
    {
        var outside = new OwnAddress(IPAddress.Parse("198.51.100.7"), "eth0", IsDefault: true);
        var one = _cluster.Form(2, prepare: machine =>
            machine.Addresses = [new(machine.EndPoint.Address, "eth1"), outside, Docker]
        )[1];
        var all = one.Addresses!;
        one.HasRoute = false;
        one.Addresses =
        [
            outside with
            {
                ReachesSeeds = true,
            },
            keepsAddress ? all[0] with { IsDown = true } : Docker,
        ];
        _cluster.Run(seconds);
        (one.Addresses, one.HasRoute) = (all, true);
        _cluster.Run(40);
        Assert.Equal((one.EndPoint, moves, true), (one.Identity.EndPoint, one.Logged(82), _cluster.IsWhole));
    }

    [Fact]
    public void A_member_that_moved_asks_its_seeds_at_once()
    {
        var hour = TimeSpan.FromHours(1);
        var one = _cluster.Add(Defaults with { JoinRetryMin = hour, JoinRetryMax = hour }, _cluster.Start());
        (one.Addresses, one.HasRoute) = ([Docker], false);
        one.Start();
        _cluster.Run(20);
        (one.Addresses, one.HasRoute) = ([Docker, new(one.EndPoint.Address, "eth0")], true);
        _cluster.Within(4, () => _cluster.IsWhole);
    }
}
