using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// R21.2: until when the memory may be used. It has no value that was removed before its last clearing or <see cref="ConfirmedAt"/>, so it expires
/// <see cref="ClusterCacheOptions.MaxStaleTime"/> after that. Only <see cref="HasExpiredAt"/>, <see cref="IsDueAt"/> and <see cref="IsAwaitedAt"/> may be used without the lock.
/// </summary>
/// <remarks>
/// Its times are ticks since the start. They follow the monotonic clock, which stands still while a machine sleeps, so the time of sleep is
/// added. A read compares the time of day, because after a sleep or a pause it may run before any timer.
/// </remarks>
internal sealed class Trust
{
    private readonly IExtensionEffects _effects;
    private readonly long _maxStale;
    private long _completeAtTimeOfDay;
    private long _awaitedAtTimeOfDay;
    private long _startAtTimeOfDay;
    private volatile bool _isAnyAbsent;

    public Trust(TimeSpan maxStaleTime, IExtensionEffects effects)
    {
        _effects = effects;
        _maxStale = maxStaleTime.Ticks;
        Keys = new KeyExpiry(_maxStale);
        Publish();
    }

    public long Now => _effects.Now.Ticks + _effects.Slept;

    /// <summary>All removals that were made before this time have been applied.</summary>
    public long ConfirmedAt { get; private set; }

    /// <summary>The memory has no value that was loaded before this time.</summary>
    public long ClearedAt { get; private set; }

    /// <summary>Since when all other instances wait for this one when they remove (R21.5); null while that is not known.</summary>
    public long? KnownSince
    {
        get;
        set
        {
            field = value;
            Publish();
        }
    }

    public KeyExpiry Keys { get; }

    /// <summary>Whether no confirmation is to be expected soon. Keys then begin to expire at once, so that they do not all expire together.</summary>
    public bool IsAnyAbsent
    {
        get => _isAnyAbsent;
        set => _isAnyAbsent = value;
    }

    /// <summary>The memory has no value that was removed before this time.</summary>
    public long CompleteAt => Math.Max(ConfirmedAt, ClearedAt);

    /// <summary>Whether the others still wait for this instance. They stop that once they have not heard it for the same time.</summary>
    public bool IsAwaitedAt(long timeOfDay) =>
        Math.Abs(timeOfDay - Volatile.Read(ref _awaitedAtTimeOfDay)) < _maxStale;

    /// <summary>It is also true if the clock has been set far back, which the next <see cref="Publish"/> corrects.</summary>
    public bool HasExpiredAt(long timeOfDay) =>
        Math.Abs(timeOfDay - Volatile.Read(ref _completeAtTimeOfDay)) >= _maxStale;

    /// <summary>Whether a key must be dropped before it is used. Null stands for the whole memory.</summary>
    public bool IsDueAt(string? key, long timeOfDay)
    {
        if (!_isAnyAbsent && !HasExpiredAt(timeOfDay))
        {
            return false;
        }

        var start = Volatile.Read(ref _startAtTimeOfDay);
        return Keys.IsDue(key, Volatile.Read(ref _completeAtTimeOfDay) - start, timeOfDay - start);
    }

    /// <summary>The time at which something happened that the monotonic clock has measured. Before a sleep it is not known.</summary>
    public long? TimeOf(TimeSpan age) =>
        age.Ticks <= _effects.Now.Ticks - _effects.WokeAt ? Now - age.Ticks : null;

    public void Confirm(long time)
    {
        ConfirmedAt = Math.Max(ConfirmedAt, time);
        Publish();
    }

    public void Cleared()
    {
        ClearedAt = Now;
        Publish();
    }

    /// <summary>Expresses its times by the time of day, as that is now.</summary>
    public void Publish()
    {
        var start = _effects.Now.TimeOfDay.UtcTicks - Now;
        Volatile.Write(ref _startAtTimeOfDay, start);
        Volatile.Write(ref _completeAtTimeOfDay, start + CompleteAt);
        Volatile.Write(ref _awaitedAtTimeOfDay, ConfirmedAt >= KnownSince ? start + ConfirmedAt : -_maxStale);
    }
}
