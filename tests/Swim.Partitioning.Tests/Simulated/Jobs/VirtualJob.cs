using Swim.LeaseModel;

namespace Swim.Partitioning.Tests.Simulated;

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
internal sealed class VirtualJob(VirtualCluster cluster, ClusterJobOptions options) : IVirtualApplication
{
    /// <summary>The machine and the second at which each run began.</summary>
    public List<(int Machine, int Second)> Runs =>
        [.. History.Select(run => (run.Machine, (int)run.BeganAt))];
    public List<VirtualRun> History { get; } = [];
    public JobIdentity Identity { get; init; } = JobIdentity.Named("report");
    public double RunSeconds { get; set; } = 1e6;
    public double CancelSeconds { get; set; }

    /// <inheritdoc cref="JobSetup.FinishTime"/>
    public TimeSpan? FinishTime { get; set; } = Timeout.InfiniteTimeSpan;

    /// <summary>What a run throws when it is cancelled; null if it returns.</summary>
    public Exception? CancelFault { get; set; } = new OperationCanceledException();

    /// <summary>The numbers of the runs that throw, from 1.</summary>
    public int[] Failing { get; set; } = [];

    /// <summary>The machines at which every run throws.</summary>
    public int[] FailingAt { get; set; } = [];

    /// <summary>If set, this work is told of each run, and may kill the run's process.</summary>
    public FatalWork? Fatal { get; set; }

    /// <summary>How much faster than true time the monotonic clock of a machine runs, such as 0.01.</summary>
    public Func<int, double> Drift { get; set; } = _ => 0;
    public TestLog Log { get; } = new();

    /// <summary>If it is set, each process adds the lines of its lease's trace.</summary>
    public List<List<string>>? Traces { get; set; }

    public VirtualMachine[] Runners =>
        [.. cluster.Running.Where(machine => machine.Process.Job?.Active is not null)];

    /// <summary>The machines that hold the job.</summary>
    public VirtualMachine[] Holders =>
        [
            .. cluster.Running.Where(machine =>
                machine.Process.Job is { Runner.Turns.IsHolder: true } worker && worker.Job == this
            ),
        ];

    /// <summary>Makes the runs kill their process, beginning with the run under way.</summary>
    public void Poison(FatalWork fatal)
    {
        Fatal = fatal;

        if (Runners is [{ Process.Job.Active: { } run }])
        {
            fatal.Attempt(run.Process, run.Process.Job!.Clock, () =>
                run is { EndedAt: null, CancelledAt: null }
            );
        }
    }

    public Worker StartAt(VirtualMachine machine, VirtualProcess process) =>
        new(this, cluster, options, machine, process);

    object IVirtualApplication.StartAt(VirtualMachine machine, VirtualProcess process) =>
        StartAt(machine, process);

    /// <summary>The application's code of the job in one process, and the disk of its machine.</summary>
    internal sealed class Worker : ILastRunFile
    {
        private readonly VirtualCluster _cluster;
        private readonly VirtualMachine _machine;
        private readonly VirtualProcess _process;
        private readonly ExtensionDriver<JobRunner> _driver;
        private VirtualRun? _untold;

        public Worker(
            VirtualJob job,
            VirtualCluster cluster,
            ClusterJobOptions options,
            VirtualMachine machine,
            VirtualProcess process
        )
        {
            Job = job;
            _cluster = cluster;
            _machine = machine;
            _process = process;
            Clock = new VirtualScheduler(cluster, process, job.Drift(machine.Number)) { RingsEarly = true };

            if (job.Traces is { } traces)
            {
                traces.Add([]);
                options = options.Checked();
                options.LeaseObserver = new LeaseRecorder<NodeIdentity>(traces[^1].Add).Observer;
            }

            var setup = new JobSetup(
                job.Identity,
                stop => ApplicationCode.RunToEndAsync(RunAsync, stop),
                options,
                Clock,
                job.Log
            )
            {
                FinishTime = job.FinishTime,
                File = this,
                Threads = null,
            };
            _driver = JobRunner.Attach(process.Context, setup);
            process.Killed += Killed;
        }

        public VirtualJob Job { get; }

        /// <summary>The job's clock, which may drift.</summary>
        public VirtualScheduler Clock { get; }
        public JobRunner Runner => _driver.Shared;
        public Lease Lease => Runner.Lease!;
        public VirtualRun? Active { get; private set; }

        /// <summary>Ends the job as its token does, while the member continues.</summary>
        public void End()
        {
            using var scope = _driver.Enter();
            scope.Extension.End();
        }

        /// <summary>
        /// Requests a run if <paramref name="runs"/> is true, and otherwise only asks whether the job could run here now. Waits for the answer.
        /// </summary>
        public RunNowReply Ask(bool runs)
        {
            RunNowReply? answer = null;
            _cluster.Within(1, () => Runner.Turns is not null);
            Runner.Ask(runs, reply => answer = reply);
            _cluster.Within(runs ? 10 : 0.1, () => answer is not null);
            return answer!;
        }

        /// <summary>Cancels the run on request, and waits for the answer.</summary>
        public RunNowReply CancelRun()
        {
            RunNowReply? answer = null;
            Runner.CancelRun(reply => answer = reply);
            _cluster.Within(6, () => answer is not null);
            return answer!;
        }

        SavedRun ILastRunFile.Load() => new(_machine.LastRunFile, _machine.ScheduleInFile);

        bool ILastRunFile.TrySave(RunMark lastRun, AppliedSchedule? schedule)
        {
            if (_process.CanWriteFiles)
            {
                _machine.LastRunFile = lastRun;
                _machine.ScheduleInFile = schedule;
            }

            return _process.CanWriteFiles;
        }

        private Task RunAsync(CancellationToken stop)
        {
            Assert.Null(Active);
            var run = new VirtualRun(_process, _machine.Number, JobRun.Current!, _cluster.Seconds);
            var ended = new TaskCompletionSource();
            Active = run;
            Job.History.Add(run);
            Job.Fatal?.Attempt(_process, Clock, () => run is { EndedAt: null, CancelledAt: null });
            var fails = Job.Failing.Contains(Job.History.Count) || Job.FailingAt.Contains(_machine.Number);
            EndAfter(
                Job.RunSeconds,
                fails ? new TaskCanceledException(null, new IOException("No route")) : null
            );
            stop.Register(Cancelled);
            return ended.Task;

            void Cancelled()
            {
                run.CancelledAt = run.EndedAt is null ? _cluster.Seconds : null;
                EndAfter(Job.CancelSeconds, Job.CancelFault);
            }

            void EndAfter(double seconds, Exception? fault) =>
                _cluster.After(seconds, () => _process.Scheduler.Post(() => End(run, fault, ended)));
        }

        private void End(VirtualRun run, Exception? fault, TaskCompletionSource ended)
        {
            if (Active != run)
            {
                return;
            }

            run.EndedAt = _cluster.Seconds;
            run.HasSucceeded = fault is null && run.CancelledAt is null;
            _untold = run;
            Active = null;
            Runner.Lease?.Changed -= LeaseChanged;
            Runner.Lease?.Changed += LeaseChanged;
            _ = fault is null ? ended.TrySetResult() : ended.TrySetException(fault);
        }

        private void Killed()
        {
            Active?.EndedAt ??= _cluster.Seconds;
            _untold?.IsUntold = true;
        }

        private void LeaseChanged(LeaseStatus status) =>
            _process.Scheduler.Post(() => _untold = Lease.IsReported ? null : _untold);
    }
}
