namespace Swim.Partitioning.Tests.Simulated;

/// <summary>A lease moves promptly also where the usual cause of its move comes too late. Member 0 is the holder.</summary>
public sealed class PromptHandoverTests : LeasedCluster
{
    [Fact]
    public void A_crash_of_the_holder_is_noticed_before_the_next_probe_even_if_the_first_checks_are_lost()
    {
        var config = Defaults.Config with { ProbePeriod = TimeSpan.FromMinutes(1) };
        var all = Cluster.Form(2, Defaults with { Config = config }, one => one.Job = Job);
        Cluster.Within(300, () => Job.Runners is [_]);
        Cluster.Run(3);

        // A member keeps dialling while one of its replies is unacknowledged. The holder's answer acknowledges them all.
        Ask(all[1], all[0], PollOf());

        // The closed connection causes two checks of the port, of a second each. Only a call causes another.
        Cluster.BlocksDatagrams = true;
        Cluster.After(2.2, () => Cluster.BlocksDatagrams = false);
        all[0].Crash();

        Assert.InRange(UntilRun(2, 30), 1, 6);
    }

    [Fact]
    public void A_job_ends_only_when_its_successor_has_the_release()
    {
        var holder = Form(3)[0];
        var job = holder.Process.Job!;
        Cluster.Split(holder);
        Cluster.After(0.5, Cluster.Network.Heal);

        // A program may exit as soon as its job has ended.
        job.End();
        Cluster.Within(2, () => !job.Runner.HasUnfinishedWork);
        holder.Crash();

        Cluster.Within(0.5, () => Job.History.Count == 2);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [Trait("Tier", "Slow")]
    public void A_holder_that_ends_during_the_claim_of_its_successor_does_not_delay_it(int size)
    {
        var all = Form(size);

        // The stops differ only in their latencies, and some of them end between the poll and the claim.
        for (var stop = 0; stop < 30; stop++)
        {
            var holder = Assert.Single(Job.Runners);
            holder.Process.Stop();

            Assert.InRange(UntilRun(Job.History.Count + 1, 30), 0, Job.CancelSeconds + 0.1);

            Cluster.Run(1);
            holder.Options = Defaults with { Seeds = [.. all.Select(one => one.Seed)] };
            holder.Start();
            Cluster.Run(8);
        }
    }

    [Fact]
    public void A_run_that_ends_just_after_the_time_for_the_stop_is_still_handed_over()
    {
        // A job of ClusterJob.RunAsync is waited for only for LeaveTimeout, and the member leaves meanwhile.
        Job.FinishTime = null;
        Job.CancelSeconds = 1.5 * Defaults.LeaveTimeout.TotalSeconds;

        Form(3)[0].Process.Stop();

        Assert.InRange(UntilRun(2, 30), Job.CancelSeconds, Job.CancelSeconds + 1);
    }
}
