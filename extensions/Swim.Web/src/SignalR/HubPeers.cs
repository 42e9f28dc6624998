using System.Collections.Immutable;
using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>
/// The other instances of the application, and which of them has connections for a route.
/// <para>
/// A member can subscribe to only 256 names, so groups, users and connections cannot be topics. Instead each instance publishes the
/// changes of its routes, and keeps a copy of every peer's table. A copy that lags behind would lose messages, so an instance that gains
/// a route waits until all peers have confirmed it. A silent peer is waited for only during <see cref="TrustTime"/>. That is safe because
/// an instance ignores its copies, and sends to all peers, whenever it may have missed a change from longer ago than that.
/// </para>
/// </summary>
internal sealed partial class HubPeers
{
    public static readonly TimeSpan TrustTime = TimeSpan.FromSeconds(3);

    // The margin covers clocks that run at different rates.
    private static readonly TimeSpan ConfirmationWait = TrustTime * 1.05;

    private readonly string _topic;
    private readonly ISwimCluster _cluster;
    private readonly ISwimMessenger _messenger;
    private readonly HubBackplaneTelemetry _telemetry;
    private volatile ImmutableDictionary<NodeIdentity, HubPeer> _byIdentity = [];
    private volatile HubPeer[] _all = [];
    private long _trustedUntil = long.MinValue;

    public HubPeers(
        string topic,
        ISwimCluster cluster,
        ISwimMessenger messenger,
        TimeProvider clock,
        HubBackplaneTelemetry telemetry
    )
    {
        _topic = topic;
        _cluster = cluster;
        _messenger = messenger;
        _telemetry = telemetry;
        Clock = clock;
        Own = new OwnRoutes(change => _ = PublishAsync(change));
        Subscription = NodeMessenger.SubscribeFeature(messenger, topic, NameOwner.Feature);
        messenger.AddPublication(topic);
    }

    public TimeProvider Clock { get; }

    public OwnRoutes Own { get; }

    /// <summary>All frames use this one name, which keeps them in their sender's order.</summary>
    public ISwimSubscription Subscription { get; }

    public HubPeer[] All => _all;

    /// <summary>Whether the copies of the tables have every route whose owner has stopped waiting for confirmations.</summary>
    public bool AreTablesTrusted
    {
        get
        {
            var now = Clock.GetTimestamp();

            if (now < Volatile.Read(ref _trustedUntil))
            {
                return true;
            }

            var unconfirmed = Subscription.UnconfirmedTime;

            if (unconfirmed >= TrustTime)
            {
                return false;
            }

            var remaining = (TrustTime - unconfirmed).TotalSeconds * Clock.TimestampFrequency;
            Volatile.Write(ref _trustedUntil, now + (long)remaining);
            return true;
        }
    }

    private HubPeer[] Present => Array.FindAll(_all, peer => !peer.Outage.IsActive);

    /// <summary>The peers that are not down and may have connections for a route.</summary>
    public HubPeer[] With(ulong route) =>
        AreTablesTrusted ? Array.FindAll(Present, peer => peer.Routes.MayContain(route)) : Present;

    /// <summary>Completes when every peer sends to the routes that this instance had at a version.</summary>
    public async Task ConfirmAsync(ulong version)
    {
        var confirmed = Task.WhenAll(Array.ConvertAll(Present, peer => peer.ConfirmAsync(version)));
        await confirmed
            .WaitAsync(ConfirmationWait, Clock)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Sends a hub message to a peer. A failure is reported and not thrown, because the other peers have got the message.</summary>
    public Task DeliverAsync(HubPeer peer, byte[] frame)
    {
        if (TryBuffer(peer, frame))
        {
            return Task.CompletedTask;
        }

        var sending = SendDeliveryAsync(peer.Identity, frame);

        // The messenger refuses messages a moment before its mark is read. A send that has waited is not buffered, to keep the order.
        if (
            sending.Exception?.InnerException is SwimMessageException
            {
                Error: MessageError.MemberGone,
                HasReceiverEnded: false
            }
        )
        {
            BeginOutage(peer.Identity);

            if (TryBuffer(peer, frame))
            {
                return Task.CompletedTask;
            }
        }

        return ReportFailureAsync(peer.Identity, sending);
    }

    /// <summary>Reports the messages that still wait for peers that are down, when this instance stops.</summary>
    public void AbandonOutages()
    {
        foreach (var peer in _all)
        {
            DropBuffered(peer, "It was down when this instance stopped.");
        }
    }

    /// <summary>Calls a peer. Returns null if its reply cannot be read.</summary>
    /// <exception cref="SwimMessageException">There is no reply.</exception>
    /// <exception cref="ObjectDisposedException">This member has stopped.</exception>
    public async Task<Frame?> CallAsync(
        NodeIdentity peer,
        byte[] frame,
        TimeSpan? timeout,
        CancellationToken token
    )
    {
        var reply = await _messenger.CallAsync(peer, _topic, frame, timeout, token).ConfigureAwait(false);
        return HubFrameCodec.Read(reply);
    }

    public static bool IsFailure(Exception exception) =>
        exception is SwimMessageException or ObjectDisposedException;

    /// <summary>Handles a frame about routes. Returns false for any other frame.</summary>
    public bool TryHandle(SwimMessage message, Frame frame)
    {
        switch (frame)
        {
            case RouteChange change:
                Find(message.Sender)?.Routes.Apply(change);
                return true;
            case TablePart part:
                Find(message.Sender)?.Routes.Apply(part);
                return true;
            case Confirmation confirmation:
                Add(message.Sender)?.Routes.Require(confirmation.Version);
                message.Reply(ReadOnlyMemory<byte>.Empty);
                return true;
            case Introduction:
                AnswerIntroduction(message);
                return true;
            default:
                return false;
        }
    }

    public void HandleMark(SwimMessage mark)
    {
        if (mark.Kind == SwimMessageKind.Gap)
        {
            Find(mark.Sender)?.Routes.Forget();
        }
        else if (mark is { Kind: SwimMessageKind.Vanished, HasSenderEnded: false })
        {
            BeginOutage(mark.Sender);
        }
        else
        {
            Remove(mark.Sender);
        }

        _telemetry.Marked(mark);
    }

    private HubPeer? Find(NodeIdentity identity) => _byIdentity.GetValueOrDefault(identity);

    private void DropBuffered(HubPeer peer, string reason) =>
        peer.Outage.End(_ => _telemetry.NotSent(peer.Identity, reason));

    /// <summary>Returns false unless the peer is down. A frame that does not fit is reported.</summary>
    private bool TryBuffer(HubPeer peer, byte[] frame)
    {
        var isAdded = peer.Outage.TryAdd(frame, out var isFull);

        if (isFull)
        {
            _telemetry.NotSent(peer.Identity, "It is down, and the buffer for it is full.");
        }

        return isAdded || isFull;
    }

    private async Task SendDeliveryAsync(NodeIdentity peer, byte[] frame)
    {
        await _messenger.SendAsync(peer, _topic, frame).ConfigureAwait(false);
        _telemetry.Sent();
    }

    private async Task ReportFailureAsync(NodeIdentity peer, Task sending)
    {
        try
        {
            await sending.ConfigureAwait(false);
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            _telemetry.NotSent(peer, exception.Message);
        }
    }

    private async Task<bool> RequestConfirmationAsync(NodeIdentity peer, ulong version)
    {
        try
        {
            var frame = HubFrameCodec.Write(new Confirmation(version));
            await _messenger.CallAsync(peer, _topic, frame, ConfirmationWait).ConfigureAwait(false);
            return true;
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            return exception
                is ObjectDisposedException
                    or SwimMessageException { Error: MessageError.MemberGone };
        }
    }

    private async Task PublishAsync(RouteChange change)
    {
        try
        {
            await _messenger.PublishAsync(_topic, HubFrameCodec.Write(change)).ConfigureAwait(false);
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            // The peers notice the missing version at the next change or confirmation, and ask for the table.
        }
    }

    private async Task SendAsync(NodeIdentity peer, TablePart part)
    {
        try
        {
            await _messenger.SendAsync(peer, _topic, HubFrameCodec.Write(part)).ConfigureAwait(false);
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            // The peer's copy stays unknown, so it asks again.
        }
    }
}
