namespace Swim.Host.Tests.Simulated;

/// <summary>A member warns of a setup in which data silently misses it.</summary>
public sealed class SetupWarningTests
{
    private const int NameIsShared = 69;

    [Theory]
    [InlineData(30, 0)]
    [InlineData(300, 1)]
    public void The_older_of_two_members_with_one_name_warns_once_if_both_stay(int overlap, int warnings)
    {
        var cluster = new VirtualCluster();
        var all = cluster.Form(2, VirtualCluster.Defaults with { Name = "web" });

        cluster.Run(overlap);
        all[1].Stop();
        cluster.Run(300);

        Assert.Equal([warnings, 0], all.Select(one => one.Logged(NameIsShared)));
    }
}
