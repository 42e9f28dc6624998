using Microsoft.Extensions.Logging;
using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>How the application's code of a run has ended.</summary>
/// <param name="Fault">The exception that the code has thrown; null if the code has returned before any cancellation.</param>
/// <param name="HasLostLease">Whether the lease under which the run began has ended.</param>
/// <param name="LacksLock">Whether the run could not get or keep the lock of <see cref="ClusterJobOptions.AcquireLock"/>.</param>
internal readonly record struct RunEnd(Exception? Fault, bool HasLostLease, bool LacksLock);

/// <summary>Runs the application's code of a job, without the job's lock, and cancels it. One run is under way at a time.</summary>
internal sealed class JobWork(IExtensionEffects effects, JobSetup setup, ILogger logger)
{
    /// <summary>How long the application's code waits so that the job's log entries come before its own.</summary>
    public static readonly TimeSpan MaxLogWait = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan FirstWarningDelay = TimeSpan.FromSeconds(10);

    // A run has the culture and the scopes of the code that has started the job.
    private readonly ExecutionContext? _context = ExecutionContext.Capture();
    private volatile Running? _run;
    private TimeSpan _warningDelay = FirstWarningDelay;

    public bool IsRunning => _run is not null;

    // A fake clock waits while a run begins and while it is being cancelled, and for the whole of a run that ends by itself.
    private ITestHost? TestHost => effects.Member.TestHost;

    /// <param name="lease">The lease under which it runs; null for none.</param>
    /// <param name="ended">Is called later, under the job's lock.</param>
    public void Begin(JobRun run, Lease? lease, Action<RunEnd> ended)
    {
        var running = new Running(run, lease, new CancellationTokenSource(), ended, effects.AwakeNow);
        _run = running;
        TestHost?.HoldClock(running);
        effects.BeginWork(() => RunAsync(running), fault => End(running, fault));
    }

    /// <summary>
    /// R20.13: hands the lease over if a run gets no thread, because a starved member would otherwise keep the job without running it.
    /// Returns when to call it again.
    /// </summary>
    public AwakeTime WithdrawIfStarved()
    {
        if (_run is not { Lease: { } lease, HasBegun: false, IsWithdrawn: false } running)
        {
            return AwakeTime.Never;
        }

        var now = effects.AwakeNow;

        if (now < running.QueuedAt + _warningDelay.Ticks)
        {
            return running.QueuedAt + _warningDelay.Ticks;
        }

        lock (running.Beginning)
        {
            running.IsWithdrawn = !running.HasBegun && lease.TryHandOver();
        }

        if (running.IsWithdrawn)
        {
            JobLog.GetsNoThread(logger, setup.Identity.Name, _warningDelay.TotalSeconds);
            running.HasLostLease = true;
            effects.Post(() => End(running, new OperationCanceledException()));

            // The timeout doubles, so that some member waits long enough in the end if all members are starved.
            _warningDelay *= 2;
        }

        return now + FirstWarningDelay.Ticks;
    }

    public void Cancel()
    {
        if (_run is { } running)
        {
            TestHost?.HoldClock(running);
            effects.Cancel(running.Cancellation);
        }
    }

    /// <summary>Cancels a run whose lease has ended, at once and not in the next callback. Any thread may call it.</summary>
    public void OnLeaseChanged(LeaseStatus status)
    {
        if (_run is { HasEnded: false, Lease: not null } running && status.Number != running.Run.HolderNumber)
        {
            running.HasLostLease = true;
            TestHost?.HoldClock(running);
            effects.Cancel(running.Cancellation);
        }
    }

    /// <summary>Reports the end of a run once. A second call, which comes when a withdrawn run gets its thread after all, is ignored.</summary>
    private void End(Running running, Exception? fault)
    {
        if (ReferenceEquals(_run, running))
        {
            // Cancel the token, so that tasks that the job has left running end with the run.
            Cancel();
            _run = null;
            _warningDelay = running.IsWithdrawn ? _warningDelay : FirstWarningDelay;
            running.Ended(new RunEnd(fault, running.HasLostLease, running.LacksLock));
            TestHost?.ReleaseClock(running);
        }
    }

    private async Task RunAsync(Running running)
    {
        var stop = running.Cancellation.Token;
        await effects
            .Member.FlushLogAsync()
            .WaitAsync(MaxLogWait, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        if (setup.Threads is { } threads)
        {
            await threads;
        }

        lock (running.Beginning)
        {
            if (running.IsWithdrawn)
            {
                throw new OperationCanceledException();
            }

            running.HasBegun = true;
        }

        if (_context is not null)
        {
            ExecutionContext.Restore(_context);
        }

        // On a busy machine the lease may have ended while this call was queued.
        if (running.Lease is { } lease)
        {
            OnLeaseChanged(lease.Refresh());
        }

        // Warn if the run outlasts its cancellation by the settle time, because a member that cannot reach this member begins about then.
        using var alarm = setup.Clock.CreateTimer(
            _ => WarnIfRunning(running),
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan
        );
        using var expecting = stop.Register(() => alarm.RingAfter(setup.Options.SettleTime));

        try
        {
            stop.ThrowIfCancellationRequested();
            JobRun.Current = running.Run;
            var work = setup.Options.AcquireLock is { } acquire
                ? JobLock.RunAsync(acquire, running.Run, setup.Work, () => running.LacksLock = true, stop)
                : setup.Work(stop);

            if (running.Run is { ScheduledAt: null, IsRequested: false } && !stop.IsCancellationRequested)
            {
                TestHost?.ReleaseClock(running);
            }

            await work.ConfigureAwait(false);
        }
        finally
        {
            running.HasEnded = true;
        }
    }

    private void WarnIfRunning(Running running)
    {
        if (!running.HasEnded)
        {
            JobLog.DoesNotEnd(logger, setup.Identity.Name, setup.Options.SettleTime.TotalSeconds);
        }
    }

    private sealed record Running(
        JobRun Run,
        Lease? Lease,
        CancellationTokenSource Cancellation,
        Action<RunEnd> Ended,
        AwakeTime QueuedAt
    )
    {
        /// <summary>The lock that ensures that a run either begins or is withdrawn, and never both.</summary>
        public Lock Beginning { get; } = new();

        public bool HasBegun { get; set; }
        public bool IsWithdrawn { get; set; }
        public bool HasEnded { get; set; }
        public bool HasLostLease { get; set; }
        public bool LacksLock { get; set; }
    }
}
