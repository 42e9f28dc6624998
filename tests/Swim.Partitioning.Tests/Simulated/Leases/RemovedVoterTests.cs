namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.8: a removal ends the wait for a silent voter, and breaks no promise.</summary>
public sealed class RemovedVoterTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly VirtualJob _job;

    public RemovedVoterTests() =>
        _job = new VirtualJob(
            _cluster,
            new ClusterJobOptions { MaxPartitionTime = Timeout.InfiniteTimeSpan }
        );

    [Theory]
    [InlineData(2, 1)]
    [InlineData(3, 2)]
    [InlineData(5, 3)]
    [Trait("Tier", "Slow")]
    public void A_minority_takes_the_job_over_once_all_silent_voters_are_removed(int size, int lost)
    {
        var all = Form(size);
        _cluster.Split(all[..lost]);
        Array.ForEach(all[..lost], one => one.Crash());
        _cluster.Run(200);
        Assert.Contains("swim remove", all[^1].Hint(SwimHintKind.JobWaits)!.Text);

        Array.ForEach(all[1..lost], all[^1].Remove);
        _cluster.Run(100);
        Assert.Single(_job.History);

        all[^1].Remove(all[0]);
        _cluster.Within(10, () => _job.History.Count == 2);
        _cluster.Run(100);
        Assert.Equal(2, _job.History.Count);
        Assert.Null(all[^1].Hint(SwimHintKind.JobWaits));
    }

    [Fact]
    public void A_removed_holder_that_is_alive_keeps_the_job_alone_until_the_promises_to_it_have_ended()
    {
        var all = Form(3);
        _cluster.Split(all[0]);
        _cluster.Within(18, () => all[1].Sees(all[2]));
        all[1].Remove(all[0]);
        _cluster.Within(30, () => _job.History.Count == 2);

        Assert.True(_job.History[0].CancelledAt < _job.History[1].BeganAt);
    }

    [Fact]
    public void A_minority_that_removes_a_part_of_a_running_majority_does_not_run_the_job()
    {
        var all = Form(3);
        _cluster.Split(all[2]);
        _cluster.Run(60);
        all[2].Remove(all[0]);
        _cluster.Run(300);

        Assert.Equal([all[0]], _job.Runners);
    }

    [Fact]
    public void The_removal_of_a_running_quorum_gives_two_holders_with_a_warning_until_they_meet()
    {
        var all = Form(2);
        _cluster.Split(all[0]);
        _cluster.Run(60);
        all[1].Remove(all[0]);
        _cluster.Within(10, () => _job.Runners.Length == 2);
        _cluster.Run(1);
        Assert.Contains("10.0.0.1:7946", Assert.Single(_job.Log.Entries(30)).Message);

        _cluster.Network.Heal();
        _cluster.Within(90, () => _cluster.IsWhole && _job.Runners is [_]);
    }

    [Fact]
    public void A_holder_drops_a_removed_voter_so_that_it_survives_the_next_loss()
    {
        var all = Form(3);
        _cluster.Split(all[2]);
        _cluster.Run(30);
        all[0].Remove(all[2]);
        _cluster.Run(5);
        _cluster.Split(all[1], all[2]);
        all[1].Crash();
        all[2].Crash();
        _cluster.Run(60);

        Assert.Null(Assert.Single(_job.History).CancelledAt);
    }

    private VirtualMachine[] Form(int size)
    {
        var all = _cluster.Form(size, prepare: machine => machine.Job = _job);
        _cluster.Run(20);
        Assert.Equal([all[0]], _job.Runners);
        return all;
    }
}
