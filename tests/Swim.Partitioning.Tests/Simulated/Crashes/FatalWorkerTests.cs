namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.16: a keyed worker that kills its process.</summary>
[Trait("Tier", "Slow")]
public sealed class FatalWorkerTests
{
    private const int KeepCrashing = 56;

    private readonly VirtualCluster _cluster = new();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_bad_key_waits_ever_longer_while_the_other_groups_run(double seconds)
    {
        var workers = new VirtualWorkers(_cluster, 60);
        var all = workers.Form(3);
        Array.ForEach(all, one =>
            one.Options = one.Options with { Seeds = [.. all.Select(seed => seed.Seed)] }
        );
        var fatal = new FatalWork(_cluster, machine => machine.Start()) { Seconds = seconds, Remaining = 8 };
        workers.Poison("tenant-7", fatal);
        _cluster.Within(900, () => fatal.Remaining == 0);

        // A group that has shared the seventh crash may wait up to 40 s longer than the bad key did.
        _cluster.Run(40);

        fatal.CheckSpacing();
        Assert.InRange(fatal.Pauses[0], 0, 7);
        Assert.Contains("tenant-7", workers.Log.Entries(KeepCrashing)[^1].Message);
        Assert.Single(workers.Log.Entries(KeepCrashing), warning => warning.Message.StartsWith('8'));
        Assert.All(workers.Keys.Except(workers.Running.Select(run => run.Occasion.Key)), key =>
            Assert.Equal(KeyList.GroupOf("tenant-7"), KeyList.GroupOf(key))
        );
    }

    [Fact]
    public void Graceful_stops_of_workers_never_count()
    {
        var workers = new VirtualWorkers(_cluster, 30);

        foreach (var machine in workers.Form(4)[..3])
        {
            machine.Process.Stop(0);
            _cluster.Run(4);
        }

        Assert.True(workers.AreAllRunning);
        Assert.Empty(workers.Log.Entries(KeepCrashing));
    }
}
