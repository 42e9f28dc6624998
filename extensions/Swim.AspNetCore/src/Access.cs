using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>What a route of the dashboard gives to its caller.</summary>
internal enum RouteKind
{
    /// <summary>The page or one of its files, which are the same for every cluster.</summary>
    File,

    /// <summary>Information about the cluster.</summary>
    Data,

    /// <summary>An operation of <see cref="SwimDashboardOptions.AllowControl"/>.</summary>
    Control,
}

/// <summary>The answer to a request that may not pass. The error says what to add.</summary>
internal sealed record Refusal(int Status, string Error, bool AsksForToken = false);

/// <summary>Decides at each request whether it may use the dashboard, by the rules in <c>spec/security.md</c>.</summary>
/// <param name="isDevelopment">Whether the application's environment is Development.</param>
/// <param name="monitor">Follows the member, whose settings may acknowledge an open dashboard.</param>
internal sealed class Access(SwimDashboardOptions options, bool isDevelopment, Lazy<DashboardMonitor> monitor)
{
    // The authorization middleware leaves this item for routing once it has seen the request's endpoint.
    private const string AuthorizationHasRun = "__AuthorizationMiddlewareWithEndpointInvoked";

    private const string NeedsToken =
        "this needs the control token of the dashboard; send the header Authorization: Bearer TOKEN, or set SWIM_CONTROL_TOKEN "
        + "for the swim command. The token of a swim agent is in the link or the file that the agent named";

    private const string WrongToken =
        "this needs the control token of the dashboard; the token that was sent is wrong. For the swim command, set SWIM_CONTROL_TOKEN. "
        + "The token of a swim agent is in the link or the file that the agent named";

    private static readonly Refusal ForeignHost = new(
        StatusCodes.Status403Forbidden,
        "this dashboard answers only by a loopback name; open it as http://127.0.0.1 or http://localhost"
    );

    private static readonly Refusal ReadOnly = new(
        StatusCodes.Status403Forbidden,
        "this dashboard is read-only; its host allows control with SwimDashboardOptions.AllowControl"
    );

    private static readonly Refusal ForeignSite = new(
        StatusCodes.Status403Forbidden,
        $"only the dashboard's own page and tools may do this; send the header {Protection.ControlHeader}: 1, "
            + "and no Origin of another site; a proxy without TLS must pass on the header Host"
    );

    /// <summary>Returns null if the request may pass.</summary>
    public async Task<Refusal?> CheckAsync(HttpContext context, RouteKind kind)
    {
        var request = context.Request;

        if (options.RequireLoopbackHost && !Protection.IsLoopback(request.Host.Host))
        {
            return ForeignHost;
        }

        // A browser must load the page before the page can ask for the token.
        if (kind == RouteKind.File && options.ControlToken is not null)
        {
            return null;
        }

        var hasToken = Protection.IsSameToken(Protection.TokenOf(request), options.ControlToken);
        var mayRead = hasToken || IsAuthorized(context) || await IsOpenToAsync(request).ConfigureAwait(false);

        return !mayRead ? RefusalOfStranger(context)
            : kind == RouteKind.Control ? RefusalOfControl(request, hasToken)
            : null;
    }

    /// <summary>Whether the request has met a policy that names the readers of its endpoint.</summary>
    private static bool IsAuthorized(HttpContext context) =>
        context.Items.ContainsKey(AuthorizationHasRun)
        && !AllowsAnonymous(context)
        && context.GetEndpoint()?.Metadata.Any(Readers.AreNamedBy) == true;

    private static bool AllowsAnonymous(HttpContext context) =>
        context.GetEndpoint()?.Metadata.GetMetadata<IAllowAnonymous>() is not null;

    /// <summary>Whether the dashboard is open to everyone, or this is a developer's request to a member on the developer's own machine.</summary>
    private async Task<bool> IsOpenToAsync(HttpRequest request)
    {
        // A member knows its options only once it has started.
        await monitor.Value.Ready.WaitAsync(request.HttpContext.RequestAborted).ConfigureAwait(false);
        var member = monitor.Value.Cluster.FindWrappedContext();

        return member?.Checks.IsAcknowledged(ProductionCheck.OpenDashboard.Id) == true
            || (
                isDevelopment
                && options.ControlToken is null
                && member?.Options?.IsReachable != true
                && Protection.IsLocalRequest(request)
            );
    }

    private static Refusal RefusalOfToken(int status, HttpRequest request) =>
        new(status, Protection.TokenOf(request) is null ? NeedsToken : WrongToken, AsksForToken: true);

    private Refusal RefusalOfStranger(HttpContext context)
    {
        if (options.ControlToken is not null)
        {
            return RefusalOfToken(StatusCodes.Status403Forbidden, context.Request);
        }

        var state = isDevelopment
            ? "this dashboard answers only its own page and tools on this machine, at localhost or 127.0.0.1, and only if its member listens on loopback"
            : "this dashboard is closed outside Development";
        var first = AllowsAnonymous(context)
            ? "remove AllowAnonymous from MapSwim and its route group, because it cancels authorization, and "
            : "";
        return new(
            StatusCodes.Status403Forbidden,
            $"{state}; {first}add .RequireAuthorization(POLICY) to MapSwim with a policy for operators, or set SwimDashboardOptions.ControlToken. "
                + $"To open it to everyone, add {ProductionCheck.OpenDashboard.Id} to the setting AcknowledgedChecks"
        );
    }

    private Refusal? RefusalOfControl(HttpRequest request, bool hasToken) =>
        !options.AllowControl ? ReadOnly
        : !Protection.IsOwnRequest(request) ? ForeignSite
        : options.ControlToken is not null && !hasToken
            ? RefusalOfToken(StatusCodes.Status401Unauthorized, request)
        : null;
}
