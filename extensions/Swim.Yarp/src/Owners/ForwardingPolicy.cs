using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Matching;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Yarp;

/// <summary>
/// Wraps each matched endpoint that has an <see cref="OwnerKey"/>, so that the key's owner is found first. As part of routing, the policy works for
/// attributes too, and needs no place in the application's pipeline. If the key is a route value and another instance owns it, the request usually leaves the
/// pipeline at routing, and no later middleware sees it.
/// </summary>
internal sealed class ForwardingPolicy(IServiceProvider services) : MatcherPolicy, IEndpointSelectorPolicy
{
    private readonly ConditionalWeakTable<Endpoint, Replacement> _replacements = [];

    // Other policies reject candidates, or resolve dynamic candidates, before this policy runs.
    public override int Order => int.MaxValue;

    private OwnerGate Gate => field ??= services.GetRequiredService<OwnerGate>();

    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) =>
        ContainsDynamicEndpoints(endpoints) || endpoints.Any(OwnerKey.IsOn);

    public async Task ApplyAsync(HttpContext httpContext, CandidateSet candidates)
    {
        for (var i = 0; i < candidates.Count; i++)
        {
            if (!candidates.IsValidCandidate(i))
            {
                continue;
            }

            var endpoint = candidates[i].Endpoint;

            if (!_replacements.TryGetValue(endpoint, out var replacement))
            {
                replacement = _replacements.GetValue(endpoint, Replace);
            }

            var values = candidates[i].Values;
            var isForAnother =
                replacement.RouteValue is { } name
                && OwnerKey.In(values, name) is { } key
                && await Gate.IsForAnotherAsync(httpContext, key).ConfigureAwait(false);
            candidates.ReplaceEndpoint(i, isForAnother ? replacement.Diverting : replacement.Gated, values);
        }
    }

    /// <summary>
    /// Returns the short-circuit metadata, whose class is not public and which makes routing run an endpoint at once, and the route's metadata for metrics.
    /// </summary>
    private static EndpointMetadataCollection ShortCircuit(Endpoint endpoint)
    {
        var builder = new RouteEndpointBuilder(null, RoutePatternFactory.Parse("/"), order: 0);
        new Conventions(builder).ShortCircuit();
        return new([.. builder.Metadata, .. endpoint.Metadata.OfType<IRouteDiagnosticsMetadata>()]);
    }

    private static bool HasRouteValue(Endpoint endpoint, string name) =>
        endpoint is not RouteEndpoint { RoutePattern: var pattern }
        || pattern.GetParameter(name) is not null
        || pattern.Defaults.ContainsKey(name);

    private Replacement Replace(Endpoint endpoint)
    {
        if (OwnerKey.Of(endpoint) is not { } key || endpoint.RequestDelegate is not { } local)
        {
            return new(endpoint, null, null);
        }

        RequestDelegate handle = context => Gate.HandleAsync(context, key.Select(context), local);

        if (IsMisspelled(key, endpoint))
        {
            handle = _ =>
                throw new InvalidOperationException(
                    $"ForwardToOwner names the route value '{key.RouteValue}', but the route of '{endpoint.DisplayName}' has none of that name. Write the name that stands in braces in the route."
                );
        }

        return new(
            endpoint.With(handle, endpoint.Metadata),
            endpoint.With(Divert, ShortCircuit(endpoint)),
            key.RouteValue
        );

        Task Divert(HttpContext context) =>
            context
                .Features.GetRequiredFeature<Diversion>()
                .BeginAsync(new Destination.Owner(key.Select(context)!.Value), endpoint);
    }

    /// <summary>
    /// Whether the route value's name must be a mistake. Some endpoints of a group may lack the value, such as a list of all carts, but not all endpoints.
    /// </summary>
    private bool IsMisspelled(OwnerKey key, Endpoint endpoint)
    {
        if (key.RouteValue is not { } name || HasRouteValue(endpoint, name))
        {
            return false;
        }

        var all = services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>();
        return key.IsRequired
            || !all.Any(other => OwnerKey.Of(other)?.RouteValue == name && HasRouteValue(other, name));
    }

    /// <param name="Gated">The endpoint that decides after all middleware where the request runs.</param>
    /// <param name="Diverting">The endpoint that returns the request to <see cref="ArrivalFilter"/> at once, to be forwarded.</param>
    /// <param name="RouteValue">The route value that is the key; null if only a function of the application knows the key.</param>
    private sealed record Replacement(Endpoint Gated, Endpoint? Diverting, string? RouteValue);

    private sealed class Conventions(EndpointBuilder builder) : IEndpointConventionBuilder
    {
        public void Add(Action<EndpointBuilder> convention) => convention(builder);
    }
}
