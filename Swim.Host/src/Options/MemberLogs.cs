using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Swim.Host;

/// <summary>The logger of membership, messages and the witness.</summary>
internal static class MemberLogs
{
    /// <summary>The log category. It must not change when a type is renamed, because users filter their logs by it.</summary>
    public const string Category = "Swim.Host.SwimNode";

    /// <summary>Returns a logger that writes nothing if the application has no logging.</summary>
    public static ILogger LoggerOf(IServiceProvider services) =>
        (services.GetService(typeof(ILoggerFactory)) as ILoggerFactory)?.CreateLogger(Category)
        ?? NullLogger.Instance;
}
