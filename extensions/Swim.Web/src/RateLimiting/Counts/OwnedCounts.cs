using System.Collections.Concurrent;

namespace Swim.Web.RateLimiting;

/// <summary>The counts that this instance keeps for the cluster, in one table for each limit, so that a flood of keys harms only its own limit.</summary>
/// <param name="maxKeys">The size of each table.</param>
/// <param name="forgot">Is called with the table when a count is lost, because that table is full.</param>
internal sealed class OwnedCounts(int maxKeys, Action<ulong> forgot)
{
    /// <summary>The most limits for which this instance keeps counts. Several applications may be in one cluster, each with its own limits.</summary>
    public const int MaxTables = 1_024;

    private readonly ConcurrentDictionary<ulong, KeyTable<PermitCount>> _tables = new(
        concurrencyLevel: 1,
        capacity: 0
    );

    public bool IsEmpty => _tables.IsEmpty;

    public int KeysIn(ulong table) => _tables.GetValueOrDefault(table)?.Count ?? 0;

    public Answer Decide(AcquireRequest acquire, ulong asker, long now)
    {
        var count = CountOf(acquire.Key, acquire.Rule, now);
        using var held = KeyLocks.Enter(acquire.Key);
        return count.Decide(acquire, asker, now);
    }

    /// <summary>
    /// R27.11: decides a request by an existing count. Returns null unless the key has a count with the request's rule. Any thread may call this.
    /// </summary>
    public Answer? TryDecide(AcquireRequest acquire, ulong asker, long now)
    {
        using var held = KeyLocks.Enter(acquire.Key);
        var count = _tables.TryGetValue(acquire.Key.Table, out var table) ? table.Find(acquire.Key) : null;
        return count?.Rule == acquire.Rule ? count.Decide(acquire, asker, now) : null;
    }

    public void Add(PermitUse usage, long now)
    {
        var count = CountOf(usage.Key, usage.Rule, now);
        using var held = KeyLocks.Enter(usage.Key);
        count.UsedAt(now);
        count.Add(usage, now);
    }

    /// <summary>Adds permits that a former owner has handed over.</summary>
    public void Import(PermitUse usage, long now)
    {
        var count = CountOf(usage.Key, usage.Rule, now);
        using var held = KeyLocks.Enter(usage.Key);
        count.UsedAt(now);
        count.Import(usage, now);
    }

    /// <summary>Removes the counts that belong to another instance, and returns them by their owners.</summary>
    public Dictionary<LimitPeer, List<PermitUse>> GiveUp(Func<LimitKey, LimitPeer?> otherOwnerOf, long now)
    {
        Dictionary<LimitPeer, List<PermitUse>> given = [];

        foreach (var table in _tables.Values)
        {
            table.RemoveAll(Give);
        }

        return given;

        bool Give(PermitCount count)
        {
            if (otherOwnerOf(count.Key) is not { } owner)
            {
                return false;
            }

            if (!given.TryGetValue(owner, out var usages))
            {
                given[owner] = usages = [];
            }

            count.UsedAt(now);
            usages.AddRange(count.Export(now));
            return true;
        }
    }

    /// <summary>R27.5: frees the permits of concurrency limiters that an instance holds.</summary>
    public void Release(ulong holder)
    {
        foreach (var count in _tables.Values.SelectMany(table => table.Entries).OfType<ConcurrencyCount>())
        {
            count.Release(holder);
        }
    }

    public void Sweep(int entries, long now)
    {
        foreach (var (name, table) in _tables)
        {
            table.Sweep(entries, now);

            if (table.Count == 0)
            {
                _tables.TryRemove(name, out _);
            }
        }
    }

    /// <summary>
    /// Returns a key's count, and creates the count if needed. A count for which there is no room is returned without being stored, so its request is
    /// granted.
    /// </summary>
    private PermitCount CountOf(LimitKey key, LimitRule rule, long now)
    {
        if (!_tables.TryGetValue(key.Table, out var table) && _tables.Count < MaxTables)
        {
            _tables[key.Table] = table = new(maxKeys);
        }

        if (table?.Find(key) is { } known)
        {
            using var held = KeyLocks.Enter(key);

            // A key's hash covers the kind, the period and the segments, so these differ only in a damaged message.
            if (
                (known.Rule.Kind, known.Rule.Period, known.Rule.Segments)
                != (rule.Kind, rule.Period, rule.Segments)
            )
            {
                return PermitCount.Create(key, rule);
            }

            // R27.10: an even refill stays on, because limiters with both kinds of refill share the count, and each request would otherwise switch it.
            known.Rule = rule with { RefillsEvenly = rule.RefillsEvenly || known.Rule.RefillsEvenly };
            return known;
        }

        var count = PermitCount.Create(key, rule);
        var evicted = table?.MakeRoom(now);

        if (evicted is not null)
        {
            table!.Add(count);
        }

        if (evicted is null or > double.Epsilon)
        {
            forgot(key.Table);
        }

        return count;
    }
}
