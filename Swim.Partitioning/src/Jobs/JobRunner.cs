using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Runs a job whenever it is the turn of this member.</summary>
internal sealed class JobRunner(
    string name,
    Func<CancellationToken, Task> job,
    ClusterJobOptions options,
    TimeProvider clock,
    ILogger logger
)
{
    private readonly LatestValue<Candidates> _candidates = new(Candidates.None);
    private ScheduledRuns? _scheduled;
    private Task? _remembering;

    // Why the job does not run here, as it was said last.
    private volatile string? _reason;
    private bool _lacksMembers;

    /// <summary>Ends, after the job did, when it is cancelled or the member ends.</summary>
    public async Task RunAsync(ISwimCluster cluster, CancellationToken stop)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);

        if (options.Schedule is not null)
        {
            var last = new LastRun(cluster, name, options.LastRunFile, clock, logger);
            _scheduled = new ScheduledRuns(name, job, options, last, clock, logger);
        }

        var turns = TakeTurnsAsync(ended.Token);

        try
        {
            await FollowAsync(cluster, ended.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // As asked.
        }
        finally
        {
            await ended.CancelAsync().ConfigureAwait(false);
            cluster.SetHint(SwimHintKind.JobWaits, name, null);
            await Task.WhenAll(turns, _remembering ?? Task.CompletedTask).ConfigureAwait(false);
        }
    }

    private bool IsOurTurn(Candidates candidates) =>
        candidates.IsOldest && candidates.Members.Length >= options.MinimumMembers;

    private async Task FollowAsync(ISwimCluster cluster, CancellationToken stop)
    {
        var choice = new MemberChoice(options.Filter);

        await foreach (var _ in cluster.WatchAsync(stop).ConfigureAwait(false))
        {
            var snapshot = cluster.Snapshot;
            var members = Array.ConvertAll(choice.From(snapshot), member => member.Identity);
            var candidates = new Candidates(members, snapshot.Identity);
            Explain(cluster, candidates, snapshot);

            // Not before now, as the member of a service starts last.
            _remembering ??= _scheduled?.RememberAsync(stop);

            if (!members.AsSpan().SequenceEqual(_candidates.Value.Members))
            {
                _candidates.Replace(candidates);
            }
        }
    }

    /// <summary>Says why the job does not run here, once for each reason.</summary>
    private void Explain(ISwimCluster cluster, Candidates candidates, SwimSnapshot<NodeIdentity> snapshot)
    {
        var count = candidates.Members.Length;
        var isMember = snapshot.ConnectionState != ConnectionState.Defunct;
        var lacksMembers = isMember && count < options.MinimumMembers;
        var reason = count switch
        {
            _ when !isMember => "this member has left the cluster, or was declared down",
            0 => "its Filter chooses no member. Give a member the name or the tags that it asks for",
            _ when lacksMembers =>
                $"it needs {options.MinimumMembers} members, and this one sees {count}. Start more, or lower its MinimumMembers",
            _ when candidates.IsOldest =>
                $"it begins here once no member came or went for {options.SettleTime.TotalSeconds} s (SettleTime)",
            _ =>
                $"it is the turn of the oldest member, {candidates.Members.MinBy(member => member.Generation).EndPoint}",
        };

        if (reason == _reason)
        {
            return;
        }

        cluster.SetHint(
            SwimHintKind.JobWaits,
            name,
            lacksMembers ? $"The job {name} waits: {reason}." : null
        );

        if (!lacksMembers)
        {
            JobLog.Waits(logger, name, reason);
        }
        else if (!_lacksMembers)
        {
            JobLog.LacksMembers(logger, name, reason);
        }

        (_reason, _lacksMembers) = (reason, lacksMembers);
    }

    private async Task TakeTurnsAsync(CancellationToken stop)
    {
        try
        {
            while (true)
            {
                var (candidates, replaced) = _candidates.Read();

                if (!IsOurTurn(candidates))
                {
                    await replaced.WaitAsync(stop).ConfigureAwait(false);
                }
                else if (await HaveSettledAsync(replaced, stop).ConfigureAwait(false))
                {
                    if (_scheduled is null)
                    {
                        JobLog.Begins(logger, name, candidates.Members.Length);
                    }

                    await TakeTurnAsync(stop).ConfigureAwait(false);
                }
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // As asked.
        }
    }

    private async Task<bool> HaveSettledAsync(Task replaced, CancellationToken stop)
    {
        try
        {
            await replaced.WaitAsync(options.SettleTime, clock, stop).ConfigureAwait(false);
            return false;
        }
        catch (TimeoutException)
        {
            return true;
        }
    }

    private async Task TakeTurnAsync(CancellationToken stop)
    {
        using var turn = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var over = TurnIsOverAsync(turn.Token);
        // Code of the job that blocks before its first await must not hold up the end of its turn.
        var running = Task.Run(
            () => _scheduled?.RunAsync(turn.Token) ?? job(turn.Token),
            CancellationToken.None
        );
        var isOver = await Task.WhenAny(running, over).ConfigureAwait(false) == over;

        try
        {
            if (isOver)
            {
                await turn.CancelAsync().ConfigureAwait(false);
            }

            await running.ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            // When the service stops, the job may be the first of the two to notice.
            isOver |= stop.IsCancellationRequested;

            if (!isOver || exception is not OperationCanceledException)
            {
                JobLog.Failed(logger, exception, name);
                return;
            }
        }
        finally
        {
            await turn.CancelAsync().ConfigureAwait(false);
            await over.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // It says itself when a run was cancelled: mostly it only waits.
        if (_scheduled is not null)
        {
            return;
        }

        if (isOver)
        {
            JobLog.Cancelled(logger, name, stop.IsCancellationRequested ? "this member stops" : _reason!);
            return;
        }

        JobLog.Done(logger, name);
        await TurnIsOverAsync(stop).ConfigureAwait(false);
    }

    private async Task TurnIsOverAsync(CancellationToken stop)
    {
        var (candidates, replaced) = _candidates.Read();

        while (IsOurTurn(candidates))
        {
            await replaced.WaitAsync(stop).ConfigureAwait(false);
            (candidates, replaced) = _candidates.Read();
        }
    }
}
