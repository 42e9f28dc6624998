using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Swim.Web.DataProtection;

/// <summary>
/// Holds requests with credentials until a starting instance has the keys and revocations of the others. The web server listens before the
/// member has joined, so these requests would otherwise be anonymous, or each block a thread. Health probes have no credentials and pass.
/// </summary>
internal sealed class StartupGate(KeyRingWaits waits) : IStartupFilter
{
    // The longest that a request is held, because the host's start may itself wait for such a request.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
        app =>
        {
            app.Use(rest => context => MustWait(context.Request) ? WaitAsync(context, rest) : rest(context));
            next(app);
        };

    private bool MustWait(HttpRequest request) =>
        !waits.FirstExchange.IsOver
        && (request.Headers.Cookie.Count > 0 || request.Headers.Authorization.Count > 0);

    private async Task WaitAsync(HttpContext context, RequestDelegate rest)
    {
        await waits
            .FirstExchange.WaitAsync()
            .WaitAsync(MaxWait, context.RequestAborted)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await rest(context).ConfigureAwait(false);
    }
}
