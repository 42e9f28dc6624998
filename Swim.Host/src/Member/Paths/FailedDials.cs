namespace Swim.Host;

/// <summary>
/// R16.9: counts the consecutive failed attempts to connect to one member. Each failure doubles the backoff before the next attempt, up to a second. The
/// streams of membership and the channels of messages both follow this rule.
/// </summary>
internal sealed class FailedDials
{
    private const long FirstBackoff = 10 * TimeSpan.TicksPerMillisecond;
    private const long MaxBackoff = TimeSpan.TicksPerSecond;

    private int _count;

    public bool Any => _count > 0;

    /// <summary>When the next attempt may begin.</summary>
    public long RetryAt { get; private set; }

    public void Add(long now) => RetryAt = now + Math.Min(FirstBackoff << Math.Min(_count++, 16), MaxBackoff);

    public void EndBackoff() => RetryAt = 0;

    public void Clear() => (_count, RetryAt) = (0, 0);
}
