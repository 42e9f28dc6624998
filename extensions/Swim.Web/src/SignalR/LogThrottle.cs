using System.Collections.Concurrent;

namespace Swim.Web.SignalR;

/// <summary>Allows one log entry of each kind in ten seconds, for faults that can recur with each message. Any thread may call it.</summary>
internal sealed class LogThrottle(TimeProvider clock)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, long> _loggedAt = new(StringComparer.Ordinal);

    public bool Allows(string kind)
    {
        var now = clock.GetTimestamp();
        return _loggedAt.TryGetValue(kind, out var last)
            ? clock.GetElapsedTime(last, now) >= Period && _loggedAt.TryUpdate(kind, now, last)
            : _loggedAt.TryAdd(kind, now);
    }
}
