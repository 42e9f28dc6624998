using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Matching;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Swim.Yarp;

/// <summary>
/// With <see cref="OwnerForwardingOptions.ForwardAfterMiddleware"/> and at a gateway, wraps each endpoint so that the request is first forwarded to its home, which is the
/// instance that has its client's state. A client could otherwise avoid this instance's middleware by naming another instance.
/// </summary>
internal sealed class HomePolicy(
    IServiceProvider services,
    GatewayRole role,
    IOptions<OwnerForwardingOptions> options
) : MatcherPolicy, IEndpointSelectorPolicy
{
    private readonly ConditionalWeakTable<Endpoint, Endpoint> _replacements = [];

    // NegotiationPolicy comes before this one, because only the instance that runs a negotiation may add its token.
    public override int Order => int.MaxValue - 1;

    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) =>
        options.Value.ForwardAfterMiddleware ?? role.IsPossible;

    public Task ApplyAsync(HttpContext httpContext, CandidateSet candidates)
    {
        if (httpContext.Features.Get<Diversion>()?.Home is null)
        {
            return Task.CompletedTask;
        }

        for (var i = 0; i < candidates.Count; i++)
        {
            if (candidates.IsValidCandidate(i) && candidates[i].Endpoint.RequestDelegate is not null)
            {
                var replacement = _replacements.GetValue(candidates[i].Endpoint, Replace);
                candidates.ReplaceEndpoint(i, replacement, candidates[i].Values);
            }
        }

        return Task.CompletedTask;
    }

    private Endpoint Replace(Endpoint endpoint) =>
        endpoint.With(context => ForwardAsync(context, endpoint.RequestDelegate!), endpoint.Metadata);

    private async Task ForwardAsync(HttpContext context, RequestDelegate local)
    {
        var diversion = context.Features.Get<Diversion>()!;

        // An error page runs where the error occurred, because forwarding it could run the request twice.
        if (!Endpoints.IsErrorPage(context))
        {
            var forwarder = services.GetRequiredService<RequestForwarder>();

            if (await forwarder.TryForwardFromEndpointAsync(context, diversion.Home!).ConfigureAwait(false))
            {
                return;
            }

            services.GetRequiredService<InstanceAffinity>().Accept(context);
        }

        diversion.Request.Body?.Release();
        await local(context).ConfigureAwait(false);
    }
}
