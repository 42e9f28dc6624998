namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.5: further changes while members wait for a majority that they have lost, with a MaxPartitionTime.</summary>
public sealed class QuorumWaitTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly VirtualJob _job;

    public QuorumWaitTests() =>
        _job = new VirtualJob(_cluster, new ClusterJobOptions { MaxPartitionTime = TimeSpan.FromMinutes(2) });

    [Fact]
    public void R22_5_A_short_partition_during_the_wait_for_a_quorum_gives_no_second_holder()
    {
        var all = Form(4);
        _cluster.Split(all[0], all[1]);
        _cluster.Run(1);
        Array.ForEach(all[..2], one => one.Crash());
        _cluster.Run(90);

        _cluster.Network.Split([
            [1, 2],
            [3],
            [4],
        ]);
        _cluster.Run(100);

        Assert.Equal([1, 3], _job.History.Select(run => run.Machine));
    }

    [Fact]
    public void R22_5_An_older_member_that_stops_does_not_prolong_the_wait_for_a_quorum()
    {
        var all = Form(3);
        _cluster.Split(all[0], all[1]);
        VirtualMachine[] newcomers = [Start(all[2]), Start(all[2])];
        _cluster.Run(80);
        all[2].Process.Stop();
        _cluster.Run(5);

        newcomers[0].Process.Stop();

        _cluster.Within(70, () => _job.Runners.Contains(newcomers[1]));
    }

    // Member 2 is the oldest survivor but outnumbered, and member 3 has an older member on the other side.
    [Theory]
    [InlineData(5, 2)]
    [InlineData(3, 3)]
    public void R22_5_A_partition_just_after_the_loss_of_the_holder_gets_the_whole_MaxPartitionTime(
        int size,
        int cutOff
    )
    {
        LoseHolderAndCutOff(size, cutOff);
        _cluster.Run(119);

        Assert.DoesNotContain(cutOff, _job.History.Select(run => run.Machine));
        _cluster.Within(10, () => _job.Runners is [_, _]);
    }

    [Fact]
    public void R22_5_The_older_of_two_survivors_waits_only_from_the_loss_of_the_holder()
    {
        LoseHolderAndCutOff(size: 3, cutOff: 3);

        _cluster.Within(117, () => _job.Runners is [_]);
    }

    private VirtualMachine[] Form(int size)
    {
        var all = _cluster.Form(size, prepare: one => one.Job = _job);
        _cluster.Run(20);
        return all;
    }

    private VirtualMachine Start(VirtualMachine seed)
    {
        var machine = _cluster.Add(null, seed);
        machine.Job = _job;
        _cluster.Run(0.1);
        return machine.Start();
    }

    private void LoseHolderAndCutOff(int size, int cutOff)
    {
        var all = Form(size);
        _cluster.Split(all[0]);
        _cluster.Run(1);
        all[0].Crash();
        _cluster.Run(6);
        _cluster.Network.Split([
            [1],
            [cutOff],
            [.. Enumerable.Range(2, size - 1).Except([cutOff])],
        ]);
    }
}
