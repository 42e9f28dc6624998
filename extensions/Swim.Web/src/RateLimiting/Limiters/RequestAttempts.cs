using Microsoft.AspNetCore.Http;

namespace Swim.Web.RateLimiting;

/// <summary>
/// R27.8: records the <c>AttemptAcquire</c> calls of one HTTP request, so that no limiter counts the request twice. A middleware whose options did
/// not come from the services has no <see cref="SinglePassLimiter"/>. When one of its attempts needs the key's owner, that middleware calls
/// <c>AcquireAsync</c> on all limiters again, including those that have already granted the attempt.
/// </summary>
internal sealed class RequestAttempts
{
    private readonly List<(LimitKey Key, int Permits)> _granted = [];
    private LimitKey? _undecided;

    public static RequestAttempts Of(HttpContext context)
    {
        if (context.Features.Get<RequestAttempts>() is not { } attempts)
        {
            attempts = new();
            context.Features.Set(attempts);
        }

        return attempts;
    }

    public void Note(PermitRequest attempt)
    {
        lock (_granted)
        {
            // An earlier grant of the same key was for another use, such as an earlier round of the application's loop.
            _granted.RemoveAll(one => one.Key == attempt.Key.Key);
            _undecided = attempt.Result == PermitResult.Undecided ? attempt.Key.Key : null;

            // The middleware releases the permits of a concurrency limiter before it repeats.
            if (attempt is { Result: PermitResult.Granted, NeedsRelease: false })
            {
                _granted.Add((attempt.Key.Key, attempt.Permits));
            }
        }
    }

    /// <summary>Is called for each <c>AcquireAsync</c>, and returns true if that repeats an attempt which has been granted.</summary>
    public bool TryReuseGrant(LimitKey key, int permits, UseWarnings warnings)
    {
        lock (_granted)
        {
            if (_undecided is null)
            {
                return false;
            }

            if (_undecided != key)
            {
                return _granted.Remove((key, permits));
            }

            warnings.NoteRepetition();

            _granted.Clear();
            _undecided = null;
            return false;
        }
    }
}
