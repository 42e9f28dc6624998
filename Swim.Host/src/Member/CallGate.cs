using System.Collections.Concurrent;

namespace Swim.Host;

/// <summary>
/// R17.13: holds the application's calls that change or ask the cluster while the member may not serve, because they would succeed without reaching a
/// cluster that runs elsewhere. Calls pass in their order.
/// </summary>
/// <param name="permit">Returns the member's current permit, on any thread.</param>
internal sealed class CallGate(HostedMember member, Func<Permit> permit) : Feature
{
    /// <summary>The wait is long, because a service may start slowly, and a first instance waits for its admission.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);

    // Only the loop removes calls. One that has ended on another thread stays until it is the first.
    private readonly ConcurrentQueue<HeldCall> _held = [];
    private bool _isStopping;
    private bool _isCancelling;
    private bool _isStopped;

    /// <summary>Whether a call may go ahead at once. Any thread may read it.</summary>
    public bool IsOpen => _held.IsEmpty && member.Life.Now.IsAdmitted;

    /// <summary>The error of a call that has not passed the gate.</summary>
    public static SwimException Refusal(string reason, Permit permit) =>
        new(
            SwimError.NotConnected,
            $"The call had no effect, because {reason}. {permit.Obstacle ?? permit.Misconfiguration}".TrimEnd()
        );

    /// <summary>Decides a call at once if the gate is open, and otherwise holds it. The loop calls it.</summary>
    /// <inheritdoc cref="Hold"/>
    public void Enter(Action<Exception?> decided, CancellationToken cancellationToken)
    {
        if (IsOpen)
        {
            decided(null);
        }
        else
        {
            BeginWait(Hold(decided, cancellationToken));
        }
    }

    /// <summary>Holds a call. Any thread may call it, and must then have the loop call <see cref="BeginWait"/>.</summary>
    /// <param name="decided">Is called once: with null on the loop if the call may go ahead, or with its error on any thread. It must not throw.</param>
    /// <param name="cancellationToken">Ends the call while it is held.</param>
    public HeldCall Hold(Action<Exception?> decided, CancellationToken cancellationToken)
    {
        var call = new HeldCall(decided, cancellationToken);
        _held.Enqueue(call);

        // Either this thread sees the stop, or the stop sees the call.
        Interlocked.MemoryBarrier();

        if (Volatile.Read(ref _isStopped))
        {
            call.End(new ObjectDisposedException(nameof(ISwimCluster)));
        }

        return call;
    }

    public void BeginWait(HeldCall call) => (call.Deadline, DueAt) = (member.Clock.After(MaxWait), 0);

    /// <summary>Makes calls fail instead of waiting, because the application's stop may wait for them. The loop calls it.</summary>
    public void BeginStop() => (_isStopping, DueAt) = (true, 0);

    /// <summary>Cancels calls instead of failing them, because a background service that fails makes an orderly stop look like a crash. The loop calls it.</summary>
    public void BeginApplicationStop() => (_isCancelling, _isStopping, DueAt) = (true, true, 0);

    public override void LifeChanged(Life before, Life after) => DueAt = _held.IsEmpty ? DueAt : 0;

    public override void Tick()
    {
        while (_held.TryPeek(out var call))
        {
            var life = member.Life.Now;
            var isEnding = _isStopping || life.Stage >= LifeStage.Down;

            // Until writes are free, a query would miss members, and a cancellation would store a write instead of dropping it.
            var waits = !life.IsAdmitted || life.HoldsWrites;

            if (waits && !isEnding && !call.HasEnded && member.Clock.Now < call.Deadline)
            {
                DueAt = call.Deadline;
                return;
            }

            var reason = isEnding
                ? "this member stops or has left, and was never admitted to a cluster"
                : "this member was not admitted to a cluster within two minutes";
            var refusal = life.IsAdmitted ? null : Refusal(reason, permit());
            call.End(
                _isCancelling && refusal is not null
                    ? new OperationCanceledException(refusal.Message)
                    : refusal
            );
            _held.TryDequeue(out _);
        }
    }

    /// <summary>Fails all calls that are held, now or later. Any thread may call it, because a loop that has failed runs nothing more.</summary>
    public override void Stop()
    {
        Interlocked.Exchange(ref _isStopped, true);

        foreach (var call in _held)
        {
            call.End(new ObjectDisposedException(nameof(ISwimCluster)));
        }
    }
}

/// <summary>A call at the <see cref="CallGate"/>. The first of the gate and the call's token to end it decides its outcome.</summary>
internal sealed class HeldCall
{
    private readonly CancellationTokenRegistration _cancellation;
    private Action<Exception?>? _decided;

    public HeldCall(Action<Exception?> decided, CancellationToken cancellationToken)
    {
        _decided = decided;
        _cancellation = cancellationToken.UnsafeRegister(
            (_, token) => Decide(new OperationCanceledException(token)),
            null
        );
    }

    public long Deadline { get; set; } = MemberClock.Never;

    public bool HasEnded => Volatile.Read(ref _decided) is null;

    public void End(Exception? failure)
    {
        _cancellation.Unregister();
        Decide(failure);
    }

    private void Decide(Exception? failure) => Interlocked.Exchange(ref _decided, null)?.Invoke(failure);
}
