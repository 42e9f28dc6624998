namespace Swim.Host;

/// <summary>
/// The channels to other processes. A channel is the ordered stream of messages between two processes, and outlasts its connections. This class
/// tracks the <see cref="Presence"/> of each process, and acts on its changes (R20.6).
/// </summary>
internal sealed class ChannelTable(Messenger messenger, MessengerState state)
{
    private const int MaxBlockedNames = 5;

    // How many messages may be unacknowledged without counting as a backlog. A few are always in flight, such as the calls that ask for reports.
    private const int UsualInFlight = 8;

    // The channels that have a connection or wait for a deadline. A tick reviews only these channels.
    private readonly HashSet<PeerChannel> _watched = [];

    // The last epoch, a number that tells a channel from earlier channels to the same process. Epochs start from the current time, in case a clock
    // that was set back gives two processes one identity.
    private ulong _lastEpoch = (ulong)state.Clock.GetUtcNow().UtcTicks;

    public IReadOnlyCollection<PeerChannel> Watched => _watched;

    /// <summary>The bytes that other members have not acknowledged.</summary>
    public long BufferedBytes => _watched.Sum(channel => channel.Outbox.Bytes);

    // All channels. This property scans the whole cluster, so it must not be used once per message.
    public List<PeerChannel> All => [.. state.Peers.All.Select(peer => peer.Channel).OfType<PeerChannel>()];

    /// <summary>Whether messages for a process are accepted, because it is an active member or still connected.</summary>
    public static bool IsPresent(Peer peer) =>
        peer.Channel is { } channel ? channel.Presence == Presence.Present : peer.Standing == Standing.Active;

    public void Watch(PeerChannel channel) => _watched.Add(channel);

    public void ClearWatched() => _watched.Clear();

    public void ReviewWatched()
    {
        foreach (var channel in _watched.ToArray())
        {
            Review(channel);
        }
    }

    public PeerChannel ChannelTo(Peer peer) =>
        peer.Channel ??= new PeerChannel(peer, ++_lastEpoch, isLocal: peer == state.Self, state.Now);

    /// <summary>Updates the presence of a channel, says farewell or dials if needed, and decides whether ticks keep reviewing the channel.</summary>
    public void Review(PeerChannel channel)
    {
        if (channel.IsLocal || state.IsClosed || channel.Peer.Channel != channel)
        {
            return;
        }

        UpdatePresence(channel);

        if (channel.Presence == Presence.Present)
        {
            messenger.Stopping.SayFarewellIfDone(channel);
            messenger.Dialer.DialIfNeeded(channel);
        }

        var isSettled = channel.Presence switch
        {
            Presence.Present => !channel.NeedsConnection && channel.Peer.Standing == Standing.Active,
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

    public void Vanish(PeerChannel channel)
    {
        channel.Vanish();
        messenger.Subscriptions.MarkEnd(channel, isFarewell: false);
        messenger.Calls.AbortCalls(channel);
        messenger.Backpressure.FailWaiters(channel);
    }

    public void GiveUp(PeerChannel channel, string reason)
    {
        channel.GiveUp();
        messenger.Publications.EndFeeds(channel);
        messenger.Losses.DropMessages(channel, reason);
    }

    public void Forget(PeerChannel channel, bool keepsPeer)
    {
        messenger.Dialer.ForgetTrial(channel);
        _watched.Remove(channel);
        channel.Peer.Channel = null;

        if (!keepsPeer)
        {
            state.Peers.Remove(channel.Peer);
        }
    }

    public List<PeerBacklog> ReadBacklogs() =>
        [.. _watched.Select(BacklogOf).Where(one => one.IsFull || one.Messages > UsualInFlight)];

    /// <summary>Dials for a channel that has new work and no open connection. Ticks then review the channel, so that a failed dial is repeated.</summary>
    public void Reconnect(PeerChannel channel)
    {
        if (channel.Presence == Presence.Present && !state.IsClosed)
        {
            _watched.Add(channel);
            messenger.Dialer.DialIfNeeded(channel);
        }
    }

    /// <summary>R20.6: moves a channel through the stages of <see cref="Presence"/>, or back to <see cref="Presence.Present"/>.</summary>
    private void UpdatePresence(PeerChannel channel)
    {
        var standing = channel.Peer.Standing;

        if (!channel.HasPeerStopped && (standing == Standing.Active || channel.IsConnected))
        {
            if (channel.Presence != Presence.Present)
            {
                channel.Return();
                messenger.Publications.MatchTopics(channel.Peer);
                messenger.Subscriptions.TellOfReturn(channel.Peer);
            }

            return;
        }

        if (messenger.Closures.AwaitsVerdictUntil(channel) is { } until)
        {
            state.WakeAt(until);
            return;
        }

        if (channel.Presence == Presence.Present)
        {
            channel.BeginAbsence(state.Now);
        }

        messenger.Closures.ExamineIfLeft(channel);
        var isFinal = channel.HasPeerStopped || standing == Standing.Replaced;
        var mayConnect = standing is Standing.Left or Standing.Unknown && !channel.HasPeerEnded;
        var vanishAt = channel.AbsentSince + (mayConnect ? Leaving.ConnectTime.Ticks : 0);
        var giveUpAt = isFinal ? vanishAt : vanishAt + state.Options.ResumeTime.Ticks;

        if (channel.Presence == Presence.Leaving && state.Now >= vanishAt)
        {
            Vanish(channel);
        }

        // A connected process is not given up, because after its farewell it still acknowledges records until it closes the connection.
        if (channel.Presence == Presence.Vanished && state.Now >= giveUpAt && !channel.IsConnected)
        {
            GiveUp(channel, isFinal ? "it has stopped" : "it was down for longer than ResumeTime");
        }

        if (channel.Presence != Presence.GivenUp && !channel.IsConnected)
        {
            state.WakeAt(channel.Presence == Presence.Leaving ? vanishAt : giveUpAt);
        }
    }

    private static PeerBacklog BacklogOf(PeerChannel channel) =>
        new(
            channel.Peer.Identity.EndPoint.ToString(),
            channel.Peer.Name,
            channel.Outbox.End - channel.Outbox.First + channel.Lanes.Values.Sum(lane => lane.Waiters.Count),
            channel.Outbox.Bytes,
            channel.IsConnected,
            channel.IsOutboxFull || channel.RemoteFullQueues.Count > 0,
            [.. channel.RemoteFullQueues.Take(MaxBlockedNames)]
        );
}
