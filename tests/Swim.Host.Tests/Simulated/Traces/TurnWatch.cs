namespace Swim.Host.Tests.Simulated;

/// <summary>A clock that reports the start of each turn of an extension. It can do that because a driver reads the time of day once for each turn.</summary>
internal sealed class TurnWatch(TimeProvider clock, Action beforeTurn) : TimeProvider
{
    public override long TimestampFrequency => clock.TimestampFrequency;

    public static void Install(IExtensionDriver driver, Action beforeTurn)
    {
        // That is the name which the compiler gives to the field for a parameter of a primary constructor.
        const string Field = "<clock>P";
        var timer = Private.Read<TurnTimer>(driver, "_timer");
        Private.Write(timer, Field, new TurnWatch(Private.Read<TimeProvider>(timer, Field), beforeTurn));
    }

    public override long GetTimestamp() => clock.GetTimestamp();

    public override DateTimeOffset GetUtcNow()
    {
        beforeTurn();
        return clock.GetUtcNow();
    }

    public override ITimer CreateTimer(
        TimerCallback callback,
        object? state,
        TimeSpan dueTime,
        TimeSpan period
    ) => clock.CreateTimer(callback, state, dueTime, period);
}
