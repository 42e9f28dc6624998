namespace Swim.Host.Tests;

/// <summary>
/// R18.4: the worst that one datagram of a stranger can say. Without keys the cluster is whole again within three probe periods;
/// with keys it notices nothing.
/// </summary>
public sealed class OnePacketTests
{
    private static readonly SwimNodeOptions Plain = Defaults with { SeedRefreshPeriod = null };
    private readonly VirtualCluster _cluster = new();

    /// <summary>What a packet says of each member.</summary>
    public enum Claim
    {
        SuspectAtTheHighestIncarnation,
        DownInEveryLife,
        Left,
        LeftInTheNextLife,
        AliveInTheLastLife,
        AliveBeyondTheLastLife,
    }

    /// <summary>Each clock bounds generations, so members whose clocks are behind accept the way out of a last life later.</summary>
    [Theory]
    [InlineData(Claim.SuspectAtTheHighestIncarnation, 0)]
    [InlineData(Claim.DownInEveryLife, 0)]
    [InlineData(Claim.Left, 0)]
    [InlineData(Claim.LeftInTheNextLife, 0)]
    [InlineData(Claim.AliveInTheLastLife, 0)]
    [InlineData(Claim.AliveInTheLastLife, 4)]
    [Trait("Tier", "Slow")]
    public void Without_keys_its_harm_is_over_within_three_probe_periods(Claim claim, int behind)
    {
        var all = _cluster.Form(3, Plain);
        all[1].ClockError = all[2].ClockError = TimeSpan.FromSeconds(-behind);
        var before = all.Select(one => one.Identity).ToArray();
        Send(all, claim);
        _cluster.Run(3 + behind);

        for (var look = 0; look < 10; look++, _cluster.Run(0.1))
        {
            Assert.All(all, one => Assert.Equal(2, all.Count(other => one.Member.IsActive(other.Identity))));
        }

        Assert.All(all, one => Assert.DoesNotContain(one.Identity, before));
        Assert.InRange(all.Sum(one => one.Member.Telemetry.Statistics.PacketsSent), 1, 500);
    }

    [Theory]
    [InlineData(Claim.Left, SwimError.NotEncrypted)]
    [InlineData(Claim.AliveBeyondTheLastLife, SwimError.Decode)]
    public void With_keys_or_beyond_the_last_life_it_is_refused_and_counted(Claim claim, SwimError reason)
    {
        var all = _cluster.Form(3, Plain with { Keys = claim == Claim.Left ? [_cluster.DrawKey()] : [] });
        Send(all, claim);
        Assert.Equal((1, true), (all[0].Refused(reason), _cluster.IsWhole));
    }

    private void Send(VirtualMachine[] all, Claim claim)
    {
        var clock = new FakeTimeProvider(Midnight.AddTicks(_cluster.Ticks));
        var highest = PlausibleIdentityCodec.HighestAt(clock) - 1000;
        all[0]
            .Hears(
                _cluster.Add(),
                [.. all.Reverse().SelectMany(one => Records(one.Identity, claim, highest))]
            );
    }

    private static MemberRecord<NodeIdentity>[] Records(NodeIdentity member, Claim claim, ulong highest)
    {
        const ushort Left = ushort.MaxValue;
        const ushort Last = Left - 1;
        var next = new NodeIdentity(member.EndPoint, member.Generation + 1);

        return claim switch
        {
            Claim.SuspectAtTheHighestIncarnation => [new(member, Last, MemberStatus.Suspect, null)],
            Claim.DownInEveryLife =>
            [
                new(member, Last, MemberStatus.Down, null),
                new(next, Last, MemberStatus.Down, null),
                new(new NodeIdentity(member.EndPoint, highest), Last, MemberStatus.Down, null),
            ],
            Claim.Left => [new(member, Left, MemberStatus.Down, null)],
            Claim.LeftInTheNextLife => [new(next, Left, MemberStatus.Down, null)],
            Claim.AliveBeyondTheLastLife =>
            [
                new(new(member.EndPoint, ulong.MaxValue), 0, MemberStatus.Alive, null),
            ],
            _ => [new(new NodeIdentity(member.EndPoint, highest), 0, MemberStatus.Alive, null)],
        };
    }
}
