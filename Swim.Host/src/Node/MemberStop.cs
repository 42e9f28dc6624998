namespace Swim.Host;

/// <summary>
/// Runs the steps of a member's stop and leave in order. A node, a service and the virtual cluster all use this class, and <see cref="StopTimes"/> has
/// the timeout of each wait. A host stops in three parts:
/// <list type="number">
/// <item><see cref="BeginAsync"/>, before its other services stop: the extensions finish, and the member leaves.</item>
/// <item>The application finishes its requests. The handover runs meanwhile, and includes what the requests write (R17.8).</item>
/// <item><see cref="EndAsync"/>: the extensions and the messenger end, another member confirms the rest, and the sockets close.</item>
/// </list>
/// A host that is disposed without a stop has only the third part, and a node without a host has only <see cref="DisposeAsync"/>. The waits use the scheduler's
/// clock, because a test may have stopped the member's clock. A round is one attempt to hand the member's data over to a member that stays.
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

    /// <summary>Whether the member's disposal has begun.</summary>
    public bool IsDisposed => _disposals != 0;

    /// <summary>An estimate of the time that the handover in progress still needs. Any thread may read it.</summary>
    public TimeSpan HandoverTimeNeeded => Handover.TimeNeeded;

    private HostedMember Member => member.Parts.Member;

    private LeaveHandover Handover => member.Parts.Handovers.Leaving;

    private StopTimes Times => new(member.Options.LeaveTimeout);

    /// <summary>R17.13: fails the application's calls that wait for admission, now or later, so that they hold up no stop. Any thread may call it.</summary>
    private void RefuseWaitingCalls() => member.Post(member.Parts.Calls.BeginStop);

    /// <inheritdoc cref="CallGate.BeginApplicationStop"/>
    public void CancelWaitingCalls() => member.Post(member.Parts.Calls.BeginApplicationStop);

    /// <param name="limit">Is cancelled when the host's time is up.</param>
    public async Task BeginAsync(IStoppingHost host, CancellationToken limit)
    {
        RefuseWaitingCalls();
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
            await TryLeaveAsync(limit).ConfigureAwait(false);
        }
    }

    /// <summary>Runs the last part of a host's stop. The extensions finish once more, because the last requests may have created new work.</summary>
    /// <param name="shutdown">Is cancelled shortly before the host's time is up, and then ends a handover or a handler that still advances.</param>
    public async Task EndAsync(IStoppingHost host, CancellationToken shutdown)
    {
        RefuseWaitingCalls();

        using (var limit = new CancellationTokenSource(Leaving.UsualTime, scheduler.Clock))
        {
            await context.FinishAsync(Ending.Stop, limit.Token).ConfigureAwait(false);
        }

        await host.WithdrawAsync().ConfigureAwait(false);
        await DisposeAsync(shutdown).ConfigureAwait(false);
        await host.EndHandlersAsync(shutdown).ConfigureAwait(false);
    }

    /// <summary>
    /// Leaves the cluster, unless the member has left or is to look like a crash, and then ends the member. Only the first call has an effect.
    /// </summary>
    /// <param name="shutdown">Ends a handover that is still making progress after the disposal's timeout.</param>
    public async Task DisposeAsync(CancellationToken shutdown)
    {
        if (Interlocked.Exchange(ref _disposals, 1) != 0)
        {
            return;
        }

        using var limit = new StopDeadline(scheduler.Clock, Times.Disposal);
        var steps = Handover.Steps;
        var leaves = member.Options.LeaveOnDispose;

        if (leaves && !Member.Snapshot.HasLeft && !await TryLeaveAsync(limit.Token).ConfigureAwait(false))
        {
            Log.LeaveTimedOut(Member.Logger, Times.LeaveTimeout);
        }

        // A node that does not leave is meant to look like a crash, so it says no farewell on its channels either.
        var isOrderly = leaves || Member.Snapshot.HasLeft;
        await EndExtensionsAsync(limit.Token).ConfigureAwait(false);

        if (isOrderly)
        {
            await context.Messenger.StopAsync(Times.PendingCalls, limit.Token).ConfigureAwait(false);
        }

        context.Messenger.Close();

        if (isOrderly)
        {
            member.Post(Member.Life.EndStop);
            await AwaitRoundAsync(steps, limit.Token, shutdown).ConfigureAwait(false);
        }

        if (Handover.Steps != steps)
        {
            limit.Ensure(Times.Closing);
        }

        await close(limit.Token).ConfigureAwait(false);
    }

    /// <summary>
    /// Ends a member as a crash of its process would. The messenger closes first, because a stopping extension could otherwise tell peers that it releases what
    /// it holds.
    /// </summary>
    public Task CrashAsync(CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _disposals, 1) != 0)
        {
            return Task.CompletedTask;
        }

        context.Messenger.Close();
        context.Stop();
        return close(cancellationToken);
    }

    /// <summary>Ends the extensions and the messenger of a member whose loop has failed, without any wait.</summary>
    public async Task AbortAsync()
    {
        await EndExtensionsAsync(new CancellationToken(canceled: true)).ConfigureAwait(false);
        context.Messenger.Close();
    }

    /// <summary>Begins the leave of a member that keeps running. The loop calls it.</summary>
    public void Leave() => Handover.Begin(isStopping: false);

    /// <summary>Waits for the leave that <see cref="Leave"/> has begun. The token cancels only the wait for the confirmation, and not the leave.</summary>
    public async Task AwaitHandoverAsync(CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Times.Disposal, scheduler.Clock);
        using var first = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        await AwaitRoundAsync(Handover.Steps, first.Token, cancellationToken).ConfigureAwait(false);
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

    /// <summary>Has the loop announce the leave and begin the handover, and returns false if the loop does not answer in time.</summary>
    private async Task<bool> TryLeaveAsync(CancellationToken limit)
    {
        if (!Member.Life.Now.HasJoined && context.Messenger.Used.IsCompleted)
        {
            var timeout = Times.AnswerTimeout(member.Options.Config.ProbeRtt);
            await TryWaitAsync(LeaveUnlessJoining, timeout, limit).ConfigureAwait(false);
        }

        return await TryWaitAsync(LeaveNow, Times.Announcement, limit).ConfigureAwait(false);
    }

    private void LeaveNow(Action done)
    {
        Handover.Begin(isStopping: true);
        done();
    }

    /// <summary>
    /// R20.8: begins the leave unless the member is fetching, and calls back once the member has joined or no longer fetches. Peers may already know this
    /// member as a publisher. It must learn their subscriptions to say farewell, because the peers would otherwise mistake its end for a crash.
    /// </summary>
    private void LeaveUnlessJoining(Action done)
    {
        if (!Member.Life.Now.IsFetching)
        {
            Handover.Begin(isStopping: true);
        }

        Member.Life.When(life => life.HasJoined || !life.IsFetching, done);
    }

    /// <summary>
    /// Waits until no round is in progress. A round ends by itself once it makes no progress, so the wait continues
    /// after <paramref name="usual"/> is cancelled, but only while the loop runs steps of a round, because a user's handler may hang in the loop. Two intervals
    /// without a step end the wait, because a pause of the whole process can hide the steps of one interval.
    /// </summary>
    /// <param name="steps">The count of the handover's steps when the timeout of <paramref name="usual"/> began.</param>
    private async Task AwaitRoundAsync(int steps, CancellationToken usual, CancellationToken shutdown)
    {
        var reached = WatchAsync(Handover.WhenDone);
        await reached.WaitAsync(usual).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A loop that has not even begun a round gets no second wait.
        var idleWaits = Handover.HasRound ? 0 : 1;

        while (!reached.IsCompleted && !shutdown.IsCancellationRequested)
        {
            idleWaits = Handover.Steps == steps ? idleWaits + 1 : 0;
            steps = Handover.Steps;

            if (idleWaits == 2)
            {
                break;
            }

            await reached
                .WaitAsync(Times.Stall, scheduler.Clock, shutdown)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<bool> TryWaitAsync(Action<Action> when, TimeSpan time, CancellationToken limit)
    {
        var reached = WatchAsync(when);
        await reached
            .WaitAsync(time, scheduler.Clock, limit)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return reached.IsCompleted;
    }

    /// <summary>Posts <paramref name="when"/> to the loop, and returns a task that completes when it calls back, or at once if the loop has ended.</summary>
    private Task WatchAsync(Action<Action> when)
    {
        if (Member.IsStopped)
        {
            return Task.CompletedTask;
        }

        var reached = new TaskCompletionSource();
        member.Post(() => when(() => scheduler.Post(reached.SetResult)));
        return reached.Task;
    }
}
