namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.10: a member that cannot announce a lease either runs the job as the oldest member, or waits with a hint.</summary>
public sealed class ElectionTests : LeasedCluster
{
    private static readonly string Filling = new('x', SharedItem.MaxLength - 60);

    private static SwimNodeOptions Full =>
        Defaults with
        {
            Tags = new Dictionary<string, string> { ["routes"] = Filling },
        };

    [Fact]
    public void Members_whose_tags_leave_no_room_run_the_job_at_the_oldest_and_say_so()
    {
        var all = Form(3, Full);
        Cluster.Run(60);

        Assert.Equal(1, Assert.Single(Job.History).Machine);
        Assert.Equal(3, Job.Log.Entries(31).Count);
        Assert.All(all, one => Assert.Equal(1, one.Logged(96)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void No_runs_overlap_while_tags_take_the_room_of_the_offer_and_give_it_back(int first)
    {
        Job.CancelSeconds = 3;
        var all = Form(3);

        foreach (var tags in new[] { new[] { ("routes", Filling) }, [] })
        {
            foreach (var one in all[first..].Concat(all[..first]))
            {
                one.Tag(tags);
                Cluster.Run(30);

                // A lease that has lost its voters waits for MaxPartitionTime.
                Cluster.Within(120, () => Job.Runners is [_]);
            }
        }

        Assert.All(
            Job.History.Zip(Job.History.Skip(1)),
            pair => Assert.True(pair.First.EndedAt <= pair.Second.BeganAt, $"{pair}")
        );
        Assert.True(Job.Runners[0].Process.Job!.Runner.Turns!.UsesLease);
    }

    [Fact]
    public void A_holder_keeps_its_run_when_the_tags_of_all_other_voters_take_the_room_of_their_offers()
    {
        Array.ForEach(Form(3)[1..], one => one.Tag(("routes", Filling)));
        Cluster.Run(60);

        Assert.Null(Assert.Single(Job.History).CancelledAt);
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
                Tags = new Dictionary<string, string> { ["routes"] = Filling[..^30] },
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

    [Fact]
    public void Of_members_without_an_offer_only_the_oldest_leads_and_none_beside_one_with_a_lease()
    {
        var leader = new VirtualJob(Cluster, Options) { Identity = JobIdentity.OfLeader("primary") };
        var all = Cluster.Form(3, Full, one => one.Job = leader);
        Cluster.Run(30);
        Assert.Equal([all[0]], leader.Runners);

        all[2].Tag();
        Cluster.Run(30);
        Assert.Equal([all[2]], leader.Runners);
        Assert.NotNull(all[0].Hint(SwimHintKind.JobWaits));
        Assert.True(leader.History[0].EndedAt <= leader.History[1].BeganAt);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void The_history_of_a_job_yields_to_a_state_of_the_application(int unheardSeconds)
    {
        Options.Schedule = "1s";
        Job.RunSeconds = 0.1;
        var all = Form(3);

        // Until the holder hears of the application's value, the holder keeps writing the history under the same key.
        Cluster.Split(all[2]);
        all[2].SetState("run/report", "yes"u8.ToArray());
        Cluster.Run(unheardSeconds);
        Cluster.Network.Heal();
        Cluster.Run(20);

        Assert.All(
            all,
            one =>
            {
                one.Member.Snapshot.TryGetState("run/report", out var value);
                Assert.Equal("yes"u8, value.Span);
                var latest = ClusterJob.RunsIn(one.Member.Snapshot, "report")[^1];
                Assert.InRange(Cluster.Seconds - (latest.StartedAt - Midnight).TotalSeconds, 0, 5);
            }
        );
    }
}
