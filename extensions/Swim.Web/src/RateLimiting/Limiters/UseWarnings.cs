using System.Threading.RateLimiting;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>Logs each use of one limit that is probably a mistake, once. Any thread may call it.</summary>
internal sealed partial class UseWarnings(string name, ILogger logger)
{
    // The number of keyless limiters with one count that causes a warning. It is above two, because a few pipelines often share one quota on purpose.
    private const int ManyLimiters = 5;

    // The most keyless limiters that are tracked, because one name may have limiters with many different windows, which share no count.
    private const int MostWatched = 64;

    private readonly Lock _lock = new();
    private readonly Dictionary<RateLimiter, LimitKey> _keyless = [];
    private readonly LogThrottle _once = LogThrottle.Once();
    private bool _hasWarnedOfKeys;

    public void NoteKeyless(RateLimiter limiter, LimitKey count)
    {
        if (!Volatile.Read(ref _hasWarnedOfKeys) && AddKeyless(limiter, count))
        {
            LimitersShareCount(logger, name);
        }
    }

    public void ForgetKeyless(RateLimiter limiter)
    {
        lock (_lock)
        {
            _keyless.Remove(limiter);
        }
    }

    public void NoteRepetition()
    {
        if (_once.Allows(nameof(RequestWasRepeated)))
        {
            RequestWasRepeated(logger, name);
        }
    }

    [LoggerMessage(
        403,
        LogLevel.Warning,
        "The rate limit {Name} has several limiters that were created without a key, so they share one count. If each is for its own user, pass its key to the Create method, as in CreateFixedWindowLimiter(key, options). If they should share the count, pass \"\" as the key"
    )]
    private static partial void LimitersShareCount(ILogger logger, string name);

    [LoggerMessage(
        405,
        LogLevel.Warning,
        "A request had to repeat its attempt at the rate limit {Name}, so any limiter of Microsoft's that comes before it has counted that request twice. If you pass options to UseRateLimiter, set them in AddRateLimiter instead"
    )]
    private static partial void RequestWasRepeated(ILogger logger, string name);

    /// <summary>Tracks a keyless limiter. Returns true once, when too many limiters share a count.</summary>
    private bool AddKeyless(RateLimiter limiter, LimitKey count)
    {
        lock (_lock)
        {
            if (_hasWarnedOfKeys || _keyless.Count == MostWatched)
            {
                return false;
            }

            _keyless[limiter] = count;
            _hasWarnedOfKeys = _keyless.Values.Count(one => one == count) >= ManyLimiters;
            return _hasWarnedOfKeys;
        }
    }
}
