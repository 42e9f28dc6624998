namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R20.13, R20.14: leases need neither the thread pool nor TCP.</summary>
public sealed class LeaseCarrierTests : LeasedCluster
{
    [Fact]
    public void A_holder_keeps_its_lease_while_the_pools_of_all_voters_starve()
    {
        var all = Form(3);
        Array.ForEach(all[1..], voter => voter.Process.Scheduler.IsPoolStarved = true);
        Cluster.Run(200);

        Assert.Null(Assert.Single(Job.History).CancelledAt);
    }

    [Fact]
    public void A_starved_holder_keeps_its_lease_so_that_no_run_begins_beside_its_own()
    {
        var all = Form(3);
        all[0].Process.Scheduler.IsPoolStarved = true;
        Cluster.Run(200);

        Assert.Null(Assert.Single(Job.History).CancelledAt);
    }

    [Fact]
    public void A_run_that_gets_no_thread_moves_and_never_begins_at_the_starved_member()
    {
        Options.Schedule = "5s";
        Job.RunSeconds = 0.01;
        var all = Form(3);
        Cluster.Within(6, () => Job.Runners.Length == 0);
        all[0].Process.Scheduler.IsPoolStarved = true;
        var before = Job.History.Count;

        UntilRun(before + 1, 17);
        all[0].Process.Scheduler.IsPoolStarved = false;
        Cluster.Run(20);

        Assert.All(Job.History[before..], run => Assert.Equal(2, run.Machine));
        Assert.Single(Job.Log.Entries(39));
        JobHistory.CheckStrictly(Job.History);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 6)]
    public void A_job_whose_members_are_all_starved_moves_ever_more_rarely_and_runs_afterwards(
        int size,
        int moves
    )
    {
        Options.Schedule = "5s";
        Job.RunSeconds = 0.01;
        var all = Form(size);
        Cluster.Within(6, () => Job.Runners.Length == 0);
        Array.ForEach(all, one => one.Process.Scheduler.IsPoolStarved = true);
        Cluster.Run(200);
        Assert.Equal(moves, Job.Log.Entries(39).Count);

        Array.ForEach(all, one => one.Process.Scheduler.IsPoolStarved = false);
        UntilRun(Job.History.Count + 1, 1);
    }

    [Fact]
    public void The_token_of_a_starved_holder_that_is_cut_off_is_cancelled_before_the_next_run_begins()
    {
        var all = Form(3);
        all[0].Process.Scheduler.IsPoolStarved = true;
        Cluster.Split(all[0]);

        UntilRun(2, 60);
        Assert.InRange(Job.History[0].CancelledAt!.Value, 0, Job.History[1].BeganAt - 1);
    }

    [Fact]
    public void A_starved_voter_lets_another_member_take_over_after_a_crash()
    {
        var all = Form(3);
        all[2].Process.Scheduler.IsPoolStarved = true;
        all[0].Crash();

        UntilRun(2, 10);
        Assert.Equal([all[1]], Job.Runners);
    }

    [Theory]
    [InlineData(3, false, 3)]
    [InlineData(3, true, 10)]
    [InlineData(2, true, 10)]
    public void Without_TCP_a_job_begins_and_moves_after_a_stop_or_a_crash(
        int size,
        bool crashes,
        int seconds
    )
    {
        Cluster.Network.HasStreams = false;
        var all = Form(size);
        Cluster.Run(100);
        Assert.Null(Assert.Single(Job.History).CancelledAt);

        (crashes ? all[0].Crash : (Action)(() => all[0].Process.Stop()))();

        UntilRun(2, seconds);
        Assert.Single(Job.Runners);
    }

    [Fact]
    public void Without_TCP_many_jobs_keep_their_aliases_and_one_holder()
    {
        Cluster.Network.HasStreams = false;
        VirtualJob[] jobs =
        [
            .. from number in Enumerable.Range(0, 40)
            let name = $"job{number}"
            select new VirtualJob(Cluster, new() { Name = name }) { Identity = JobIdentity.Named(name) },
        ];
        var all = Cluster.Form(3, prepare: one =>
            one.Attach = process => Array.ForEach(jobs, job => job.StartAt(one, process))
        );
        Cluster.Within(30, () => Array.TrueForAll(jobs, job => job.History.Count == 1));
        all[0].Crash();
        Cluster.Within(10, () => Array.TrueForAll(jobs, job => job.History.Count == 2));

        var offer = all[2].Member.Snapshot.GetMetadata(all[1].Identity).Offer;
        Assert.All(jobs, job => Assert.Contains(job.Identity.LeaseName, offer.Subscriptions.Keys));
    }
}
