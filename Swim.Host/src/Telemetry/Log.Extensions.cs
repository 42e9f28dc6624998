using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <content>The entries about the start of a service's member, and about its extensions.</content>
internal static partial class Log
{
    [LoggerMessage(
        87,
        LogLevel.Warning,
        "{Call} waits for the member, which does not run yet because {Reason}. If code before Run or in a StartAsync awaits this call, the application never starts. In that case, move the call into a BackgroundService"
    )]
    public static partial void WaitsForStart(ILogger logger, string call, string reason);

    [LoggerMessage(
        88,
        LogLevel.Critical,
        "The feature {Name} has failed and has stopped. Restart the process"
    )]
    public static partial void ExtensionFailed(ILogger logger, Exception exception, string name);

    [LoggerMessage(
        77,
        LogLevel.Information,
        "Only half of the voters answer for some jobs or workers, and the witness has decided that this member may run them"
    )]
    public static partial void SeatWon(ILogger logger);

    [LoggerMessage(78, LogLevel.Information, "This member can use its witness again")]
    public static partial void WitnessIsBack(ILogger logger);
}
