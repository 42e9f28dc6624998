using System.Collections.Concurrent;

namespace Swim.Host;

/// <summary>Allows one log entry of each kind in a period, for faults that can recur with each message or request. Any thread may call it.</summary>
internal sealed class LogThrottle(TimeProvider clock, TimeSpan period)
{
    private readonly ConcurrentDictionary<string, long> _loggedAt = new(StringComparer.Ordinal);

    /// <summary>Returns a throttle that allows each kind only once.</summary>
    public static LogThrottle Once() => new(TimeProvider.System, TimeSpan.MaxValue);

    public bool Allows(string kind)
    {
        var now = clock.GetTimestamp();
        return _loggedAt.TryGetValue(kind, out var last)
            ? clock.GetElapsedTime(last, now) >= period && _loggedAt.TryUpdate(kind, now, last)
            : _loggedAt.TryAdd(kind, now);
    }

    /// <summary>Whether an entry of this kind has been allowed within the last period.</summary>
    public bool HasAllowed(string kind) =>
        _loggedAt.TryGetValue(kind, out var last) && clock.GetElapsedTime(last) < period;
}
