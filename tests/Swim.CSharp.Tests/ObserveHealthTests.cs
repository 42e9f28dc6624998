namespace Swim.CSharp.Tests;

/// <summary>R14.4: what a host says of itself counts for the local health.</summary>
public sealed class ObserveHealthTests
{
    private readonly Driver _driver = new Driver(SwimConfig.Lan()).Knowing(Nodes.Alive(Nodes.At(2)));

    [Fact]
    public void The_snapshot_says_that_the_host_runs_late_and_what_that_cost()
    {
        _driver.Instance.ObserveHealth(isHealthy: false, _driver.Runtime);
        Assert.True(_driver.Instance.Snapshot.IsImpaired);
        Assert.Equal(1, _driver.Instance.Snapshot.LocalHealth);

        _driver.Instance.ObserveHealth(isHealthy: true, _driver.Runtime);
        Assert.False(_driver.Instance.Snapshot.IsImpaired);
        Assert.Equal(1, _driver.Instance.Snapshot.LocalHealth);
    }
}
