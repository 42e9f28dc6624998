using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <content>The handovers of a member that joins or leaves.</content>
internal static partial class Log
{
    [LoggerMessage(
        64,
        LogLevel.Warning,
        "This member has waited {Time} for the cluster's tags and shared state, and now continues without all of them. {Missing}. Check the network between the members"
    )]
    public static partial void JoinIncomplete(ILogger logger, TimeSpan time, string missing);

    [LoggerMessage(
        103,
        LogLevel.Warning,
        "This member waits for the cluster's shared state, which has stopped arriving, and is unhealthy until then. {Missing}. Let TCP and long packets pass between the members, or restart it with AloneAfter=30s to continue without that state"
    )]
    public static partial void JoinStalled(ILogger logger, string? missing);

    [LoggerMessage(
        65,
        LogLevel.Warning,
        "This member has left, and no other member has confirmed its data ({Missing}). Whatever no other member has is lost. Check the network and the seeds, or raise LeaveTimeout and the host's ShutdownTimeout"
    )]
    public static partial void DataNotHandedOver(ILogger logger, string missing);

    [LoggerMessage(
        66,
        LogLevel.Information,
        "No other member has confirmed the leave of this member. If others still run, they may take this stop for a crash"
    )]
    public static partial void LeaveUnconfirmed(ILogger logger);
}
