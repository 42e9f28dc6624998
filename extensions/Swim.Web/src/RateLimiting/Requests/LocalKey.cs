namespace Swim.Web.RateLimiting;

/// <summary>A limit that the application has named at this instance.</summary>
internal sealed class LocalLimit(string name, int maxKeys)
{
    private long _granted;
    private long _refused;

    public string Name => name;

    public ulong Table { get; } = LimitKey.TableOf(name);

    public KeyTable<LocalKey> Keys { get; } = new(maxKeys);

    /// <summary>The rule of the latest request, for the dashboard.</summary>
    public LimitRule Rule { get; set; }

    /// <summary>The key of an attempt that has failed although the owner has granted it, and the time of that grant; null once a request has followed.</summary>
    public (LocalKey Key, long At)? UnclaimedAttempt { get; set; }

    public long Granted => Volatile.Read(ref _granted);

    public long Refused => Volatile.Read(ref _refused);

    /// <summary>Any thread may call this.</summary>
    public void Count(bool isGranted) => Interlocked.Increment(ref isGranted ? ref _granted : ref _refused);
}

/// <summary>What this instance knows of a key for which it has had requests. The count itself is at the key's owner.</summary>
internal sealed class LocalKey(LocalLimit limit, LimitKey key, LimitRule rule) : IKeyEntry
{
    // The owner keeps the count, so nothing here is worth as much as a request in progress.
    private const double MostWorth = 0.9;

    // A key whose requests are closer together than this gets prefetched permits.
    private const long HotTime = 100 * TimeSpan.TicksPerMillisecond;

    private long _prefetched;
    private long _prefetchEndsAt;
    private int _nextPrefetch;
    private long? _askedAt;
    private (int Permits, long Until) _refusal;
    private FreePermits _free;

    public LocalLimit Limit => limit;

    public LimitKey Key => key;

    public LimitRule Rule { get; private set; } = rule;

    /// <summary>The permits of a concurrency limiter that the application has not released.</summary>
    public int Held { get; set; }

    /// <summary>The permits that calls under way ask for. An owner may have granted them already.</summary>
    public long PermitsUnderWay { get; set; }

    /// <summary>Whether the last report of held permits has included <see cref="PermitsUnderWay"/>.</summary>
    public bool IsReportProvisional { get; set; }

    /// <summary>The permits of the questions that are repeated because a release may be under way.</summary>
    public long PermitsAskedAgain { get; set; }

    /// <summary>The number of questions to the owner that have no answer yet.</summary>
    public int OpenQuestions { get; set; }

    /// <summary>The open question that also prefetches permits, because one at a time is enough.</summary>
    public PermitQuestion? PrefetchQuestion { get; set; }

    /// <summary>The open question of an attempt that could not wait for its answer.</summary>
    public PermitQuestion? AttemptQuestion { get; set; }

    /// <summary>What this instance has granted by itself; null if nothing.</summary>
    public PermitCount? LocalQuota { get; private set; }

    /// <summary>The permits of that local quota of which no owner knows, and when the last was granted.</summary>
    public (int Permits, long At) Unreported { get; set; }

    /// <summary>The requests that wait for permits to come back; null if none ever has.</summary>
    public PermitQueue? Queue { get; set; }

    /// <summary>The requests that wait for the answer to an earlier one; null if no request that could be queued has asked yet.</summary>
    public ArrivalLine? Arrivals { get; set; }

    /// <summary>When the owner last answered; zero if it never has.</summary>
    public long AnsweredAt => _free.At;

    /// <summary>When a window or a bucket has all its permits again; null if it has lacked none.</summary>
    public long? FullAt =>
        Rule.Kind != LimitKind.Concurrency && _free.FullAt > _free.At ? _free.FullAt : null;

    public double WorthAt(long now)
    {
        if (Held > 0 || OpenQuestions > 0 || Queue?.IsEmpty == false)
        {
            return 1;
        }

        var isNearLimit = now < _refusal.Until || PrefetchedAt(now) > 0;
        var worth = Math.Max(isNearLimit ? 1 : 0, LocalQuota?.WorthAt(now) ?? 0);
        return Math.Max(MostWorth * Math.Min(worth, 1), now < _free.FullAt ? double.Epsilon : 0);
    }

    /// <summary>Forgets the last refusal if the limit has changed.</summary>
    public void UpdateRule(LimitRule latest)
    {
        if (latest != Rule)
        {
            Rule = latest;
            _refusal = default;
        }
    }

    public long PrefetchedAt(long now) => now < _prefetchEndsAt ? _prefetched : 0;

    public bool TryTakePrefetched(int permits, long now)
    {
        var isEnough = PrefetchedAt(now) >= Math.Max(permits, 1);
        _prefetched -= isEnough ? permits : 0;
        return isEnough;
    }

    public void AddPrefetched(long permits, long endsAt, long now)
    {
        if (permits > 0)
        {
            _prefetched = PrefetchedAt(now) + permits;
            _prefetchEndsAt = endsAt;
        }
    }

    /// <summary>R27.2: the prefetch doubles while the key is hot, and halves with each question that comes late.</summary>
    public int NextPrefetch(int most, long now)
    {
        _nextPrefetch = Math.Min(
            most,
            now < _askedAt + HotTime ? Math.Max(1, 2 * _nextPrefetch) : _nextPrefetch / 2
        );
        _askedAt = now;
        return _nextPrefetch;
    }

    /// <summary>Remembers an answer. No permit of a window or a bucket comes back early, so a refusal holds for as long as the owner has said.</summary>
    public void Note(Answer answer, int permits, long now)
    {
        _free = FreePermits.Of(answer, Rule, now);

        // A request that is refused although its permits are free waits behind another, whose refusal says more.
        var isNews = answer.Remaining < Math.Max(permits, 1) || now >= _refusal.Until;

        if (answer.Verdict == Verdict.Refused && Rule.Kind != LimitKind.Concurrency && isNews)
        {
            _refusal = (Math.Max(permits, 1), now + answer.Wait);
        }
    }

    public void Release(int permits)
    {
        Held -= permits;
        _free = _free.Released(permits, Rule);
    }

    /// <summary>R27.4: decides without the owner.</summary>
    public Answer DecideByLocalQuota(int permits, int instances, long now)
    {
        var quota = Rule.LocalQuota(instances, permits);
        var size = Math.Max(permits, 1);

        if (Rule.Kind == LimitKind.Concurrency)
        {
            var fits = (long)Held + size <= quota.Limit;
            return new Answer(fits ? Verdict.Granted : Verdict.Refused, 0, 0, PermitCount.PollTime);
        }

        // Until the period ends, the key cannot have more permits than the owner has last had left.
        if (now < _free.Until && _free.Count < size)
        {
            return new Answer(Verdict.Refused, 0, 0, _free.Until - now);
        }

        LocalQuota ??= PermitCount.Create(Key, quota);
        LocalQuota.Rule = quota;
        var answer = LocalQuota.Decide(
            new Take(Key, quota, permits, Prefetch: 0, WillRepeat: false),
            asker: 0,
            now
        );

        if (answer.Verdict == Verdict.Granted)
        {
            _free = _free with { Count = Math.Max(0, _free.Count - permits) };
            Unreported = ((int)Math.Min(Rule.Limit, (long)Unreported.Permits + permits), now);
        }

        return answer;
    }

    /// <summary>The ticks for which the owner would still refuse these permits; zero if that is not known.</summary>
    public long RefusedFor(int permits, long now)
    {
        // A larger request would be refused too, but only in a fixed window is it known for how long.
        var size = Math.Max(permits, 1);
        var isKnown = Rule is { Kind: LimitKind.Window, Segments: 1 }
            ? size >= _refusal.Permits
            : size == _refusal.Permits;
        return isKnown ? Math.Max(0, _refusal.Until - now) : 0;
    }

    /// <summary>Estimates the free permits from the last answer, and from what this instance holds or has granted by itself.</summary>
    public long AvailableAt(long now)
    {
        var most = Rule.Limit - Held - (LocalQuota?.UsedAt(now) ?? 0);
        return Math.Max(0, Math.Min(most, _free.CountAt(Rule, now) + PrefetchedAt(now)));
    }
}
