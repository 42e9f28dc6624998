using System.Text.Json;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Drives a <see cref="Lease"/> with a real member and real time. It outlasts its jobs while it is a voter, because a member that began anew
/// under the same identity would forget its promise.
/// </summary>
internal sealed class LeaseRunner : ILeaseEffects, IDisposable
{
    // It is longer than the timeout of a call.
    private static readonly TimeSpan MaxReleaseTime = TimeSpan.FromSeconds(3);

    private readonly CancellationTokenSource _stop = new();
    private readonly SwimNode _node;
    private readonly NodeMessenger _messenger;
    private readonly ISwimSubscription _subscription;
    private readonly ITimer _timer;

    /// <exception cref="SwimMessageException">The member subscribes to too many names.</exception>
    public LeaseRunner(SwimNode node, LeaseSettings settings, TimeProvider clock)
    {
        _node = node;
        _messenger = (NodeMessenger)node.Messenger;
        _subscription = _messenger.SubscribeReserved(settings.Name);
        Lease = new Lease(settings, clock, this);
        _timer = clock.CreateTimer(
            _ => Lease.Step(),
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan
        );
        Lease.Follow(node.Snapshot);
        _ = RunAsync(AnswerAsync);
        _ = RunAsync(FollowAsync);
        _ = RunAsync(StepWhenJoinedAsync);
    }

    /// <summary>Raised under the lease's lock, so a handler must neither block nor call the lease.</summary>
    public event Action<LeaseStatus>? StatusChanged;

    public Lease Lease { get; }

    public bool HasJoined => !_node.IsJoining;

    public bool MayBeUnheard => _node.MayBeUnheard;

    public void Send(NodeIdentity to, LeaseRequest request, TimeSpan timeout, Action<LeaseReply?> ended) =>
        _ = CallAsync(to, request, timeout, ended);

    public Fate FateOf(NodeIdentity process) => _messenger.FateOf(process);

    public void StepAfter(TimeSpan wait) => _timer.RingAfter(wait);

    public void Changed(LeaseStatus status) => StatusChanged?.Invoke(status);

    /// <summary>Waits until the successor has been told of the release, or cannot be. A lease that other jobs still use is not released.</summary>
    public async Task WaitForReleaseAsync()
    {
        using var limit = new CancellationTokenSource(MaxReleaseTime);
        await WaitWhileAsync(() => Lease.IsReleasing, limit.Token).ConfigureAwait(false);
    }

    /// <summary>The member has left, which cancels the run. If that ends in time, the successor need not wait for the settle time.</summary>
    public Task HandOverAsync(CancellationToken limit)
    {
        Lease.Follow(_node.Snapshot);
        return WaitWhileAsync(() => Lease.IsUnreleased, limit);
    }

    public void Dispose()
    {
        _ = _stop.CancelAsync();
        _subscription.Dispose();
        _timer.Dispose();
    }

    private async Task WaitWhileAsync(Func<bool> isPending, CancellationToken limit)
    {
        using var changed = new SemaphoreSlim(0);
        Action<LeaseStatus> wake = _ => changed.Release();
        StatusChanged += wake;

        while (isPending() && !limit.IsCancellationRequested)
        {
            await changed.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // The lease raises the event under its lock, so none is under way once it has been asked again.
        StatusChanged -= wake;
        Lease.Step();
    }

    private async Task CallAsync(
        NodeIdentity to,
        LeaseRequest request,
        TimeSpan timeout,
        Action<LeaseReply?> ended
    )
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(request, LeaseJson.Default.LeaseRequest);
        var call = _messenger
            .CallReservedAsync(to, Lease.Settings.Name, bytes, timeout, CancellationToken.None)
            .AsTask();

        // It yields even if the call has failed at once, because the lease is in the middle of a step.
        await ((Task)call).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding
        );

        ended(
            call.IsCompletedSuccessfully
                ? LeaseJson.Read(call.Result.Span, LeaseJson.Default.LeaseReply)
                : null
        );
    }

    private async Task RunAsync(Func<CancellationToken, Task> part)
    {
        try
        {
            await part(_stop.Token).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException)
        {
            // The lease was dropped, or the member has ended.
        }
    }

    private async Task AnswerAsync(CancellationToken stop)
    {
        await foreach (var call in _subscription.WithCancellation(stop).ConfigureAwait(false))
        {
            var request = LeaseJson.Read(call.Payload.Span, LeaseJson.Default.LeaseRequest);

            if (
                call.Kind == SwimMessageKind.Call
                && request is not null
                && Lease.Answer(call.Sender, request) is { } reply
            )
            {
                call.Reply(reply, LeaseJson.Default.LeaseReply);
            }
            else
            {
                call.Fail("This is no request about a lease.");
            }
        }
    }

    private async Task FollowAsync(CancellationToken stop)
    {
        var followed = _node.Snapshot;

        await foreach (var _ in _node.WatchAsync(stop).ConfigureAwait(false))
        {
            // The events of a burst have one look at the members.
            if (_node.Snapshot is var snapshot && snapshot != followed)
            {
                followed = snapshot;
                Lease.Follow(snapshot);
            }
        }
    }

    /// <summary>No event tells that a member stops waiting for its seeds.</summary>
    private async Task StepWhenJoinedAsync(CancellationToken stop)
    {
        await _node.WaitWhileJoiningAsync(stop).ConfigureAwait(false);
        Lease.Follow(_node.Snapshot);
    }
}
