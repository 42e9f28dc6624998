using System.Text;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>Which members are chosen, and how a job passes between them more than once.</summary>
public sealed class TurnTests
{
    private readonly VirtualCluster _cluster = new();

    [Theory]
    [InlineData(4, 1)]
    [InlineData(20, 2)]
    public void Each_turn_settles_anew_and_each_run_yields_after_a_short_grace(int settle, int grace)
    {
        var job = new VirtualJob(
            _cluster,
            new()
            {
                RunOnEachSide = true,
                SettleTime = TimeSpan.FromSeconds(settle),
                Filter = new() { Tags = new Dictionary<string, string> { ["jobs"] = "yes" } },
            }
        );
        var all = _cluster.Form(2, prepare: one => one.Job = one.Number == 2 ? job : null);
        all[0].Process.Context.AddCapability(job.Identity.TurnName);
        all[1].Tag(("jobs", "yes"));
        for (var turn = 0; turn < 2; turn++)
        {
            all[0].Tag(("jobs", "yes"));
            Assert.InRange(_cluster.Within(3, () => job.Runners is []), turn * grace, grace + 0.6);
            _cluster.Run(2);
            all[0].Tag();
            Assert.InRange(_cluster.Within(30, () => job.Runners is [_]), settle, settle + 1);
        }

        all[0].Tag(("jobs", "yes"));
        _cluster.Run(grace - 0.1);
        Assert.Single(job.Runners);

        // A member that may no longer run it has no grace.
        all[1].Tag();
        _cluster.Run(0);
        Assert.Empty(job.Runners);
    }

    [Fact]
    public void Each_lasting_lack_of_members_is_one_error_and_its_hint_ends_with_the_job()
    {
        var job = new VirtualJob(_cluster, new() { MinimumMembers = 3 });
        var all = _cluster.Form(3, prepare: one => one.Job = one.Number == 1 ? job : null);
        all[2].Stop();
        _cluster.Run(59);
        Assert.Contains(job.Log.Entries(5), entry => entry.Message.Contains("sees 2"));
        Assert.Empty(job.Log.Entries(6));
        _cluster.Run(3);
        Assert.Single(job.Log.Entries(6));

        all[2].Options = all[1].Options;
        all[2].Start();
        _cluster.Run(10);
        all[2].Stop();
        _cluster.After(2, all[1].Stop);
        _cluster.Run(200);
        Assert.Equal(2, job.Log.Entries(6).Count);
        Assert.Contains("sees 1", all[0].Hint(SwimHintKind.JobWaits)!.Text);
        all[0].Process.Job!.End();
        Assert.Null(all[0].Hint(SwimHintKind.JobWaits));
    }

    [Fact]
    public void A_retry_waits_for_an_hour_at_most()
    {
        var job = Scheduled("0 1 * * *", 2400, 1, 2);
        _cluster.Run(10_000);
        Assert.Equal([3600, 6000, 9600], job.Runs.Select(run => run.Second));
    }

    [Fact]
    public void A_retry_that_a_wrong_clock_planned_holds_nothing_up()
    {
        var job = Scheduled("1m", 10, 1);
        var one = _cluster.Machines[0];
        _cluster.Run(20);
        one.ClockError = TimeSpan.FromDays(1);
        _cluster.Within(20, () => job.Runs.Count == 1);
        one.ClockError = default;
        _cluster.Run(40);
        Assert.Equal((1, 60), job.Runs[^1]);
    }

    [Theory]
    [InlineData("ran", 90, "ran 2106")]
    [InlineData("ran", 130, "ran 2026")]
    [InlineData("since", 90, "ran 2026")]
    public void A_run_far_ahead_is_replaced_by_a_new_run_only(string word, int seconds, string expected)
    {
        Scheduled("1m", 10);
        var one = _cluster.Machines[0];
        _cluster.After(70, () =>
            one.SetState(RunMark.KeyOf("report"), Encoding.UTF8.GetBytes($"{word} 2106-01-01T00:00:00Z"))
        );
        _cluster.Run(seconds);
        one.Member.Snapshot.TryGetState(RunMark.KeyOf("report"), out var said);
        Assert.StartsWith(expected, Encoding.UTF8.GetString(said.Span));
    }

    [Theory]
    [InlineData(0.5, 0, false)]
    [InlineData(1.5, 0, true)]
    [InlineData(60, 4, false)]
    public void A_newcomer_ranks_behind_clocks_a_second_ahead_that_it_meets_on_arrival(
        double ahead,
        int later,
        bool ranks
    )
    {
        var one = _cluster.Start(Defaults, _cluster.Start());
        _cluster.Run(later);
        var other = _cluster.Add(Defaults, one);
        other.ClockError = TimeSpan.FromSeconds(ahead);
        other.Start();
        _cluster.Run(2);
        Assert.Equal(ranks ? other.Identity.Generation + 1 : 0, one.Member.Metadata.Traits.RankedAs);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void With_zones_a_member_owns_keys_once_it_spoke_and_each_zone_and_name_has_its_fingerprint()
    {
        var all = _cluster.Form(2);
        all[1].HideMetadata();
        _cluster.Run(2);
        all[0].Tag(("zone", "eu"));
        var chosen = Assert.Single(
            new MemberChoice(MemberFilter.All, ZoneTag: "zone").From(all[0].Member.Snapshot)
        );
        ChosenMember[] variants = [chosen, chosen with { Zone = "us" }, chosen with { Name = "web" }];
        Assert.Distinct(
            variants.Select(one => new MapMaker(new()).Next(OwnershipMap.Empty, [one], default)!.Fingerprint)
        );
    }

    private VirtualJob Scheduled(string schedule, int settle, params int[] failing)
    {
        var options = new ClusterJobOptions
        {
            Schedule = schedule,
            SettleTime = TimeSpan.FromSeconds(settle),
        };
        var job = new VirtualJob(_cluster, options) { RunSeconds = 0, Failing = failing };
        _cluster.Form(1, prepare: one => one.Job = job);
        return job;
    }
}
