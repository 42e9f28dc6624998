using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Caching;

/// <summary>The in-process memory of a cache with its <see cref="Trust"/>. Received removals, clearings and confirmations pass through this class.</summary>
internal sealed class TrustedMemory(IExtensionEffects effects, ClusterCacheOptions options, ILogger logger)
{
    /// <summary>
    /// The local cache. It is a stub at first, because a cache is created after its backplane, and a running member may call back in between.
    /// </summary>
    public ILocalCache Cache { get; set; } = new NoCache();

    public Trust Trust { get; } = new(options.MaxStaleTime, effects);

    /// <summary>The clock in which every removal is recorded before it is applied, whether this instance or another has made the removal.</summary>
    public RemovalClock Removals { get; } = new();

    public CacheMetrics Metrics { get; } = new(effects.Member.Meter, effects.Topic.Name);

    public CacheHistory History { get; } = new();

    public void Apply(List<Removal> removals, NodeIdentity sender)
    {
        var clears = false;

        foreach (var removal in removals)
        {
            if (removal.Kind == RemovalKind.All)
            {
                clears = true;
            }
            else
            {
                Removals.Note(removal);
                Cache.Apply(removal);
            }
        }

        // A clearing is costly, so the batch gets a single clearing at its end, which covers every request for one.
        if (clears)
        {
            Clear(ClearReason.Gap, $"{effects.View.NameOf(sender)} could not pass on all removals");
        }

        Metrics.Applied(removals.Count);
        History.Applied += removals.Count;
    }

    /// <summary>Drops an expired key, and outdates any running load of the key, because that load may have begun too long ago.</summary>
    public void Expire(string key)
    {
        Removals.Note(Removal.OfKey(key));
        Cache.Expire(key);
        Trust.Keys.Expired(key, Trust.Now);
    }

    public void Confirm(long time)
    {
        Trust.Confirm(time);
        Cache.Confirmed(TimeSpan.FromTicks(Trust.Now - Trust.ConfirmedAt));
    }

    /// <summary>
    /// Clears the memory after a period in which removals may have been missed, and confirms the present time, because the clearing covers those removals.
    /// </summary>
    public void Recover(string why)
    {
        Clear(ClearReason.Recovered, why);
        Trust.Confirm(Trust.Now);
    }

    public void Clear(ClearReason reason, string why)
    {
        Removals.Note(Removal.All);
        var hadEntries = Cache.Clear(reason);
        Trust.Cleared();

        if (hadEntries)
        {
            Metrics.Cleared(reason);
            History.Cleared(new Clearing(effects.Now.TimeOfDay, PageDocument.WordOf(reason), why));
            CacheLog.Cleared(logger, effects.Topic.Name, why);
        }
    }

    private sealed class NoCache : ILocalCache
    {
        public void Apply(in Removal removal) { }

        public bool Clear(ClearReason reason) => false;
    }
}
