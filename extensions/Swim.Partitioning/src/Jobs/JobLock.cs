namespace Swim.Partitioning;

/// <summary>A lock of your own that <see cref="ClusterJobOptions.AcquireLock"/> has taken for one run.</summary>
/// <param name="Handle">Is disposed after the run, which releases the lock.</param>
/// <param name="Lost">Is cancelled if the lock is lost, which cancels the run.</param>
public sealed record JobLock(IAsyncDisposable Handle, CancellationToken Lost = default)
{
    /// <summary>Runs a job while it has its lock.</summary>
    /// <exception cref="InvalidOperationException">The lock is held elsewhere, or was lost.</exception>
    internal static async Task RunAsync(
        Func<JobRun, CancellationToken, ValueTask<JobLock?>> acquire,
        JobRun run,
        Func<CancellationToken, Task> job,
        CancellationToken stop
    )
    {
        var held =
            await acquire(run, stop).ConfigureAwait(false)
            ?? throw new InvalidOperationException("The job's own lock is held elsewhere.");
        await using var handle = held.Handle.ConfigureAwait(false);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, held.Lost);

        try
        {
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
    }
}
