using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>A job without a schedule, whose run is the leadership.</summary>
/// <param name="maxEndTime">How long the end of a leadership waits for its users.</param>
internal sealed class ClusterLeader(TimeSpan maxEndTime, IMemberContext member, ILogger logger)
    : IClusterLeader
{
    private readonly Lock _lock = new();
    private TaskCompletionSource _began = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Term? _term;

    public bool IsLeader => _term is { Ended.IsCancellationRequested: false };

    public Task<Leadership> WaitForLeadershipAsync(CancellationToken cancellationToken = default)
    {
        var waiting = WaitAsync(cancellationToken);
        member.TestHost?.NoteWait(waiting, "a wait for leadership", isBrief: false, isStandby: true);
        return waiting;
    }

    private async Task<Leadership> WaitAsync(CancellationToken cancellationToken)
    {
        await member
            .HostStart.Explain(member.Started.WaitAsync(cancellationToken), nameof(WaitForLeadershipAsync))
            .ConfigureAwait(false);

        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Task began;

            lock (_lock)
            {
                if (_term is { Ended.IsCancellationRequested: false } term)
                {
                    term.Users++;
                    return new Leadership(term.Number, () => Leave(term), term.Ended);
                }

                began = _began.Task;
            }

            await began.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Leads until the token is cancelled, and then waits for the work of the leader.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var run = JobRun.Current!;
        var term = new Term(run.HolderNumber, stop);

        lock (_lock)
        {
            _term = term;
            Pool.Complete(_began);
            _began = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Leave(term);
        await term
            .Unused.Task.WaitAsync(maxEndTime, member.Clock, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        if (!term.Unused.Task.IsCompleted)
        {
            JobLog.LeadershipOutlasts(member.CreateLogger(logger), run.Name, maxEndTime.TotalSeconds);
        }
    }

    private void Leave(Term term)
    {
        lock (_lock)
        {
            if (--term.Users == 0)
            {
                term.Unused.SetResult();
            }
        }
    }

    private sealed record Term(long Number, CancellationToken Ended)
    {
        /// <summary>The leaderships that have not been disposed, and the run itself.</summary>
        public int Users { get; set; } = 1;

        public TaskCompletionSource Unused { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
