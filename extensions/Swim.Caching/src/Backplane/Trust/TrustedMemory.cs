using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Caching;

/// <summary>The memory of a cache with its <see cref="Trust"/>. Every removal, clearing and confirmation passes through here, and is counted.</summary>
internal sealed class TrustedMemory(IExtensionEffects effects, ClusterCacheOptions options, ILogger logger)
{
    /// <summary>A cache is made after its backplane, which may get its first callbacks meanwhile if the member already runs.</summary>
    public ILocalCache Cache { get; set; } = new NoCache();

    public Trust Trust { get; } = new(options.MaxStaleTime, effects);

    /// <summary>Every removal is noted here before it is applied, whether it is of this instance or of another.</summary>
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

        // A clearing is costly, and one at the end has the effect of all that a batch asks for.
        if (clears)
        {
            Clear(ClearReason.Gap, $"{effects.View.NameOf(sender)} could not pass on all removals");
        }

        Metrics.Applied(removals.Count);
        History.Applied += removals.Count;
    }

    /// <summary>A load of the key that is under way may have begun too long ago, so it is outdated too.</summary>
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

    /// <summary>Clears the memory at the end of a time in which removals may have been missed, which makes up for all of them.</summary>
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
