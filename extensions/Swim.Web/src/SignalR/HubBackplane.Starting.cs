using Swim.Host;

namespace Swim.Web.SignalR;

/// <content>
/// The start of an instance. The web server accepts clients before the member has joined, so messages for other instances are held back
/// until the peers are known, and the first connections wait until the peers know this instance.
/// </content>
internal sealed partial class HubBackplane
{
    private const int MaxHeldBackBytes = 16 << 20;

    /// <summary>An instance whose seeds do not answer serves its own clients after this time.</summary>
    public static readonly TimeSpan MaxStartWait = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _starting = new();
    private readonly List<byte[]> _heldBack = [];
    private int _heldBackBytes;
    private volatile bool _hasHostStarted;
    private volatile bool _hasJoined;

    public bool HasHeldBackMessages => !_hasJoined && _heldBackBytes > 0;

    /// <summary>
    /// What a sender waits for. It does not wait while the host starts, because the member starts last, and a hosted service that sends in
    /// its own start would wait for itself.
    /// </summary>
    public Task Ready => _hasHostStarted ? _ready.Task : Task.CompletedTask;

    /// <summary>Completes when the other instances know this one, or when it has waited long enough for that.</summary>
    public Task ReadyForClients => _ready.Task;

    /// <summary>Runs from the start of the host until the token is cancelled or the member has stopped. It never throws.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        _hasHostStarted = true;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        using var limit = peers.Clock.CreateTimer(
            _ => _ready.TrySetResult(),
            null,
            MaxStartWait,
            Timeout.InfiniteTimeSpan
        );
        var following = JoinAndFollowAsync(ended.Token);
        await ReceiveAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ended.CancelAsync().ConfigureAwait(false);
        await following.ConfigureAwait(false);
    }

    /// <summary>Ends the holding back without a join, and reports the messages that are lost.</summary>
    public void AbandonStart()
    {
        lock (_starting)
        {
            if (_heldBack.Count > 0)
            {
                telemetry.NotJoined(_heldBack.Count);
            }

            EndStart();
        }
    }

    private async Task JoinAndFollowAsync(CancellationToken stop)
    {
        try
        {
            if (await peers.TryJoinAsync(stop).ConfigureAwait(false))
            {
                SendHeldBack();
                await peers.FollowAsync(stop).ConfigureAwait(false);
            }
        }
        catch (Exception exception)
        {
            // If the member did not start, the host says why.
            if (
                exception is not (OperationCanceledException or ObjectDisposedException or SwimStartException)
            )
            {
                telemetry.Failed(exception);
            }
        }

        AbandonStart();
    }

    /// <summary>Returns false if the instance has joined meanwhile.</summary>
    private bool TryHoldBack(Delivery delivery)
    {
        var frame = WriteWithinLimit(delivery);

        lock (_starting)
        {
            if (_hasJoined)
            {
                return false;
            }

            if (_heldBackBytes + frame.Length > MaxHeldBackBytes)
            {
                telemetry.NotJoined(1);
            }
            else
            {
                _heldBack.Add(frame);
                _heldBackBytes += frame.Length;
            }

            return true;
        }
    }

    private void SendHeldBack()
    {
        lock (_starting)
        {
            foreach (var delivery in _heldBack.Select(frame => HubFrameCodec.Read(frame)).OfType<Delivery>())
            {
                _ = SendToPeers(delivery, TargetsOf(delivery, peers.AreTablesTrusted));
            }

            EndStart();
        }
    }

    private void EndStart()
    {
        _heldBack.Clear();
        _heldBack.TrimExcess();
        _hasJoined = true;
        _ready.TrySetResult();
    }
}
