using Microsoft.Extensions.Logging;

namespace Swim.Partitioning;

/// <summary>Runs a job each time that it is due.</summary>
internal sealed class ScheduledRuns(
    string name,
    Func<CancellationToken, Task> job,
    ClusterJobOptions options,
    LastRun last,
    TimeProvider clock,
    ILogger logger
)
{
    private static readonly TimeSpan MaxRetryWait = TimeSpan.FromHours(1);

    private readonly DateTimeOffset _startedAt = clock.GetUtcNow();

    // Waits are this short, as the clock may be set, the process paused, or a later run become known.
    private TimeSpan Glance => TimeSpan.FromSeconds(Math.Clamp(options.SettleTime.TotalSeconds / 2, 0.5, 30));

    /// <summary>What every member does, whether it is its turn or not.</summary>
    public async Task RememberAsync(CancellationToken stop)
    {
        do
        {
            await last.MergeAsync().ConfigureAwait(false);
            await Task.Delay(Glance, clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        } while (!stop.IsCancellationRequested);

        await last.MergeAsync().ConfigureAwait(false);
    }

    /// <summary>The turn of this member. It ends only by being cancelled.</summary>
    public async Task RunAsync(CancellationToken turn)
    {
        var retryWait = options.SettleTime;
        var retryAt = DateTimeOffset.MinValue;

        while (true)
        {
            var began = await UntilDueAsync(retryAt, turn).ConfigureAwait(false);

            try
            {
                await job(turn).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (turn.IsCancellationRequested)
            {
                JobLog.Cancelled(logger, name, "the member that takes it over runs it again");
                throw;
            }
            catch (Exception exception) when (!turn.IsCancellationRequested)
            {
                var now = clock.GetUtcNow();
                retryAt = Min(now + retryWait, NextAfter(now));
                retryWait = Min(retryWait * 2, MaxRetryWait);
                JobLog.RunFailed(logger, exception, name, retryAt);
                continue;
            }

            // All times that went by before this run are done with it.
            await last.MergeAsync(new RunMark(began, HasRun: true)).ConfigureAwait(false);
            JobLog.Done(logger, name);
            (retryWait, retryAt) = (options.SettleTime, DateTimeOffset.MinValue);
        }
    }

    private async Task<DateTimeOffset> UntilDueAsync(DateTimeOffset retryAt, CancellationToken turn)
    {
        var logged = retryAt;

        while (true)
        {
            turn.ThrowIfCancellationRequested();
            var now = clock.GetUtcNow();
            var mark =
                await last.MergeAsync().ConfigureAwait(false)
                ?? await last.MergeAsync(new RunMark(Min(_startedAt, now), HasRun: false))
                    .ConfigureAwait(false);
            var next = NextAfter(mark?.Time ?? now);
            var due = next > retryAt ? next : retryAt;

            if (due <= now)
            {
                return now;
            }

            if (due != logged)
            {
                JobLog.Due(logger, name, logged = due);
            }

            // Rounded up, as timers count whole milliseconds.
            var wait = TimeSpan.FromMilliseconds(Math.Ceiling(Min(due - now, Glance).TotalMilliseconds));
            await Task.Delay(wait, clock, turn).ConfigureAwait(false);

            // While this process was paused another member may have run the job, and it takes a sync to learn that.
            if (clock.GetUtcNow() - now > wait + Glance)
            {
                await Task.Delay(options.SettleTime, clock, turn).ConfigureAwait(false);
            }
        }
    }

    private DateTimeOffset NextAfter(DateTimeOffset time) =>
        options.Schedule!.NextAfter(time, options.TimeZone);

    private static T Min<T>(T left, T right)
        where T : IComparable<T> => left.CompareTo(right) < 0 ? left : right;
}
