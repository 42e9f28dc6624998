using System.Net;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.6: the runs of a job with a lease and a schedule of one minute, their occasions, and their failures.</summary>
public sealed class LeasedRunTests
{
    private const int Waits = 5;
    private const int RunBegins = 12;
    private const int CatchUpBegins = 19;
    private const int RunInDoubt = 20;

    private readonly VirtualCluster _cluster = new();
    private readonly ClusterJobOptions _options = new() { Name = "report", Schedule = "* * * * *" };
    private readonly VirtualJob _job;

    public LeasedRunTests() => _job = new VirtualJob(_cluster, _options) { RunSeconds = 4 };

    /// <summary>Each run as its machine, the second for which it is, and its attempt. A plus marks one that makes up for missed times.</summary>
    private string Story =>
        string.Join(
            ' ',
            from run in _job.History
            let occasion = run.Occasion
            select $"{run.Machine}:{(occasion.ScheduledAt - Midnight)?.TotalSeconds}#{occasion.Attempt}{(occasion.IsCatchUp ? "+" : "")}"
        );

    [Theory]
    [InlineData("stop", "1:60#1 3:60#2 3:120#1")]
    [InlineData("crash", "1:60#1 2:60#2 2:120#1")]
    [InlineData("split", "1:60#1 2:120#1")]
    public void A_run_that_is_cut_short_is_repeated_unless_it_may_have_succeeded(string fault, string story)
    {
        var all = Form(3);
        Until(62);
        Action cut = fault switch
        {
            "stop" => () => all[0].Process.Stop(),
            "crash" => all[0].Crash,
            _ => () => _cluster.Split(all[0]),
        };
        cut();
        Until(130);

        Assert.Equal(story, Story);
        Assert.Equal(fault == "split" ? 1 : 0, _job.Log.Entries(RunInDoubt).Count);
    }

    [Fact]
    public void A_run_that_may_have_succeeded_is_not_repeated_when_its_member_is_replaced_as_a_voter()
    {
        var all = Form(3);
        Until(62);
        _cluster.Split(all[0]);
        Until(90);
        all[2].Process.Stop();
        Until(130);

        Assert.Equal("1:60#1 2:120#1", Story);
    }

    [Fact]
    public void A_run_that_was_cancelled_behind_a_partition_is_repeated_when_its_member_says_so()
    {
        _job.RunSeconds = 25;
        var all = Form(3);
        Until(62);
        _cluster.Split(all[0]);
        Until(95);
        Assert.Single(_job.History);

        _cluster.Network.Heal();
        Until(115);
        Assert.Equal("1:60#1 2:60#2", Story);
    }

    [Fact]
    public void A_holder_that_reaches_no_quorum_begins_no_run_and_its_successor_makes_up_for_it()
    {
        var all = Form(3);
        Until(58);
        _cluster.Split(all[0]);
        Until(100);

        Assert.Equal("2:60#1+", Story);
        Assert.Single(_job.Log.Entries(CatchUpBegins));
    }

    [Fact]
    public void The_first_run_of_a_new_cluster_follows_one_entry_that_it_waits_and_is_not_logged_as_late()
    {
        (_options.Schedule, _job.RunSeconds) = ("2s", 1);
        var first = Form(1)[0];

        for (var count = 0; count < 2; count++)
        {
            _cluster.Run(2.5);
            var next = _cluster.Add(null, first);
            next.Job = new VirtualJob(_cluster, _options);
            next.Start();
        }

        _cluster.Within(10, () => _job.History.Count == 1);

        Assert.True(_job.History[0].Occasion.IsCatchUp);
        Assert.Equal(
            [Waits, RunBegins],
            _job.Log.Entries()
                .Select(entry => entry.Id)
                .Where(id => id is Waits or RunBegins or CatchUpBegins)
        );
    }

    [Fact]
    public void One_run_makes_up_for_many_times_and_is_for_the_last()
    {
        var one = Form(1)[0];
        Until(70);
        one.Crash();
        Until(86_400 + 30);
        one.Start();
        _cluster.Run(20);

        Assert.Equal("1:60#1 1:86400#1+", Story);
    }

    [Fact]
    public void Punctual_runs_and_retries_of_a_failing_job_make_up_for_nothing()
    {
        (_job.FailingAt, _job.RunSeconds) = ([1], 1);
        Form(1);
        Until(185);

        Assert.Equal("1:60#1 1:60#2 1:60#3 1:120#1 1:180#1", Story);
        Assert.Empty(_job.Log.Entries(CatchUpBegins));
    }

    [Fact]
    public void A_time_that_passes_during_a_failing_run_is_missed_and_only_the_first_attempt_is_late()
    {
        (_job.Failing, _job.RunSeconds) = ([1, 2], 121);
        _options.SettleTime = TimeSpan.FromSeconds(2);
        Form(1);
        Until(100);
        _job.RunSeconds = 1;
        Until(245);

        Assert.Equal("1:60#1 1:180#1+ 1:180#2+ 1:240#1", Story);
        Assert.Single(_job.Log.Entries(CatchUpBegins));
    }

    [Fact]
    public void After_three_failures_the_next_member_takes_over_and_all_know_the_runs()
    {
        (_job.FailingAt, _job.RunSeconds) = ([1], 1);
        var all = Form(3);
        Until(65);
        Assert.Contains("TaskCanceledException", all[0].Hint(SwimHintKind.JobFails)!.Text);
        Assert.EndsWith("Caused by IOException: No route", all[0].Hint(SwimHintKind.JobFails)!.Text);

        Until(125);
        Assert.Equal("1:60#1 1:60#2 1:60#3 2:60#4 2:120#1", Story);
        Assert.Empty(all[0].Hints);
        all[2].Member.Snapshot.TryGetState(JobState.KeyOf("report"), out var state);
        Assert.Equal(
            ["Failed", "Failed", "Failed", "Succeeded", "Succeeded"],
            JobState.Read(state.Span)!.Runs.Select(run => $"{run.Outcome}")
        );
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_job_that_fails_everywhere_is_tried_ever_more_seldom()
    {
        (_options.Schedule, _job.FailingAt, _job.RunSeconds) = ("1 0 * * *", [1, 2], 0);
        Form(2);
        Until(3600);

        Assert.InRange(_job.History.Count, 8, 14);
    }

    [Fact]
    public void A_run_that_hangs_is_named_and_is_cancelled_at_its_time_limit()
    {
        (_options.TimeLimit, _job.RunSeconds) = (TimeSpan.FromSeconds(90), 1e6);
        var one = Form(1)[0];
        Until(119);
        Assert.DoesNotContain(one.Hints, hint => hint.Kind == SwimHintKind.JobOverdue);

        Until(121);
        Assert.Contains("outlasted", one.Hint(SwimHintKind.JobOverdue)!.Text);
        Until(151);
        Assert.Equal(150, _job.History[0].CancelledAt!.Value, 0.1);
        Assert.Contains("TimeLimit", one.Hint(SwimHintKind.JobFails)!.Text);
        Assert.Single(_job.Log.Entries(15));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Times_from_before_a_schedule_replaced_another_were_not_missed(bool keepsCluster)
    {
        (_options.Schedule, _job.RunSeconds) = ("1 0 * * *", 0);
        var old = Form(1)[0];
        Until(300);
        var changed = new VirtualJob(_cluster, new() { Name = "report", Schedule = "2,10 0 * * *" })
        {
            RunSeconds = 0,
        };
        var next = keepsCluster ? _cluster.Add(null, old) : old;
        var oldProcess = old.Process;
        next.Job = changed;
        next.Start();
        _cluster.Run(5);
        oldProcess.Stop();
        Until(700);

        Assert.Equal(600, Assert.Single(changed.History).BeganAt, 0.1);
    }

    [Fact]
    public void A_run_that_is_asked_for_needs_no_settle_time_and_leaves_the_schedule_alone()
    {
        var worker = Form(1)[0].Process.Job!;
        _cluster.Within(3, () => worker.Ask(runs: false).Refusal is null);
        var reply = worker.Ask(runs: true);
        Until(70);

        Assert.Equal("1:#1 1:60#1", Story);
        Assert.True(reply.Run is { Outcome: JobOutcome.Succeeded, Run.IsRequested: true });
    }

    [Fact]
    public void The_end_of_a_run_that_is_asked_for_is_shared_at_once_unless_its_start_was_not()
    {
        _job.RunSeconds = 0.2;
        var member = Form(1)[0];
        Until(30);

        member.Process.Job!.Ask(runs: true);
        _cluster.Run(0.1);
        Assert.Equal([JobOutcome.Succeeded], SharedOutcomes());

        member.Process.Job!.Ask(runs: true);
        _cluster.Run(0.1);
        Assert.Equal([JobOutcome.Succeeded], SharedOutcomes());

        IEnumerable<JobOutcome> SharedOutcomes() =>
            JobState
                .Read(JobState.BytesIn(member.Member.Snapshot, "report").Span)!
                .Runs.Select(run => run.Outcome);
    }

    [Fact]
    public void A_run_that_is_asked_for_waits_one_settle_time_beside_an_older_member_without_metadata()
    {
        var stranger = _cluster.Start();
        stranger.HideMetadata();
        _cluster.Run(5);
        var newcomer = _cluster.Add(null, stranger);
        newcomer.Job = _job;
        var worker = newcomer.Start().Process.Job!;

        var waited = _cluster.Within(15, () => worker.Ask(runs: false).Refusal is null);

        Assert.InRange(waited, _options.SettleTime.TotalSeconds, 15);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_on_loopback_whose_seeds_are_elsewhere_runs_nothing_and_says_why(bool runsOnEachSide)
    {
        _options.RunOnEachSide = runsOnEachSide;
        var seed = _cluster.Add();
        var one = _cluster.Add(null, seed);
        (one.EndPoint, one.Job) = (IPEndPoint.Parse("127.0.0.1:7946"), _job);
        one.Start();
        Until(400);

        Assert.Empty(_job.History);
        Assert.Contains("Set Bind", one.Hint(SwimHintKind.JobWaits)!.Text);
    }

    private VirtualMachine[] Form(int size) => _cluster.Form(size, prepare: one => one.Job = _job);

    private void Until(double second) => _cluster.Run(second - _cluster.Seconds);
}
