namespace Swim.Host.Tests.Simulated;

/// <summary>A run of a job, with the seconds of the virtual cluster at which it began, was cancelled and ended.</summary>
internal sealed record VirtualRun(VirtualProcess Process, int Machine, JobRun Occasion, double BeganAt)
{
    public double? CancelledAt { get; set; }
    public double? EndedAt { get; set; }
    public bool HasSucceeded { get; set; }

    /// <summary>Whether its process has ended before it could tell a quorum of the outcome, so that R22.7 allows a repetition.</summary>
    public bool IsUntold { get; set; }

    public override string ToString() =>
        $"{Machine} with number {Occasion.HolderNumber} for {Occasion.ScheduledAt:mm:ss}: {BeganAt:0.000} to {EndedAt:0.000}, cancelled at {CancelledAt:0.000}";
}

/// <summary>A job of a virtual cluster, and its runs at all members.</summary>
internal sealed class VirtualJob(VirtualCluster cluster, ClusterJobOptions options)
{
    /// <summary>The machine and the second at which each run began.</summary>
    public List<(int Machine, int Second)> Runs =>
        [.. History.Select(run => (run.Machine, (int)run.BeganAt))];
    public List<VirtualRun> History { get; } = [];
    public JobIdentity Identity { get; init; } = JobIdentity.Named("report");
    public double RunSeconds { get; set; } = 1e6;
    public double CancelSeconds { get; set; }

    /// <summary>The numbers of the runs that throw, from 1.</summary>
    public int[] Failing { get; set; } = [];

    /// <summary>The machines at which every run throws.</summary>
    public int[] FailingAt { get; set; } = [];

    /// <summary>How much faster than true time the monotonic clock of a machine runs, such as 0.01.</summary>
    public Func<int, double> Drift { get; set; } = _ => 0;
    public TestLog Log { get; } = new();

    public VirtualMachine[] Runners => [.. cluster.Running.Where(machine => machine.Process.Job?.Run > 0)];

    /// <summary>The machines whose turn it is.</summary>
    public VirtualMachine[] Holders =>
        [
            .. cluster.Running.Where(machine =>
                machine.Process.Job is { Turns.HasTurn: true } worker && worker.Job == this
            ),
        ];

    public Worker StartAt(VirtualMachine machine, VirtualProcess process) =>
        new(this, cluster, options, machine, process);

    /// <summary>Stands for <see cref="JobRunner"/> in one process.</summary>
    internal sealed class Worker : IJobEffects
    {
        private readonly VirtualCluster _cluster;
        private readonly VirtualMachine _machine;
        private readonly VirtualProcess _process;
        private int _alarms;
        private VirtualRun? _untold;

        public Worker(
            VirtualJob job,
            VirtualCluster cluster,
            ClusterJobOptions options,
            VirtualMachine machine,
            VirtualProcess process
        )
        {
            (Job, _cluster, _machine, _process) = (job, cluster, machine, process);

            if (!options.RunOnEachSide)
            {
                var settings = options.LeaseSettingsOf(job.Identity);
                Lease = new VirtualLease(cluster, process, settings, job.Drift(machine.Number));
                Lease.StatusChanged += LeaseChanged;
            }

            var saved = (machine.LastRunFile, machine.ScheduleInFile);
            Turns = new JobTurns(job.Identity, options, saved, Lease?.Logic, this, job.Log);
            process.Killed += Killed;
            StepAfter(TimeSpan.Zero);
        }

        public VirtualJob Job { get; }
        public JobTurns Turns { get; }
        public VirtualLease? Lease { get; }

        /// <summary>The number of the run in progress, or 0.</summary>
        public int Run { get; private set; }

        private VirtualRun? Active => Run > 0 ? Job.History[Run - 1] : null;

        public void MembersChanged()
        {
            Lease?.MembersChanged();
            StepAfter(TimeSpan.Zero);
        }

        /// <summary>Imitates the stop of a host: ends the run, hands the lease over, leaves the cluster and ends the process.</summary>
        public void Stop()
        {
            _process.Call(_ => Turns.Stop());
            Poll();

            void Poll() =>
                _process.Call(_ =>
                {
                    if (Run > 0 || Lease?.Logic.IsReleasing == true)
                    {
                        _cluster.After(0.001, Poll);
                    }
                    else
                    {
                        _process.Stop();
                    }
                });
        }

        public void StepAfter(TimeSpan wait)
        {
            var alarm = ++_alarms;
            _cluster.At(_cluster.Ticks + wait.Ticks, () => _process.Call(Step));

            void Step(Moment now)
            {
                if (alarm != _alarms)
                {
                    return;
                }

                var view = new JobView(
                    _process.Parts.Arrival.IsJoining,
                    _process.Parts.Member.Snapshot,
                    _machine.Hints,
                    _process.Parts.Diagnosis.Joining.Misconfiguration,
                    _process.Parts.Member.Metadata.OfferRefusal?.Reason,
                    TimeSpan.FromTicks(now.Ticks),
                    now.TimeOfDay
                );

                // A change of the lease within the step has asked for the next one already.
                if (Turns.Step(view) is { } next && alarm == _alarms)
                {
                    StepAfter(next);
                }
            }
        }

        public void Begin(JobRun run)
        {
            Assert.Equal(0, Run);
            Job.History.Add(new VirtualRun(_process, _machine.Number, run, _cluster.Seconds));
            Run = Job.History.Count;
            var fails = Job.Failing.Contains(Run) || Job.FailingAt.Contains(_machine.Number);
            EndAfter(
                Job.RunSeconds,
                Run,
                fails ? new TaskCanceledException(null, new IOException("No route")) : null
            );
        }

        public void Cancel()
        {
            Active!.CancelledAt ??= _cluster.Seconds;
            EndAfter(Job.CancelSeconds, Run, new OperationCanceledException());
        }

        public void Count(JobRunRecord run) { }

        public void Hint(SwimHintKind kind, string? text) =>
            _process.Parts.Diagnosis.Hints.Set(kind, "", text);

        public void Share(string key, RunMark mark, bool isOwn) =>
            Publish(key, Encoding.UTF8.GetBytes($"{mark}"));

        public void Publish(string key, byte[] state)
        {
            if (!_process.Parts.Member.IsDefunct)
            {
                _machine.SetState(key, state);
            }
        }

        public void Save(RunMark mark, ScheduleMark? schedule)
        {
            if (!_machine.IsDiskFull)
            {
                (_machine.LastRunFile, _machine.ScheduleInFile) = (mark, schedule);
            }
        }

        private void Killed()
        {
            Active?.EndedAt ??= _cluster.Seconds;
            _untold?.IsUntold = true;
        }

        private void LeaseChanged()
        {
            StepAfter(TimeSpan.Zero);
            _cluster.After(0, () => _process.Call(_ => _untold = Lease!.Logic.IsReported ? null : _untold));
        }

        private void EndAfter(double seconds, int run, Exception? fault)
        {
            _cluster.After(seconds, () => _process.Call(End));

            void End(Moment now)
            {
                if (Run == run)
                {
                    (Active!.EndedAt, Active.HasSucceeded) = (_cluster.Seconds, fault is null);
                    _untold = Active;
                    Run = 0;
                    Turns.Ended(fault, TimeSpan.FromTicks(now.Ticks), now.TimeOfDay);
                    StepAfter(TimeSpan.Zero);
                }
            }
        }
    }
}
