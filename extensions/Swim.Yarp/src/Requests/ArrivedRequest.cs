using System.Net;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Swim.Yarp;

/// <summary>
/// R29.1: a request as the server received it, before any middleware changed it. The owner gets the request in this form, because the owner's middleware runs
/// too, and would otherwise rewrite a path twice, or mistake a client's false <c>X-Forwarded-For</c> for the trusted proxy's header.
/// </summary>
internal sealed class ArrivedRequest(HttpContext context)
{
    private readonly KeyValuePair<string, StringValues>[] _headers = [.. context.Request.Headers];
    private readonly (PathString Base, PathString Path, QueryString Query) _url = (
        context.Request.PathBase,
        context.Request.Path,
        context.Request.QueryString
    );

    // The certificate is read later, because middleware can ask the client for it after the handshake.
    private readonly ITlsConnectionFeature? _tls = context.Features.Get<ITlsConnectionFeature>();

    public string Method { get; } = context.Request.Method;

    public string Protocol { get; } = context.Request.Protocol;

    public string Scheme { get; } = context.Request.Scheme;

    public long? ContentLength { get; } = context.Request.ContentLength;

    public IPAddress? ClientAddress { get; } = context.Connection.RemoteIpAddress;

    public int ClientPort { get; } = context.Connection.RemotePort;

    /// <summary>The address and port at which the request arrived; null for a Unix socket.</summary>
    public IPEndPoint? Local { get; } =
        context.Connection.LocalIpAddress is { } address ? new(address, context.Connection.LocalPort) : null;

    /// <summary>The path and the query, encoded; null if they cannot be passed on.</summary>
    public string? Target { get; } = RequestTarget.Of(context);

    /// <summary>The body; null if the request has none.</summary>
    public RecordedBody? Body { get; } =
        context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false }
            ? null
            : new RecordedBody(context);

    public IHeaderDictionary CopyHeaders()
    {
        var headers = new HeaderDictionary(_headers.Length);
        Array.ForEach(_headers, headers.Add);
        return headers;
    }

    /// <summary>The request with which a browser would ask whether it may send this one.</summary>
    public HttpRequestFeature AsPreflight()
    {
        var headers = CopyHeaders();
        headers.AccessControlRequestMethod = Method;
        headers.ContentLength = null;
        headers.ContentType = default;

        return new()
        {
            Method = HttpMethods.Options,
            Protocol = Protocol,
            Scheme = Scheme,
            PathBase = _url.Base.Value ?? "",
            Path = _url.Path.Value ?? "",
            QueryString = _url.Query.Value ?? "",
            RawTarget = Target ?? "",
            Headers = headers,
        };
    }

    /// <summary>Describes the client's connection for an owner.</summary>
    /// <param name="local">The owner's counterpart of <see cref="Local"/>.</param>
    public ClientConnection ConnectionAt(IPEndPoint? local) =>
        new(
            context.Connection.Id ?? "",
            local?.ToString(),
            context.Features.Get<ITlsHandshakeFeature>() is { } tls ? ClientHandshake.Of(tls) : null,
            _tls?.ClientCertificate?.RawData ?? [],
            ConnectionItems.Describe(context.Features.Get<IConnectionItemsFeature>()),
            CarriedFeatures.Describe(context)
        );

    /// <summary>Undoes what middleware has changed of the parts that YARP reads.</summary>
    public void Restore()
    {
        var request = context.Request;
        request.Method = Method;
        request.Protocol = Protocol;
        request.Scheme = Scheme;
        request.Headers.Clear();
        Array.ForEach(_headers, request.Headers.Add);
    }
}
