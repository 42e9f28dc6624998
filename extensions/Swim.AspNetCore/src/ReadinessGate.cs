using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.AspNetCore.Http;
using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>
/// R17.15: keeps requests from the application until its member has joined. The application would otherwise save a visitor's change, and then wait to tell the
/// other instances of that change.
/// </summary>
/// <param name="next">The rest of the pipeline.</param>
/// <param name="cluster">The member.</param>
/// <param name="stopping">Is cancelled when the application begins to stop.</param>
internal sealed class ReadinessGate(RequestDelegate next, ISwimCluster cluster, CancellationToken stopping)
{
    /// <summary>The longest time that a request is held. It is enough to found a cluster, and shorter than the usual timeouts of proxies.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private readonly IMemberContext _member = cluster.GetContext();
    private readonly Lazy<Task> _joined = new(() => WaitForJoinAsync(cluster));

    // The gate never closes again, because an instance in a partition or in a shutdown must keep answering.
    private volatile bool _isOpen;

    public Task HandleAsync(HttpContext context) =>
        _isOpen || IsForOperators(context.GetEndpoint()) ? next(context) : HoldAsync(context);

    /// <summary>A platform would restart an instance whose probes fail, and the dashboard shows why an instance waits.</summary>
    private static bool IsForOperators(Endpoint? endpoint) =>
        endpoint?.Metadata.GetMetadata<Dashboard>() is not null || IsHealthCheck(endpoint);

    // MapHealthChecks adds no metadata. An endpoint filter hides its middleware, and an application can replace its name, so either sign counts.
    private static bool IsHealthCheck(Endpoint? endpoint) =>
        endpoint is { RequestDelegate.Target: HealthCheckMiddleware } or { DisplayName: "Health checks" };

    private static async Task WaitForJoinAsync(ISwimCluster cluster)
    {
        await cluster.WaitForStartAsync(CancellationToken.None).ConfigureAwait(false);
        await cluster.WaitWhileJoiningAsync().ConfigureAwait(false);
    }

    private static Task RefuseAsync(HttpResponse response)
    {
        response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        response.Headers.RetryAfter = "1";
        response.ContentType = "text/plain";

        // Without a body, the middleware for status code pages would run the application's error page.
        return response.WriteAsync("This instance is not ready. The request had no effect.\n");
    }

    private async Task HoldAsync(HttpContext context)
    {
        // A member that knows why it cannot join refuses at once, so that a proxy tries the next instance without a delay.
        if (_member.View.Permit is not { MayServe: false, Obstacle: not null })
        {
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(
                context.RequestAborted,
                stopping
            );
            await _joined
                .Value.WaitAsync(MaxWait, _member.StopClock, ended.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // The wait for the join also ends if the member leaves without having been admitted.
        if (_joined.Value.IsCompletedSuccessfully && _member.View.Permit.MayServe)
        {
            _isOpen = true;
            await next(context).ConfigureAwait(false);
        }
        else
        {
            await RefuseAsync(context.Response).ConfigureAwait(false);
        }
    }
}
