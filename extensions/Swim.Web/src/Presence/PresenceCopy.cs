namespace Swim.Web.Presence;

/// <summary>
/// R28.3: the copy of another instance's entries, by their slot numbers. A batch is a frame with the slots that have changed, and keeps the copy
/// current. A page is a frame with a range of slots, and fills the copy at first and after a lost batch.
/// </summary>
internal sealed class PresenceCopy(PresenceTable table)
{
    private readonly Dictionary<int, PresenceEntry> _slots = [];

    // The version of the last frame; null until a first page has come, and again after a loss.
    private ulong? _version;
    private IEnumerator<PresenceEntry>? _ending;

    /// <summary>The first slot of the next page that the copy needs; null if the copy has all pages.</summary>
    public int? Needs { get; private set; } = 0;

    /// <summary>When the last frame came, or the copy was made.</summary>
    public long HeardAt { get; set; }

    /// <summary>When pages were last requested, or a needed page last arrived.</summary>
    public long AskedAt { get; set; }

    /// <summary>The slot at which the answer to the last request ends.</summary>
    public int AskedUntil { get; set; }

    /// <summary>Applies a batch. Returns true if the batch's version shows that a batch was lost, so that all pages must be fetched again.</summary>
    public bool Apply(SlotBatch batch)
    {
        if (_version is null)
        {
            return false;
        }

        if (batch.Version != _version + 1)
        {
            Restart();
            return true;
        }

        _version = batch.Version;
        Array.ForEach(batch.Slots, Set);
        return false;
    }

    /// <summary>
    /// Applies a page, and returns whether the copy needed that page. A page that follows a lost batch is ignored, and the next batch reveals the
    /// loss.
    /// </summary>
    public bool Apply(SlotPage page)
    {
        // The copy may have restarted with the answer to an earlier request, and missed batches since. A newer first page therefore restarts the copy.
        if (page.From == 0 && page.Version > _version)
        {
            Restart();
        }

        if (page.From != Needs || page.Version != (_version ?? page.Version))
        {
            return false;
        }

        _version = page.Version;
        Array.ForEach(page.Slots, Set);
        Needs = page.Slots.Length == PresenceLimits.FrameItems ? page.From + page.Slots.Length : null;
        return true;
    }

    /// <summary>Removes some entries from the table, and returns whether none is left. No frame may be applied afterwards.</summary>
    public bool EndSome()
    {
        _ending ??= _slots.Values.AsEnumerable().GetEnumerator();

        for (var count = 0; count < PresenceLimits.TickItems; count++)
        {
            if (!_ending.MoveNext())
            {
                return true;
            }

            table.Remove(_ending.Current);
        }

        return false;
    }

    /// <summary>Makes the copy need all pages again. The entries stay until a page replaces them, so a connected user does not leave during a repair.</summary>
    public void Restart()
    {
        _version = null;
        Needs = 0;
    }

    /// <summary>Replaces a slot's entry. The new entry is added before the old entry is removed, so a user who is in both always has an entry.</summary>
    private void Set(SlotContent content)
    {
        _slots.Remove(content.Slot, out var old);

        if (content.Connections > 0)
        {
            var entry = new PresenceEntry
            {
                Connections = content.Connections,
                Data = content.Data,
                Timestamp = content.Timestamp,
            };
            _slots.Add(content.Slot, entry);
            table.Add(entry, content.Group, content.User);
        }

        if (old is not null)
        {
            table.Remove(old);
        }
    }
}
