namespace Swim.Host;

/// <summary>
/// R16.9: the attempts to connect to one member that have failed in a row. Each failure doubles the pause before the next attempt, up to a
/// second. The streams of membership and the channels of messages both follow this rule.
/// </summary>
internal sealed class FailedDials
{
    private const long FirstPause = 10 * TimeSpan.TicksPerMillisecond;
    private const long MaxPause = TimeSpan.TicksPerSecond;

    private int _count;

    public bool Any => _count > 0;

    /// <summary>When the next attempt may begin.</summary>
    public long RetryAt { get; private set; }

    public void Add(long now) => RetryAt = now + Math.Min(FirstPause << Math.Min(_count++, 16), MaxPause);

    public void EndPause() => RetryAt = 0;

    public void Clear() => (_count, RetryAt) = (0, 0);
}
