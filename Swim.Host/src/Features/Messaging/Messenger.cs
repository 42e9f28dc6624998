using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>
/// Direct messages, calls and topics (R20), without sockets, clocks or threads. Bytes, time and requests are arguments, and one caller
/// drives it at a time. It runs beside the <see cref="HostedMember"/> and not in its loop, so that a flood of messages delays no probe.
/// This file has its life, and what it does when members come and go.
/// </summary>
internal sealed partial class Messenger(
    MessagingOptions options,
    IMessengerEffects effects,
    MessageTelemetry telemetry,
    ILogger logger,
    DateTimeOffset startedAt
)
{
    // Deadlines are rounded up to this, so that many of them share one tick.
    private const long Resolution = 10 * TimeSpan.TicksPerMillisecond;

    private readonly MemberClock _clock = new(startedAt);
    private readonly PeerDirectory _peers = new();

    // The channels that have a connection or wait for a time. A tick looks at no others.
    private readonly HashSet<PeerChannel> _watched = [];
    private OwnFacts? _own;
    private Peer? _self;

    // It begins with the time, in case a clock that was set back gives two processes one identity.
    private ulong _lastEpoch = (ulong)startedAt.UtcTicks;
    private bool _hasJoined;

    /// <summary>When to call <see cref="Tick"/>. Any call may bring it forward.</summary>
    public long DueAt { get; private set; } = MemberClock.Never;

    public bool IsClosed { get; private set; }

    public bool HasJoined => _hasJoined;

    /// <summary>The bytes that other members have not acknowledged.</summary>
    public long BufferedBytes => _watched.Sum(channel => channel.Outbox.Bytes);

    private long Now => _clock.Now;

    // It scans the cluster, so no message may need it.
    private List<PeerChannel> Channels => [.. _peers.All.Select(peer => peer.Channel).OfType<PeerChannel>()];

    /// <summary>Must precede every other call.</summary>
    public void SetTime(Moment now)
    {
        // After a jump of the clock this may be a copy of the process, resumed from a snapshot, which would use nonces again (R18.2).
        if (_clock.Set(now))
        {
            CloseConnections(connection => connection.Key is not null);
        }
    }

    public void Update(OwnFacts facts)
    {
        if (IsClosed)
        {
            return;
        }

        var previous = _own;
        _own = facts;
        CloseConnections(connection => connection.Key is { } key && !Keys.Contains(key));

        if (previous?.Identity != facts.Identity)
        {
            BeginAs(facts);
        }
    }

    public void Update(PeerFacts facts)
    {
        if (IsClosed || facts.Identity == _own!.Identity)
        {
            return;
        }

        var peer = _peers.FindOrAdd(facts.Identity);
        peer.Standing = facts.Standing;

        // Membership drops the metadata with the record, but a process that is still connected keeps what it offered.
        if (facts.Standing is not (Standing.Unknown or Standing.Replaced))
        {
            peer.HasKeys = facts.Metadata.Keys.Accepted.Count > 0;
            _peers.Describe(peer, facts.Metadata.Name, facts.Metadata.Offer);
        }

        if (peer.Channel is { } channel)
        {
            Review(channel);
        }
        else if (facts.Standing is Standing.Unknown or Standing.Replaced)
        {
            _peers.Remove(peer);
        }

        MatchTopics(peer);
        RouteWaiting();
    }

    /// <summary>The member knows the offers of the others, so what waited for that can go.</summary>
    public void Joined()
    {
        _hasJoined = true;

        foreach (var transmission in _unrouted.Where(one => one.Kind != RecordKind.Call))
        {
            transmission.Deadline = _clock.After(transmission.Timeout);
            WakeAt(transmission.Deadline);
        }

        RouteWaiting();

        foreach (var inbox in _inboxes.Values)
        {
            CheckReady(inbox);
        }
    }

    public void Tick()
    {
        DueAt = MemberClock.Never;
        ExpireTransmissions();
        HurryIfLate();
        CheckConnections();
        TickDatagramSockets();

        foreach (var channel in _watched.ToList())
        {
            Review(channel);
        }

        CheckStopped();
    }

    /// <summary>Whether messages for a process are accepted, because it is an active member or still connected.</summary>
    private static bool IsPresent(Peer peer) =>
        peer.Channel is { } channel ? channel.Presence == Presence.Present : peer.Standing == Standing.Active;

    private void WakeAt(long time)
    {
        if (time < DueAt)
        {
            DueAt = (time + Resolution - 1) / Resolution * Resolution;
        }
    }

    /// <summary>To the others a new identity is a new process, so all channels begin anew.</summary>
    private void BeginAs(OwnFacts facts)
    {
        CloseConnections(_ => true);

        foreach (var peer in _peers.All.Where(peer => peer.Channel is not null).ToList())
        {
            // In this order, because the end of its own feeds makes this process a source of its own subscriptions again.
            EndFeeds(peer.Channel!);
            Vanish(peer.Channel!);
            GiveUp(peer.Channel!, "this member took a new identity");
            Forget(peer.Channel!, keepsPeer: peer != _self && peer.Standing != Standing.Unknown);
        }

        foreach (var publication in _publications.Values)
        {
            publication.Count = 0;
        }

        telemetry.Begin(facts.Identity);
        _self = _peers.FindOrAdd(facts.Identity);
        _self.Standing = Standing.Active;
        _peers.Describe(_self, facts.Name, _offer);
        ChannelTo(_self);

        foreach (var peer in _peers.All.ToList())
        {
            MatchTopics(peer);
        }
    }

    private PeerChannel ChannelTo(Peer peer) =>
        peer.Channel ??= new PeerChannel(peer, ++_lastEpoch, isLocal: peer == _self) { UsedAt = Now };

    /// <summary>Takes the steps that the state of a channel calls for, and notes when to look at it again.</summary>
    private void Review(PeerChannel channel)
    {
        if (channel.IsLocal || IsClosed || channel.Peer.Channel != channel)
        {
            return;
        }

        FollowPresence(channel);

        if (channel.Presence == Presence.Present)
        {
            SayFarewellIfDone(channel);
            DialIfNeeded(channel);
        }

        var isSettled = channel.Presence switch
        {
            Presence.Present => !channel.NeedsConnection,
            Presence.GivenUp => true,
            _ => false,
        };

        if (!isSettled || channel.Connection is not null)
        {
            _watched.Add(channel);
        }
        else if (
            channel.Presence == Presence.GivenUp
            && channel.Peer.Standing is Standing.Unknown or Standing.Replaced
        )
        {
            Forget(channel, keepsPeer: false);
        }
        else
        {
            _watched.Remove(channel);
        }
    }

    /// <summary>R20.6: moves a channel through the stages of <see cref="Presence"/>, or back to the first.</summary>
    private void FollowPresence(PeerChannel channel)
    {
        var standing = channel.Peer.Standing;

        if (!channel.HasPeerStopped && (standing == Standing.Active || channel.IsConnected))
        {
            if (channel.Presence != Presence.Present)
            {
                channel.Presence = Presence.Present;
                channel.DialAt = 0;
                MatchTopics(channel.Peer);
                TellOfReturn(channel.Peer);
            }

            return;
        }

        if (channel.Presence == Presence.Present)
        {
            channel.Presence = Presence.Leaving;
            channel.AbsentSince = Now;
        }

        ExamineIfLeft(channel);
        var isFinal = channel.HasPeerStopped || standing == Standing.Replaced;
        var mayConnect = standing is Standing.Left or Standing.Unknown && !channel.HasPeerEnded;
        var vanishAt = channel.AbsentSince + (mayConnect ? Leaving.ConnectTime.Ticks : 0);
        var giveUpAt = isFinal ? vanishAt : vanishAt + options.ResumeTime.Ticks;

        if (channel.Presence == Presence.Leaving && Now >= vanishAt)
        {
            Vanish(channel);
        }

        // After its farewell a process still acknowledges what it gets, until it closes the connection.
        if (channel.Presence == Presence.Vanished && Now >= giveUpAt && !channel.IsConnected)
        {
            GiveUp(channel, isFinal ? "it has stopped" : "it was down for longer than ResumeTime");
        }

        if (channel.Presence != Presence.GivenUp && !channel.IsConnected)
        {
            WakeAt(channel.Presence == Presence.Leaving ? vanishAt : giveUpAt);
        }
    }

    private void Vanish(PeerChannel channel)
    {
        channel.Presence = Presence.Vanished;
        MarkEnd(channel, isFarewell: false);
        AbortCalls(channel);
        FailWaiters(channel);
    }

    private void GiveUp(PeerChannel channel, string reason)
    {
        channel.Presence = Presence.GivenUp;
        EndFeeds(channel);
        DropMessages(channel, reason);
    }

    private void Forget(PeerChannel channel, bool keepsPeer)
    {
        ForgetTrial(channel);
        _watched.Remove(channel);
        channel.Peer.Channel = null;

        if (!keepsPeer)
        {
            _peers.Remove(channel.Peer);
        }
    }
}
