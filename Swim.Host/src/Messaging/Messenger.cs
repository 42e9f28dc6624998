using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>
/// The logic of direct messages, calls and topics (R20), without sockets, clocks or threads. Bytes, time and requests are arguments. This class
/// passes time and the changes of membership on to its parts, which reach each other through this class. A channel is the ordered stream between two
/// processes. It carries records, such as messages, replies and acknowledgements, which are batched into frames.
/// <para>
/// <b>The path of a message.</b> <see cref="Transmissions"/> finds the receiver, or <see cref="Publications"/> finds the subscribers.
/// <see cref="Backpressure"/> makes the message wait for room, unless <see cref="SlowSubscribers"/> ends that wait.
/// <see cref="RecordWriter"/> puts it into the outbox of a channel and later into a frame.
/// At the other end <see cref="RecordReader"/> gives the message to <see cref="Subscriptions"/>, or to <see cref="CallTable"/> if it is a call
/// or a reply. <see cref="QueueCredit"/> asks senders to wait while a queue is full. <see cref="OwnOffer"/> announces the names in use.
/// </para>
/// <para>
/// <b>The life of a channel.</b> <see cref="ChannelDialer"/> connects, <see cref="Handshakes"/> resumes the channel, <see cref="Heartbeats"/> keeps
/// the connection alive, and <see cref="ConnectionTable"/> closes it. <see cref="Closures"/> then asks the member's judge whether the other
/// process has ended. <see cref="ChannelTable"/> decides when that process has vanished, and has <see cref="MessageLosses"/> drop the messages for it.
/// <see cref="GracefulStop"/> announces this process's shutdown with a farewell record.
/// </para>
/// <para>
/// <b>State.</b> Each part owns its private tables. The state of one channel is in a <see cref="PeerChannel"/> with its <see cref="Outbox"/>,
/// <see cref="DialState"/> and <see cref="PeerEndState"/>, whose properties only their own methods set. <see cref="MessengerState"/>,
/// <see cref="Peer"/>, <see cref="ChannelConnection"/>, <see cref="Transmission"/> and <see cref="Inbox"/> are shared, and several parts
/// write them.
/// </para>
/// <para>
/// <b>Threads.</b> The driver makes each call under one lock, on the thread of a caller, of the sockets, of the timer or of its serial queue.
/// No call blocks, and no effect calls back synchronously. But a record for this process itself is read within the call that appends it.
/// <see cref="MessengerFeed"/> and the <see cref="Judge"/> run in the member's loop and only post here, so a flood of messages delays no probe.
/// </para>
/// <para><b>Invariants.</b></para>
/// <list type="bullet">
/// <item>A channel has at most one current connection, and at most one trial connection beside it (R20.2, R20.14).</item>
/// <item>A record keeps its place in the outbox until it is acknowledged or the channel is forgotten. It may only be replaced (R20.3).</item>
/// <item>A send or a publish that is dropped from an outbox is replaced by a gap, which tells the receiver of the loss (R20.6).</item>
/// </list>
/// </summary>
internal sealed class Messenger
{
    private readonly MessengerState _state;

    public Messenger(
        MessagingOptions options,
        IMessengerEffects effects,
        MessageTelemetry telemetry,
        ILogger logger,
        DateTimeOffset startedAt
    )
    {
        _state = new(options, effects, telemetry, logger, startedAt);
        Channels = new(this, _state);
        Connections = new(this, _state);
        Heartbeats = new(this);
        Handshakes = new(this, _state);
        Dialer = new(this, _state);
        Closures = new(this, _state);
        Writer = new(this, _state);
        Reader = new(this, _state);
        Transmissions = new(this, _state);
        Backpressure = new(this, _state);
        SlowSubscribers = new(this, _state);
        Calls = new(this, _state);
        Offer = new(this, _state);
        Publications = new(this, _state);
        Subscriptions = new(this, _state);
        Credit = new(this, _state);
        Losses = new(_state);
        Stopping = new(this, _state);
    }

    public ChannelTable Channels { get; }

    public ConnectionTable Connections { get; }

    public Heartbeats Heartbeats { get; }

    public Handshakes Handshakes { get; }

    public ChannelDialer Dialer { get; }

    public Closures Closures { get; }

    public RecordWriter Writer { get; }

    public RecordReader Reader { get; }

    public Transmissions Transmissions { get; }

    public Backpressure Backpressure { get; }

    public SlowSubscribers SlowSubscribers { get; }

    public CallTable Calls { get; }

    public OwnOffer Offer { get; }

    public Publications Publications { get; }

    public Subscriptions Subscriptions { get; }

    public QueueCredit Credit { get; }

    public MessageLosses Losses { get; }

    public GracefulStop Stopping { get; }

    /// <summary>When to call <see cref="Tick"/>. Any call of the messenger may make this time earlier.</summary>
    public long DueAt => _state.DueAt;

    public bool IsClosed => _state.IsClosed;

    public bool HasJoined => _state.HasJoined;

    /// <summary>Sets the messenger's clock. This call must precede every other call.</summary>
    public void SetTime(Moment now)
    {
        // Encrypted connections are closed after a jump of the clock, because this process may have been restored from a snapshot, and would then
        // reuse nonces (R18.2).
        if (_state.Clock.Set(now))
        {
            Connections.CloseWhere(connection => connection.Key is not null);
        }
    }

    /// <summary>Replaces <see cref="SetTime"/> before a call that writes no frame.</summary>
    public void Advance(long ticks) => _state.Clock.Advance(ticks);

    public void Update(OwnFacts facts)
    {
        if (_state.IsClosed)
        {
            return;
        }

        var previous = _state.Own;
        _state.Own = facts;
        Connections.CloseWhere(connection => connection.Key is { } key && !_state.Keys.Contains(key));

        if (previous?.Identity != facts.Identity)
        {
            BeginAs(facts);
        }
    }

    public void Update(PeerFacts facts)
    {
        if (_state.IsClosed || facts.Identity == _state.Own!.Identity)
        {
            return;
        }

        var peer = _state.Peers.FindOrAdd(facts.Identity);
        peer.Standing = facts.Standing;

        // Membership drops the metadata with the record, but a process that is still connected keeps what it offered.
        if (facts.Standing is not (Standing.Unknown or Standing.Replaced))
        {
            peer.HasKeys = facts.Metadata.Keys.Accepted.Count > 0;
            _state.Peers.Describe(peer, facts.Metadata.Name, facts.Metadata.Offer);
        }

        if (peer.Channel is { } channel)
        {
            Channels.Review(channel);

            if (facts.Standing == Standing.Left)
            {
                channel.Lanes.Values.ToList().ForEach(SlowSubscribers.Release);
            }
        }
        else if (facts.Standing is Standing.Unknown or Standing.Replaced)
        {
            _state.Peers.Remove(peer);
        }

        Publications.MatchTopics(peer);
        Transmissions.RouteWaiting();
    }

    /// <summary>Handles the member's join. The offers of the other members are now known, so the messages that waited for the join are routed.</summary>
    public void Joined()
    {
        _state.HasJoined = true;
        Transmissions.BeginTimeouts();
        Subscriptions.CheckAllReady();
    }

    /// <summary>Routes the application's publishes, which have waited until the member was admitted or has left.</summary>
    public void AdmissionDecided(AdmissionOutcome outcome)
    {
        _state.Admission = outcome;
        Transmissions.RouteWaiting();
    }

    public void Tick()
    {
        _state.DueAt = MemberClock.Never;
        Credit.PassStalledSubscribers();
        Transmissions.Expire();
        SlowSubscribers.Tick();
        Stopping.AbortWaitsAfterTimeout();
        Connections.Tick();
        Dialer.TickDatagramSockets();
        Channels.ReviewWatched();
        Stopping.CheckStopped();
    }

    /// <summary>Discards all channels and starts under a new identity, because the other members see a new identity as a new process.</summary>
    private void BeginAs(OwnFacts facts)
    {
        Connections.CloseWhere(_ => true);

        foreach (var peer in _state.Peers.All.Where(peer => peer.Channel is not null).ToList())
        {
            // The order matters, because ending the topics that this process sends to itself makes it a source of its own subscriptions again.
            Publications.EndFeeds(peer.Channel!);
            Channels.Vanish(peer.Channel!);
            Channels.GiveUp(peer.Channel!, "this member took a new identity");
            Channels.Forget(
                peer.Channel!,
                keepsPeer: peer != _state.Self && peer.Standing != Standing.Unknown
            );
        }

        Publications.ResetCounts();
        _state.Telemetry.Begin(facts.Identity);
        _state.Self = _state.Peers.FindOrAdd(facts.Identity);
        _state.Self.Standing = Standing.Active;
        _state.Peers.Describe(_state.Self, facts.Name, Offer.Current);
        Channels.ChannelTo(_state.Self);

        foreach (var peer in _state.Peers.All.ToList())
        {
            Publications.MatchTopics(peer);
        }
    }
}
