using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Runs the application's code of a job, outside of any turn, and cancels it. One run is under way at a time.</summary>
internal sealed class JobWork(IExtensionEffects effects, JobSetup setup, ILogger logger)
{
    /// <summary>How long the application's code waits so that the job's log entries come before its own.</summary>
    public static readonly TimeSpan MaxLogWait = TimeSpan.FromMilliseconds(500);

    // A run has the culture and the scopes of the code that has started the job.
    private readonly ExecutionContext? _context = ExecutionContext.Capture();
    private volatile Running? _run;

    public bool IsRunning => _run is not null;

    /// <param name="run">The run.</param>
    /// <param name="lease">The lease under which it runs; null for none.</param>
    /// <param name="ended">Is called in a later turn, with what the run has thrown, and with whether it has lost that lease.</param>
    public void Begin(JobRun run, Lease? lease, Action<Exception?, bool> ended)
    {
        var running = new Running(run, lease, new CancellationTokenSource());
        _run = running;
        effects.BeginWork(() => RunAsync(running), Ended);

        void Ended(Exception? fault)
        {
            // What the job has left running ends with it.
            Cancel();
            _run = null;
            ended(fault, running.HasLostLease);
        }
    }

    public void Cancel()
    {
        if (_run is { } running)
        {
            effects.Cancel(running.Cancellation);
        }
    }

    /// <summary>Cancels a run whose lease has ended, at once and not in the next turn. Any thread may call it.</summary>
    public void Follow(LeaseStatus status)
    {
        if (_run is { HasEnded: false, Lease: not null } running && status.Number != running.Run.HolderNumber)
        {
            running.HasLostLease = true;
            effects.Cancel(running.Cancellation);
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

        if (_context is not null)
        {
            ExecutionContext.Restore(_context);
        }

        // On a busy machine the lease may have ended while this call was queued.
        if (running.Lease is { } lease)
        {
            Follow(lease.Refresh());
        }

        // A member that cannot reach this one begins about one settle time after the cancellation.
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
                ? JobLock.RunAsync(acquire, running.Run, setup.Work, stop)
                : setup.Work(stop);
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

    private sealed record Running(JobRun Run, Lease? Lease, CancellationTokenSource Cancellation)
    {
        public bool HasEnded { get; set; }
        public bool HasLostLease { get; set; }
    }
}
