namespace Swim.Features.Tests;

/// <summary>
/// A clock that reports each time that the lock of an extension is taken. That works because a driver reads the time of day once whenever it takes
/// the lock.
/// </summary>
internal sealed class LockWatch(TimeProvider clock, Action beforeLock) : TimeProvider
{
    public override long TimestampFrequency => clock.TimestampFrequency;

    public static void Install(IExtensionDriver driver, Action beforeLock)
    {
        // That is the name which the compiler gives to the field for a parameter of a primary constructor.
        const string Field = "<clock>P";
        var timer = Private.Read<DriverTimer>(driver, "_timer");
        Private.Write(timer, Field, new LockWatch(Private.Read<TimeProvider>(timer, Field), beforeLock));
    }

    public override long GetTimestamp() => clock.GetTimestamp();

    public override DateTimeOffset GetUtcNow()
    {
        beforeLock();
        return clock.GetUtcNow();
    }

    public override ITimer CreateTimer(
        TimerCallback callback,
        object? state,
        TimeSpan dueTime,
        TimeSpan period
    ) => clock.CreateTimer(callback, state, dueTime, period);
}
