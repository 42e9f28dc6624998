namespace Swim.Partitioning.Tests.Simulated;

/// <summary>The timer that ends the wait for the name of a newcomer.</summary>
public sealed class TimedNamesTests
{
    [Fact]
    public void The_wait_for_a_silent_newcomer_ends_after_three_probe_periods()
    {
        var cluster = new VirtualCluster();
        var one = cluster.Start();
        var timeouts = 0;
        using var names = new TimedNames(
            one.Process.Context,
            new MemberChoice(MemberFilter.All),
            () => timeouts++
        );
        names.Apply([], one.Member.Snapshot);
        cluster.Run(1);
        cluster.Start(null, one);
        cluster.Run(5);

        names.Apply([], one.Member.Snapshot);

        cluster.Run(2 * Defaults.Config.ProbePeriod.TotalSeconds);
        Assert.Equal(0, timeouts);
        cluster.Run(Defaults.Config.ProbePeriod.TotalSeconds);
        Assert.Equal(1, timeouts);
    }
}
