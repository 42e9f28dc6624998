using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Matching;
using Microsoft.AspNetCore.SignalR;

namespace Swim.Yarp;

/// <summary>
/// Lets a client's first message wait for its first poll. A stopping instance answers a poll itself, so the client may send before any poll
/// has reached its connection. SignalR refuses such a message with status 400, which ends the connection.
/// </summary>
internal sealed class EarlySendPolicy : MatcherPolicy, IEndpointSelectorPolicy
{
    // Limits the retries of the message to five seconds. Retries are needed because ASP.NET Core has no event for the first poll.
    private const int MaxAttempts = 250;

    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(20);

    private readonly ConditionalWeakTable<Endpoint, Endpoint> _replacements = [];

    // The message may be forwarded first, so HomePolicy comes after this policy.
    public override int Order => int.MaxValue - 3;

    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) => endpoints.Any(IsOfHub);

    public Task ApplyAsync(HttpContext httpContext, CandidateSet candidates)
    {
        if (!HttpMethods.IsPost(httpContext.Request.Method))
        {
            return Task.CompletedTask;
        }

        for (var i = 0; i < candidates.Count; i++)
        {
            if (candidates.IsValidCandidate(i) && IsOfHub(candidates[i].Endpoint))
            {
                var replacement = _replacements.GetValue(candidates[i].Endpoint, Replace);
                candidates.ReplaceEndpoint(i, replacement, candidates[i].Values);
            }
        }

        return Task.CompletedTask;
    }

    private static bool IsOfHub(Endpoint endpoint) =>
        endpoint.RequestDelegate is not null && endpoint.Metadata.GetMetadata<HubMetadata>() is not null;

    private static Endpoint Replace(Endpoint endpoint) =>
        endpoint.With(context => SendAsync(context, endpoint.RequestDelegate!), endpoint.Metadata);

    private static async Task SendAsync(HttpContext context, RequestDelegate hub)
    {
        await hub(context).ConfigureAwait(false);

        for (var attempt = 1; attempt < MaxAttempts && IsTooEarly(context.Response); attempt++)
        {
            await Task.Delay(Delay, context.RequestAborted).ConfigureAwait(false);
            context.Response.StatusCode = StatusCodes.Status200OK;
            await hub(context).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Whether the hub has refused a message before the first poll. That refusal comes before the body is read, and is the only 400 without a content type.
    /// </summary>
    private static bool IsTooEarly(HttpResponse response) =>
        response is { StatusCode: StatusCodes.Status400BadRequest, HasStarted: false, ContentType: null };
}
