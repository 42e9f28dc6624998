using System.Diagnostics;

namespace Swim.Web.RateLimiting;

/// <summary>
/// Tells from the stack which of Microsoft's classes is calling, because they pass nothing else that shows it. That takes some microseconds, so a
/// limiter asks at most twice. An application that is built without stack traces gets false.
/// </summary>
internal static class Callers
{
    private const string Limiters = "System.Threading.RateLimiting.";

    /// <summary>Whether a partitioned limiter is creating a partition.</summary>
    public static bool IsPartitionedLimiter() => IsOnStack($"{Limiters}DefaultPartitionedRateLimiter");

    /// <summary>Whether a chain of limiters is acquiring one of its limiters.</summary>
    public static bool IsChain() => IsOnStack($"{Limiters}ChainedRateLimiter");

    private static bool IsOnStack(string type) =>
        new StackTrace()
            .GetFrames()
            .Select(DiagnosticMethodInfo.Create)
            .Any(method => method?.DeclaringTypeName?.StartsWith(type, StringComparison.Ordinal) == true);
}
