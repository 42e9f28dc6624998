namespace Swim.Host.Tests.Simulated;

/// <summary>R18.3: a member that cannot read the ring asks for new keys only if it lacks one.</summary>
public sealed class UnreadableRingTests
{
    private readonly VirtualCluster _cluster = new();

    /// <summary>With one other member, keys that are lost on their way are not sent again.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_member_that_restarts_with_the_new_key_logs_no_error_although_packets_are_lost(int size)
    {
        var old = _cluster.DrawKey();
        var all = _cluster.Form(size, Defaults, one => one.KeyFile = [old]);
        var key = all[0].Rotate();
        _cluster.Within(60, () => all.All(one => one.HasOnly(key)));
        _cluster.Run(1);
        _cluster.Degrade(percent: 15);

        for (var restart = 0; restart < 20; restart++)
        {
            all[1].Start();
            _cluster.Run(20);
            Assert.Equal(0, all[1].Logged(TestLog.KeysUnreadable));
        }
    }

    [Fact]
    public void A_member_that_restarts_with_the_new_key_logs_no_error_although_no_keys_reach_it()
    {
        var old = _cluster.DrawKey();
        var all = _cluster.Form(2, Defaults with { Streams = false }, one => one.KeyFile = [old]);
        var key = all[0].Rotate();
        _cluster.Within(60, () => all.All(one => one.HasOnly(key)));
        _cluster.Run(1);
        var damaged = 0;
        _cluster.Tap = (_, _, datagram) =>
        {
            if (datagram.ElementAtOrDefault(Envelope.TagSize) == Envelope.KeysKind)
            {
                datagram[^1] ^= 1;
                damaged++;
            }
        };

        all[1].Start();
        _cluster.Run(20);

        Assert.NotEqual(0, damaged);
        Assert.Equal(0, all[1].Logged(TestLog.KeysUnreadable));
    }

    [Fact]
    public void A_member_logs_an_error_if_another_has_a_key_from_a_ring_that_it_cannot_read()
    {
        var shared = _cluster.DrawKey();
        var extra = _cluster.DrawKey();
        var all = _cluster.Form(2, Defaults, one =>
            one.KeyFile = one.Number == 1 ? [shared, extra] : [shared]
        );

        all[0].SetState(KeyRing.StateKey, KeyRing.Encode([_cluster.DrawKey()], readers: [extra]));
        _cluster.Run(15);

        Assert.Equal([0, 1], all.Select(one => one.Logged(TestLog.KeysUnreadable)));
    }
}
