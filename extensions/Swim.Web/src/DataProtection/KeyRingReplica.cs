using System.Collections.Concurrent;

namespace Swim.Web.DataProtection;

/// <summary>
/// This instance's copy of the key ring, without I/O. It is a set that only grows, except that a deletion takes the place of a key and of
/// its revocation. So copies that have received the same entries are equal, in whatever order the entries came. Any thread may use it.
/// </summary>
internal sealed class KeyRingReplica
{
    public const int MaxKeys = 2_000;

    /// <summary>The most entries of all kinds. This limit is above <see cref="MaxKeys"/>, so that a full ring can still revoke and delete keys.</summary>
    public const int MaxEntries = 10_000;

    /// <summary>The most elements of unknown kinds, so that such elements do not take the room of keys.</summary>
    public const int MaxOthers = 1_000;

    /// <summary>
    /// The most characters in all entries together. Keys are accepted up to three quarters of this total, and unknown elements up to one quarter.
    /// </summary>
    public const int MaxCharacters = 32 << 20;

    // The most XML characters in one message. JSON writes at most six bytes for each, so a message stays below the payload limit even with all names.
    private const int MaxMessageCharacters = 512 * 1024;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, KeyRingEntry> _entries = new(StringComparer.Ordinal);

    // The ids of the keys and deletions. Each request with a login reads them, so that needs no lock.
    private readonly ConcurrentDictionary<Guid, bool> _known = [];
    private TaskCompletionSource _changed = new();
    private volatile int _keyCount;
    private volatile int _version;
    private int _otherCount;
    private int _characters;

    /// <summary>A number that rises with each change.</summary>
    public int Version => _version;

    public int KeyCount => _keyCount;

    /// <summary>Completes at the next change, on the thread that makes it.</summary>
    public Task Changed => Volatile.Read(ref _changed).Task;

    public KeyRingEntry[] Entries
    {
        get
        {
            lock (_lock)
            {
                return [.. _entries.Values];
            }
        }
    }

    public bool Has(string name)
    {
        lock (_lock)
        {
            return _entries.ContainsKey(name);
        }
    }

    /// <summary>Whether the ring has this key or its deletion.</summary>
    public bool Knows(Guid key) => _known.ContainsKey(key);

    public KeyRingEntry? FindKey(Guid id)
    {
        lock (_lock)
        {
            return _entries.GetValueOrDefault(KeyRingEntry.NameOfKey(id));
        }
    }

    /// <summary>Adds entries, and returns those that were new. Entries beyond the limits are left out.</summary>
    public List<KeyRingEntry> Add(IEnumerable<KeyRingEntry> entries)
    {
        var ordered = InSafeOrder(entries);
        var added = new List<KeyRingEntry>();
        TaskCompletionSource? changed = null;

        lock (_lock)
        {
            foreach (var entry in ordered)
            {
                if (TryAdd(entry))
                {
                    added.Add(entry);
                }
            }

            if (added.Count > 0)
            {
                // The version rises first, so that a reader who finds an id also reads the keys again.
                _version++;

                foreach (var entry in added.Where(one => one.Kind is EntryKind.Key or EntryKind.Deletion))
                {
                    _known[entry.KeyId!.Value] = true;
                }

                changed = Interlocked.Exchange(ref _changed, new TaskCompletionSource());
            }
        }

        changed?.SetResult();
        return added;
    }

    /// <summary>Whether the ring has this entry, or a deletion that replaces it.</summary>
    public bool Covers(KeyRingEntry entry)
    {
        lock (_lock)
        {
            return _entries.ContainsKey(entry.Name) || (entry.KeyId is { } id && IsDeleted(id));
        }
    }

    /// <summary>
    /// Builds the message for an instance that has the entries with these names. If the names are null, the message lists this ring's names and
    /// carries no entries.
    /// </summary>
    public KeyRingMessage MessageFor(IEnumerable<string>? theirNames)
    {
        var entries = Entries;
        var theirs = theirNames?.ToHashSet(StringComparer.Ordinal);
        var sent = new List<string>();
        var characters = 0;

        foreach (var entry in InSafeOrder(entries.Where(one => theirs?.Contains(one.Name) == false)))
        {
            characters += entry.Xml.Length;

            if (characters > MaxMessageCharacters)
            {
                break;
            }

            sent.Add(entry.Xml);
        }

        return new KeyRingMessage
        {
            Format = KeyRingMessage.CurrentFormat,
            Names = [.. entries.Select(entry => entry.Name)],
            Entries = [.. sent],
        };
    }

    /// <summary>Puts keys last, so that a revoked key is never usable while the rest of a long ring is still under way.</summary>
    private static KeyRingEntry[] InSafeOrder(IEnumerable<KeyRingEntry> entries) =>
        [.. entries.OrderBy(entry => entry.Kind == EntryKind.Key)];

    private bool IsDeleted(Guid key) => _entries.ContainsKey(KeyRingEntry.NameOfDeletion(key));

    private bool TryAdd(KeyRingEntry entry)
    {
        if (Covers(entry))
        {
            return false;
        }

        if (entry is { Kind: EntryKind.Deletion, KeyId: { } deleted })
        {
            Remove(KeyRingEntry.NameOfKey(deleted));
            Remove(KeyRingEntry.NameOfRevocation(deleted));
        }

        if (!HasRoomFor(entry))
        {
            return false;
        }

        _entries.Add(entry.Name, entry);
        Count(entry, 1);
        return true;
    }

    private bool HasRoomFor(KeyRingEntry entry)
    {
        var characters = _characters + entry.Xml.Length;
        return _entries.Count < MaxEntries
            && entry.Kind switch
            {
                EntryKind.Other => _otherCount < MaxOthers && characters <= MaxCharacters / 4,
                EntryKind.Key => _keyCount < MaxKeys && characters <= MaxCharacters / 4 * 3,
                _ => characters <= MaxCharacters,
            };
    }

    private void Remove(string name)
    {
        if (_entries.Remove(name, out var entry))
        {
            Count(entry, -1);
        }
    }

    private void Count(KeyRingEntry entry, int change)
    {
        _keyCount += entry.Kind == EntryKind.Key ? change : 0;
        _otherCount += entry.Kind == EntryKind.Other ? change : 0;
        _characters += entry.Xml.Length * change;
    }
}
