namespace Swim.Web.RateLimiting;

/// <summary>A limit that the application has named at this instance.</summary>
internal sealed class LocalLimit(string name, int maxKeys)
{
    private long _granted;
    private long _refused;

    public string Name => name;

    public ulong Table { get; } = LimitKey.TableOf(name);

    public KeyTable<LocalKey> Keys { get; } = new(maxKeys);

    /// <summary>The key of the latest request. Any thread may set it.</summary>
    public LocalKey? LatestKey { get; set; }

    /// <summary>The rule of the latest request, for the dashboard.</summary>
    public LimitRule Rule => LatestKey?.Rule ?? default;

    public long Granted => Volatile.Read(ref _granted);

    public long Refused => Volatile.Read(ref _refused);

    /// <summary>
    /// R27.11: returns the key if a request for it may be decided under the key's lock alone, which the caller holds. Permits of
    /// concurrency are excluded because they must be reported.
    /// </summary>
    public LocalKey? FindKeyForLocalDecision(LimitKey key, LimitRule rule) =>
        rule.Kind != LimitKind.Concurrency
        && Keys.Find(key) is { WaitingRequests: 0 } known
        && known.Rule == rule
            ? known
            : null;

    /// <summary>Counts a granted or a refused request for the statistics. Any thread may call this.</summary>
    public void Count(bool isGranted) => Interlocked.Increment(ref isGranted ? ref _granted : ref _refused);
}

/// <summary>
/// What this instance knows of a key for which it has had requests. The count itself is at the key's owner. A question is a request for permits to
/// that owner, and the local quota is the share of the limit that this instance grants while the owner does not answer.
/// </summary>
internal sealed class LocalKey(LocalLimit limit, LimitKey key, LimitRule rule) : IKeyEntry
{
    // The highest worth of a key without a request in progress. It is below 1, so that such a key can be evicted, because the owner keeps the count.
    private const double MostWorth = 0.9;

    // A key whose requests are closer together than this gets prefetched permits.
    private const long HotTime = 100 * TimeSpan.TicksPerMillisecond;

    private int _nextPrefetch;
    private long? _askedAt;
    private volatile int _waitingRequests;

    public LocalLimit Limit => limit;

    public LimitKey Key => key;

    public KnownPermits Known { get; } = new(key, rule);

    public LimitRule Rule => Known.Rule;

    /// <summary>The requests that wait for an answer or in the queue. Any thread may read it.</summary>
    public int WaitingRequests
    {
        get => _waitingRequests;
        set => _waitingRequests = value;
    }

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

    /// <summary>The count of the permits that this instance has granted without the owner; null until the local quota is first used.</summary>
    public PermitCount? LocalQuota { get; private set; }

    /// <summary>The permits of the local quota that no owner knows of yet, and when the last of them was granted.</summary>
    public (int Permits, long At) Unreported { get; set; }

    /// <summary>The requests that wait for permits to come back; null if none ever has.</summary>
    public PermitQueue? Queue { get; set; }

    /// <summary>The requests that wait for the answer to an earlier request; null until a request that could be queued has asked the owner.</summary>
    public ArrivalLine? Arrivals { get; set; }

    /// <summary>When a window or a bucket has all its permits again; null if no permits were in use at the last answer.</summary>
    public long? FullAt =>
        Known.Free is var free && free.FullAt > free.At && Rule.Kind != LimitKind.Concurrency
            ? free.FullAt
            : null;

    public double WorthAt(long now)
    {
        if (Held > 0 || OpenQuestions > 0 || Queue?.IsEmpty == false)
        {
            return 1;
        }

        var worth = Math.Max(Known.CanDecideAt(now) ? 1 : 0, LocalQuota?.WorthAt(now) ?? 0);
        return Math.Max(MostWorth * Math.Min(worth, 1), now < Known.Free.FullAt ? double.Epsilon : 0);
    }

    /// <summary>
    /// R27.2: returns how many permits to prefetch. The number doubles if the previous question was less than <see cref="HotTime"/> ago, and halves
    /// otherwise.
    /// </summary>
    public int NextPrefetch(int most, long now)
    {
        _nextPrefetch = Math.Min(
            most,
            now < _askedAt + HotTime ? Math.Max(1, 2 * _nextPrefetch) : _nextPrefetch / 2
        );
        _askedAt = now;
        return _nextPrefetch;
    }

    public void Release(int permits)
    {
        Held -= permits;
        Known.NoteReleased(permits);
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

        // Until the period ends, the key cannot have more free permits than the owner's last answer said.
        if (Known.Free is var free && now < free.Until && free.Count < size)
        {
            return new Answer(Verdict.Refused, 0, 0, free.Until - now);
        }

        LocalQuota ??= PermitCount.Create(Key, quota);
        LocalQuota.Rule = quota;
        var answer = LocalQuota.Decide(
            new AcquireRequest(Key, quota, permits, Prefetch: 0, WillRepeat: false),
            asker: 0,
            now
        );

        if (answer.Verdict == Verdict.Granted)
        {
            Known.NoteUsed(permits);
            Unreported = ((int)Math.Min(Rule.Limit, (long)Unreported.Permits + permits), now);
        }

        return answer;
    }

    /// <summary>Estimates the free permits from the last answer, and from what this instance holds or has granted by itself.</summary>
    public long AvailableAt(long now)
    {
        var most = Rule.Limit - Held - (LocalQuota?.UsedAt(now) ?? 0);
        return Math.Max(0, Math.Min(most, Known.Free.CountAt(Rule, now) + Known.PrefetchedAt(now)));
    }
}
