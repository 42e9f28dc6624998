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

/// <summary>The time of handovers. It keeps running when a test has stopped the member's clock, so that such a member still starts and stops.</summary>
internal sealed class HandoverClock(TimeProvider running)
{
    private readonly long _startedAt = running.GetTimestamp();

    public HandoverTime Now => new(running.GetElapsedTime(_startedAt));

    public HandoverTime After(TimeSpan wait) => Now + wait;

    public bool HasReached(HandoverTime time) => Now >= time;

    public TimeSpan GetElapsedTime(HandoverTime since) => Now.SinceStart - since.SinceStart;
}
