using System.Collections.Concurrent;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>R22.16: tells the jobs and workers of a member when work begins that has crashed repeatedly. Any thread may use it.</summary>
internal sealed class DelayedAttempts
{
    private readonly ConcurrentDictionary<CrashGuard, bool> _listeners = [];

    public static DelayedAttempts Of(IMemberContext member) => member.GetOrAdd(_ => new DelayedAttempts());

    public void Add(CrashGuard listener) => _listeners[listener] = true;

    public void Remove(CrashGuard listener) => _listeners.TryRemove(listener, out _);

    public void Announce(int crashes)
    {
        // The order is fixed, so that a simulation can be replayed.
        foreach (var listener in _listeners.Keys.OrderBy(one => (one.LeaseId.Family, one.LeaseId.Kind)))
        {
            listener.OnDelayedAttempt(crashes);
        }
    }
}
