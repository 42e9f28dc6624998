using System.Threading.RateLimiting;
using Microsoft.AspNetCore.RateLimiting;

namespace Shop;

/// <summary>Limits the login form, and no other request of the shop's page.</summary>
public sealed class LoginLimit : IRateLimiterPolicy<string>
{
    public Func<OnRejectedContext, CancellationToken, ValueTask> OnRejected => RefuseAsync;

    // Behind a proxy, RemoteIpAddress is the visitor's address only with ASPNETCORE_FORWARDEDHEADERS_ENABLED, which the files in deploy set.
    public RateLimitPartition<string> GetPartition(HttpContext httpContext) =>
        httpContext.Request.Query["handler"].Contains("LogIn", StringComparer.OrdinalIgnoreCase)
            ? httpContext
                .GetSwimRateLimit("shop logins")
                .GetFixedWindowLimiter($"{httpContext.Connection.RemoteIpAddress}", _ =>
                    new() { PermitLimit = 5, Window = TimeSpan.FromMinutes(1) }
                )
            : RateLimitPartition.GetNoLimiter("other requests");

    private static async ValueTask RefuseAsync(OnRejectedContext rejected, CancellationToken stop)
    {
        var response = rejected.HttpContext.Response;
        response.StatusCode = StatusCodes.Status429TooManyRequests;
        await response.WriteAsync(
            "There were too many logins from your address. Try again in a minute.",
            stop
        );
    }
}
