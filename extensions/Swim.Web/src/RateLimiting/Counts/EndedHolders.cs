using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>
/// R27.5: frees the concurrency permits of the instances that have ended. The member reports the end only of an instance that has sent its role. An
/// instance that left before this instance started sends no role and only makes calls, so this class watches such callers.
/// </summary>
internal sealed class EndedHolders(IExtensionEffects effects, OwnedCounts counts)
{
    private readonly Dictionary<NodeIdentity, long> _calledAt = [];

    /// <summary>
    /// Frees an instance's permits if the instance has ended, is silent or was removed. An instance that has only left keeps its permits, because it
    /// still finishes its requests and releases the permits itself.
    /// </summary>
    public void Review(NodeIdentity instance)
    {
        if (
            effects.Member.StateOf(instance)
            is { HasEnded: true }
                or { Standing: Standing.Silent or Standing.Removed }
        )
        {
            counts.Release(LimitPeer.IdOf(instance));
            _calledAt.Remove(instance);
        }
    }

    /// <summary>Notes a call of an instance that is not in the roster.</summary>
    public void Watch(NodeIdentity caller) => _calledAt[caller] = effects.Now.Ticks;

    public void ReviewWatched()
    {
        foreach (var (caller, calledAt) in _calledAt)
        {
            Review(caller);

            // The caller's permits have expired by now, so the caller need not be watched any longer.
            if (effects.Now.Ticks >= calledAt + ConcurrencyCount.Lifetime)
            {
                _calledAt.Remove(caller);
            }
        }
    }
}
