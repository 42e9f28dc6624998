namespace Swim.Web.RateLimiting;

/// <summary>R27.1: the permits of one key that are in use. Times are ticks of this instance's clock.</summary>
internal abstract class PermitCount(LimitKey key, LimitRule rule) : IKeyEntry
{
    /// <summary>How soon a request asks again if no rule says when permits come back.</summary>
    public const long PollTime = 20 * TimeSpan.TicksPerMillisecond;

    private long _decidedAt;

    public LimitKey Key => key;

    /// <summary>The rule of the latest request, because a deployment may change the limit.</summary>
    public LimitRule Rule { get; set; } = rule;

    /// <summary>The instances whose queues wait for this key; null until a queue has waited.</summary>
    protected WaitingLine? Line { get; private set; }

    public static PermitCount Create(LimitKey key, LimitRule rule) =>
        rule.Kind switch
        {
            LimitKind.Window => new WindowCount(key, rule),
            LimitKind.Bucket => new BucketCount(key, rule),
            _ => new ConcurrencyCount(key, rule),
        };

    /// <summary>Drops the expired permits, and returns the number still in use. Call this method before the others, with the same time.</summary>
    public abstract long UsedAt(long now);

    /// <summary>Adds permits to the count, even beyond the limit.</summary>
    public abstract void Add(PermitUse usage, long now);

    /// <summary>Counts permits that another count has exported.</summary>
    public virtual void Import(PermitUse usage, long now) => Add(usage, now);

    /// <summary>Returns the permits in use, in the form that the next owner imports.</summary>
    public abstract IEnumerable<PermitUse> Export(long now);

    public virtual double WorthAt(long now)
    {
        var used = (double)UsedAt(now) / Rule.Limit;
        return Line?.IsEmptyAt(now) == false ? Math.Max(used, double.Epsilon) : used;
    }

    public Answer Decide(AcquireRequest acquire, ulong asker, long now)
    {
        // The extension reads the clock before it takes the key's lock, so a local decision with a later time may have come first.
        now = _decidedAt = Math.Max(now, _decidedAt);
        var free = Rule.Limit - UsedAt(now);
        var needed = Math.Max(acquire.Permits, 1);
        var open = free - (Line?.PermitsAheadOf(asker, acquire, now) ?? 0);

        if (open < needed)
        {
            var wait = free < needed ? TimeUntilReturn(needed - free, now) : PollTime;

            if (acquire.WillRepeat)
            {
                KeepPlace(acquire, asker, wait, now);
            }

            return new Answer(Verdict.Refused, 0, (int)Math.Max(free, 0), wait);
        }

        var prefetch = (int)Math.Min(acquire.Prefetch, open - acquire.Permits);
        var granted = acquire.Permits + prefetch;

        if (granted > 0)
        {
            Line?.NoteGrant(asker, acquire, granted, now);
            Grant(granted, asker, now);
        }

        return new Answer(Verdict.Granted, prefetch, (int)(free - granted), RestOfPeriod(now));
    }

    protected virtual void KeepPlace(AcquireRequest acquire, ulong asker, long wait, long now) =>
        (Line ??= new()).NoteRefusal(asker, acquire, wait, now);

    protected virtual void Grant(int permits, ulong asker, long now) =>
        Add(new PermitUse(Key, Rule, permits, 0, 0), now);

    /// <summary>The ticks until so many permits have come back.</summary>
    protected abstract long TimeUntilReturn(long permits, long now);

    /// <summary>The ticks for which a permit that is granted now may be kept before it is used.</summary>
    protected abstract long RestOfPeriod(long now);
}

/// <summary>A fixed or a sliding window. The segments are timed from the first permit that is taken while the window is empty.</summary>
internal sealed class WindowCount(LimitKey key, LimitRule rule) : PermitCount(key, rule)
{
    // These are the segments in which permits were taken, the oldest first.
    private readonly List<(long Start, int Permits)> _segments = new(1);
    private long _used;

    public override long UsedAt(long now)
    {
        var expired = 0;

        for (; expired < _segments.Count && _segments[expired].Start + Rule.Window <= now; expired++)
        {
            _used -= _segments[expired].Permits;
        }

        _segments.RemoveRange(0, expired);
        return _used;
    }

    /// <summary>
    /// Adds permits to the count. Permits that are older than the newest segment are added to the newest segment, so they never come back early.
    /// </summary>
    public override void Add(PermitUse usage, long now)
    {
        if (usage.Age >= Rule.Window || usage.Permits == 0)
        {
            return;
        }

        var start = StartOfSegment(now - usage.Age);

        if (_segments.Count == 0 || (start > _segments[^1].Start && _segments.Count < Rule.Segments))
        {
            _segments.Add((start, 0));
        }

        var newest = _segments[^1];
        var added = Math.Min(usage.Permits, int.MaxValue - newest.Permits);
        _segments[^1] = (newest.Start, newest.Permits + added);
        _used += added;
    }

    public override IEnumerable<PermitUse> Export(long now) =>
        _segments.Select(segment => new PermitUse(Key, Rule, segment.Permits, now - segment.Start, 0));

    protected override long TimeUntilReturn(long permits, long now)
    {
        foreach (var segment in _segments)
        {
            permits -= segment.Permits;

            if (permits <= 0)
            {
                return segment.Start + Rule.Window - now;
            }
        }

        return Rule.Window;
    }

    protected override long RestOfPeriod(long now) => StartOfSegment(now) + Rule.Period - now;

    private long StartOfSegment(long time) =>
        _segments is [.., var newest] ? time - ((time - newest.Start) % Rule.Period) : time;
}

/// <summary>A token bucket, stored as the number of missing tokens. The refills are timed from the first permit that is taken from the full bucket.</summary>
internal sealed class BucketCount(LimitKey key, LimitRule rule) : PermitCount(key, rule)
{
    private long _used;
    private long _refilledAt;

    public override long UsedAt(long now)
    {
        // A local decision with a later time may have come first.
        var steps = Math.Max(0, now - _refilledAt) / Rule.StepTime;
        _refilledAt += steps * Rule.StepTime;
        return _used = Refilled(_used, steps);
    }

    public override void Add(PermitUse usage, long now)
    {
        if (_used == 0)
        {
            _refilledAt = now - (usage.Age % Rule.StepTime);
        }

        _used = Math.Min(Rule.Limit, _used + Refilled(usage.Permits, usage.Age / Rule.StepTime));
    }

    public override IEnumerable<PermitUse> Export(long now) =>
        _used == 0 ? [] : [new PermitUse(Key, Rule, (int)_used, now - _refilledAt, 0)];

    protected override long TimeUntilReturn(long permits, long now) =>
        Rule.TimeOfSteps(((permits - 1) / Rule.StepSize) + 1) - (now - _refilledAt);

    protected override long RestOfPeriod(long now) => _refilledAt + Rule.Period - now;

    private long Refilled(long used, long steps) =>
        Math.Max(0, used - (Math.Min(steps, used) * Rule.StepSize));
}

/// <summary>R27.5: the permits that each instance holds, according to its last report.</summary>
internal sealed class ConcurrencyCount(LimitKey key, LimitRule rule) : PermitCount(key, rule)
{
    /// <summary>How long permits stay in the count without a new report from their holder.</summary>
    public const long Lifetime = 10 * TimeSpan.TicksPerSecond;

    public const long PrefetchTime = TimeSpan.TicksPerSecond;

    // A holder with zero permits is kept too, so that an outdated number from the previous owner does not replace the holder's report.
    private readonly List<Holding> _holders = new(1);

    public override long UsedAt(long now)
    {
        var used = 0L;

        for (var place = _holders.Count - 1; place >= 0; place--)
        {
            if (_holders[place].ReportedAt + Lifetime <= now)
            {
                _holders.RemoveAt(place);
            }
            else
            {
                used += _holders[place].Permits;
            }
        }

        return used;
    }

    public override double WorthAt(long now) =>
        Math.Max(base.WorthAt(now), _holders.Count > 0 ? double.Epsilon : 0);

    public override void Add(PermitUse usage, long now) =>
        Keep(new Holding(usage.Holder, usage.Permits, now - usage.Age, IsDirect: true));

    /// <summary>
    /// Stores a holder's number of permits from a former owner. That number replaces an earlier imported number, but never the holder's own report or
    /// a grant of this instance. Ages cannot tell which number is newer, because an age omits the time that its messages were under way.
    /// </summary>
    public override void Import(PermitUse usage, long now)
    {
        var isKnownDirectly = PlaceOf(usage.Holder) is >= 0 and var place && _holders[place].IsDirect;

        if (!isKnownDirectly)
        {
            Keep(new Holding(usage.Holder, usage.Permits, now - usage.Age, IsDirect: false));
        }
    }

    /// <summary>
    /// Returns each holder's permits. Holders with zero permits are included, because a holder's last release may have arrived here after its earlier
    /// number was handed over.
    /// </summary>
    public override IEnumerable<PermitUse> Export(long now) =>
        _holders.Select(one => new PermitUse(Key, Rule, one.Permits, now - one.ReportedAt, one.Holder));

    public void Release(ulong holder) => _holders.RemoveAll(one => one.Holder == holder);

    protected override void KeepPlace(AcquireRequest acquire, ulong asker, long wait, long now)
    {
        base.KeepPlace(acquire, asker, wait, now);
        Line?.NoteHeld(asker, HeldBy(asker));
    }

    protected override void Grant(int permits, ulong asker, long now) =>
        Add(new PermitUse(Key, Rule, HeldBy(asker) + permits, 0, asker), now);

    protected override long TimeUntilReturn(long permits, long now) => PollTime;

    protected override long RestOfPeriod(long now) => PrefetchTime;

    private int PlaceOf(ulong holder) => _holders.FindIndex(one => one.Holder == holder);

    private int HeldBy(ulong holder) => PlaceOf(holder) is >= 0 and var place ? _holders[place].Permits : 0;

    private void Keep(Holding holding)
    {
        Line?.NoteHeld(holding.Holder, holding.Permits);

        if (PlaceOf(holding.Holder) is not (>= 0 and var place))
        {
            _holders.Add(holding);
        }
        else
        {
            _holders[place] = holding;
        }
    }

    private readonly record struct Holding(ulong Holder, int Permits, long ReportedAt, bool IsDirect);
}
