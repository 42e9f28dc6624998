namespace Swim.Host.Tests.Simulated;

/// <summary>A member that left or crashed, in the log, the metrics and the beliefs.</summary>
public sealed class DepartureTests
{
    private const int HasLeft = 17;

    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void A_member_that_leaves_does_not_log_that_it_was_declared_down()
    {
        var one = _cluster.Form(2)[0];

        one.Leave();

        Assert.Equal((1, 0), (one.Logged(HasLeft), one.Logged(TestLog.Defunct)));
    }

    [Fact]
    public void A_member_that_left_is_not_counted_as_down()
    {
        var all = _cluster.Form(2);
        all[1].Leave();
        _cluster.Within(5, () => all[0].Sees());
        var name = Guid.NewGuid().ToString();
        using var collected = new Collected(name);
        using var telemetry = new NodeTelemetry(collected, name, TimeProvider.System);

        telemetry.Observe(() => all[0].Member.Snapshot, () => 0, () => 0, () => [], () => true);

        Assert.Equal(1, collected.Of("swim.members", ("swim.member.status", "left")));
        Assert.Equal(0, collected.Of("swim.members", ("swim.member.status", "down")));
    }

    [Fact]
    public void A_member_that_left_stays_away_when_its_clock_is_corrected()
    {
        var one = _cluster.Add();
        one.ClockError = TimeSpan.FromDays(80 * 365);
        one.Start().Leave();
        var before = one.Identity;

        one.ClockError = default;
        one.Do(() => { });
        _cluster.Run(10);

        Assert.Equal((before, true), (one.Identity, one.Member.IsDefunct));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_beliefs_of_a_member_begin_with_those_that_are_gone(int gone)
    {
        var all = _cluster.Form(3);
        all[gone].Leave();
        _cluster.Within(5, () => all[0].Member.Snapshot.Members.Count == 1);

        Assert.Equal(all[gone].Identity, SwimBeliefs.Of(all[0].Member.Snapshot).Records[0].Identity);
    }
}
