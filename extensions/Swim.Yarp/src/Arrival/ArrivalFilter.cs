using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Swim.Yarp;

/// <summary>
/// The first middleware of the application. Requests are forwarded from here, unless the application has chosen
/// <see cref="OwnerForwardingOptions.ForwardAfterMiddleware"/>.
/// <para>
/// A request is forwarded as it arrived, and the answer is passed on as it comes, so only the middleware of the instance that runs the request
/// has an effect on either. Where the application's pipeline is needed to find the key, that pipeline has returned before the request leaves.
/// No permit, timeout or callback of this instance's middleware is then still active during the forwarding.
/// </para>
/// <para>A request from another instance is refused unless its signature is right. It is then made to look as it did at that first instance.</para>
/// </summary>
internal sealed class ArrivalFilter(
    IServiceProvider services,
    TicketIssuer issuer,
    GatewayRole role,
    ForwardingTelemetry telemetry,
    IOptions<OwnerForwardingOptions> options
) : IStartupFilter
{
    private readonly InstanceAffinity? _affinity = services.GetService<InstanceAffinity>();
    private readonly bool _hasOwners = ForwardingCluster.Of(services).HasOwners;

    private RequestForwarder Forwarder => field ??= services.GetRequiredService<RequestForwarder>();

    private ConnectionSubstitute Substitute => field ??= services.GetRequiredService<ConnectionSubstitute>();

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
        app => next(app.Use(following => context => HandleAsync(context, following)));

    private Task HandleAsync(HttpContext context, RequestDelegate next) =>
        !context.Request.Headers.Remove(Hop.HeaderName, out var header) ? HandleClientAsync(context, next)
        : header == Hop.CheckupValue ? Hop.RefuseAsync(context.Response, null, Refusal.Ticket)
        : HandleHopAsync(context, next, Hop.Parse($"{header}"));

    private async Task HandleHopAsync(HttpContext context, RequestDelegate next, Hop? hop)
    {
        // A bad hop header is refused. The sender may be an instance with an old ticket, and as a client's request it could be forwarded again.
        if (
            hop is null
            || issuer.SignerOf(hop.Ticket) is not { } signer
            || RequestTarget.Of(context) is not { } target
            || !hop.IsSigned(signer, context.Request.Method, target)
            || !await TrySubstituteAsync(context, hop, signer).ConfigureAwait(false)
        )
        {
            telemetry.Refused(Refusal.Ticket, context.Connection.RemoteIpAddress);
            await Hop.RefuseAsync(context.Response, hop, Refusal.Ticket).ConfigureAwait(false);
            return;
        }

        context = Substitute.Restrict(context);
        context.Features.Set(hop);
        CountedHeader.Read(context, hop, signer);
        _affinity?.Accept(context);
        await next(context).ConfigureAwait(false);
    }

    /// <summary>Returns false if the description of the client's connection is missing, unsigned or damaged.</summary>
    private async ValueTask<bool> TrySubstituteAsync(HttpContext context, Hop hop, HopSigner signer)
    {
        try
        {
            if (ClientConnection.Extract(context.Request, hop, signer) is not { } connection)
            {
                return false;
            }

            await Substitute.ApplyAsync(context, hop, connection).ConfigureAwait(false);
            context.Features.Set(connection);
            return true;
        }
        catch (Exception exception) when (exception is JsonException or CryptographicException)
        {
            return false;
        }
    }

    private async Task HandleClientAsync(HttpContext context, RequestDelegate next)
    {
        var home = _affinity is null ? null : await _affinity.FindHomeAsync(context).ConfigureAwait(false);

        if (home is not null)
        {
            await SendHomeAsync(context, next, home).ConfigureAwait(false);
            return;
        }

        var diversion = _hasOwners ? new Diversion(context, next) : null;
        _affinity?.Accept(context);
        await (diversion is null ? next(context) : diversion.RunAsync()).ConfigureAwait(false);

        if (diversion?.Destination is not { } destination)
        {
            return;
        }

        if (options.Value.ForwardAfterMiddleware is null && diversion.HasPassedMiddleware)
        {
            telemetry.HidStatus(context);
        }

        var outside = new OutsidePipeline(diversion.Request, next, diversion.Endpoint);
        await ForwardAsync(context, outside, destination).ConfigureAwait(false);
    }

    private Task SendHomeAsync(HttpContext context, RequestDelegate next, Destination home)
    {
        if (_affinity!.TryTurnAwayPoll(context))
        {
            context.Features.Set(new OutsidePipeline(new(context), next, Endpoint: null));
            return CorsPreflight.AddHeadersAsync(context);
        }

        return _affinity.SendAsync(context, () => ForwardHomeAsync(context, next, home));
    }

    private Task ForwardHomeAsync(HttpContext context, RequestDelegate next, Destination home)
    {
        if (options.Value.ForwardAfterMiddleware ?? role.IsGateway)
        {
            return new Diversion(context, next) { Home = home }.RunAsync();
        }

        // A hub ignores a preflight, but another endpoint may take requests of any method.
        var endpoint = InstanceAffinity.IsForHub(context.Request) ? null : Endpoints.Unrouted;
        var outside = new OutsidePipeline(new(context), next, endpoint);
        return ForwardAsync(context, outside, home);
    }

    private Task ForwardAsync(HttpContext context, OutsidePipeline outside, Destination destination)
    {
        context.Features.Set(outside);
        return Forwarder.ForwardAsync(context, outside.Request, destination);
    }
}
