namespace Swim.Partitioning;

/// <summary>
/// An external lock that <see cref="ClusterJobOptions.AcquireLock"/> has acquired for one run of a job.
/// </summary>
/// <param name="Handle">The object that releases the lock when it is disposed after the run.</param>
/// <param name="Lost">A token that is cancelled if the lock is lost, which cancels the run.</param>
public sealed record JobLock(IAsyncDisposable Handle, CancellationToken Lost = default)
{
    /// <summary>Runs a job while it has its lock.</summary>
    /// <param name="acquire">Takes the lock.</param>
    /// <param name="run">The run that needs the lock.</param>
    /// <param name="job">The code of the application.</param>
    /// <param name="lacksLock">Is called before the end if the lock could not be had, or was lost.</param>
    /// <param name="stop">Cancels the run.</param>
    /// <exception cref="InvalidOperationException">The lock is held elsewhere, or was lost.</exception>
    internal static async Task RunAsync(
        Func<JobRun, CancellationToken, ValueTask<JobLock?>> acquire,
        JobRun run,
        Func<CancellationToken, Task> job,
        Action lacksLock,
        CancellationToken stop
    )
    {
        JobLock? held = null;

        try
        {
            held = await acquire(run, stop).ConfigureAwait(false)
                ?? throw new InvalidOperationException("The job's own lock is held elsewhere.");
            await RunWithLockAsync(held, job, stop).ConfigureAwait(false);
        }
        catch (Exception) when (held is null || held.Lost.IsCancellationRequested)
        {
            lacksLock();
            throw;
        }
    }

    private static async Task RunWithLockAsync(
        JobLock held,
        Func<CancellationToken, Task> job,
        CancellationToken stop
    )
    {
        try
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, held.Lost);
            either.Token.ThrowIfCancellationRequested();
            await job(either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException exception)
            when (held.Lost.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            throw new InvalidOperationException(
                "The job has lost its own lock, and was cancelled.",
                exception
            );
        }
        finally
        {
            await held.ReleaseAsync().ConfigureAwait(false);
        }
    }

    private async Task ReleaseAsync()
    {
        try
        {
            await Handle.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception) when (Lost.IsCancellationRequested)
        {
            // A lock that is lost cannot be released, and that error would hide the loss.
        }
    }
}
