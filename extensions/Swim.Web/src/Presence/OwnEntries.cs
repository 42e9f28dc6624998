namespace Swim.Web.Presence;

/// <summary>One connection's part in an entry of this instance.</summary>
/// <param name="Close">Closes the connection; null if nothing can.</param>
/// <param name="Data">The connection's data.</param>
/// <param name="Timestamp">When the data was set; 0 without data.</param>
internal readonly record struct EntryShare(OwnEntry Entry, Action? Close, string? Data, ulong Timestamp);

internal sealed class OwnEntry(int slot) : PresenceEntry
{
    public int Slot => slot;

    /// <summary>The connections of this entry, in the order of their timestamps, so the last has the data of the entry.</summary>
    public LinkedList<EntryShare> Shares { get; } = [];
}

/// <summary>
/// R28.1: the entries that this instance writes. An entry stands for one user's connections in one group at this instance. Each entry has a slot,
/// which is the number by which messages to the other instances refer to the entry.
/// </summary>
/// <param name="table">Has the entries of all instances.</param>
/// <param name="maxEntries">The most entries that this instance may have.</param>
/// <param name="timeOfDay">The time for timestamps.</param>
internal sealed class OwnEntries(PresenceTable table, int maxEntries, Func<DateTimeOffset> timeOfDay)
{
    private readonly List<OwnEntry?> _slots = [];
    private readonly Stack<int> _free = [];

    // The slots whose changes are not published yet, oldest first. A slot is queued once, however often it changes.
    private readonly Queue<int> _changed = [];
    private readonly List<bool> _isChanged = [];
    private ulong _version;

    /// <summary>The number of entries. Any thread may read it.</summary>
    public int Count { get; private set; }

    public bool HasChanges => _changed.Count > 0;

    /// <exception cref="InvalidOperationException">The connection needs a new entry, and the instance has its maximum.</exception>
    public LinkedListNode<EntryShare> Add(string group, string user, string? data, Action? close)
    {
        var attendee = table.Find(group, user);
        var existing = OwnIn(attendee);
        var entry = existing ?? Create();
        var share = new LinkedListNode<EntryShare>(new(entry, close, null, 0));
        Place(share, data, attendee);

        if (existing is null)
        {
            table.Add(entry, group, user);
        }
        else
        {
            table.ChooseData(entry.Attendee);
        }

        return share;
    }

    public void SetData(LinkedListNode<EntryShare> share, string? data)
    {
        var entry = share.Value.Entry;
        entry.Shares.Remove(share);
        Place(share, data, entry.Attendee);
        table.ChooseData(entry.Attendee);
    }

    public void Remove(LinkedListNode<EntryShare> share)
    {
        var entry = share.Value.Entry;
        entry.Shares.Remove(share);
        Refresh(entry);

        if (entry.Connections > 0)
        {
            table.ChooseData(entry.Attendee);
            return;
        }

        _slots[entry.Slot] = null;
        _free.Push(entry.Slot);
        Count--;
        table.Remove(entry);
    }

    public Action[] ClosersOf(string user) =>
        [
            .. OwnIn(table.Find(PresenceTable.Online, user))
                ?.Shares.Select(share => share.Close)
                .OfType<Action>()
                ?? [],
        ];

    /// <summary>R28.2: dequeues one frame's worth of changed slots, and returns them as the batch with the next version. The batch may be empty.</summary>
    public SlotBatch NextBatch()
    {
        var slots = new SlotContent[Math.Min(_changed.Count, PresenceLimits.FrameItems)];

        for (var at = 0; at < slots.Length; at++)
        {
            var slot = _changed.Dequeue();
            _isChanged[slot] = false;
            slots[at] = ContentOf(slot);
        }

        return new(++_version, slots);
    }

    public SlotPage PageAt(int from)
    {
        var count = Math.Clamp(_slots.Count - from, 0, PresenceLimits.FrameItems);
        return new(_version, from, [.. Enumerable.Range(from, count).Select(ContentOf)]);
    }

    /// <summary>
    /// R28.3: returns the pages that answer one request. There are several, because a large table would take too long with one page for each round
    /// trip.
    /// </summary>
    public IEnumerable<SlotPage> PagesFrom(int from)
    {
        for (
            var at = from;
            at < from + PresenceLimits.TickItems && (at == from || at <= _slots.Count);
            at += PresenceLimits.FrameItems
        )
        {
            yield return PageAt(at);
        }
    }

    private static OwnEntry? OwnIn(Attendee? attendee) =>
        attendee?.Entries.OfType<OwnEntry>().FirstOrDefault();

    private SlotContent ContentOf(int slot) =>
        _slots[slot] is { } entry
            ? new(
                slot,
                entry.Connections,
                entry.Attendee.Group.Name,
                entry.Attendee.User,
                entry.Data,
                entry.Timestamp
            )
            : SlotContent.Free(slot);

    private OwnEntry Create()
    {
        if (Count >= maxEntries)
        {
            throw new InvalidOperationException(
                $"This instance has {maxEntries} entries of presence, which is its MaxEntries. Raise that option, or use fewer groups."
            );
        }

        if (!_free.TryPop(out var slot))
        {
            slot = _slots.Count;
            _slots.Add(null);
            _isChanged.Add(false);
        }

        Count++;
        return _slots[slot] = new OwnEntry(slot);
    }

    /// <summary>
    /// R28.5: sets a connection's data, and inserts the connection into its entry. New data gets a timestamp above all that are known for the user in
    /// this group, so the data wins even if this instance's clock is behind.
    /// </summary>
    private void Place(LinkedListNode<EntryShare> share, string? data, Attendee? attendee)
    {
        var entry = share.Value.Entry;

        if (data is null)
        {
            share.Value = share.Value with { Data = null, Timestamp = 0 };
            entry.Shares.AddFirst(share);
        }
        else
        {
            var known = attendee?.Entries.Select(other => other.Timestamp).DefaultIfEmpty().Max() ?? 0;
            share.Value = share.Value with
            {
                Data = data,
                Timestamp = Math.Max(known + 1, (ulong)timeOfDay().UtcTicks),
            };
            entry.Shares.AddLast(share);
        }

        Refresh(entry);
    }

    private void Refresh(OwnEntry entry)
    {
        var newest = entry.Shares.Last?.Value ?? default;
        entry.Connections = (uint)entry.Shares.Count;
        entry.Data = newest.Data;
        entry.Timestamp = newest.Timestamp;

        if (!_isChanged[entry.Slot])
        {
            _isChanged[entry.Slot] = true;
            _changed.Enqueue(entry.Slot);
        }
    }
}
