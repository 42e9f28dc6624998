namespace Swim.Host;

/// <summary>
/// The order in which a member stops. A node, a service and the virtual cluster all stop their members here.
/// <list type="number">
/// <item><see cref="BeginAsync"/>, when a host begins to stop: the extensions finish, and the member leaves.</item>
/// <item>The application finishes its requests. What it writes meanwhile is handed over (R17.8).</item>
/// <item><see cref="EndAsync"/>: the extensions and the messenger end, and another member confirms the rest.</item>
/// </list>
/// Its waits use the scheduler's clock, because a test may have stopped the member's own.
/// </summary>
internal sealed class MemberStop(MemberContext context, OwnMember member, IScheduler scheduler)
{
    private HostedMember Member => member.Parts.Member;

    private LeaveHandover Handover => member.Parts.Handovers.Leaving;

    private TimeSpan Timeout => member.Options.LeaveTimeout;

    /// <param name="drain">Waits while the others stop sending work, which the extensions use to finish theirs.</param>
    /// <param name="limit">Is cancelled when the host's time is up.</param>
    public async Task BeginAsync(Func<Task> drain, CancellationToken limit)
    {
        var finishing = context.FinishAsync(Ending.Stop, limit);

        if (Member.IsDefunct)
        {
            await finishing.ConfigureAwait(false);
            return;
        }

        await drain().ConfigureAwait(false);
        await finishing.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        if (!limit.IsCancellationRequested)
        {
            await LeaveAsync(limit).ConfigureAwait(false);
        }
    }

    /// <param name="limit">Is cancelled when <see cref="SwimNodeOptions.LeaveTimeout"/> is over.</param>
    public async Task EndAsync(CancellationToken limit)
    {
        if (
            member.Options.LeaveOnDispose
            && !Member.Snapshot.HasLeft
            && !await LeaveAsync(limit).ConfigureAwait(false)
        )
        {
            Log.LeaveTimedOut(Member.Logger, Timeout);
        }

        // A node that does not leave is meant to look like a crash, so it says no farewell on its channels either.
        var isOrderly = Member.Snapshot.HasLeft || member.Options.LeaveOnDispose;
        await context.EndAsync(isOrderly, limit).ConfigureAwait(false);

        if (isOrderly)
        {
            member.Post(() => Member.Writes.AcceptsLate = false);
            await TryWaitAsync(Handover.WhenDone, Timeout, limit).ConfigureAwait(false);
        }
    }

    /// <summary>Waits for a leave that has begun. The token ends only the wait for its confirmation.</summary>
    public async Task AwaitHandoverAsync(CancellationToken cancellationToken)
    {
        if (!await TryWaitAsync(Handover.WhenDone, Timeout, cancellationToken).ConfigureAwait(false))
        {
            await HurryAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    private async Task<bool> LeaveAsync(CancellationToken limit)
    {
        member.Post(() => Handover.Begin(isStopping: true));
        return await TryWaitAsync(Handover.WhenLeft, Timeout / 2, limit).ConfigureAwait(false)
            || await HurryAsync(limit).ConfigureAwait(false);
    }

    private Task<bool> HurryAsync(CancellationToken limit)
    {
        member.Post(Handover.Hurry);
        return TryWaitAsync(Handover.WhenLeft, Timeout / 2, limit);
    }

    private async Task<bool> TryWaitAsync(Action<Action> when, TimeSpan time, CancellationToken limit)
    {
        // A loop that has ended by itself answers nothing.
        if (Member.IsStopped)
        {
            return true;
        }

        var reached = new TaskCompletionSource();
        member.Post(() => when(() => scheduler.Post(reached.SetResult)));
        await reached
            .Task.WaitAsync(time, scheduler.Clock, limit)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return reached.Task.IsCompleted;
    }
}
