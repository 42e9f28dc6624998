namespace Swim.Web.RateLimiting;

/// <summary>
/// R27.7: the instances whose queues wait for a key's permits, each with a place in this line. Without the line, the owner's own queue would take all
/// permits that come back, because that queue needs no round trip.
/// </summary>
/// <remarks>
/// This is fair queueing. Each place counts the permits that its instance was served. A place is in front of another if it was served less, or
/// equally much and has waited longer. An instance gets a permit only if enough stay free for those in front to catch up with it. So the
/// instances can ask in any order, and still get equal shares.
/// <para>
/// Under a limit of concurrency, an instance that holds more than the others would never be in front. So a request is overdue once the
/// others were granted the whole limit during its wait, and is then in front of all requests that are not overdue.
/// </para>
/// </remarks>
internal sealed class WaitingLine
{
    // An instance loses its place if its next request is late by this time.
    private const long MaxWait = 100 * TimeSpan.TicksPerMillisecond;

    // The place that has waited longest is first.
    private readonly List<Place> _places = [];

    public bool IsEmptyAt(long now)
    {
        _places.RemoveAll(place => place.DueAt + MaxWait <= now);

        if (!_places.Exists(place => place.Permits > 0 || place.WantsShare))
        {
            _places.Clear();
        }

        return _places.Count == 0;
    }

    /// <summary>
    /// Returns the number of permits that are reserved for the instances in front of the asker. For a request that cannot wait, only the permits of
    /// their refused requests are reserved, because that request's refusal would be final.
    /// </summary>
    public long PermitsAheadOf(ulong asker, AcquireRequest acquire, long now)
    {
        if (IsEmptyAt(now))
        {
            return 0;
        }

        var served = ServedOf(asker);
        var isOverdue = IndexOf(asker) is >= 0 and var own && _places[own].IsOverdue(acquire.Rule);
        var hasWaitedLonger = true;
        var kept = 0L;

        foreach (var place in _places)
        {
            hasWaitedLonger &= place.Asker != asker;
            var lag = served - place.Served;
            var isInFront = (place.IsOverdue(acquire.Rule), isOverdue) switch
            {
                (true, true) => hasWaitedLonger,
                (true, false) => true,
                (false, true) => false,
                (false, false) => lag > 0 || (lag == 0 && hasWaitedLonger),
            };

            if (isInFront)
            {
                kept += place.WantsShare && acquire.WillRepeat ? Math.Max(place.Permits, lag) : place.Permits;
            }
        }

        return kept;
    }

    public void NoteRefusal(ulong asker, AcquireRequest acquire, long wait, long now)
    {
        // A queue can grow during a long wait, and the owner learns of the growth only with the instance's next request.
        var wantsShare = acquire.HasMore || wait > PermitCount.PollTime;
        var place = new Place(asker, ServedOf(asker), Math.Max(acquire.Permits, 1), now + wait, wantsShare);

        if (IndexOf(asker) is >= 0 and var index)
        {
            _places[index] = place with { Passed = _places[index].Passed };
        }
        else
        {
            _places.Add(place);
        }
    }

    /// <summary>
    /// Records a grant, and moves the instance to the end of the list. An instance whose queue is empty keeps its place for a short time, because its
    /// callers may ask again at once.
    /// </summary>
    public void NoteGrant(ulong asker, AcquireRequest acquire, int permits, long now)
    {
        if (IsEmptyAt(now))
        {
            return;
        }

        var served = ServedOf(asker) + permits;
        _places.RemoveAll(place => place.Asker == asker);
        _places.Add(new Place(asker, served, Permits: 0, now, acquire.HasMore));

        // An instance may lag by about one share at most, so that a slow instance does not hold the others to its pace.
        var least = served - (acquire.Rule.Limit / _places.Count) - 1;

        for (var index = 0; index < _places.Count; index++)
        {
            var place = _places[index];
            var passed = place.Permits > 0 ? place.Passed + permits : 0;
            _places[index] = place with { Served = Math.Max(place.Served, least), Passed = passed };
        }
    }

    /// <summary>Sets an instance's served permits to the number that it holds now, which is the measure under a concurrency limit.</summary>
    public void NoteHeld(ulong holder, int permits)
    {
        if (IndexOf(holder) is >= 0 and var index)
        {
            _places[index] = _places[index] with { Served = permits };
        }
    }

    private int IndexOf(ulong asker) => _places.FindIndex(place => place.Asker == asker);

    /// <summary>Returns the permits that an instance was served. An instance without a place begins level with the instance that was served most.</summary>
    private long ServedOf(ulong asker) =>
        IndexOf(asker) is >= 0 and var index
            ? _places[index].Served
            : _places.Select(place => place.Served).DefaultIfEmpty().Max();

    /// <param name="Asker">The id of the instance.</param>
    /// <param name="Served">The permits that the instance was granted. Only the differences between places matter.</param>
    /// <param name="Permits">The size of its refused request; zero after a grant.</param>
    /// <param name="DueAt">When it is expected to ask again.</param>
    /// <param name="WantsShare">Whether its queue may have further requests.</param>
    private readonly record struct Place(ulong Asker, long Served, int Permits, long DueAt, bool WantsShare)
    {
        /// <summary>The permits that other instances were granted while its refused request has waited.</summary>
        public long Passed { get; init; }

        public bool IsOverdue(LimitRule rule) => Passed >= rule.Limit;
    }
}
