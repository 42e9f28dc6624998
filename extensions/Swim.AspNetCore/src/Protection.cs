using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OutputCaching;

namespace Swim.AspNetCore;

/// <summary>The protection of the dashboard against other web sites, other machines and shared caches.</summary>
internal static class Protection
{
    /// <summary>
    /// The header that every request needs that changes something. A page of another site cannot send it without
    /// permission of the server (CORS), which this one does not give.
    /// </summary>
    public const string ControlHeader = "X-Swim-Control";

    // Nothing from elsewhere, nothing inline, no frames.
    private const string ContentSecurityPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    public static void AddHeaders(IHeaderDictionary headers)
    {
        headers.ContentSecurityPolicy = ContentSecurityPolicy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        headers["Cross-Origin-Opener-Policy"] = "same-origin";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
    }

    /// <summary>Turns the output cache off for an endpoint. That cache ignores Cache-Control, and would give one caller's answer to the next.</summary>
    public static void DisableOutputCache(EndpointBuilder endpoint) =>
        endpoint.Metadata.Add(new OutputCacheAttribute { NoStore = true });

    /// <summary>Keeps an answer out of an output cache that runs before routing, and therefore sees no endpoint.</summary>
    public static void DisableOutputCache(HttpContext context) =>
        context.Features.Get<IOutputCacheFeature>()?.Context.AllowCacheStorage = false;

    /// <summary>Whether a host is this machine, as are all names below <c>localhost</c> (RFC 6761).</summary>
    public static bool IsLoopback(string host) =>
        $".{host.TrimEnd('.')}".EndsWith(".localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address));

    /// <summary>
    /// Whether a request that changes something comes from the dashboard's own page or from a tool, by the control
    /// header, and by Sec-Fetch-Site if a browser sent it. Only without that Origin decides, as proxies replace the Host
    /// that it is compared with.
    /// </summary>
    public static bool IsOwnRequest(HttpRequest request)
    {
        var site = request.Headers["Sec-Fetch-Site"].ToString();

        return request.Headers[ControlHeader] == "1"
            && (site.Length == 0 ? HasOwnOrigin(request) : site == "same-origin");
    }

    /// <summary>Whether a request comes from this machine, by a loopback name, and not from a page of another site.</summary>
    public static bool IsLocalRequest(HttpRequest request)
    {
        // UseForwardedHeaders lets a client choose the remote address and the Host. The local address stays, and the Host moves to X-Original-Host.
        var connection = request.HttpContext.Connection;
        return IsLocal(connection.RemoteIpAddress)
            && IsLocal(connection.LocalIpAddress)
            && IsLoopback(request.Host.Host)
            && request.Headers["X-Original-Host"].All(host => IsLoopback(new HostString($"{host}").Host))
            && !IsFromOtherSite(request);
    }

    /// <summary>The bearer token of a request; null if it has none.</summary>
    public static string? TokenOf(HttpRequest request) =>
        request.Headers.Authorization.ToString().Split(' ', 2, StringSplitOptions.TrimEntries)
            is [var scheme, { Length: > 0 } given]
        && scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase)
            ? given
            : null;

    /// <summary>Whether both tokens exist and are equal. How long the answer takes says nothing about how much of a token is right.</summary>
    public static bool IsSameToken(string? one, string? other) =>
        one is not null
        && other is not null
        && CryptographicOperations.FixedTimeEquals(SecretOf(one), SecretOf(other));

    // A token from a file has a line end, and the output of swim keygen ends with a comment.
    private static byte[] SecretOf(string token) =>
        Encoding.UTF8.GetBytes(
            token.Split(" #")[0].Trim() is { Length: >= SwimDashboardOptions.MinTokenLength } secret
                ? secret
                : token.Trim()
        );

    // A request of a test server or over a Unix socket has no address, and has crossed no network.
    private static bool IsLocal(IPAddress? address) =>
        address is null || IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);

    private static bool IsFromOtherSite(HttpRequest request) =>
        request.Headers["Sec-Fetch-Site"].ToString() switch
        {
            // A link on another site may lead here, because that site cannot read the answer.
            "cross-site" or "same-site" => request.Headers["Sec-Fetch-Mode"] != "navigate"
                || !HasOwnOrigin(request),

            // A development proxy replaces the Host, so the page's own Origin has another port.
            "same-origin" when Uri.TryCreate(request.Headers.Origin, UriKind.Absolute, out var origin) =>
                !IsLoopback(origin.Host),
            _ => !HasOwnOrigin(request),
        };

    private static bool HasOwnOrigin(HttpRequest request)
    {
        var origin = request.Headers.Origin.ToString();

        // The scheme may differ where a proxy ends TLS. A site with the host and port of this server is its own.
        return origin.Length == 0
            || (
                Uri.TryCreate(origin, UriKind.Absolute, out var uri)
                && uri.Host.Equals(request.Host.Host, StringComparison.OrdinalIgnoreCase)
                && (request.Host.Port is { } port ? uri.Port == port : uri.IsDefaultPort)
            );
    }
}
