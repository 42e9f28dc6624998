namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.3, R22.13, R22.14: workers after a machine is lost, or beside an instance that keeps restarting.</summary>
[Trait("Tier", "Long")]
public sealed class WorkersAfterLossTests
{
    private const int Keys = 200;

    private readonly VirtualCluster _cluster = new();
    private readonly VirtualWorkers _workers;

    public WorkersAfterLossTests() => _workers = new VirtualWorkers(_cluster, Keys);

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_deployment_after_a_lost_machine_pauses_no_worker_for_long(bool startsFirst, bool isStrict)
    {
        _workers.Form(3, isStrict ? ScriptedFaults.Strict : null)[0].Lose();
        _cluster.Run(30);
        var deployedAt = _cluster.Seconds;
        _cluster.Deploy(_cluster.Running, startsFirst);
        var pauses =
            from runs in _workers.History.GroupBy(run => run.Occasion.Key)
            from pair in runs.Zip(runs.Skip(1))
            where pair.Second.BeganAt > deployedAt
            select pair.Second.BeganAt - pair.First.EndedAt!.Value;

        Assert.True(_workers.AreAllRunning);
        Assert.InRange(pauses.Max(), 0, 5);
    }

    [Fact]
    public void R22_11_an_instance_that_has_started_during_an_outage_counts_its_wait_from_then()
    {
        _workers.Options.MaxPartitionTime = TimeSpan.FromSeconds(60);
        var all = _workers.Form(3);
        all[0].Lose();
        all[1].Lose();
        _cluster.Run(20);
        _workers.Add(all[2]);
        _cluster.Run(35);

        all[2].Process.Stop();

        _cluster.Within(35, () => _workers.AreAllRunning);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_survivors_of_two_lost_machines_of_four_get_even_shares_without_a_futile_move(
        bool hasWitness
    )
    {
        _workers.Options.MaxPartitionTime = TimeSpan.FromMinutes(2);
        _cluster.Database = hasWitness ? new VirtualDatabase(_cluster) : null;
        var all = _workers.Form(4);
        Array.ForEach(all[2..], machine => machine.Lose());
        _cluster.Run(240);

        AssertEvenShares(all[..2]);
        AssertNoFutileMove();
    }

    [Fact]
    public void The_replacement_of_one_of_two_machines_gets_its_share_without_a_futile_move()
    {
        _workers.Options.MaxPartitionTime = TimeSpan.FromMinutes(2);
        var all = _workers.Form(2);
        all[1].Lose();
        _cluster.Run(15);
        var replacement = _workers.Add(all[0]);
        _cluster.Run(300);

        AssertEvenShares([all[0], replacement]);
        AssertNoFutileMove();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_instance_that_crashes_again_and_again_leaves_the_others_even_shares(bool isStrict)
    {
        var all = _cluster.Form(3, isStrict ? ScriptedFaults.Strict : null, _workers.Prepare);
        all[2].HidesClosedPorts = true;

        while (_cluster.Seconds < 60)
        {
            all[2].Crash();
            _cluster.Run(1);
            all[2].Start();
            _cluster.Run(2);
        }

        AssertEvenShares(all[..2]);
    }

    private void AssertNoFutileMove() =>
        Assert.DoesNotContain(
            _workers.History.GroupBy(run => run.Occasion.Key).SelectMany(runs => runs.Zip(runs.Skip(1))),
            pair => pair.First.Process == pair.Second.Process
        );

    private void AssertEvenShares(VirtualMachine[] machines) =>
        Assert.All(machines, one =>
            Assert.InRange(_workers.CountAt(one) * machines.Length, 0.8 * Keys, 1.2 * Keys)
        );
}
