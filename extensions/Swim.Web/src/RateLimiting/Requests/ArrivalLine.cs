namespace Swim.Web.RateLimiting;

/// <summary>
/// R27.7: keeps the requests of a key in their order while the owner has not answered. A request that the owner refuses
/// enters the queue, which changes what happens to the later ones. So later requests wait here until that answer has come. Then all of the same size
/// ask together, because the owner decides those in their order.
/// </summary>
internal sealed class ArrivalLine
{
    private readonly Queue<PermitRequest> _waiting = [];
    private PermitRequest? _lastAsking;

    public bool IsBlocked => _lastAsking is { IsAsking: true, Place: null };

    public IEnumerable<PermitRequest> Waiting => _waiting;

    public void BlockFor(PermitRequest asking) => _lastAsking = asking;

    public void Add(PermitRequest request) => _waiting.Enqueue(request);

    /// <summary>Passes on the waiting requests that may be decided now. <paramref name="admit"/> blocks the line again for one that asks the owner.</summary>
    public void Advance(Action<PermitRequest> admit)
    {
        if (IsBlocked)
        {
            return;
        }

        _lastAsking = null;

        while (_waiting.TryPeek(out var next) && (!IsBlocked || next.Permits == _lastAsking!.Permits))
        {
            if (_waiting.Dequeue().Result is null)
            {
                admit(next);
            }
        }
    }
}
