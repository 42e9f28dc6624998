namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.13: jobs with <see cref="ClusterJobOptions.SpreadOverMembers"/>.</summary>
public sealed class SpreadJobTests
{
    private const int Many = 90;

    private readonly VirtualCluster _cluster = new();
    private readonly List<VirtualJob> _jobs = [];
    private readonly List<(VirtualMachine Machine, VirtualJob Job, VirtualJob.Worker Worker)> _started = [];

    [Fact]
    public void Jobs_begin_at_the_members_that_fit_them_best()
    {
        var all = Form(3, Many, schedule: null);

        Assert.All(_jobs, job => Assert.Equal(BestOf(job, all).Number, Assert.Single(job.History).Machine));
        Assert.All(all, one => Assert.InRange(_jobs.Count(job => HolderOf(job) == one), 20, 40));
        Assert.All(all, one => Assert.Null(one.Hint(SwimHintKind.JobsNotSpread)));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_newcomer_gets_its_jobs_after_the_settle_time_and_no_run_is_cancelled_or_repeated()
    {
        var all = Form(2, Many, "10s");
        var newcomer = Add(all[0]);
        _cluster.Run(9.5);
        Assert.DoesNotContain(_jobs, job => HolderOf(job) == newcomer);

        _cluster.Run(30);

        Assert.All(_jobs, job => Assert.Equal(BestOf(job, _cluster.Running), HolderOf(job)));
        Assert.All(_jobs.SelectMany(job => job.History), run => Assert.Null(run.CancelledAt));
        _jobs.ForEach(job => JobHistory.CheckStrictly(job.History));
        Assert.Single(_jobs.Select(job => job.History.Count).Distinct());
    }

    [Theory]
    [InlineData(1e6)]
    [InlineData(1)]
    public void A_job_without_a_schedule_stays_where_it_has_begun(double seconds)
    {
        var first = Form(1, 10, schedule: null, runSeconds: seconds)[0];
        Add(first);
        _cluster.Run(120);

        Assert.All(_jobs, job => Assert.Null(Assert.Single(job.History).CancelledAt));
    }

    [Fact]
    public void A_lease_refuses_to_move_during_a_run_and_to_a_member_that_is_stopping()
    {
        var all = Form(3, 1, schedule: null, spreads: false);
        var lease = _started[0].Worker.Lease;
        _started[2].Worker.End();
        _cluster.Run(3);

        Assert.Equal([true, false], all[1..].Select(one => lease.MayMoveTo(one.Identity)));
        Assert.False(lease.TryMoveTo(all[1].Identity));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void The_jobs_of_a_member_that_crashes_are_spread_and_no_others_move()
    {
        var all = Form(4, Many, schedule: null);
        all[1].Crash();
        _cluster.Run(8);

        Assert.All(_jobs, job => Assert.Equal(BestOf(job, _cluster.Running), HolderOf(job)));
        Assert.All(_jobs, job => Assert.Equal(job.History[0].Machine == 2 ? 2 : 1, job.History.Count));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void The_jobs_of_a_member_that_stops_go_to_one_that_has_just_started()
    {
        var all = Form(3, Many, schedule: null);
        _cluster.Run(60);
        var moving = _jobs.FindAll(job => HolderOf(job) == all[0]);
        var newcomer = Add(all[1]);
        _cluster.Run(5);
        all[0].Process.Stop();
        _cluster.Run(1);

        Assert.All(moving, job => Assert.Equal([1, newcomer.Number], job.History.Select(run => run.Machine)));
    }

    [Fact]
    public void A_job_does_not_return_to_a_member_at_which_it_has_failed()
    {
        var all = Form(3, 1, "10s");
        var job = _jobs[0];
        var best = BestOf(job, all);
        job.FailingAt = [best.Number];
        _cluster.Within(200, () => job.History[^1].Machine != best.Number);
        var count = job.History.Count;
        _cluster.Run(400);

        Assert.DoesNotContain(job.History.Skip(count), run => run.Machine == best.Number);
        Assert.Equal(BestOf(job, [.. all.Except([best])]), HolderOf(job));
    }

    [Fact]
    public void A_job_without_a_schedule_runs_at_the_member_that_it_is_handed_to_after_failures()
    {
        Create(1, schedule: null, spreads: true, runSeconds: 0.001);
        var job = _jobs[0];
        job.FailingAt = [1, 2, 3];
        _cluster.Form(3, null, Prepare);
        _cluster.Within(120, () => job.History.Count >= 9);

        Assert.All(job.History.Take(9).CountBy(run => run.Machine), same => Assert.Equal(3, same.Value));
        Assert.All(_started.Skip(1), one => Assert.Equal(Succession.Given, one.Worker.Lease.Succession));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void Members_with_different_options_do_not_pass_a_job_back_and_forth()
    {
        Create(Many, "10s", spreads: true, runSeconds: 1);
        var spreading = _jobs.ToList();
        _jobs.Clear();
        Create(Many, "10s", spreads: false, runSeconds: 1);
        var plain = _jobs.ToList();
        _cluster.Form(4, null, one => Prepare(one, one.Number % 2 == 1 ? spreading : plain));
        _cluster.Run(200);

        foreach (var (one, other) in spreading.Zip(plain))
        {
            List<VirtualRun> runs = [.. one.History.Concat(other.History).OrderBy(run => run.BeganAt)];
            JobHistory.CheckStrictly(runs);
            Assert.InRange(runs.Count, 19, 21);
            Assert.Single(runs.DistinctBy(run => run.Occasion.HolderNumber));
        }
    }

    [Theory]
    [InlineData(3, SpreadHint.ManyJobs, null, true)]
    [InlineData(3, SpreadHint.ManyJobs - 1, null, false)]
    [InlineData(3, SpreadHint.ManyJobs, false, false)]
    [InlineData(1, SpreadHint.ManyJobs, null, false)]
    [Trait("Tier", "Slow")]
    public void A_member_that_holds_many_jobs_proposes_the_option(
        int size,
        int jobs,
        bool? spreads,
        bool hints
    )
    {
        var holder = Form(size, jobs, schedule: null, spreads)[0];

        Assert.All(_jobs, job => Assert.Equal(holder, HolderOf(job)));
        Assert.Equal(hints, holder.Hint(SwimHintKind.JobsNotSpread) is not null);

        _started.First().Worker.End();
        Assert.Null(holder.Hint(SwimHintKind.JobsNotSpread));
    }

    private static VirtualMachine BestOf(VirtualJob job, VirtualMachine[] members) =>
        members.MaxBy(one => JobSpread.FitOf(job.Identity.LeaseId, one.Identity))!;

    private VirtualMachine? HolderOf(VirtualJob job) =>
        _started
            .SingleOrDefault(one =>
                one.Job == job && one.Machine.IsRunning && one.Worker.Runner.Turns?.IsHolder == true
            )
            .Machine;

    private void Create(int jobs, string? schedule, bool? spreads, double runSeconds)
    {
        foreach (var name in Enumerable.Range(0, jobs).Select(number => $"tenant-{number}"))
        {
            var options = new ClusterJobOptions
            {
                Name = name,
                Schedule = schedule,
                SpreadOverMembers = spreads,
            };
            _jobs.Add(
                new VirtualJob(_cluster, options)
                {
                    Identity = JobIdentity.Named(name),
                    RunSeconds = runSeconds,
                }
            );
        }
    }

    private VirtualMachine[] Form(
        int size,
        int jobs,
        string? schedule,
        bool? spreads = true,
        double? runSeconds = null
    )
    {
        Create(jobs, schedule, spreads, runSeconds ?? (schedule is null ? 1e6 : 7));
        var all = _cluster.Form(size, null, Prepare);
        _cluster.Within(25, () => _jobs.TrueForAll(job => job.History.Count > 0));
        _cluster.Run(12);
        return all;
    }

    private VirtualMachine Add(VirtualMachine seed)
    {
        var machine = _cluster.Add(null, seed);
        Prepare(machine);
        return machine.Start();
    }

    private void Prepare(VirtualMachine machine) => Prepare(machine, _jobs);

    private void Prepare(VirtualMachine machine, List<VirtualJob> jobs) =>
        machine.Attach = process =>
            jobs.ForEach(job => _started.Add((machine, job, job.StartAt(machine, process))));
}
