using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Matching;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Hosting;

namespace Swim.Web.SignalR;

/// <summary>
/// Refuses the requests for this instance's hubs while the instance stops. This class is a routing policy because it must know the endpoint and act
/// before the handshake, after which a client already reports that it is connected.
/// <para>
/// SignalR closes its connections only once, when the application begins to stop. The web server still listens while the member drains, so a client
/// could reconnect, and would then keep the server running until the host's shutdown timeout. Or the client would negotiate a connection that no other
/// instance can find, and Blazor never recovers from that.
/// </para>
/// <para>Swim.Yarp compiles this file too, because neither package depends on the other.</para>
/// </summary>
internal sealed class HubStopGate(IHostApplicationLifetime lifetime) : MatcherPolicy, IEndpointSelectorPolicy
{
    /// <summary>This policy runs after those that rule out candidates, and before those of Swim.Yarp, which may forward the request instead.</summary>
    public const int Position = int.MaxValue - 4;

    public override int Order => Position;

    public static bool IsHub(Endpoint endpoint) => endpoint.Metadata.GetMetadata<HubMetadata>() is not null;

    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) => endpoints.Any(IsHub);

    public Task ApplyAsync(HttpContext httpContext, CandidateSet candidates)
    {
        var stopping = lifetime.ApplicationStopping;

        for (var i = 0; i < candidates.Count && stopping.IsCancellationRequested; i++)
        {
            if (candidates.IsValidCandidate(i) && candidates[i].Endpoint is var hub && IsHub(hub))
            {
                // The metadata stays, so that the hub's CORS policy also applies to the refusal.
                var refusal = new Endpoint(RefuseAsync, hub.Metadata, hub.DisplayName);
                candidates.ReplaceEndpoint(i, refusal, candidates[i].Values);
            }
        }

        return Task.CompletedTask;
    }

    private static Task RefuseAsync(HttpContext context)
    {
        // Without a body, the status code pages of Blazor's template would run the request again, and throw.
        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "text/plain";
        return context.Response.WriteAsync("This instance is stopping. Connect again.\n");
    }
}
