using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Yarp;

/// <summary>
/// The first middleware of the application, and the only place from which requests are forwarded.
/// <para>
/// A request is forwarded as it arrived, and the answer is passed on as it comes, so only the middleware of the instance that runs the request
/// has an effect on either. Where the application's pipeline is needed to find the key, that pipeline has returned before the request leaves.
/// No permit, timeout or callback of this instance then outlasts it.
/// </para>
/// <para>A request from another instance is made to look as it did there if its signature is right, and is refused otherwise.</para>
/// </summary>
internal sealed class ArrivalFilter(
    IServiceProvider services,
    TicketIssuer issuer,
    ForwardingTelemetry telemetry
) : IStartupFilter
{
    private readonly InstanceAffinity? _affinity = services.GetService<InstanceAffinity>();
    private readonly bool _hasOwners = ForwardingCluster.Of(services).HasOwners;

    private RequestForwarder Forwarder => field ??= services.GetRequiredService<RequestForwarder>();

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
        app => next(app.Use(following => context => HandleAsync(context, following)));

    private Task HandleAsync(HttpContext context, RequestDelegate next) =>
        context.Request.Headers.Remove(Hop.HeaderName, out var header)
            ? HandleHopAsync(context, next, Hop.Parse($"{header}"))
            : HandleClientAsync(context, next);

    private Task HandleHopAsync(HttpContext context, RequestDelegate next, Hop? hop)
    {
        // Treating it as a client's request would be wrong if the sender is an instance with an old ticket: it could be forwarded again.
        if (
            hop is null
            || issuer.SignerOf(hop.Ticket) is not { } signer
            || RequestTarget.Of(context) is not { } target
            || !hop.IsSigned(signer, context.Request.Method, target)
        )
        {
            telemetry.Refused(Refusal.Ticket, context.Connection.RemoteIpAddress);
            return Hop.RefuseAsync(context.Response, hop, Refusal.Ticket);
        }

        context.Request.Scheme = hop.Scheme;
        context.Connection.RemoteIpAddress = hop.Client?.Address;
        context.Connection.RemotePort = hop.Client?.Port ?? 0;
        context.Features.Set(hop);
        CountedHeader.Read(context, hop, signer);
        _affinity?.Accept(context);
        return next(context);
    }

    private async Task HandleClientAsync(HttpContext context, RequestDelegate next)
    {
        var home = _affinity is null ? null : await _affinity.FindHomeAsync(context).ConfigureAwait(false);

        if (home is not null)
        {
            if (!_affinity!.TryTurnAwayPoll(context))
            {
                await Forwarder
                    .ForwardAsync(context, new ArrivedRequest(context), home)
                    .ConfigureAwait(false);
            }

            return;
        }

        var diversion = _hasOwners ? Diversion.Prepare(context) : null;
        _affinity?.Accept(context);
        await next(context).ConfigureAwait(false);

        if (diversion?.Destination is { } destination)
        {
            diversion.Restore();
            await Forwarder.ForwardAsync(context, diversion.Request, destination).ConfigureAwait(false);
        }
    }
}
