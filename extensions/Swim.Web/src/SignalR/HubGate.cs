using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Matching;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Hosting;

namespace Swim.Web.SignalR;

/// <summary>
/// Holds the requests for hubs while the instance starts. This class is a routing policy because it must know the endpoint and act before the
/// handshake, after which a client already reports that it is connected.
/// </summary>
internal sealed class HubGate(
    IHostApplicationLifetime lifetime,
    IEnumerable<KeptLocalHub> localHubs,
    HubBackplane backplane
) : MatcherPolicy, IEndpointSelectorPolicy
{
    // The longest that a request is held, because the host's start may itself wait for a connection to a hub.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    // A stop ends the wait, and the request must then be refused.
    public override int Order => HubStopGate.Position - 1;

    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) => endpoints.Any(HubStopGate.IsHub);

    public async Task ApplyAsync(HttpContext httpContext, CandidateSet candidates)
    {
        for (var i = 0; i < candidates.Count; i++)
        {
            if (candidates.IsValidCandidate(i) && UsesBackplane(candidates[i].Endpoint))
            {
                await backplane
                    .WaitUntilReadyAsync()
                    .WaitAsync(MaxWait, lifetime.ApplicationStopping)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private bool UsesBackplane(Endpoint endpoint) =>
        endpoint.Metadata.GetMetadata<HubMetadata>() is { } hub
        && !localHubs.Contains(new KeptLocalHub(hub.HubType));
}
