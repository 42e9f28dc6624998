using Swim.Host;
using Swim.Partitioning;

namespace Ring;

/// <summary>The copies on this member. A key is pending until all its owners have confirmed their copies.</summary>
internal sealed class LocalCopies(IOwnership ownership, ISwimCluster cluster)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Entry> _entries = [];
    private readonly HashSet<string> _pending = [];
    private OwnershipMap? _map;

    public string[] Keys
    {
        get
        {
            using var scope = _lock.EnterScope();
            return [.. _entries.Keys];
        }
    }

    public Answer Read(string key)
    {
        using var scope = _lock.EnterScope();
        return new Answer(ownership.Current.Fingerprint, _entries.GetValueOrDefault(key));
    }

    /// <summary>Keeps each newer entry, even of a key that this member does not own: an extra copy is harmless.</summary>
    public Answer Write(Entry[] entries)
    {
        using var scope = _lock.EnterScope();

        foreach (var entry in entries.Where(one => one.CompareTo(_entries.GetValueOrDefault(one.Key)) > 0))
        {
            _entries[entry.Key] = entry;
            _pending.Add(entry.Key);
        }

        return new Answer(ownership.Current.Fingerprint);
    }

    /// <summary>Switches to a map, and returns the entries that its owners may lack.</summary>
    public Entry[] Follow(OwnershipMap map)
    {
        using var scope = _lock.EnterScope();

        if (_map is not null && _map != map)
        {
            // A skipped map may have moved a copy away and back, and an owner that has restarted is empty.
            var change = new OwnershipChange(_map, map);
            _pending.UnionWith(
                _entries.Keys.Where(key =>
                    map.Epoch > _map.Epoch + 1
                    || change.HasMoved(key, Store.Copies)
                    || map.OwnersOf(key, Store.Copies).Any(change.Joined.Contains)
                )
            );
        }

        _map = map;
        return [.. _pending.Select(key => _entries[key])];
    }

    /// <summary>Notes that all owners in a map have confirmed these entries, and drops those that belong elsewhere.</summary>
    public void Settle(OwnershipMap map, Entry[] confirmed)
    {
        using var scope = _lock.EnterScope();

        // With a newer map, this member may have confirmed a copy on which another member now relies.
        if (ownership.Current != map)
        {
            return;
        }

        // An entry that was overwritten in the meantime stays pending.
        foreach (var entry in confirmed.Where(one => one == _entries[one.Key]))
        {
            _pending.Remove(entry.Key);

            if (!map.OwnersOf(entry.Key, Store.Copies).Any(cluster.Identity.HasSameAddress))
            {
                _entries.Remove(entry.Key);
            }
        }
    }
}
