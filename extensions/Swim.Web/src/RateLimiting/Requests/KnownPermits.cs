namespace Swim.Web.RateLimiting;

/// <summary>
/// R27.2: what the owner's answers have told this instance about a key: the prefetched permits, which the owner has granted ahead of any request, the
/// last refusal, and the permits that were free. Any thread may use it, because each method takes the key's lock.
/// </summary>
internal sealed class KnownPermits(LimitKey key, LimitRule rule)
{
    private LimitRule _rule = rule;
    private long _prefetched;
    private long _prefetchEndsAt;
    private (int Permits, long Until) _refusal;
    private FreePermits _free;

    public LimitRule Rule
    {
        get
        {
            using var held = KeyLocks.Enter(key);
            return _rule;
        }
    }

    public FreePermits Free
    {
        get
        {
            using var held = KeyLocks.Enter(key);
            return _free;
        }
    }

    /// <summary>Forgets the last refusal if the limit has changed.</summary>
    public void UpdateRule(LimitRule latest)
    {
        using var held = KeyLocks.Enter(key);

        if (latest != _rule)
        {
            _rule = latest;
            _refusal = default;
        }
    }

    /// <summary>Takes prefetched permits, or repeats the last refusal. Returns null if only the count can decide.</summary>
    public Answer? TryDecide(int permits, long now)
    {
        using var held = KeyLocks.Enter(key);

        if (PrefetchedAt(now) >= Math.Max(permits, 1))
        {
            _prefetched -= permits;
            return new Answer(Verdict.Granted, 0, 0, 0);
        }

        return RefusedFor(permits, now) is > 0 and var wait ? new Answer(Verdict.Refused, 0, 0, wait) : null;
    }

    public long PrefetchedAt(long now)
    {
        using var held = KeyLocks.Enter(key);
        return now < _prefetchEndsAt ? _prefetched : 0;
    }

    public void AddPrefetched(long permits, long endsAt, long now)
    {
        using var held = KeyLocks.Enter(key);

        if (permits > 0)
        {
            _prefetched = PrefetchedAt(now) + permits;
            _prefetchEndsAt = endsAt;
        }
    }

    /// <summary>Whether there are prefetched permits, or a refusal that still holds.</summary>
    public bool CanDecideAt(long now)
    {
        using var held = KeyLocks.Enter(key);
        return now < _refusal.Until || PrefetchedAt(now) > 0;
    }

    /// <summary>Remembers an answer. No permit of a window or a bucket comes back early, so a refusal holds for as long as the owner has said.</summary>
    public void Note(Answer answer, int permits, long now)
    {
        using var held = KeyLocks.Enter(key);
        _free = FreePermits.Of(answer, _rule, now);

        // A request that is refused although its permits are free waits behind another request. The refusal of that other request is kept.
        var isNews = answer.Remaining < Math.Max(permits, 1) || now >= _refusal.Until;

        if (answer.Verdict == Verdict.Refused && _rule.Kind != LimitKind.Concurrency && isNews)
        {
            _refusal = (Math.Max(permits, 1), now + answer.Wait);
        }
    }

    /// <summary>Adds the concurrency permits that this instance has released to the free permits.</summary>
    public void NoteReleased(int permits)
    {
        using var held = KeyLocks.Enter(key);
        _free = _free.Released(permits, _rule);
    }

    /// <summary>Subtracts the permits that this instance has granted without the owner from the free permits.</summary>
    public void NoteUsed(int permits)
    {
        using var held = KeyLocks.Enter(key);
        _free = _free with { Count = Math.Max(0, _free.Count - permits) };
    }

    /// <summary>The ticks for which the owner would still refuse these permits; zero if that is not known.</summary>
    public long RefusedFor(int permits, long now)
    {
        using var held = KeyLocks.Enter(key);

        // A larger request would be refused too, but only in a fixed window is it known for how long.
        var size = Math.Max(permits, 1);
        var isKnown = _rule is { Kind: LimitKind.Window, Segments: 1 }
            ? size >= _refusal.Permits
            : size == _refusal.Permits;
        return isKnown ? Math.Max(0, _refusal.Until - Math.Max(now, _free.At)) : 0;
    }
}
