namespace Swim.Host;

/// <summary>The topics that this member publishes, and their subscribers (R20.4).</summary>
internal sealed class Publications(Messenger messenger, MessengerState state)
{
    private readonly Dictionary<string, Publication> _publications = new(StringComparer.Ordinal);

    public IEnumerable<string> Topics => _publications.Keys;

    /// <summary>Registers a topic that this member publishes. Returns an error if the offer has no room for another name, and otherwise null.</summary>
    public SwimMessageException? TryAddPublication(string topic)
    {
        if (_publications.ContainsKey(topic))
        {
            return null;
        }

        if (messenger.Offer.LackOfRoomInOffer(topic, _publications.Count, "published topics") is { } lack)
        {
            return lack;
        }

        _publications[topic] = new Publication(ChoosePacing(topic));
        messenger.Offer.Declare();

        foreach (var peer in state.Peers.SubscribersOf(topic).ToList())
        {
            MatchFeed(peer, topic);
        }

        return null;
    }

    /// <summary>Returns the processes that can receive a message of this name now.</summary>
    public NodeIdentity[] ReceiversOf(string name) =>
        [
            .. from peer in state.Peers.SubscribersOf(name)
            where ChannelTable.IsPresent(peer) && peer.Offer.SpeaksChannels
            select peer.Identity,
        ];

    /// <summary>Resets the counts of published messages, because this member has a new identity, under which it has published nothing yet.</summary>
    public void ResetCounts()
    {
        foreach (var publication in _publications.Values)
        {
            publication.Count = 0;
        }
    }

    public void Publish(Transmission transmission)
    {
        var publication = _publications[transmission.Name];

        // A publish that is refused reaches no subscriber, so the application can repeat it.
        if (
            publication.Pacing == Pacing.WaitOrFail
            && MustWaitForAll(publication, transmission)
            && !messenger.Backpressure.TryReserve(transmission)
        )
        {
            messenger.Transmissions.End(transmission, messenger.Backpressure.TooMuchWaits());
            return;
        }

        publication.PublishedAt = state.Now;
        publication.Count++;

        foreach (var channel in publication.Subscribers)
        {
            messenger.Backpressure.Enqueue(channel, transmission);
        }

        messenger.Backpressure.EndIfAccepted(transmission);

        if (!transmission.HasEnded)
        {
            var deadline = state.Clock.After(messenger.SlowSubscribers.WaitOf(publication.Pacing));
            var hasOwnDeadline = publication.Pacing == Pacing.WaitOrFail;
            messenger.Transmissions.SetDeadline(transmission, hasOwnDeadline ? deadline : MemberClock.Never);
            state.WakeAt(deadline);
        }
    }

    public IEnumerable<PeerChannel> SubscribersOf(string topic) => _publications[topic].Subscribers;

    /// <summary>Returns the pacing of a topic; null for a name that this member does not publish.</summary>
    public Pacing? PacingOf(string name) => _publications.GetValueOrDefault(name)?.Pacing;

    public bool IsOfFeature(string topic) =>
        (messenger.Subscriptions.Inboxes.GetValueOrDefault(topic)?.Owner ?? NameOwners.Of(topic))
        == NameOwner.Feature;

    /// <summary>Whether another member is known to subscribe to a topic that this member publishes.</summary>
    public bool HasSubscribers(string topic) => _publications[topic].Subscribers.Any(one => !one.IsLocal);

    /// <summary>Updates which topics are sent to a process, and which topics are expected from it, according to the process's offer.</summary>
    public void MatchTopics(Peer peer)
    {
        var fed = peer.Channel?.Feeds.Keys ?? Enumerable.Empty<string>();

        foreach (
            var topic in peer.Offer.Subscriptions.Keys.Union(fed).Where(_publications.ContainsKey).ToList()
        )
        {
            MatchFeed(peer, topic);
        }

        foreach (var topic in peer.Offer.Publications)
        {
            if (messenger.Subscriptions.Inboxes.TryGetValue(topic, out var inbox))
            {
                messenger.Subscriptions.ExpectPublisher(peer, inbox);
            }
        }
    }

    public void EndFeeds(PeerChannel channel)
    {
        foreach (var topic in channel.Feeds.Keys.ToList())
        {
            EndFeed(channel, topic);
        }
    }

    private bool MustWaitForAll(Publication publication, Transmission publish)
    {
        foreach (var channel in publication.Subscribers)
        {
            if (messenger.Backpressure.MayAdmit(channel, channel.FindLane(publish.Name), publish))
            {
                return false;
            }
        }

        return publication.Subscribers.Count > 0;
    }

    /// <summary>R20.5: the topics of features skip slow subscribers, because each feature repairs a gap, and must not wait for one member.</summary>
    private Pacing ChoosePacing(string topic) =>
        state.Options.WaitForSlowSubscribers.Contains(topic) ? Pacing.WaitOrSkip
        : IsOfFeature(topic) || state.Options.SkipSlowSubscribers.Contains(topic) ? Pacing.Skip
        : Pacing.WaitOrFail;

    /// <summary>
    /// Starts or stops sending a topic to a process, according to its offer. The Started record precedes the first message, and says how long ago the
    /// last message was published without that process. The process can then tell whether it has missed a message, without a common clock.
    /// </summary>
    private void MatchFeed(Peer peer, string topic)
    {
        var publication = _publications[topic];

        if (!Transmissions.Receives(peer, topic))
        {
            if (peer.Channel?.Feeds.ContainsKey(topic) == true)
            {
                EndFeed(peer.Channel, topic);
            }

            return;
        }

        if (
            !ChannelTable.IsPresent(peer)
            || peer.Channel?.HasSaidFarewell == true
            || state.Own is { HasMessages: false }
            || state.IsClosed
        )
        {
            return;
        }

        var channel = messenger.Channels.ChannelTo(peer);
        var serial = peer.Offer.Subscriptions[topic];
        var wasFed = channel.Feeds.TryGetValue(topic, out var fedSerial);

        if (wasFed && fedSerial == serial)
        {
            return;
        }

        channel.Feeds[topic] = serial;
        publication.Subscribers.Add(channel);
        channel.EndedFeeds.Remove(topic, out var countAtEnd);
        var hasMissed = !wasFed && publication.Count > countAtEnd;
        var sinceMissed = hasMissed
            ? (ulong)(state.Now - publication.PublishedAt)
            : ChannelRecords.NeverMissed;
        messenger.Backpressure.ReportMissed(channel);
        messenger.Writer.Append(channel, ChannelRecords.Started(topic, serial, sinceMissed));
    }

    /// <summary>
    /// Stops sending a topic to a process, and tells the process with an Ended record. Its subscription may still exist, if this member has given up
    /// the process or knows only an outdated offer. The process must then not treat later echoes as proof that it has missed nothing.
    /// </summary>
    private void EndFeed(PeerChannel channel, string topic)
    {
        var publication = _publications[topic];
        publication.Subscribers.Remove(channel);
        channel.Feeds.Remove(topic);
        channel.EndedFeeds[topic] = publication.Count;

        if (channel.Lanes.TryGetValue(topic, out var lane))
        {
            messenger.SlowSubscribers.Release(lane);
            messenger.Backpressure.ReportMissed(lane);
        }

        if (!channel.HasSaidFarewell)
        {
            messenger.Writer.Append(channel, ChannelRecords.Ended(topic));
        }
    }

    /// <summary>A topic that this member publishes.</summary>
    private sealed class Publication(Pacing pacing)
    {
        public Pacing Pacing => pacing;

        public HashSet<PeerChannel> Subscribers { get; } = [];

        /// <summary>The number of messages that were published under this member's present identity.</summary>
        public long Count { get; set; }

        /// <summary>When the last message was published.</summary>
        public long PublishedAt { get; set; }
    }
}
