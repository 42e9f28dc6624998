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

    public void Set(Moment now) => (Now, _timeOfDay) = now;

    public long After(TimeSpan? wait) =>
        wait is { Ticks: var ticks } && ticks < Never - Now ? Now + ticks : Never;

    public override long GetTimestamp() => Now;

    public override DateTimeOffset GetUtcNow() => _timeOfDay;
}
