namespace Swim.CSharp.Tests;

/// <summary>
/// What a caller gets wrong throws, names the argument, and changes nothing. The default of a struct is no identity:
/// a packet with it in it would be refused by everyone.
/// </summary>
public sealed class MisuseTests
{
    private static readonly NamedIdentity Alice = new("alice", 1);
    private static readonly SwimConfig Config = SwimConfig.Simple();
    private readonly SwimInstance<NamedIdentity> _named = new(Alice, Config, NamedCodec.Instance, 1);
    private readonly AccumulatingRuntime<NamedIdentity> _runtime = new();
    private readonly Driver _driver = new();

    [Fact]
    public void A_missing_argument_is_named()
    {
        AssertMissing("identity", () =>
            _ = new SwimInstance<NamedIdentity>(null!, Config, NamedCodec.Instance, 1)
        );
        AssertMissing("codec", () =>
            _ = new SwimInstance<NamedIdentity>(Alice, Config, (NamedCodec)null!, 1)
        );
        AssertMissing("handler", () => _ = new Driver(handler: null!));
        AssertMissing("endPoint", () => _ = new NodeIdentity(null!, 1));
        AssertMissing("destination", () => _named.Announce(null!, _runtime));
        AssertMissing("identity", () => _named.ChangeIdentity(null!, _runtime));
        AssertMissing("members", () => _named.ApplyMany(null!, true, _runtime));
        Assert.Throws<ArgumentException>("member", () => _named.ApplyMany([default], true, _runtime));
    }

    [Fact]
    public void A_missing_runtime_is_named_by_every_operation()
    {
        Action[] operations =
        [
            () => _named.Announce(Alice, null!),
            () => _named.Gossip(null!),
            () => _named.Broadcast(null!),
            () => _named.LeaveCluster(null!),
            () => _named.ChangeIdentity(Alice with { Life = 2 }, null!),
            () => _named.ReuseDownIdentity(null!),
            () => _named.ApplyMany([], true, null!),
            () => _named.HandleData([], null!),
            () => _named.HandleStreamData([], null!),
            () => _named.StreamFailed(Alice, null!),
            () => _named.PortClosed(Alice, null!),
            () => _driver.Instance.HandleTimer(ProbeTimer(), null!),
        ];
        Assert.All(operations, operation => AssertMissing("runtime", operation));
        Assert.Equal((ConnectionState.Idle, Alice), (_named.ConnectionState, _named.Identity));
    }

    [Fact]
    public void What_is_no_identity_timer_or_record_is_named_and_the_rest_of_its_batch_refused()
    {
        var (instance, runtime) = (_driver.Instance, _driver.Runtime);
        Assert.Throws<ArgumentException>("identity", () => new Driver(identity: default(NodeIdentity)));
        Assert.Throws<ArgumentException>("identity", () => instance.ChangeIdentity(default, runtime));
        Assert.Throws<ArgumentException>("destination", () => instance.Announce(default, runtime));
        Assert.Throws<ArgumentException>("peer", () => instance.StreamFailed(default, runtime));
        Assert.Throws<ArgumentException>("peer", () => instance.PortClosed(default, runtime));
        Assert.Throws<ArgumentException>("timer", () => instance.HandleTimer(default, runtime));
        Assert.Throws<ArgumentException>("member", () =>
            instance.ApplyMany([Alive(Peer), default], true, runtime)
        );
        Assert.Throws<ArgumentException>(() =>
            instance.ApplyMany([Alive(Peer), new(At(3), 0, (MemberStatus)3, null)], true, runtime)
        );
        Assert.Equal((Self, 0, 0), (instance.Identity, instance.MembershipState.Count, runtime.Backlog));
    }

    [Fact]
    public void An_accuser_needs_an_identity_and_a_suspect()
    {
        MemberRecord<NodeIdentity>[] wrong =
        [
            new(Peer, 0, MemberStatus.Alive, new(At(3))),
            new(Peer, 0, MemberStatus.Suspect, new(default)),
        ];

        Assert.All(wrong, record =>
            Assert.Throws<ArgumentException>("member", () =>
                _driver.Instance.ApplyMany([record], true, _driver.Runtime)
            )
        );
        Assert.Empty(_driver.Instance.MembershipState);
    }

    [Fact]
    public void R10_1_all_faults_of_a_configuration_are_named_with_their_bounds_and_change_nothing()
    {
        var bad = Config with
        {
            IndirectProbes = 0,
            MaxTransmissions = 256,
            MaxPacketSize = 0,
            RemoveDownAfter = TimeSpan.Zero,
            ProbeRtt = Config.ProbePeriod,
        };
        Action[] uses =
        [
            bad.Validate,
            () => _ = new Driver(bad),
            () => _ = new Driver(new ScriptedHandler(), bad),
            () => _named.SetConfig(bad),
        ];
        foreach (var message in uses.Select(use => Assert.Throws<ArgumentException>(use).Message))
        {
            Assert.Contains("ProbeRtt must be less than ProbePeriod", message);
            Assert.Contains("IndirectProbes must be from 1 to 255", message);
            Assert.Contains("MaxTransmissions must be from 1 to 255", message);
            Assert.Contains("MaxPacketSize must be from 128 to 65507", message);
            Assert.Contains("RemoveDownAfter must be more than zero and at most 49 days", message);
        }

        Assert.Throws<ArgumentException>("ProbePeriod", () => new Driver(default(SwimConfig)));
        Assert.Throws<ArgumentException>(() => _named.SetConfig(default));
        Assert.Equal(Config, _named.Config);
    }

    private static void AssertMissing(string name, Action use) =>
        Assert.Throws<ArgumentNullException>(name, use);
}
