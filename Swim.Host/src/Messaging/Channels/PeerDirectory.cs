namespace Swim.Host;

/// <summary>What membership knows of a member at one moment.</summary>
internal sealed record PeerFacts(NodeIdentity Identity, Standing Standing, MemberMetadata Metadata);

/// <summary>A process that this one knows of, or this process itself.</summary>
internal sealed class Peer(NodeIdentity identity)
{
    public NodeIdentity Identity => identity;
    public Standing Standing { get; set; }
    public string? Name { get; set; }
    public MemberOffer Offer { get; set; } = MemberOffer.None;
    public bool HasKeys { get; set; }

    /// <summary>Whether datagrams are better than TCP, because the path to the peer loses long packets (R16.11).</summary>
    public bool AvoidsTcp { get; set; }

    /// <summary>How many handshakes with the peer have begun and timed out since the last quick handshake.</summary>
    public int SlowHandshakes { get; set; }

    /// <summary>The channel to the peer; null until one of the two processes needs a channel.</summary>
    public PeerChannel? Channel { get; set; }

    public override string ToString() =>
        Name is null ? $"{identity}" : $"{PrintableText.Of(Name)} ({identity})";
}

/// <summary>The known processes, with indexes, so that no operation scans the cluster.</summary>
internal sealed class PeerDirectory
{
    private readonly Dictionary<NodeIdentity, Peer> _peers = [];
    private readonly Index _byName = new();
    private readonly Index _subscribers = new();
    private readonly Index _publishers = new();

    public IReadOnlyCollection<Peer> All => _peers.Values;

    public Peer? Find(NodeIdentity identity) => _peers.GetValueOrDefault(identity);

    public Peer FindOrAdd(NodeIdentity identity) => Find(identity) ?? (_peers[identity] = new Peer(identity));

    public IReadOnlyCollection<Peer> Named(string name) => _byName[name];

    public IReadOnlyCollection<Peer> SubscribersOf(string name) => _subscribers[name];

    public IReadOnlyCollection<Peer> PublishersOf(string topic) => _publishers[topic];

    public void Describe(Peer peer, string? name, MemberOffer offer)
    {
        if (name != peer.Name)
        {
            _byName.Move(peer, peer.Name is null ? [] : [peer.Name], name is null ? [] : [name]);
            peer.Name = name;
        }

        if (!ReferenceEquals(offer, peer.Offer))
        {
            _subscribers.Move(peer, peer.Offer.Subscriptions.Keys, offer.Subscriptions.Keys);
            _publishers.Move(peer, peer.Offer.Publications, offer.Publications);
            peer.Offer = offer;
        }
    }

    public void Remove(Peer peer)
    {
        Describe(peer, null, MemberOffer.None);
        _peers.Remove(peer.Identity);
    }

    private sealed class Index
    {
        private readonly Dictionary<string, HashSet<Peer>> _peers = new(StringComparer.Ordinal);

        public IReadOnlyCollection<Peer> this[string key] =>
            _peers.TryGetValue(key, out var peers) ? peers : Array.Empty<Peer>();

        public void Move(Peer peer, IEnumerable<string> from, IEnumerable<string> to)
        {
            foreach (var key in from)
            {
                if (_peers[key].Remove(peer) && _peers[key].Count == 0)
                {
                    _peers.Remove(key);
                }
            }

            foreach (var key in to)
            {
                _peers.TryAdd(key, []);
                _peers[key].Add(peer);
            }
        }
    }
}
