using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;

namespace Swim.Yarp;

/// <summary>
/// R29.8: gives clients this instance's token, and finds a request's home, which is the instance that its token names. A token travels in three ways.
/// <list type="bullet">
/// <item>A SignalR client gets the token as a prefix of its connection token, and repeats both in the query. The client needs no cookies.</item>
/// <item>A browser gets a cookie for the path of Blazor's hub, because a circuit outlasts its connection.</item>
/// <item>A client with a session in memory gets a cookie beside that of the session.</item>
/// </list>
/// </summary>
internal sealed class InstanceAffinity(
    IServiceProvider services,
    InstanceToken own,
    InstanceDirectory directory,
    IHostApplicationLifetime lifetime
)
{
    private const string IdPrefix = "swim.";
    private const string QueryPrefix = $"id={IdPrefix}";
    private const string CircuitCookie = "swim-circuit";
    private const string SessionSuffix = ".swim-instance";

    // A client names its connection here when it refreshes its login.
    private const string RefreshHeader = "X-SignalR-Connection-Token";

    private readonly PassedConnections _passedConnections = new(directory);
    private readonly LocalSessions? _sessions = LocalSessions.Find(services);

    /// <summary>What this instance puts before the token of a connection.</summary>
    public string ConnectionPrefix => $"{IdPrefix}{own.Text}.";

    public bool IsStopping => lifetime.ApplicationStopping.IsCancellationRequested;

    private string SessionCookie => field ??= _sessions!.Cookie.Name + SessionSuffix;

    /// <summary>Returns the instance to which the request must go, or null if the request is to run here.</summary>
    public async ValueTask<Destination?> FindHomeAsync(HttpContext context)
    {
        var home = await FindNamedHomeAsync(context).ConfigureAwait(false);

        // A new connection would end with an instance that stops, before or soon after its client has used it.
        if (IsNegotiation(context.Request) && (home is null || directory.IsDraining(home.Instance)))
        {
            return IsStopping && directory.FindSuccessor() is { } successor
                ? new Destination.Home(successor, IsOfSession: false)
                : null;
        }

        return home;
    }

    /// <summary>
    /// If this instance is stopping, answers a poll for another instance as if the poll had timed out. The client then polls again through another instance.
    /// An error would end the connection, and Microsoft's JavaScript client never reconnects after an error on its first poll.
    /// </summary>
    public bool TryTurnAwayPoll(HttpContext context)
    {
        var request = context.Request;

        if (
            !IsStopping
            || ConnectionTokenIn(request, out _) is null
            || _passedConnections.TryAdmit(context)
            || !HttpMethods.IsGet(request.Method)
            || request.Headers.Upgrade.Count > 0
            || $"{request.Headers.Accept}".Contains("text/event-stream", StringComparison.OrdinalIgnoreCase)
        )
        {
            return false;
        }

        // A load balancer that chooses an instance for each TCP connection would send the next poll here again.
        context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        context.Response.Headers.CacheControl = "no-cache, no-store";
        context.Response.ContentLength = 0;
        return true;
    }

    /// <summary>
    /// Forwards a request. For a negotiation, a stopping instance also closes the connection, so that the client's next request goes elsewhere.
    /// </summary>
    public Task SendAsync(HttpContext context, Func<Task> forward)
    {
        if (!IsStopping || !IsNegotiation(context.Request))
        {
            return forward();
        }

        context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        return _passedConnections.PassAsync(context, forward);
    }

    /// <summary>Whether a request negotiates a connection to a hub, or belongs to one.</summary>
    public static bool IsForHub(HttpRequest request) =>
        IsNegotiation(request) || ConnectionTokenIn(request) is not null;

    /// <summary>Prepares a request that runs here: strips the instance's token from the connection token, and arranges for the session's cookie.</summary>
    public void Accept(HttpContext context)
    {
        var request = context.Request;

        if (ConnectionTokenIn(request, out var prefixAt) is not null)
        {
            request.QueryString = new(request.QueryString.Value!.Remove(prefixAt, ConnectionPrefix.Length));
        }

        if (RefreshTokenIn(request) is not null)
        {
            request.Headers[RefreshHeader] = request.Headers[RefreshHeader][0]![ConnectionPrefix.Length..];
        }

        // The callback that is registered first runs last, and so sees the cookie that the session sets.
        if (_sessions is not null)
        {
            context.Response.OnStarting(state => ClaimSessionAsync((HttpContext)state), context);
        }
    }

    /// <summary>
    /// Sets the cookie that brings the browser back here when it reconnects to its circuit. The cookie has no path, so the browser uses the hub's path in its
    /// own URL, which a proxy may have changed. An application in the frame of another site needs SameSite=None, which only HTTPS allows.
    /// </summary>
    public void ClaimCircuit(HttpContext context)
    {
        var isSecure = context.Request.IsHttps;
        var options = new CookieOptions
        {
            Path = null,
            HttpOnly = true,
            Secure = isSecure,
            SameSite = isSecure ? SameSiteMode.None : SameSiteMode.Lax,
        };
        SetCookie(context, CircuitCookie, options);
    }

    /// <summary>
    /// Whether a request is a SignalR negotiation. Routing has not run yet, so the test is the URL that every client of ASP.NET Core 3 or later uses.
    /// </summary>
    private static bool IsNegotiation(HttpRequest request) =>
        HttpMethods.IsPost(request.Method)
        && request.Path.Value?.EndsWith("/negotiate", StringComparison.OrdinalIgnoreCase) == true
        && request.QueryString.Value?.Contains("negotiateVersion=", StringComparison.Ordinal) == true;

    private static string? TokenIn(HttpRequest request, string cookie) =>
        request.Headers.Cookie.Count > 0
        && request.Cookies[cookie] is { } token
        && InstanceToken.IsValid(token)
            ? token
            : null;

    private static string? ConnectionTokenIn(HttpRequest request) =>
        ConnectionTokenIn(request, out _) ?? RefreshTokenIn(request);

    private static string? ConnectionTokenIn(HttpRequest request, out int prefixAt)
    {
        var query = request.QueryString.Value ?? "";
        var at = query.StartsWith($"?{QueryPrefix}", StringComparison.Ordinal)
            ? 0
            : query.IndexOf($"&{QueryPrefix}", StringComparison.Ordinal);
        var start = at + 1 + QueryPrefix.Length;
        var end = start + InstanceToken.Length;
        prefixAt = start - IdPrefix.Length;
        return
            at >= 0
            && end < query.Length
            && query[end] == '.'
            && InstanceToken.IsValid(query.AsSpan(start..end))
            ? query[start..end]
            : null;
    }

    private static string? RefreshTokenIn(HttpRequest request)
    {
        var end = IdPrefix.Length + InstanceToken.Length;
        return
            request.Headers[RefreshHeader] is [{ } value]
            && value.StartsWith(IdPrefix, StringComparison.Ordinal)
            && end < value.Length
            && value[end] == '.'
            && InstanceToken.IsValid(value.AsSpan(IdPrefix.Length..end))
            ? value[IdPrefix.Length..end]
            : null;
    }

    private async ValueTask<Destination.Home?> FindNamedHomeAsync(HttpContext context)
    {
        var request = context.Request;
        var connectionToken = ConnectionTokenIn(request);
        var hubToken = connectionToken ?? TokenIn(request, CircuitCookie);
        var token = hubToken ?? SessionTokenIn(request);

        if (
            token is null
            || token == own.Text
            || (
                hubToken is null
                && !await _sessions!.AreLocalAsync(context.RequestAborted).ConfigureAwait(false)
            )
            || await directory.FindAsync(token, context.RequestAborted).ConfigureAwait(false)
                is not { } instance
        )
        {
            return null;
        }

        // A client that skips the negotiation begins with a WebSocket, and shows only its session.
        var isConnecting = IsNegotiation(request) || request.Headers.SecWebSocketVersion.Count > 0;
        var home = new Destination.Home(instance, IsOfSession: hubToken is null && !isConnecting)
        {
            IsOfHub = connectionToken is not null && HttpMethods.IsGet(request.Method),
        };
        return directory.IsGone(home) ? null : home;
    }

    private string? SessionTokenIn(HttpRequest request) =>
        _sessions is not null
        && TokenIn(request, SessionCookie) is { } token
        && request.Cookies.ContainsKey(_sessions.Cookie.Name!)
            ? token
            : null;

    /// <summary>
    /// Sets this instance's cookie for a session that has just begun, or whose instance is gone. In the latter case the session continues empty.
    /// </summary>
    private async Task ClaimSessionAsync(HttpContext context)
    {
        var (request, session) = (context.Request, _sessions!.Cookie);
        var hasBegun = context.Response.Headers.SetCookie.Any(cookie =>
            cookie!.StartsWith($"{session.Name}=", StringComparison.Ordinal)
        );
        var isHomeless =
            request.Cookies.ContainsKey(session.Name!)
            && (
                TokenIn(request, SessionCookie) is not { } token
                || (token != own.Text && !directory.Knows(token))
            );

        if (
            (hasBegun || isHomeless)
            && await _sessions.AreLocalAsync(CancellationToken.None).ConfigureAwait(false)
        )
        {
            SetCookie(context, SessionCookie, session.Build(context));
        }
    }

    /// <summary>
    /// Sets a cookie with this instance's token. The cookie bypasses the consent policy, because the feature that the user has asked for needs it.
    /// </summary>
    private void SetCookie(HttpContext context, string name, CookieOptions options) =>
        context.Response.Headers.Append("Set-Cookie", options.CreateCookieHeader(name, own.Text).ToString());
}
