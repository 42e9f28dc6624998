using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>
/// R27.5: frees the permits of the instances that have ended. The member tells the extension of the end of an instance that has sent it a role.
/// An instance that has left before this one started only ever calls it, so this class watches such callers.
/// </summary>
internal sealed class EndedHolders(IExtensionEffects effects, OwnedCounts counts)
{
    private readonly Dictionary<NodeIdentity, long> _calledAt = [];

    /// <summary>One that has left still finishes its requests, and releases their permits itself.</summary>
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

            // Its permits have expired.
            if (effects.Now.Ticks >= calledAt + ConcurrencyCount.Lifetime)
            {
                _calledAt.Remove(caller);
            }
        }
    }
}
