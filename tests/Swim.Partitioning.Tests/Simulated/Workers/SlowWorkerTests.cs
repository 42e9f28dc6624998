namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.14: workers that are slow to end after their cancellation, or never do.</summary>
[Trait("Tier", "Slow")]
public sealed class SlowWorkerTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly VirtualWorkers _workers;

    public SlowWorkerTests() => _workers = new VirtualWorkers(_cluster, 600);

    [Fact]
    public void Workers_that_need_longer_than_the_settle_time_move_without_a_restart_in_place()
    {
        _workers.CancelSeconds = _ => 25 + 5 * _cluster.Random.NextDouble();
        var second = _workers.Add(_workers.Form(1));
        _cluster.Run(95);

        Assert.True(_workers.AreAllRunning);
        Assert.InRange(_workers.CountAt(second), 280, 320);
        Assert.Equal(600 + _workers.Moves, _workers.History.Count);
    }

    [Fact]
    public void A_group_moves_although_its_workers_end_far_apart_and_none_that_has_returned_runs_again_here()
    {
        var places = _workers
            .Keys.GroupBy(KeyList.GroupOf)
            .SelectMany(group => group.Index())
            .ToDictionary(one => one.Item, one => one.Index);
        _workers.CancelSeconds = key => places[key] == 0 ? 45 : 15;
        var first = _workers.Form(1)[0];
        var returned = _workers.Keys.FindAll(key => places[key] == 2);
        returned.ForEach(key => _workers[key].End(null));
        var second = _workers.Add(first);
        _cluster.Run(125);

        Assert.InRange(_workers.CountAt(second), 280, 320);
        Assert.All(returned, key =>
            Assert.Single(_workers.History, run => run.Machine == first && run.Occasion.Key == key)
        );
    }

    [Fact]
    public void A_group_moves_although_each_of_its_workers_outlasts_the_rest_of_another()
    {
        var firsts = _workers.Keys.DistinctBy(KeyList.GroupOf).ToHashSet();
        _workers.CancelSeconds = key => firsts.Contains(key) ? 50 : 35;
        var second = _workers.Add(_workers.Form(1));
        _cluster.Run(150);

        Assert.True(_workers.AreAllRunning);
        Assert.InRange(_workers.CountAt(second), 280, 320);
    }

    [Fact]
    public void A_worker_that_outlives_its_member_is_named_and_its_lease_is_not_released()
    {
        _workers.Form(3);
        var run = _workers["tenant-7"];
        _workers.CancelSeconds = key => key == "tenant-7" ? 1e6 : 0;
        run.Process.DisposeNode();
        _cluster.Within(10, () => !run.Machine.IsRunning);
        var endedAt = _cluster.Seconds;

        Assert.Contains("second worker: tenant-7.", Assert.Single(_workers.Log.Entries(51)).Message);
        _cluster.Within(25, () => _workers.AreAllRunning);
        Assert.InRange(_workers["tenant-7"].BeganAt - endedAt, 9.5, 25);
    }
}
