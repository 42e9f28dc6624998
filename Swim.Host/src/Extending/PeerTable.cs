namespace Swim.Host;

/// <summary>Keeps one object for each other instance of a feature. How long a silent instance stays is the feature's choice.</summary>
/// <param name="create">Makes the object for a new instance, or returns null if the instance is to have no object.</param>
/// <param name="removed">Is called for each object that has left the table.</param>
internal sealed class PeerTable<T>(Func<NodeIdentity, T?> create, Action<T>? removed = null)
    where T : class
{
    private readonly Dictionary<NodeIdentity, T> _peers = [];

    public int Count => _peers.Count;

    public IReadOnlyCollection<T> All => _peers.Values;

    public IReadOnlyCollection<NodeIdentity> Identities => _peers.Keys;

    public T? Find(NodeIdentity identity) => _peers.GetValueOrDefault(identity);

    /// <summary>Returns the object of an instance, which it makes if there is none yet.</summary>
    public T? FindOrAdd(NodeIdentity identity)
    {
        if (!_peers.TryGetValue(identity, out var peer) && create(identity) is { } created)
        {
            _peers[identity] = peer = created;
        }

        return peer;
    }

    /// <summary>Adds the instances that are missing, such as the new ones among <see cref="ITopic.Receivers"/>.</summary>
    public void AddAll(IEnumerable<NodeIdentity> identities)
    {
        foreach (var identity in identities)
        {
            FindOrAdd(identity);
        }
    }

    public void Remove(NodeIdentity identity)
    {
        if (_peers.Remove(identity, out var peer))
        {
            removed?.Invoke(peer);
        }
    }

    /// <summary>Makes the table have exactly these instances, and returns whether it has changed.</summary>
    public bool Update(IReadOnlyCollection<NodeIdentity> present)
    {
        var gone = _peers.Keys.Except(present).ToList();
        gone.ForEach(Remove);
        var kept = Count;
        AddAll(present);
        return gone.Count > 0 || Count > kept;
    }
}
