namespace Swim.Host.Tests.Simulated;

/// <summary>R16.12: the traffic of a stop and after a join follows what has changed, and not the size of the state.</summary>
public sealed class StateCostTests
{
    private const int Settled = 3000;
    private const int Changed = 160;
    private const int Length = 1000;

    private readonly VirtualCluster _cluster = new();
    private readonly VirtualMachine _writer;
    private readonly VirtualMachine _other;

    public StateCostTests()
    {
        _writer = _cluster.Start();
        Write("settled", Settled);
        _other = _cluster.Start(null, _writer);
        _cluster.Within(10, () => _other.Process.IsReady);
    }

    private long Sent => _writer.Process.Transport.BytesSent + _other.Process.Transport.BytesSent;

    [Fact]
    public void R16_12_a_stop_sends_the_new_values_and_only_the_keys_of_the_others()
    {
        _cluster.Split(_writer);
        Write("new", Changed);
        _cluster.Network.Heal();
        var before = Sent;

        _writer.Process.DisposeNode();
        _cluster.Within(2, () => !_writer.IsRunning);

        Assert.Equal(Settled + Changed, _other.Member.Snapshot.States.Count());
        Assert.InRange(Sent - before, Changed * Length, 2 * Changed * Length);
        Assert.Equal(0, _writer.Logged(TestLog.DataNotHandedOver));
    }

    /// <summary>The joins follow each other so closely that their syncs overlap, and the last member requests contents.</summary>
    [Fact]
    public void R16_12_new_members_do_not_gossip_the_settled_values()
    {
        _writer.Process.DisposeNode();
        _cluster.Within(5, () => !_writer.IsRunning);

        for (var count = 0; count < 7; count++)
        {
            var member = _cluster.Start(null, _other);
            _cluster.Within(10, () => member.Process.IsReady);
        }

        _cluster.Run(3);
        var gossiped = 0;
        _cluster.Tap = (_, _, packet) => gossiped += packet.AsSpan().Count("settled"u8);
        _cluster.Run(10);

        Assert.Equal(0, gossiped);
    }

    private void Write(string prefix, int count)
    {
        for (var number = 0; number < count; number++)
        {
            _writer.SetState($"{prefix} {number}", new byte[Length]);
        }
    }
}
