namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.14: members that have read their keys once, and then cannot.</summary>
[Trait("Tier", "Slow")]
public sealed class KeyOutageTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly VirtualWorkers _workers;

    public KeyOutageTests() => _workers = new VirtualWorkers(_cluster, 60);

    [Theory]
    [InlineData(2, 1)]
    [InlineData(3, 1)]
    [InlineData(3, 2)]
    public void Members_that_cannot_read_leave_their_keys_to_one_that_can_until_they_can_again(
        int size,
        int failing
    )
    {
        var all = _workers.Form(size);
        _workers.Read = machine => machine.Number <= failing ? throw new IOException("No database") : null;
        _workers.Keys.AddRange(Enumerable.Range(0, 60).Select(number => $"device-{number}"));

        _cluster.Within(100, () => _workers.AreAllRunning);
        _cluster.Run(130);
        Assert.Equal(0, all[..failing].Sum(_workers.CountAt));
        Assert.Equal(failing, _workers.Log.Entries(48).Count);

        _workers.Read = _ => null;
        _cluster.Within(140, () => all.All(one => _workers.CountAt(one) >= 100 / size));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_worker_moves_when_all_members_fail_and_recover_one_after_the_other(bool hangs)
    {
        _workers.Form(3);
        var failing = 0;
        _workers.Read = machine =>
            machine.Number > failing ? null
            : hangs ? new TaskCompletionSource<IEnumerable<string?>?>().Task
            : throw new IOException("No database");

        foreach (var count in new[] { 1, 2, 3, 2, 1, 0 })
        {
            failing = count;
            _cluster.Run(count is 3 or 0 ? 200 : 4);
        }

        Assert.True(_workers.AreAllRunning);
        Assert.Equal(60, _workers.History.Count);
    }

    [Fact]
    public void A_member_with_old_keys_returns_only_when_no_other_has_the_workers()
    {
        var all = _workers.Form(2);
        _workers.Read = machine => machine == all[0] ? throw new IOException("No database") : null;
        _cluster.Within(100, () => _workers.CountAt(all[1]) == 60);
        _workers.Read = _ => throw new IOException("No database");
        _cluster.Run(150);
        Assert.Equal(60, _workers.CountAt(all[1]));

        all[1].Process.Stop();
        _cluster.Within(15, () => _workers.CountAt(all[0]) == 60);
    }

    [Fact]
    public void Another_error_is_reported_but_at_most_one_a_minute()
    {
        var member = _workers.Form(1)[0];
        var readings = 0;
        _workers.Read = _ => throw new IOException($"Error {Math.Min(++readings, 5)}");
        _cluster.Run(200);

        Assert.Equal(
            ["Error 1", "Error 5"],
            _workers.Log.Entries(45).Select(entry => entry.Exception!.Message)
        );
        Assert.EndsWith("Error 5", member.Hint(SwimHintKind.WorkerTrouble)!.Text);
    }
}
