using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Options;

namespace Swim.Host;

/// <summary>
/// R17.8: ends the handover of a stopping member's data before the host's shutdown timeout, even if the handover still makes progress. An orchestrator often
/// kills the process exactly at that timeout. The loss would then not be logged, and the application's services would not be disposed.
/// <para>
/// The last seconds are a reserve for that disposal. A handover may use most of the reserve, but only while it is expected to finish there. So a handover that
/// is almost complete loses nothing, and one that cannot finish leaves the whole reserve to the application.
/// </para>
/// </summary>
internal sealed class HandoverDeadline(TimeProvider clock, TimeSpan shutdownTimeout)
{
    private static readonly TimeSpan MaxReserve = TimeSpan.FromSeconds(5);

    private readonly long _stopBeganAt = clock.GetTimestamp();

    /// <summary>A sixth of the host's time, or <see cref="MaxReserve"/> if that is less.</summary>
    private TimeSpan Reserve => shutdownTimeout / 6 < MaxReserve ? shutdownTimeout / 6 : MaxReserve;

    private TimeSpan TimeLeft => shutdownTimeout - clock.GetElapsedTime(_stopBeganAt);

    private TimeSpan TimeUntilReserve => TimeSpan.FromTicks(Math.Max((TimeLeft - Reserve).Ticks, 0));

    /// <summary>Starts the deadline when a host begins to stop. Returns null if the host has no shutdown timeout, or is not Microsoft's.</summary>
    public static HandoverDeadline? Begin(IServiceProvider services, TimeProvider clock) =>
        ReadShutdownTimeout(services) is { Ticks: > 0 } timeout ? new(clock, timeout) : null;

    /// <summary>Returns a source that is cancelled when the reserve begins.</summary>
    public CancellationTokenSource CancelAtReserve() => new(TimeUntilReserve, clock);

    /// <summary>Cancels a source once the handover must end. The result must be disposed asynchronously, and before that source.</summary>
    /// <param name="timeNeeded">Estimates the time that the handover still needs.</param>
    public ITimer Enforce(CancellationTokenSource handover, Func<TimeSpan> timeNeeded) =>
        clock.CreateTimer(
            _ =>
            {
                // The last fifth of the reserve always belongs to the application.
                if (timeNeeded() >= TimeLeft - (Reserve / 5))
                {
                    handover.Cancel();
                }
            },
            state: null,
            dueTime: TimeUntilReserve,
            period: TimeSpan.FromMilliseconds(Math.Ceiling(Reserve.TotalMilliseconds / 50))
        );

    /// <summary>
    /// Reads the host's shutdown timeout by reflection, because a reference to its package would raise the version that each application needs.
    /// </summary>
    [UnconditionalSuppressMessage(
        "AOT",
        "IL3050",
        Justification = "The host itself uses IOptions of this class."
    )]
    [UnconditionalSuppressMessage(
        "Trimming",
        "IL2055",
        Justification = "The host itself uses IOptions of this class."
    )]
    private static TimeSpan? ReadShutdownTimeout(IServiceProvider services)
    {
        var type = Type.GetType("Microsoft.Extensions.Hosting.HostOptions, Microsoft.Extensions.Hosting");
        return
            type is not null
            && services.GetService(typeof(IOptions<>).MakeGenericType(type)) is IOptions<object> options
            ? type.GetProperty("ShutdownTimeout")?.GetValue(options.Value) as TimeSpan?
            : null;
    }
}
