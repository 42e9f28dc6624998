namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.10: a member runs a job only in the way that its offer announces.</summary>
public sealed class ElectionTests : LeasedCluster
{
    private static readonly string Filling = new('x', SharedItem.MaxLength - 110);

    private static SwimNodeOptions Full =>
        Defaults with
        {
            Tags = new Dictionary<string, string> { ["routes"] = Filling },
        };

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, null)]
    [InlineData(false, "1m")]
    [InlineData(true, "1m")]
    public void A_job_runs_beside_an_older_member_of_another_program(bool runsOnEachSide, string? schedule)
    {
        (Options.RunOnEachSide, Options.Schedule) = (
            runsOnEachSide,
            schedule is null ? null : JobSchedule.Parse(schedule)
        );
        var gateway = Cluster.Start();
        Cluster.Run(3);
        var shop = Cluster.Add(null, gateway);
        shop.Job = Job;
        shop.Start();

        UntilRun(1, atMost: schedule is null ? Options.SettleTime.TotalSeconds + 5 : 90);
    }

    [Fact]
    public void A_job_whose_filter_is_no_longer_the_first_waits_for_the_members_at_which_it_still_is()
    {
        var old = Form(1)[0];
        var further = new VirtualJob(Cluster, Options) { Identity = Job.Identity.For(Options.Filter) };
        var fresh = Cluster.Add(null, old);
        fresh.Job = further;
        fresh.Start();
        Cluster.Run(60);
        Assert.Empty(further.History);

        old.Process.Stop();
        Cluster.Within(15, () => further.Runners is [_]);
    }

    [Fact]
    public void A_member_that_must_keep_an_offer_without_the_job_waits_with_a_hint()
    {
        var member = Cluster.Start(
            Full with
            {
                Tags = new Dictionary<string, string> { ["routes"] = Filling },
            }
        );
        member.Messages.Subscribe("orders");
        Cluster.Run(1);
        Job.StartAt(member, member.Process);
        Cluster.Run(60);

        Assert.Empty(Job.History);
        Assert.Contains("Tags", member.Hint(SwimHintKind.JobWaits)!.Text);
        Assert.True(
            member.Member.Snapshot.GetMetadata(member.Identity).Offer.Subscriptions.ContainsKey("orders")
        );

        member.Tag();
        UntilRun(1, 15);
        Assert.Null(member.Hint(SwimHintKind.JobWaits));
    }
}
