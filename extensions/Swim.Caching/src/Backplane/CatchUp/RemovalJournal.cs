using Swim.Host;

namespace Swim.Caching;

/// <summary>R21.4: keeps the latest batches of removals of all instances, to answer an instance that has not received them.</summary>
internal sealed class RemovalJournal
{
    /// <summary>Limits the size of the journal to half of what a reply can hold.</summary>
    public const int MaxBytes = MessagingOptions.MaxPayloadBytes / 2;

    // Limits the entries of _missingAt. The gaps of evicted senders are merged into _anyMissingAt.
    private const int MaxSenders = 4096;

    private readonly Queue<(NodeIdentity Sender, long At, ReadOnlyMemory<byte> Batch)> _batches = [];

    // For each sender, the time of its latest batch that the journal lacks. That time tells whether an answer would have all batches.
    private readonly Dictionary<NodeIdentity, long> _missingAt = [];
    private long _anyMissingAt = long.MinValue;
    private long _bytes;

    public void Add(NodeIdentity sender, ReadOnlyMemory<byte> batch, long now)
    {
        _batches.Enqueue((sender, now, batch));
        _bytes += batch.Length + MessageBounds.Overhead;

        while (_bytes > MaxBytes)
        {
            DropOldest();
        }
    }

    /// <summary>Notes that batches of a sender are missing, up to this time.</summary>
    public void AddGap(NodeIdentity sender, long time)
    {
        _missingAt[sender] = Math.Max(time, _missingAt.GetValueOrDefault(sender));

        if (_missingAt.Count > MaxSenders)
        {
            var oldest = _missingAt.MinBy(entry => entry.Value);
            _missingAt.Remove(oldest.Key);
            _anyMissingAt = Math.Max(_anyMissingAt, oldest.Value);
        }
    }

    public void DropBefore(long time)
    {
        while (_batches.TryPeek(out var oldest) && oldest.At < time)
        {
            DropOldest();
        }
    }

    /// <summary>The batches of the wanted senders from a time on, or null if some of them are missing.</summary>
    public List<ReadOnlyMemory<byte>>? Since(long time, Func<NodeIdentity, bool> isWanted)
    {
        var wanted = _batches.Select(entry => entry.Sender).Distinct().Where(isWanted).ToHashSet();
        var isIncomplete =
            _anyMissingAt >= time || _missingAt.Any(entry => entry.Value >= time && isWanted(entry.Key));

        return isIncomplete
            ? null
            :
            [
                .. from entry in _batches
                where entry.At >= time && wanted.Contains(entry.Sender)
                select entry.Batch,
            ];
    }

    private void DropOldest()
    {
        var (sender, at, batch) = _batches.Dequeue();
        _bytes -= batch.Length + MessageBounds.Overhead;
        AddGap(sender, at);
    }
}
