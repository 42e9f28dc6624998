namespace Swim.Host;

/// <summary>
/// The order in which a member stops, leaves and rejoins. A node, a service and the virtual cluster all do that here, and
/// <see cref="StopTimes"/> names the limit of each wait. A host stops in three parts:
/// <list type="number">
/// <item><see cref="BeginAsync"/>, before its other services stop: the extensions finish, and the member leaves.</item>
/// <item>The application finishes its requests. The handover runs beside them, and also takes what they write (R17.8).</item>
/// <item><see cref="EndAsync"/>: the extensions and the messenger end, another member confirms the rest, and the sockets close.</item>
/// </list>
/// A host that is disposed without a stop has only the third part, and a node without a host has only <see cref="DisposeAsync"/>. The waits use the
/// scheduler's clock, because a test may have stopped the member's own.
/// </summary>
/// <param name="close">Ends the loop, and frees all that the member holds.</param>
internal sealed class MemberStop(
    MemberContext context,
    OwnMember member,
    IScheduler scheduler,
    Func<CancellationToken, Task> close
)
{
    private int _disposals;

    /// <summary>Whether its disposal has begun.</summary>
    public bool IsDisposed => _disposals != 0;

    private HostedMember Member => member.Parts.Member;

    private LeaveHandover Handover => member.Parts.Handovers.Leaving;

    private StopTimes Times => new(member.Options.LeaveTimeout);

    /// <param name="limit">Is cancelled when the host's time is up.</param>
    public async Task BeginAsync(IStoppingHost host, CancellationToken limit)
    {
        var finishing = context.FinishAsync(Ending.Stop, limit);

        if (Member.IsDefunct)
        {
            await finishing.ConfigureAwait(false);
            return;
        }

        await host.DrainAsync(limit).ConfigureAwait(false);
        await finishing.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        if (!limit.IsCancellationRequested)
        {
            await LeaveAsync(limit).ConfigureAwait(false);
        }
    }

    /// <summary>The extensions finish once more, because the last requests may have made new work.</summary>
    public async Task EndAsync(IStoppingHost host)
    {
        using (var limit = new CancellationTokenSource(Leaving.UsualTime, scheduler.Clock))
        {
            await context.FinishAsync(Ending.Stop, limit.Token).ConfigureAwait(false);
        }

        await host.WithdrawAsync().ConfigureAwait(false);
        await DisposeAsync().ConfigureAwait(false);
        await host.EndHandlersAsync().ConfigureAwait(false);
    }

    /// <summary>Leaves, unless the member has left or is to look like a crash, and ends it. Only the first call does something.</summary>
    public async Task DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposals, 1) != 0)
        {
            return;
        }

        using var time = new CancellationTokenSource(Times.Disposal, scheduler.Clock);
        var limit = time.Token;
        var leaves = member.Options.LeaveOnDispose;

        if (leaves && !Member.Snapshot.HasLeft && !await LeaveAsync(limit).ConfigureAwait(false))
        {
            Log.LeaveTimedOut(Member.Logger, Times.LeaveTimeout);
        }

        // A node that does not leave is meant to look like a crash, so it says no farewell on its channels either.
        var isOrderly = leaves || Member.Snapshot.HasLeft;
        await EndExtensionsAsync(limit).ConfigureAwait(false);

        if (isOrderly)
        {
            await context.Messenger.StopAsync(Times.LastCalls, limit).ConfigureAwait(false);
        }

        context.Messenger.Close();

        if (isOrderly)
        {
            member.Post(Member.Life.EndStop);
            await TryWaitAsync(Handover.WhenDone, Times.Disposal, limit).ConfigureAwait(false);
        }

        await close(limit).ConfigureAwait(false);
    }

    /// <summary>Ends the extensions and the messenger of a member whose loop has failed, without any wait.</summary>
    public async Task AbortAsync()
    {
        await EndExtensionsAsync(new CancellationToken(canceled: true)).ConfigureAwait(false);
        context.Messenger.Close();
    }

    /// <summary>Begins the leave of a member that keeps running. The loop calls it.</summary>
    public void Leave() => Handover.Begin(isStopping: false);

    /// <summary>Waits for the leave that <see cref="Leave"/> has begun. The token ends only the wait for its confirmation.</summary>
    public async Task AwaitHandoverAsync(CancellationToken cancellationToken)
    {
        if (!await TryWaitAsync(Handover.WhenDone, Times.Disposal, cancellationToken).ConfigureAwait(false))
        {
            await HurryAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// R6.3: takes part again. The loop calls it. Calls take effect in their order, so a leave that a handover still delays is announced first.
    /// That handover ends, because the member keeps its items.
    /// </summary>
    public void Rejoin()
    {
        Handover.Hurry();
        Member.Rejoin();
    }

    private async Task EndExtensionsAsync(CancellationToken limit)
    {
        if (context.View.Phase == MemberPhase.Left)
        {
            using var share = new CancellationTokenSource(Times.LastWork, scheduler.Clock);
            using var first = CancellationTokenSource.CreateLinkedTokenSource(share.Token, limit);
            await context.FinishAsync(Ending.Stop, first.Token).ConfigureAwait(false);
        }

        context.Stop();
    }

    private async Task<bool> LeaveAsync(CancellationToken limit)
    {
        member.Post(() => Handover.Begin(isStopping: true));
        return await TryWaitAsync(Handover.WhenLeft, Times.RoundBeforeLeave, limit).ConfigureAwait(false)
            || await HurryAsync(limit).ConfigureAwait(false);
    }

    private Task<bool> HurryAsync(CancellationToken limit)
    {
        member.Post(Handover.Hurry);
        return TryWaitAsync(Handover.WhenLeft, Times.Announcement, limit);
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
