namespace Swim.Web.RateLimiting;

/// <summary>
/// R27.7: keeps the requests of a key in their order while the owner has not answered. A request that the owner refuses enters the queue,
/// which changes what happens to the later ones. So later requests wait here until that answer has come. Then they ask together in one call,
/// within which the owner keeps their order.
/// </summary>
internal sealed class ArrivalLine
{
    // The most requests that ask together. This leaves room in the call for the requests of other keys.
    private const int MaxTogether = LimitCodec.MaxItems / 2;

    private readonly Queue<PermitRequest> _waiting = [];
    private PermitRequest? _lastAsking;

    public bool IsBlocked => _lastAsking is { IsAsking: true, Place: null };

    public IEnumerable<PermitRequest> Waiting => _waiting;

    public void BlockFor(PermitRequest asking) => _lastAsking = asking;

    public void Add(PermitRequest request) => _waiting.Enqueue(request);

    /// <summary>Passes on the waiting requests, unless an earlier one still lacks its answer.</summary>
    /// <param name="admit">Decides a request in the usual way, and blocks the line if that request asks the owner.</param>
    /// <param name="ask">Asks the owner directly, because this instance's cached answers must not decide a request before the earlier requests.</param>
    public void Advance(Action<PermitRequest> admit, Action<PermitRequest> ask)
    {
        if (IsBlocked)
        {
            return;
        }

        _lastAsking = null;

        for (var together = 0; together < MaxTogether && _waiting.TryDequeue(out var next); )
        {
            if (next.Result is not null)
            {
                continue;
            }

            if (IsBlocked)
            {
                together++;
                BlockFor(next);
                ask(next);
            }
            else
            {
                admit(next);
            }
        }
    }
}
