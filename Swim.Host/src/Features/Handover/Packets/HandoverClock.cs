namespace Swim.Host;

/// <summary>A time of the <see cref="HandoverClock"/>. It has its own type, because it cannot be compared with the ticks of the member's clock.</summary>
internal readonly record struct HandoverTime(TimeSpan SinceStart)
{
    public static HandoverTime operator +(HandoverTime time, TimeSpan later) => new(time.SinceStart + later);

    public static HandoverTime operator -(HandoverTime time, TimeSpan earlier) =>
        new(time.SinceStart - earlier);

    public static bool operator <=(HandoverTime left, HandoverTime right) =>
        left.SinceStart <= right.SinceStart;

    public static bool operator >=(HandoverTime left, HandoverTime right) => right <= left;
}

/// <summary>The clock of handovers. It keeps running when a test has stopped the member's clock, so that such a member still starts and stops.</summary>
/// <param name="loop">The member's clock, to exclude the time in which the loop is paused. The loop must then read the time constantly.</param>
internal sealed class HandoverClock(TimeProvider running, MemberClock? loop = null)
{
    private static readonly TimeSpan MaxStep = TimeSpan.FromMilliseconds(100);

    private long _readAt = running.GetTimestamp();
    private long _loopReadAt = loop?.Now ?? 0;
    private HandoverTime _now;

    public HandoverTime Now
    {
        get
        {
            var timestamp = running.GetTimestamp();
            var step = running.GetElapsedTime(_readAt, timestamp);
            var hasStoodStill = step > MaxStep && loop?.GetElapsedTime(_loopReadAt) > MaxStep;
            _readAt = timestamp;
            _loopReadAt = loop?.Now ?? 0;
            return _now += hasStoodStill ? MaxStep : step;
        }
    }

    public HandoverTime After(TimeSpan wait) => Now + wait;

    public bool HasReached(HandoverTime time) => Now >= time;

    public TimeSpan GetElapsedTime(HandoverTime since) => Now.SinceStart - since.SinceStart;
}
