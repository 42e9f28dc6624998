namespace Swim.Partitioning;

/// <summary>
/// The time of day by which a schedule is planned. When the clock is set back, following it would either repeat scheduled times, or pause
/// the job until the clock has caught up. So this time continues at half speed until the two meet.
/// </summary>
/// <param name="maxStep">A clock that is set back by more was simply wrong, and is followed at once.</param>
internal sealed class SteadyTime(TimeSpan maxStep)
{
    private const int Slowdown = 2;

    private TimeSpan _elapsed;

    public DateTimeOffset Now { get; private set; }

    /// <summary>The time of day by the machine's clock.</summary>
    public DateTimeOffset Clock => Now - Lead;

    /// <summary>How far this time is ahead of the clock.</summary>
    private TimeSpan Lead { get; set; }

    /// <param name="clock">The time of day by the machine's clock.</param>
    /// <param name="elapsed">The time by a clock that never jumps.</param>
    public void Advance(DateTimeOffset clock, TimeSpan elapsed)
    {
        var slowed = Now + ((elapsed - _elapsed) / Slowdown);
        Lead = slowed > clock && slowed - clock <= maxStep ? slowed - clock : TimeSpan.Zero;
        Now = clock + Lead;
        _elapsed = elapsed;
    }

    /// <summary>Jumps forward to a time that another member's clock has reached, and continues as if the own clock had been set back from that time.</summary>
    public void ContinueFrom(DateTimeOffset reached)
    {
        if (reached > Now && reached - Clock <= maxStep)
        {
            Lead = reached - Clock;
            Now = reached;
        }
    }

    /// <summary>Returns the real duration until <see cref="Now"/> reaches a later time.</summary>
    public TimeSpan Until(DateTimeOffset time)
    {
        var ahead = time - Now;
        return TimeSpan.FromTicks(Math.Min((ahead * Slowdown).Ticks, (ahead + Lead).Ticks));
    }
}
