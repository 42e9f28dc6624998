using Swim.Core.Leases;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.1, R22.4, R22.5, R22.6: what options, absurd numbers and wrong clocks do to a job.</summary>
public sealed class LeaseLimitTests : LeasedCluster
{
    private const long Huge = (long.MaxValue / 2) - 1;

    public static TheoryData<string> Fields =>
        ["poll", "claim", "renewal", "released", "electorate", "progress", "reply"];

    [Theory, MemberData(nameof(Fields))]
    [Trait("Tier", "Slow")]
    public void An_absurd_number_is_ignored(string field)
    {
        Options.Schedule = "1s";
        Job.RunSeconds = 0.1;
        var all = Form(3);
        var faulty = Cluster.Start(null, all[0]);
        faulty.Messages.Subscribe("other");
        Cluster.Run(3);
        SendAbsurd(field, faulty, all);

        foreach (var old in all)
        {
            old.Process.Stop();
            Cluster.Run(2);
            old.Options = Defaults with { Seeds = [faulty.Seed] };
            old.Start();
            Cluster.Run(4);
        }

        JobHistory.CheckStrictly(Job.History);
        Assert.InRange(Cluster.Seconds - Job.History[^1].BeganAt, 0, 2);
        Assert.InRange(
            Job.History[^1].Occasion.HolderNumber,
            0,
            Midnight.AddDays(1).ToUnixTimeMilliseconds()
        );
        Assert.Equal(Job.History[^1].Occasion.HolderNumber, all[0].Process.Job!.Lease.Progress!.Number);
    }

    [Fact]
    public void A_long_settle_time_is_left_to_a_holder_that_is_cut_off_to_end_its_run()
    {
        Options.SettleTime = TimeSpan.FromSeconds(30);
        Cluster.Split(Form(3)[0]);
        UntilRun(2, 60);

        Assert.InRange(Job.History[1].BeganAt - Job.History[0].CancelledAt!.Value, 30, 33);
    }

    [Theory]
    [InlineData(1, 5)]
    [InlineData(1, 50)]
    [InlineData(3, 50)]
    [InlineData(3, 90)]
    [Trait("Tier", "Slow")]
    public void A_job_continues_and_repeats_nothing_when_the_clock_of_its_holder_is_set_back(
        int size,
        int seconds
    )
    {
        Options.Schedule = "2s";
        Job.RunSeconds = 0.1;
        Form(size)[0].ClockError = TimeSpan.FromSeconds(-seconds);
        Cluster.Run((2 * seconds) + 30);

        JobHistory.CheckStrictly(Job.History);
        Assert.All(Job.History.Zip(Job.History.Skip(1)), pair =>
            Assert.InRange(pair.Second.BeganAt - pair.First.BeganAt, 0, 5)
        );
        Assert.Equal(-seconds, LeadOf(Job.History[^1]), 0.1);
    }

    [Theory]
    [InlineData(120, 0, false)]
    [InlineData(120, 0, true)]
    [InlineData(0, -120, false)]
    [Trait("Tier", "Slow")]
    public void R22_6_a_successor_whose_clock_is_behind_that_of_the_holder_continues_and_repeats_nothing(
        int holderError,
        int successorError,
        bool crashes
    )
    {
        Options.Schedule = "2s";
        Job.RunSeconds = 0.1;
        var all = Form(3);
        all[0].ClockError = TimeSpan.FromSeconds(holderError);
        all[1].ClockError = all[2].ClockError = TimeSpan.FromSeconds(successorError);
        Cluster.Run(9.5);

        if (crashes)
        {
            all[0].Crash();
        }
        else
        {
            all[0].Process.Stop();
        }

        Cluster.Run(270);

        JobHistory.CheckStrictly(Job.History);
        Assert.All(Job.History.Zip(Job.History.Skip(1)), pair =>
            Assert.InRange(pair.Second.BeganAt - pair.First.BeganAt, 0, 10)
        );
        Assert.Equal(successorError, LeadOf(Job.History[^1]), 0.1);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R22_6_a_successor_follows_its_own_clock_if_that_of_the_holder_was_more_than_an_hour_ahead()
    {
        Options.Schedule = "2s";
        Job.RunSeconds = 0.1;
        var all = Form(3);
        var holder = all[0];
        holder.ClockError = TimeSpan.FromMinutes(62);
        Cluster.Run(9.5);
        Assert.InRange(all[1].LastRunFile!.Time, Midnight, Midnight.AddSeconds(Cluster.Seconds));
        holder.Process.Stop();
        Cluster.Run(10);

        Assert.NotSame(holder, Job.History[^1].Process.Machine);
        Assert.Equal(0, LeadOf(Job.History[^1]), 0.1);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R22_6_a_run_that_may_have_succeeded_by_a_clock_that_is_ahead_is_not_repeated()
    {
        Options.Schedule = "2s";
        Job.RunSeconds = 1;
        var holder = Form(3)[0];
        Cluster.Within(3, () => Job.History[^1].EndedAt is not null);
        holder.ClockError = TimeSpan.FromSeconds(120);
        Cluster.Within(3, () => Job.History[^1].EndedAt is null);
        Cluster.Split(holder);
        Cluster.Run(30);

        Assert.NotSame(holder, Job.History[^1].Process.Machine);
        JobHistory.CheckStrictly(Job.History);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R22_6_handovers_do_not_put_off_the_run_after_one_by_a_clock_that_is_ahead()
    {
        Options.Schedule = "20s";
        Job.RunSeconds = 0.1;
        Form(5)[0].ClockError = TimeSpan.FromSeconds(120);
        Cluster.Within(21, () => LeadOf(Job.History[^1]) > 119);
        var ahead = Job.History[^1];

        for (var handovers = 0; handovers < 2; handovers++)
        {
            Cluster.Run(15);
            Assert.Single(Job.Holders).Process.Stop();
        }

        Assert.Equal(10, UntilRun(Job.History.Count + 1, atMost: 60), 1.0);
        Assert.Equal(ahead.Occasion.ScheduledAt!.Value.AddSeconds(20), Job.History[^1].Occasion.ScheduledAt);
    }

    [Theory]
    [InlineData(30)]
    [InlineData(200)]
    [Trait("Tier", "Slow")]
    public void R22_6_a_successor_continues_after_the_times_that_a_clock_that_is_ahead_has_skipped(
        int hangSeconds
    )
    {
        Options.Schedule = "2s";
        Job.RunSeconds = 0.1;
        var holder = Form(3)[0];
        holder.ClockError = TimeSpan.FromSeconds(120);
        Job.RunSeconds = 1e6;
        Cluster.Run(hangSeconds);
        Job.RunSeconds = 0.1;

        holder.Process.Job!.CancelRun();
        var skippedUntil = Midnight.AddSeconds(Cluster.Seconds + 120);
        holder.Process.Stop();

        UntilRun(Job.History.Count + 1, atMost: 6);
        Assert.InRange(Job.History[^1].Occasion.ScheduledAt!.Value, skippedUntil, skippedUntil.AddSeconds(4));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R22_6_a_successor_whose_clock_is_less_than_a_minute_behind_begins_no_run_early()
    {
        Options.Schedule = "2s";
        Job.RunSeconds = 0.1;
        var holder = Form(3)[0];
        holder.ClockError = TimeSpan.FromSeconds(30);
        Cluster.Run(9.5);
        holder.Process.Stop();

        UntilRun(Job.History.Count + 1, atMost: 35);

        Assert.Equal(0, LeadOf(Job.History[^1]), 0.1);
        JobHistory.CheckStrictly(Job.History);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R22_6_a_clock_that_is_set_back_by_more_than_an_hour_is_followed_at_once()
    {
        Options.Schedule = "1m";
        Job.RunSeconds = 0.1;
        var holder = Cluster.Form(1, prepare: one => one.Job = Job)[0];
        Cluster.Within(70, () => Job.History.Count == 1);
        Cluster.Run(30);

        // The last run is now less than an hour ahead.
        holder.ClockError = TimeSpan.FromSeconds(-3610);
        UntilRun(2, atMost: 65);

        Assert.Equal(-3610, LeadOf(Job.History[^1]), 0.1);
    }

    [Theory]
    [InlineData(2, false, 12)]
    [InlineData(2, true, 124)]
    [InlineData(30, false, 40)]
    public void A_job_waits_for_a_silent_seed_only_as_long_as_an_own_AloneAfter_says(
        int aloneAfter,
        bool leasesWait,
        int beginsAfter
    )
    {
        Options.MaxPartitionTime = TimeSpan.FromMinutes(2);
        var seed = Cluster.Add();
        Cluster.Split(seed);
        var member = Cluster.Add(
            Defaults with
            {
                AloneAfter = TimeSpan.FromSeconds(aloneAfter),
                LeasesWaitForSeeds = leasesWait,
            },
            seed
        );
        member.Job = Job;
        member.Start();

        Assert.InRange(UntilRun(1, 200), beginsAfter, beginsAfter + 3);
    }

    [Theory]
    [InlineData(false, 120, 126)]
    [InlineData(true, 10, 20)]
    public void Of_two_members_the_survivor_of_a_lost_machine_waits_unless_the_job_runs_on_each_side(
        bool onEachSide,
        int least,
        int most
    )
    {
        Options.MaxPartitionTime = TimeSpan.FromMinutes(2);
        Options.RunOnEachSide = onEachSide;
        var all = Form(2);
        Cluster.Split(all[0]);
        all[0].Crash();

        Assert.InRange(UntilRun(2, 130), least, most);
        Assert.Equal(
            !onEachSide,
            Job.Log.Entries(6).Any(entry => entry.Message.Contains("(MaxPartitionTime)"))
        );
    }

    [Theory]
    [InlineData(false, 3)]
    [InlineData(true, 2)]
    public void A_job_that_moves_to_the_youngest_member_names_the_setting_for_the_oldest(
        bool onEachSide,
        int successor
    )
    {
        Options.RunOnEachSide = onEachSide;
        Form(3)[0].Process.Stop();
        UntilRun(2, 20);

        Assert.Equal(successor, Job.History[1].Machine);
        Assert.Equal(onEachSide ? 0 : 1, Job.Log.Entries(32).Count);
    }

    [Fact]
    public void A_lease_takes_the_filter_of_a_job_that_replaces_the_earlier_one()
    {
        Options.Filter = new MemberFilter { Names = ["absent"] };
        var member = Cluster.Form(1, prepare: one => one.Job = Job)[0];
        Cluster.Run(15);
        Assert.Empty(Job.History);

        var next = new VirtualJob(Cluster, new() { Name = "report" });
        next.StartAt(member, member.Process);
        Cluster.Within(15, () => next.History.Count > 0);
    }

    private void SendAbsurd(string field, VirtualMachine faulty, VirtualMachine[] all)
    {
        var run = new LatestRun(faulty.Identity, Midnight, Midnight, 1, IsCatchUp: false, IsOpen: false);
        var news = NewsOf(
            field == "electorate" ? ElectorateOf(Huge, [faulty.Identity]) : null,
            progress: field == "progress" ? new JobProgress(Huge, 1, null, run, 0) : null
        );

        if (field == "reply")
        {
            var reply = new Reply<NodeIdentity>(
                true,
                Huge,
                null,
                false,
                new(null, [], [], null, isStopping: true)
            );
            faulty.Messages.Subscribe(Job.Identity.LeaseName);
            faulty.Messages.Subscribe(LeaseKeeper.TopicName).Handler = call =>
            {
                if (!call.IsMark && ExchangeCodec.ReadExchange(call.Payload) is { } exchange)
                {
                    call.Reply(
                        ExchangeCodec.Write(
                            new ExchangeReply(false, [], [.. exchange.Requests.Select(_ => reply)])
                        )
                    );
                }
            };
            Cluster.Run(3);
            return;
        }

        var kind = field switch
        {
            "claim" => RequestKind.Claim,
            "renewal" => RequestKind.Renew,
            _ => RequestKind.Poll,
        };
        var number = field is "poll" or "claim" or "renewal" ? Huge : 0;
        var request = RequestOf(kind, number, news, released: field == "released" ? Huge : 0);
        Assert.All(all, one => Assert.NotNull(Ask(faulty, one, request)));
    }

    /// <summary>The seconds by which the scheduled time of a run is ahead of the true time of its begin.</summary>
    private static double LeadOf(VirtualRun run) =>
        (run.Occasion.ScheduledAt!.Value - Midnight).TotalSeconds - run.BeganAt;
}
