using System.Buffers;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Caching.Distributed;

namespace Swim.Caching;

/// <summary>
/// R21.6: the loaded values that this instance has recently written to the second level (the distributed cache). Another instance may have changed and
/// removed the key between the load and the write, and its removal arrives here only afterwards. A repair then deletes the old value from that level.
/// </summary>
/// <param name="backplane">The backplane of the cache.</param>
/// <param name="repaired">Is called with each key whose old value the second level may have served, and no longer has.</param>
internal sealed class RecentWrites(Backplane backplane, Action<string> repaired)
{
    private const int MaxWrites = 65_536;
    private const int MaxRepairsAtOnce = 64;

    // The assumed maximum time from a removal in the second level until its instance sends the removal to the others.
    private static readonly TimeSpan RemovalTime = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Write> _latest = new(StringComparer.Ordinal);
    private readonly Dictionary<string, HashSet<Write>> _byTag = new(StringComparer.Ordinal);
    private readonly Queue<Write> _inOrder = [];

    // The repairs of one key are in one chain, and the number of chains bounds the load on the second level.
    private readonly Task[] _chains = [.. Enumerable.Repeat(Task.CompletedTask, MaxRepairsAtOnce)];
    private bool _hasFailed;

    /// <summary>Completes when all repairs that have begun are done. It never fails.</summary>
    public Task Repairs
    {
        get
        {
            lock (_lock)
            {
                return Task.WhenAll(_chains.Where(chain => !chain.IsCompleted));
            }
        }
    }

    /// <summary>Writes a loaded value, unless it was removed meanwhile.</summary>
    public async Task WriteAsync(
        IDistributedCache level,
        string key,
        ReadOnlySequence<byte> value,
        CacheOperation load,
        Func<Task> send
    )
    {
        var write = new Write(level, key, load.Tags, HashOf(value));

        // A removal is recorded before its handler looks for writes, so either this method sees the removal, or the handler sees this write.
        lock (_lock)
        {
            if (load.IsOutdated)
            {
                return;
            }

            Remember(write);
        }

        try
        {
            await send().ConfigureAwait(false);
        }
        finally
        {
            write.EndedAt = backplane.Clock.GetTimestamp();
            write.Ended.SetResult();
        }
    }

    /// <summary>Repairs the recent writes of a key that another instance has removed or set.</summary>
    public void Repair(string key) => RepairIf(key, _ => true);

    /// <summary>
    /// Repairs the recent writes with a tag that another instance has removed. The tag's removal time does not invalidate every old value, because the clocks
    /// of instances differ, and Microsoft's cache stamps a load with the time of its end if the tag was also removed just before the load.
    /// </summary>
    public void RepairTag(string tag)
    {
        lock (_lock)
        {
            if (tag == "*")
            {
                RepairAll();
            }
            else if (_byTag.Remove(tag, out var writes))
            {
                foreach (var write in writes)
                {
                    Repair(write.Key);
                }
            }
        }
    }

    /// <summary>
    /// Repairs the unfinished writes of a key that this instance is about to remove or set, because only those writes can land after the change.
    /// </summary>
    public void RepairIfUnderWay(string key) => RepairIf(key, write => !write.Ended.Task.IsCompleted);

    /// <summary>Repairs all recent writes, because removals were lost, and so any write may have stored an old value.</summary>
    public void RepairAll()
    {
        lock (_lock)
        {
            _latest.Keys.ToList().ForEach(Repair);
        }
    }

    /// <summary>Forgets the writes for which no removal can arrive any more, given that all removals older than <paramref name="age"/> have arrived.</summary>
    public void Confirmed(TimeSpan age)
    {
        lock (_lock)
        {
            while (
                _inOrder.TryPeek(out var oldest)
                && oldest.Ended.Task.IsCompleted
                && backplane.Clock.GetElapsedTime(oldest.EndedAt) > age + RemovalTime
            )
            {
                ForgetOldest();
            }
        }
    }

    private static ulong HashOf(ReadOnlySequence<byte> value) =>
        XxHash3.HashToUInt64(value.IsSingleSegment ? value.FirstSpan : value.ToArray());

    private void Remember(Write write)
    {
        write.Earlier = _latest.GetValueOrDefault(write.Key);
        _latest[write.Key] = write;
        _inOrder.Enqueue(write);

        foreach (var tag in write.Tags)
        {
            (CollectionsMarshal.GetValueRefOrAddDefault(_byTag, tag, out _) ??= []).Add(write);
        }

        if (_inOrder.Count > MaxWrites)
        {
            ForgetOldest();
        }
    }

    private void ForgetOldest()
    {
        var oldest = _inOrder.Dequeue();
        oldest.Earlier = null;

        if (_latest.GetValueOrDefault(oldest.Key) == oldest)
        {
            _latest.Remove(oldest.Key);
        }

        foreach (var tag in oldest.Tags)
        {
            if (_byTag.TryGetValue(tag, out var writes) && writes.Remove(oldest) && writes.Count == 0)
            {
                _byTag.Remove(tag);
            }
        }
    }

    private void RepairIf(string key, Func<Write, bool> isInDoubt)
    {
        lock (_lock)
        {
            List<Write>? writes = null;
            _latest.Remove(key, out var latest);

            for (var write = latest; write is not null; write = write.Earlier)
            {
                if (isInDoubt(write))
                {
                    (writes ??= []).Add(write);
                }
            }

            if (writes is not null)
            {
                ref var chain = ref _chains[(uint)key.GetHashCode(StringComparison.Ordinal) % _chains.Length];
                chain = RepairAsync(chain, key, writes);
            }
        }
    }

    private async Task RepairAsync(Task previous, string key, List<Write> writes)
    {
        // Always yield, because the caller holds locks.
        await previous.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        using var limit = new CancellationTokenSource(backplane.Options.MaxStaleTime, backplane.Clock);
        var level = writes[0].Level;

        try
        {
            await Task.WhenAll(writes.Select(write => write.Ended.Task))
                .WaitAsync(limit.Token)
                .ConfigureAwait(false);

            // Any other value is newer, and removing it would cost a load.
            var present = await level.GetAsync(key, limit.Token).ConfigureAwait(false);
            var hash = present is null ? (ulong?)null : XxHash3.HashToUInt64(present);

            if (writes.Exists(write => write.Hash == hash))
            {
                await level.RemoveAsync(key, limit.Token).ConfigureAwait(false);
            }

            _hasFailed = false;
        }
        catch (Exception exception)
        {
            if (!Interlocked.Exchange(ref _hasFailed, true))
            {
                CacheLog.NotRepaired(backplane.Logger, exception, backplane.Topic);
            }
        }

        repaired(key);
    }

    private sealed class Write(IDistributedCache level, string key, string[] tags, ulong hash)
    {
        public IDistributedCache Level => level;
        public string Key => key;
        public string[] Tags => tags;
        public ulong Hash => hash;

        /// <summary>The previous write of the same key, which may reach the second level after this write.</summary>
        public Write? Earlier { get; set; }

        public long EndedAt { get; set; }

        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
