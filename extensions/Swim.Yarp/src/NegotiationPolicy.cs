using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Matching;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Yarp;

/// <summary>Replaces each endpoint at which a SignalR client negotiates by one that also tells the client this instance, or refuses it while this instance stops.</summary>
internal sealed class NegotiationPolicy(IServiceProvider services) : MatcherPolicy, IEndpointSelectorPolicy
{
    // The class is not public.
    private const string BlazorHub = "Microsoft.AspNetCore.Components.Server.ComponentHub";

    private readonly ConditionalWeakTable<Endpoint, Endpoint> _replacements = [];

    // A negotiation may be forwarded, so HomePolicy and ForwardingPolicy come after this one.
    public override int Order => int.MaxValue - 2;

    private static ReadOnlySpan<byte> TokenField => "\"connectionToken\":\""u8;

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
        // No other instance could take the negotiation.
        if (Affinity.IsStopping)
        {
            await OwnAnswer.Unavailable.WriteAsync(context).ConfigureAwait(false);
            return;
        }

        var response = context.Response;
        var body = response.Body;
        using var written = new MemoryStream();
        response.Body = written;

        try
        {
            await endpoint.RequestDelegate!(context).ConfigureAwait(false);
        }
        finally
        {
            response.Body = body;
        }

        if (endpoint.Metadata.GetMetadata<HubMetadata>()?.HubType.FullName == BlazorHub)
        {
            Affinity.ClaimCircuit(context);
        }

        if (written.Length > 0)
        {
            var answer = WithPrefix(written.ToArray());
            response.ContentLength = answer.Length;
            await body.WriteAsync(answer, context.RequestAborted).ConfigureAwait(false);
        }
    }

    /// <summary>An error has no token, and neither has the answer to a client of ASP.NET Core 2.</summary>
    private byte[] WithPrefix(byte[] answer)
    {
        var at = answer.AsSpan().IndexOf(TokenField);
        var end = at + TokenField.Length;
        return at < 0
            ? answer
            : [.. answer[..end], .. Encoding.ASCII.GetBytes(Affinity.ConnectionPrefix), .. answer[end..]];
    }
}
