using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Swim.Yarp;

/// <summary>
/// A request as the server received it, before any middleware changed it. That is what the owner gets, because its own middleware runs
/// too. It would otherwise rewrite a path twice, or take a client's false <c>X-Forwarded-For</c> for that of the trusted proxy.
/// </summary>
internal sealed class ArrivedRequest(HttpContext context)
{
    private readonly KeyValuePair<string, StringValues>[] _headers = [.. context.Request.Headers];
    private readonly string _method = context.Request.Method;

    public string Protocol { get; } = context.Request.Protocol;

    public string Scheme { get; } = context.Request.Scheme;

    public IPAddress? ClientAddress { get; } = context.Connection.RemoteIpAddress;

    public int ClientPort { get; } = context.Connection.RemotePort;

    /// <summary>The path and the query, encoded; null if they cannot be passed on.</summary>
    public string? Target { get; } = RequestTarget.Of(context);

    /// <summary>The body; null if the request has none.</summary>
    public RecordedBody? Body { get; } =
        context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false }
            ? null
            : new RecordedBody(context);

    /// <summary>Undoes what middleware has changed of the parts that YARP reads.</summary>
    public void Restore()
    {
        var request = context.Request;
        request.Method = _method;
        request.Protocol = Protocol;
        request.Scheme = Scheme;
        request.Headers.Clear();
        Array.ForEach(_headers, request.Headers.Add);
    }
}
