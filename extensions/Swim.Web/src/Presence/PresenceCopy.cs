namespace Swim.Web.Presence;

/// <summary>R28.3: the copy of another instance's slots, which batches keep current and pages repair.</summary>
internal sealed class PresenceCopy(PresenceTable table)
{
    private readonly Dictionary<int, PresenceEntry> _slots = [];

    // The version of the last frame; null until a first page has come, and again after a loss.
    private ulong? _version;
    private IEnumerator<PresenceEntry>? _ending;

    /// <summary>The first slot of the page that it needs; null if it is complete.</summary>
    public int? Needs { get; private set; } = 0;

    /// <summary>When the last frame came, or the copy was made.</summary>
    public long HeardAt { get; set; }

    /// <summary>When it last asked for pages, or got one that it needed.</summary>
    public long AskedAt { get; set; }

    /// <summary>The slot at which the answer to the last request ends.</summary>
    public int AskedUntil { get; set; }

    /// <summary>Returns whether it shows a loss, so that the pages begin again.</summary>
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

    /// <summary>Returns whether it was the page that the copy needed. A further page that follows a lost batch is not, and the next batch shows the loss.</summary>
    public bool Apply(SlotPage page)
    {
        // The copy may have begun again with the answer to an earlier request, after which batches are missing.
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

    /// <summary>The entries stay until a page replaces them, so a repair makes no user leave who is still there.</summary>
    public void Restart()
    {
        _version = null;
        Needs = 0;
    }

    /// <summary>The new entry comes before the old one goes, so a user who has both is never without one.</summary>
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
