namespace Swim.Web.RateLimiting;

/// <summary>
/// R27.7: the instances whose queues wait for a key, in the order in which they were refused. Without it the owner's own queue would get
/// every permit that comes back, because it needs no round trip.
/// </summary>
internal sealed class WaitingLine
{
    // An instance loses its place if it is this late with its next request.
    private const long Patience = 100 * TimeSpan.TicksPerMillisecond;

    private readonly List<(ulong Asker, int Permits, long DueAt)> _places = [];

    public bool IsEmptyAt(long now)
    {
        _places.RemoveAll(place => place.DueAt + Patience <= now);
        return _places.Count == 0;
    }

    /// <summary>The permits that are kept for the instances that have waited longer.</summary>
    public long PermitsAheadOf(ulong asker, long now) =>
        IsEmptyAt(now)
            ? 0
            : _places.TakeWhile(place => place.Asker != asker).Sum(place => (long)place.Permits);

    public void Join(ulong asker, int permits, long dueAt)
    {
        if (_places.FindIndex(place => place.Asker == asker) is >= 0 and var index)
        {
            _places[index] = (asker, permits, dueAt);
        }
        else
        {
            _places.Add((asker, permits, dueAt));
        }
    }

    public void Leave(ulong asker) => _places.RemoveAll(place => place.Asker == asker);
}
