namespace Swim.Host;

/// <summary>The time of a call.</summary>
/// <param name="Ticks">Since the member started, in units of 100 ns. It never runs backwards.</param>
/// <param name="TimeOfDay">What the clock of the machine says, which may jump.</param>
internal readonly record struct Moment(long Ticks, DateTimeOffset TimeOfDay);

/// <summary>Tells the parts of a member the time of the call in progress. It stands still between two calls.</summary>
internal sealed class MemberClock(DateTimeOffset startedAt) : TimeProvider
{
    public const long Never = long.MaxValue;

    private DateTimeOffset _timeOfDay = startedAt;

    public long Now { get; private set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>The generation of a process that starts now (R12.12).</summary>
    public ulong Generation =>
        (ulong)Math.Max(0, (_timeOfDay - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond);

    /// <summary>True if the time of day jumped by more than a second.</summary>
    public bool Set(Moment now)
    {
        var jump = (now.TimeOfDay - _timeOfDay).Ticks - (now.Ticks - Now);
        (Now, _timeOfDay) = now;
        return Math.Abs(jump) > TimeSpan.TicksPerSecond;
    }

    /// <summary>Sets the clock without a reading of the time of day. The next <see cref="Set"/> still notices a jump.</summary>
    public void Advance(long ticks) => (Now, _timeOfDay) = (ticks, _timeOfDay.AddTicks(ticks - Now));

    public long After(TimeSpan? wait) =>
        wait is { Ticks: var ticks } && ticks < Never - Now ? Now + ticks : Never;

    public override long GetTimestamp() => Now;

    public override DateTimeOffset GetUtcNow() => _timeOfDay;

    /// <summary>Whether a generation is more than a year ahead of a clock that is set, as one before 2020 is not.</summary>
    public static bool IsOfWrongClock(ulong generation, ulong now)
    {
        const ulong Year = 365UL * TimeSpan.MicrosecondsPerDay;
        return generation > now + (now > 50 * Year ? Year : PlausibleIdentityCodec.MostAhead);
    }
}
