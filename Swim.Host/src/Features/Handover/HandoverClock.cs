namespace Swim.Host;

/// <summary>The time of handovers, in ticks. It keeps running when a test has stopped the member's clock, so that such a member still starts and stops.</summary>
internal sealed class HandoverClock(TimeProvider running)
{
    private readonly long _startedAt = running.GetTimestamp();

    public long Now => running.GetElapsedTime(_startedAt).Ticks;

    public long After(TimeSpan wait) => Now + wait.Ticks;

    public TimeSpan GetElapsedTime(long since) => TimeSpan.FromTicks(Now - since);
}
