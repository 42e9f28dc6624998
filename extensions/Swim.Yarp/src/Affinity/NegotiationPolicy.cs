using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Matching;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Yarp;

/// <summary>Wraps each endpoint at which a SignalR client negotiates, so that the answer also gives the client this instance's token.</summary>
internal sealed class NegotiationPolicy(IServiceProvider services) : MatcherPolicy, IEndpointSelectorPolicy
{
    // The class is not public.
    private const string BlazorHub = "Microsoft.AspNetCore.Components.Server.ComponentHub";

    private readonly ConditionalWeakTable<Endpoint, Endpoint> _replacements = [];

    // A negotiation may be forwarded, so HomePolicy and ForwardingPolicy come after this policy.
    public override int Order => int.MaxValue - 2;

    private InstanceAffinity Affinity => field ??= services.GetRequiredService<InstanceAffinity>();

    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) => endpoints.Any(IsNegotiation);

    public Task ApplyAsync(HttpContext httpContext, CandidateSet candidates)
    {
        for (var i = 0; i < candidates.Count; i++)
        {
            if (candidates.IsValidCandidate(i) && IsNegotiation(candidates[i].Endpoint))
            {
                var replacement = _replacements.GetValue(candidates[i].Endpoint, Replace);
                candidates.ReplaceEndpoint(i, replacement, candidates[i].Values);
            }
        }

        return Task.CompletedTask;
    }

    private static bool IsNegotiation(Endpoint endpoint) =>
        endpoint.RequestDelegate is not null
        && endpoint.Metadata.GetMetadata<NegotiateMetadata>() is not null;

    private Endpoint Replace(Endpoint endpoint) =>
        endpoint.With(context => NegotiateAsync(context, endpoint), endpoint.Metadata);

    private async Task NegotiateAsync(HttpContext context, Endpoint endpoint)
    {
        // The first instance has not heard of the stop yet. It negotiates itself then, because a page that is loading does not try again.
        if (Affinity.IsStopping && context.Features.Get<Hop>() is { } hop)
        {
            await Hop.RefuseAsync(context.Response, hop, Refusal.NotOwner).ConfigureAwait(false);
            return;
        }

        var written = await NegotiationAnswer
            .CaptureAsync(context, () => endpoint.RequestDelegate!(context))
            .ConfigureAwait(false);

        // The browser's other tabs may have circuits at the instance that the cookie names now.
        if (
            !Affinity.IsStopping
            && endpoint.Metadata.GetMetadata<HubMetadata>()?.HubType.FullName == BlazorHub
        )
        {
            Affinity.ClaimCircuit(context);
        }

        if (written.Length > 0)
        {
            var answer = WithPrefix(written);
            context.Response.ContentLength = answer.Length;
            await context.Response.Body.WriteAsync(answer, context.RequestAborted).ConfigureAwait(false);
        }
    }

    private byte[] WithPrefix(byte[] answer) =>
        NegotiationAnswer.StartOfToken(answer) is { } start
            ? [.. answer[..start], .. Encoding.ASCII.GetBytes(Affinity.ConnectionPrefix), .. answer[start..]]
            : answer;
}
