using System.Diagnostics;

namespace Swim.Web.RateLimiting;

/// <summary>
/// Tells from the stack which of Microsoft's classes is calling, because they pass nothing else that shows it. That takes some microseconds, so no
/// request that is granted without a message may ask. An application that is built without stack traces gets false.
/// </summary>
internal static class Callers
{
    private const string Limiters = "System.Threading.RateLimiting.";

    /// <summary>Whether the nearest caller that is no limiter is ASP.NET Core's middleware. An endpoint has that middleware further down its stack.</summary>
    public static bool IsMiddleware() =>
        Methods().FirstOrDefault(method => !IsOfLimiter(method)) is { } caller
        && IsIn(caller, "Microsoft.AspNetCore.RateLimiting.");

    /// <summary>Whether a partitioned limiter is creating a partition.</summary>
    public static bool IsPartitionedLimiter() =>
        Methods().Any(method => IsIn(method, $"{Limiters}DefaultPartitionedRateLimiter"));

    // An application's own limiter that wraps another is recognized by the method that it overrides.
    private static bool IsOfLimiter(DiagnosticMethodInfo method) =>
        method.Name == "AttemptAcquireCore"
        || IsIn(method, Limiters)
        || IsIn(method, $"{typeof(Callers).Namespace}.");

    private static bool IsIn(DiagnosticMethodInfo method, string prefix) =>
        method.DeclaringTypeName?.StartsWith(prefix, StringComparison.Ordinal) == true;

    private static IEnumerable<DiagnosticMethodInfo> Methods() =>
        new StackTrace().GetFrames().Select(DiagnosticMethodInfo.Create).OfType<DiagnosticMethodInfo>();
}
