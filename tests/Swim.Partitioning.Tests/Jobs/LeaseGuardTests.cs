using Swim.Partitioning.Tests.Simulated;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>A lease belongs to one identity, and its keeper answers only what it understands.</summary>
public sealed class LeaseGuardTests : LeasedCluster
{
    /// <summary>The voters have made their promises to the old identity, so the new one has no lease.</summary>
    [Fact]
    public void A_holder_that_takes_a_new_identity_cancels_its_run_and_the_next_waits_for_its_end()
    {
        Job.CancelSeconds = 3;
        Form(3);
        var holder = Assert.Single(Job.Runners);

        holder.Do(() =>
            holder.Member.Move(new(holder.EndPoint, holder.Identity.Generation + 1), "the test says so")
        );

        Cluster.Within(0.5, () => Job.History[0].CancelledAt is not null);
        UntilRun(2, atMost: 60);
        JobHistory.CheckStrictly(Job.History);
    }

    [Fact]
    public void A_call_that_the_keeper_cannot_read_fails_at_once_and_cancels_no_run()
    {
        var all = Form(2);

        var call = all[1]
            .Process.Context.CallAsync(
                all[0].Identity,
                LeaseKeeper.TopicName,
                "?"u8.ToArray(),
                LeaseLink.CallTimeout,
                Deadline.Token
            );

        Cluster.Within(0.1, () => call.IsCompleted);
        Assert.EndsWith("This is no exchange about leases.", call.Exception?.InnerException?.Message);
        Cluster.Run(30);
        Assert.Null(Assert.Single(Job.History).CancelledAt);
    }
}
