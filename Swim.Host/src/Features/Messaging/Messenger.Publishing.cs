namespace Swim.Host;

/// <content>The offer of this member, and the subscribers of the topics that it publishes (R20.1, R20.4).</content>
internal sealed partial class Messenger
{
    private readonly HashSet<string> _capabilities = new(StringComparer.Ordinal) { MemberOffer.Channels };
    private readonly Dictionary<string, Publication> _publications = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (string Capability, string[] Aliases)> _shown = [];
    private MemberOffer _offer = MemberOffer.None;

    /// <exception cref="SwimMessageException">The offer has no room for another name.</exception>
    public void AddCapability(string name)
    {
        if (_capabilities.Contains(name))
        {
            return;
        }

        if (LackOfRoomInOffer(name, _capabilities.Count - 1, "capabilities") is { } lack)
        {
            throw lack;
        }

        _capabilities.Add(name);
        Declare();
    }

    /// <inheritdoc cref="ITopic.Show"/>
    public void Show(string topic, string capability, string[] aliases)
    {
        if (IsClosed)
        {
            return;
        }

        if (_shown.TryGetValue(topic, out var earlier))
        {
            _capabilities.Remove(earlier.Capability);
        }
        else if (LackOfRoomInOffer(capability, _capabilities.Count - 1, "capabilities") is { } lack)
        {
            throw lack;
        }

        _capabilities.Add(capability);
        _shown[topic] = (capability, aliases);
        Declare();
    }

    /// <summary>Returns the error if the offer has no room for another name.</summary>
    public SwimMessageException? TryAddPublication(string topic)
    {
        if (_publications.ContainsKey(topic))
        {
            return null;
        }

        if (LackOfRoomInOffer(topic, _publications.Count, "published topics") is { } lack)
        {
            return lack;
        }

        _publications[topic] = new Publication();
        Declare();

        foreach (var peer in _peers.SubscribersOf(topic).ToList())
        {
            MatchFeed(peer, topic);
        }

        return null;
    }

    /// <summary>The processes to which a message of this name can go now.</summary>
    public NodeIdentity[] ReceiversOf(string name) =>
        [
            .. _peers
                .SubscribersOf(name)
                .Where(peer => IsPresent(peer) && Receives(peer, name))
                .Select(peer => peer.Identity),
        ];

    private void Publish(Transmission transmission)
    {
        var publication = _publications[transmission.Name];
        publication.PublishedAt = Now;
        publication.Count++;

        foreach (var channel in publication.Subscribers)
        {
            Offer(channel, transmission);
        }

        EndIfAccepted(transmission);

        if (!transmission.HasEnded)
        {
            transmission.Deadline = _clock.After(options.MaxPublishWait);
            WakeAt(transmission.Deadline);
        }
    }

    private SwimMessageException? LackOfRoomInOffer(string name, int count, string what)
    {
        var length = MemberOffer.LengthOf(name);
        var fits =
            count < MessagingOptions.MaxNames && _offer.ToTag().Length + length <= MemberOffer.MaxLength;
        return fits ? null : MessageErrors.TooManyNames(name, what);
    }

    private void Declare()
    {
        _offer = new MemberOffer(
            _capabilities.ToHashSet(StringComparer.Ordinal),
            _inboxes.ToDictionary(entry => entry.Key, entry => entry.Value.Serial, StringComparer.Ordinal),
            _publications.Keys.ToHashSet(StringComparer.Ordinal)
        )
        {
            TakesDatagrams = true,
            IsReplaceableVoter = true,
            IsDispensable = _capabilities.Concat(_inboxes.Keys).Concat(_publications.Keys).All(HasFallback),
        };
        effects.Declare(_offer.WithAliases(_shown.Values.SelectMany(shown => shown.Aliases)));

        if (_self is not null)
        {
            _peers.Describe(_self, _self.Name, _offer);
            MatchTopics(_self);
            RouteWaiting();
        }
    }

    private Inbox? InboxOfAlias(string name) =>
        _shown.FirstOrDefault(shown => shown.Value.Aliases.Contains(name)).Key is { } topic
            ? _inboxes.GetValueOrDefault(topic)
            : null;

    private bool HasFallback(string name) =>
        (_inboxes.GetValueOrDefault(name)?.Owner ?? NameOwners.Of(name)) == NameOwner.FeatureWithFallback;

    /// <summary>Brings what goes to a process and what is expected from it in line with its offer.</summary>
    private void MatchTopics(Peer peer)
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
            if (_inboxes.TryGetValue(topic, out var inbox))
            {
                ExpectPublisher(peer, inbox);
            }
        }
    }

    /// <summary>
    /// Begins or ends to send a topic to a process. The Started record precedes the first message. It says how long ago the last message
    /// went out without that process, which can then tell whether it has missed any. That needs no common clock.
    /// </summary>
    private void MatchFeed(Peer peer, string topic)
    {
        var publication = _publications[topic];

        if (!Receives(peer, topic))
        {
            if (peer.Channel?.Feeds.ContainsKey(topic) == true)
            {
                EndFeed(peer.Channel, topic);
            }

            return;
        }

        if (
            !IsPresent(peer)
            || peer.Channel?.HasSaidFarewell == true
            || _own is { HasPort: false }
            || IsClosed
        )
        {
            return;
        }

        var channel = ChannelTo(peer);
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
        var sinceMissed = hasMissed ? (ulong)(Now - publication.PublishedAt) : ChannelRecords.NeverMissed;
        ReportMissed(channel);
        Append(channel, ChannelRecords.Started(topic, serial, sinceMissed));
    }

    /// <summary>
    /// Stops sending a topic to a process, and tells it so. Its subscription may live on, if this member has given it up or has an outdated
    /// offer of it, and then it must not take later echoes as proof that it misses nothing.
    /// </summary>
    private void EndFeed(PeerChannel channel, string topic)
    {
        var publication = _publications[topic];
        publication.Subscribers.Remove(channel);
        channel.Feeds.Remove(topic);
        channel.EndedFeeds[topic] = publication.Count;

        if (channel.Lanes.TryGetValue(topic, out var lane))
        {
            SkipPublishes(lane);
            ReportMissed(lane);
        }

        if (!channel.HasSaidFarewell)
        {
            Append(channel, ChannelRecords.Ended(topic));
        }
    }

    private void EndFeeds(PeerChannel channel)
    {
        foreach (var topic in channel.Feeds.Keys.ToList())
        {
            EndFeed(channel, topic);
        }
    }

    /// <summary>A topic that this member publishes.</summary>
    private sealed class Publication
    {
        public HashSet<PeerChannel> Subscribers { get; } = [];

        /// <summary>The messages that went out under this member's present identity.</summary>
        public long Count { get; set; }

        /// <summary>When the last of them went out.</summary>
        public long PublishedAt { get; set; }
    }
}
