namespace Swim.Host.Tests.Simulated;

/// <summary>R17.4: the successor of a stopping member continues the count of each lifetime.</summary>
public sealed class HandedOverAgeTests
{
    private readonly VirtualCluster _cluster = new() { ChecksSteps = true };

    /// <summary>The value needs a stream, which is refused at first, while its age fits into a datagram.</summary>
    [Fact]
    public void R17_4_the_age_of_a_value_does_not_overtake_the_value_in_a_handover()
    {
        var all = _cluster.Form(2);
        var (successor, leaver) = (all[0], all[1]);
        _cluster.Split(leaver);
        var writtenAt = _cluster.Seconds;
        leaver.Do(() => leaver.Parts.Lifetimes.Set("key", new byte[2000], TimeSpan.FromSeconds(60)));
        _cluster.Run(35);

        _cluster.Network.Heal();
        successor.RejectTcpFor(0.2);
        leaver.Process.DisposeNode();
        _cluster.Within(10, () => !leaver.IsRunning);
        Assert.True(HasValue());
        _cluster.Within(70, () => !HasValue());

        Assert.InRange(_cluster.Seconds - writtenAt, 60, 61);

        bool HasValue() => successor.Member.Snapshot.TryGetState("key", out _);
    }

    [Fact]
    public void R17_4_a_successor_that_has_got_a_value_late_learns_its_age_in_a_handover()
    {
        var all = _cluster.Form(2);
        var (successor, leaver) = (all[0], all[1]);
        _cluster.Split(leaver);
        var writtenAt = _cluster.Seconds;
        leaver.Do(() => leaver.Parts.Lifetimes.Set("key", new byte[10], TimeSpan.FromSeconds(60)));
        _cluster.Run(25);
        _cluster.Network.Heal();
        _cluster.Within(20, HasValue);
        _cluster.Run(5);

        leaver.Process.DisposeNode();
        _cluster.Within(70, () => !HasValue());

        Assert.InRange(_cluster.Seconds - writtenAt, 60, 61);

        bool HasValue() => successor.Member.Snapshot.TryGetState("key", out _);
    }
}
