using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Matching;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Hosting;

namespace Swim.Web.SignalR;

/// <summary>
/// Holds the requests for hubs while the instance starts, and refuses them while the instance stops. This class is a routing policy because it must
/// know the endpoint and act before the handshake, after which a client already reports that it is connected.
/// <para>
/// SignalR closes its connections only once, when the application begins to stop. The web server still listens while the member drains, so a client
/// could reconnect, and would then keep the server running until the host's shutdown timeout. An application that has presence without Swim's
/// backplane needs only this refusal.
/// </para>
/// </summary>
internal sealed class HubGate(
    IHostApplicationLifetime lifetime,
    IEnumerable<KeptLocalHub> localHubs,
    HubBackplane? backplane = null
) : MatcherPolicy, IEndpointSelectorPolicy
{
    // The longest that a request is held, because the host's start may itself wait for a connection to a hub.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    // This policy runs after the policies that rule out candidates.
    public override int Order => int.MaxValue;

    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) => endpoints.Any(IsHub);

    public async Task ApplyAsync(HttpContext httpContext, CandidateSet candidates)
    {
        var stopping = lifetime.ApplicationStopping;

        for (var i = 0; i < candidates.Count; i++)
        {
            if (!candidates.IsValidCandidate(i) || !IsHub(candidates[i].Endpoint))
            {
                continue;
            }

            if (backplane is not null && !IsLocal(candidates[i].Endpoint))
            {
                await backplane
                    .WaitUntilReadyAsync()
                    .WaitAsync(MaxWait, stopping)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            if (stopping.IsCancellationRequested)
            {
                // The metadata stays, so that the hub's CORS policy also applies to the refusal.
                var hub = candidates[i].Endpoint;
                var refusal = new Endpoint(RefuseAsync, hub.Metadata, hub.DisplayName);
                candidates.ReplaceEndpoint(i, refusal, candidates[i].Values);
            }
        }
    }

    private static bool IsHub(Endpoint endpoint) => endpoint.Metadata.GetMetadata<HubMetadata>() is not null;

    private bool IsLocal(Endpoint hub) =>
        localHubs.Contains(new KeptLocalHub(hub.Metadata.GetRequiredMetadata<HubMetadata>().HubType));

    private static Task RefuseAsync(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        return Task.CompletedTask;
    }
}
