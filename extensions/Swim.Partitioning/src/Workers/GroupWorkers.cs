using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>What the workers of one kind share at one member.</summary>
/// <param name="Effects">The effects of the worker runner.</param>
internal sealed record WorkerWorld(
    IExtensionEffects Effects,
    WorkerSetup Setup,
    ILogger Logger,
    WorkerMetrics Metrics
);

/// <summary>Runs the workers for the keys of one group under its lease, cancels them, and starts again those that fail.</summary>
/// <param name="world">What all groups share.</param>
/// <param name="ended">Is called under the lock after a run has ended.</param>
internal sealed class GroupWorkers(WorkerWorld world, Lease lease, Action ended)
{
    private static readonly TimeSpan FirstRestartDelay = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Worker> _workers = [];

    // How long a key that has no worker stays without one. It is zero unless the group is to move.
    private TimeSpan _restTime;
    private volatile ImmutableHashSet<Run> _runs = [];
    private volatile IReadOnlySet<string> _finished = ImmutableHashSet<string>.Empty;

    public int Running => _runs.Count;

    public IEnumerable<string> RunningKeys => _runs.Select(run => run.Occasion.Key);

    /// <summary>Whether a worker that was cancelled has yet to end.</summary>
    public bool IsEnding => _runs.Any(run => run.IsCancelled);

    /// <summary>The keys whose workers ignore their cancellation, as of the last step.</summary>
    public KeyNote[] Stuck { get; private set; } = [];

    /// <summary>The keys of the other workers that have failed lately.</summary>
    public KeyNote[] Failing { get; private set; } = [];

    /// <summary>R22.15: whether a worker has failed <c>HandOverAfterFailures</c> times in a row, and has not recovered yet.</summary>
    public bool KeepsFailing => Array.Exists(Failing, note => note.Failures >= Options.HandOverAfterFailures);

    /// <summary>
    /// A worker that keeps failing and waits for its next start; null if there is none. A running worker does not count, because it may recover.
    /// </summary>
    public KeyNote? Exhausted =>
        Array.Find(Failing, note =>
            note.Failures >= Options.HandOverAfterFailures && _workers[note.Key].Run is null
        );

    /// <summary>The keys whose workers have returned, as of the last step. Any thread may read the set, because a step replaces it.</summary>
    public IReadOnlySet<string> Finished => _finished;

    private AwakeTime Now => world.Effects.AwakeNow;

    private SwimKeyedWorkerOptions Options => world.Setup.Options;

    /// <summary>Cancels the runs whose lease has ended, at once and not in the next callback. Any thread may call it.</summary>
    public void OnLeaseChanged(LeaseStatus status)
    {
        foreach (var run in _runs.Where(run => run.Occasion.HolderNumber != status.Number))
        {
            Cancel(run);
        }
    }

    /// <summary>Cancels all workers for a move. Those that have returned or failed are remembered, because the group may stay after all.</summary>
    public void Rest(TimeSpan time)
    {
        _restTime = time;

        foreach (var worker in _workers.Values)
        {
            worker.IdleSince = Now;

            if (worker.Run is { } run)
            {
                Cancel(run);
            }
        }
    }

    public void Resume() => _restTime = TimeSpan.Zero;

    /// <summary>Gives each of these keys a worker, and ends all others. Returns the time of the next step.</summary>
    /// <param name="mayBegin">Whether a worker may begin now (R22.16).</param>
    public AwakeTime Step(IReadOnlySet<string> keys, long number, bool mayBegin)
    {
        // With few keys, most groups are empty, and each change of a group's lease takes a step.
        if (keys.Count == 0 && _workers.Count == 0)
        {
            (Stuck, Failing, _finished) = ([], [], ImmutableHashSet<string>.Empty);
            return AwakeTime.Never;
        }

        foreach (
            var (key, worker) in _workers.Where(one => !keys.Contains(one.Key) || one.Value.Number != number)
        )
        {
            if (worker.Run is { } run)
            {
                Cancel(run);
            }
            else
            {
                _workers.Remove(key);
            }
        }

        foreach (var key in keys.Where(key => !_workers.ContainsKey(key)))
        {
            _workers[key] = new Worker(key, number) { IdleSince = Now };
        }

        var dueAt = _workers
            .Values.Select(worker => Advance(worker, mayBegin))
            .Aggregate(AwakeTime.Never, AwakeTime.Min);
        Stuck =
        [
            .. _workers.Values.Where(IsStuck).Select(one => new KeyNote(one.Key, KeyNote.Stuck, 0, null)),
        ];
        Failing =
        [
            .. from worker in _workers.Values
            where worker.Failures > 0 && !IsStuck(worker)
            select new KeyNote(worker.Key, KeyNote.Failing, worker.Failures, worker.Error),
        ];
        _finished = _workers
            .Values.Where(worker => worker.HasReturned)
            .Select(worker => worker.Key)
            .ToHashSet();
        return dueAt;
    }

    /// <summary>Begins a run if it is time. Returns when the worker must be looked at again.</summary>
    private AwakeTime Advance(Worker worker, bool mayBegin)
    {
        var startAt = AwakeTime.Max(worker.StartAt, worker.IdleSince + _restTime.Ticks);
        var isDue = worker is { Run: null, HasReturned: false } && Now >= startAt;

        if (isDue && mayBegin && lease.TryBeginRun(worker.Number))
        {
            Begin(worker);
        }

        var dueAt = worker.Run switch
        {
            null => startAt,
            { IsCancelled: true } run => (run.CancelledAt ??= Now) + Options.SettleTime.Ticks,
            var run when worker.Failures > 0 => run.BeganAt + Options.MaxRestartDelay.Ticks,
            _ => AwakeTime.Never,
        };

        if (worker.Run is { IsCancelled: false } && Now >= dueAt)
        {
            worker.Failures = 0;
        }

        return Now < dueAt ? dueAt : AwakeTime.Never;
    }

    private bool IsStuck(Worker worker) => Now - worker.Run?.CancelledAt >= Options.SettleTime.Ticks;

    private void Cancel(Run run)
    {
        if (!run.IsCancelled)
        {
            run.IsCancelled = true;
            world.Effects.Cancel(run.Cancellation);
        }
    }

    private void Begin(Worker worker)
    {
        var occasion = new SwimKeyedWorkerRun
        {
            Key = worker.Key,
            HolderNumber = worker.Number,
            Attempt = worker.Failures + 1,
        };
        var run = new Run(occasion, Now);
        worker.Run = run;
        _runs = _runs.Add(run);
        WorkerLog.Begins(world.Logger, world.Setup.Name, KeyList.TextOf(worker.Key), worker.Number);
        world.Effects.Member.TestHost?.HoldClock(run);
        world.Effects.BeginWork(() => RunAsync(run), fault => Ended(worker, run, fault));
    }

    private async Task RunAsync(Run run)
    {
        if (world.Setup.Threads is { } threads)
        {
            await threads;
        }

        // On a busy machine the lease may have ended while this call was queued.
        if (lease.Refresh().Number != run.Occasion.HolderNumber)
        {
            Cancel(run);
        }

        if (!run.IsCancelled)
        {
            var work = world.Setup.Work(run.Occasion, run.Cancellation.Token);
            world.Effects.Member.TestHost?.ReleaseClock(run);
            await work.ConfigureAwait(false);
        }
    }

    private void Ended(Worker worker, Run run, Exception? fault)
    {
        var (name, key) = (world.Setup.Name, KeyList.TextOf(worker.Key));
        world.Effects.Member.TestHost?.ReleaseClock(run);

        if (run.IsCancelled)
        {
            _workers.Remove(worker.Key);
            var failure = fault is OperationCanceledException ? null : fault;
            WorkerLog.Cancelled(world.Logger, name, key);

            if (failure is not null)
            {
                WorkerLog.FailedToEnd(world.Logger, failure, name, key);
            }
        }
        else if (fault is null)
        {
            (worker.HasReturned, worker.Failures) = (true, 0);
            WorkerLog.Returned(world.Logger, name, key);
        }
        else
        {
            var delay = RestartDelayOf(worker.Key, ++worker.Failures);
            (worker.StartAt, worker.Error) = (Now + delay.Ticks, ActiveRun.TextOf(fault));
            WorkerLog.Failed(world.Logger, fault, name, key, delay.TotalSeconds);
            world.Metrics.Failed();
        }

        // Cancel the token, so that tasks that the worker has left running end with the run.
        Cancel(run);
        worker.Run = null;
        _runs = _runs.Remove(run);
        lease.EndRun();
        ended();
    }

    /// <summary>
    /// Returns the backoff before a restart. Each key waits up to a quarter less, so that workers that have failed together do not all restart at once.
    /// </summary>
    private TimeSpan RestartDelayOf(string key, int failures)
    {
        var doubled = FirstRestartDelay.TotalSeconds * Math.Pow(2, failures - 1);
        var part = 1 - KeyHash.Of(key).Value / (4.0 * ulong.MaxValue);
        return TimeSpan.FromSeconds(Math.Min(doubled, Options.MaxRestartDelay.TotalSeconds) * part);
    }

    private sealed class Worker(string key, long number)
    {
        public string Key => key;
        public long Number => number;
        public Run? Run { get; set; }
        public AwakeTime StartAt { get; set; }
        public AwakeTime IdleSince { get; set; }
        public int Failures { get; set; }
        public string? Error { get; set; }
        public bool HasReturned { get; set; }
    }

    private sealed class Run(SwimKeyedWorkerRun occasion, AwakeTime beganAt)
    {
        // The field is volatile, because it is also set under the lease keeper's lock.
        public volatile bool IsCancelled;

        public SwimKeyedWorkerRun Occasion => occasion;
        public AwakeTime BeganAt => beganAt;
        public CancellationTokenSource Cancellation { get; } = new();

        /// <summary>The time of the first step after its cancellation.</summary>
        public AwakeTime? CancelledAt { get; set; }
    }
}
