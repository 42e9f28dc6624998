using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// R21.2: tracks until when the memory of a cache may be used. The memory has no value that was removed before its last clearing or before
/// <see cref="ConfirmedAt"/>, so it expires <see cref="ClusterCacheOptions.MaxStaleTime"/> after the later of those times. Only <see cref="IsAnyAbsent"/>,
/// <see cref="HasExpiredAt"/>, <see cref="IsDueAt"/> and <see cref="IsAwaitedAt"/> may be used without the lock.
/// </summary>
/// <remarks>
/// Times are ticks since the start. They follow the monotonic clock, which stands still while a machine sleeps, so the time of sleep is added. A read of the
/// cache uses the time of day instead, because after a sleep or a pause the read may run before any timer.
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

    /// <summary>Since when all other instances wait for this instance to confirm their removals (R21.5); null while that is not known.</summary>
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

    /// <summary>
    /// Whether an instance is absent, so that no confirmation can be expected soon. Keys then begin to expire at once, to spread their expiry.
    /// </summary>
    public bool IsAnyAbsent
    {
        get => _isAnyAbsent;
        set => _isAnyAbsent = value;
    }

    /// <summary>The memory has no value that was removed before this time.</summary>
    public long CompleteAt => Math.Max(ConfirmedAt, ClearedAt);

    /// <summary>
    /// Whether the others still wait for this instance to confirm their removals. They stop once they have not heard from it for MaxStaleTime.
    /// </summary>
    public bool IsAwaitedAt(long timeOfDay) =>
        Math.Abs(timeOfDay - Volatile.Read(ref _awaitedAtTimeOfDay)) < _maxStale;

    /// <summary>
    /// Whether MaxStaleTime has passed since <see cref="CompleteAt"/>. Also true if the clock was set far back, until the next <see cref="Publish"/>.
    /// </summary>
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

    /// <summary>
    /// Converts an age by the monotonic clock into a time of this class. Returns null if the age reaches back before the machine's last sleep.
    /// </summary>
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

    /// <summary>Converts the times into times of day, and stores them for the readers that do not take the lock.</summary>
    public void Publish()
    {
        var start = _effects.Now.TimeOfDay.UtcTicks - Now;
        Volatile.Write(ref _startAtTimeOfDay, start);
        Volatile.Write(ref _completeAtTimeOfDay, start + CompleteAt);
        Volatile.Write(ref _awaitedAtTimeOfDay, ConfirmedAt >= KnownSince ? start + ConfirmedAt : -_maxStale);
    }
}
