using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Options;

namespace Swim.Host;

/// <summary>
/// R17.8: ends the handover of a stopping member's data shortly before the host's shutdown timeout, even if the handover still makes progress. An
/// orchestrator often kills the process exactly at that timeout. The loss would then not be logged, and the application's services would not be disposed.
/// </summary>
internal sealed class HandoverDeadline(TimeProvider clock, TimeSpan shutdownTimeout)
{
    private static readonly TimeSpan MaxReserve = TimeSpan.FromSeconds(5);

    private readonly long _stopBeganAt = clock.GetTimestamp();

    /// <summary>Starts the deadline when a host begins to stop. Returns null if the host has no shutdown timeout, or is not Microsoft's.</summary>
    public static HandoverDeadline? Begin(IServiceProvider services, TimeProvider clock) =>
        ReadShutdownTimeout(services) is { Ticks: > 0 } timeout ? new(clock, timeout) : null;

    /// <summary>The source is cancelled when a sixth of the host's time is left, or <see cref="MaxReserve"/> if that is less.</summary>
    public CancellationTokenSource CreateSource()
    {
        var reserve = Math.Min(shutdownTimeout.Ticks / 6, MaxReserve.Ticks);
        var left = (shutdownTimeout - clock.GetElapsedTime(_stopBeganAt)).Ticks - reserve;
        return new(TimeSpan.FromTicks(Math.Max(left, 0)), clock);
    }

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
