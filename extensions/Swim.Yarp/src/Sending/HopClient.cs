using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Yarp.ReverseProxy.Forwarder;

namespace Swim.Yarp;

/// <summary>Sends requests to owners with YARP, over connections that all requests share.</summary>
internal sealed class HopClient : IDisposable
{
    // A forwarded request may be idle for as long as a local one. It ends when its client or its owner is gone.
    private static readonly ForwarderRequestConfig Negotiated = new()
    {
        ActivityTimeout = Timeout.InfiniteTimeSpan,
    };

    private static readonly ForwarderRequestConfig Http1 = Negotiated with
    {
        Version = HttpVersion.Version11,
    };

    // Without TLS nothing is negotiated, and a port that has accepted HTTP/2 speaks nothing else.
    private static readonly ForwarderRequestConfig PlainHttp2 = Negotiated with
    {
        Version = HttpVersion.Version20,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };

    private readonly IHttpForwarder _forwarder;
    private readonly IHostApplicationLifetime _lifetime;
    private readonly OwnerForwardingOptions _options;
    private readonly SslClientAuthenticationOptions _tls;
    private readonly HttpMessageInvoker _invoker;

    public HopClient(
        IHttpForwarder registered,
        TimeProvider clock,
        IHostApplicationLifetime lifetime,
        IOptions<OwnerForwardingOptions> options,
        IOptions<KestrelServerOptions> server
    )
    {
        var handler = CreateHandler(options.Value, server.Value);
        var isReplaced = registered.GetType().Assembly != typeof(IHttpForwarder).Assembly;
        _forwarder = isReplaced ? registered : CreateForwarder(clock);
        (_lifetime, _options) = (lifetime, options.Value);
        _tls = handler.SslOptions;
        ConnectsDirectly = !isReplaced && handler is { UseProxy: false, ConnectCallback: null };
        _invoker = new(new FlushingHandler(handler));
    }

    /// <summary>Whether requests go straight to the address of their owner, and not through a proxy, a callback or a forwarder of the application.</summary>
    public bool ConnectsDirectly { get; }

    /// <summary>Whether the application has given this instance a certificate to show to owners.</summary>
    public bool HasCertificate =>
        _tls
            is { ClientCertificates.Count: > 0 }
                or { ClientCertificateContext: not null }
                or { LocalCertificateSelectionCallback: not null };

    /// <summary>Whether this instance would present the given certificate if it forwarded the request itself.</summary>
    public bool Shows(X509Certificate2 certificate, HttpRequest request)
    {
        var listed = _tls.ClientCertificates ?? [];
        X509Certificate?[] own =
        [
            .. listed.Cast<X509Certificate>(),
            _tls.ClientCertificateContext?.TargetCertificate,
            SelectCertificate(request.Host.Host, listed),
        ];

        // Equals would compare only the issuer and the serial number, which a self-signed certificate can copy.
        return own.Any(one =>
            one is not null && certificate.RawDataMemory.Span.SequenceEqual(one.GetRawCertData())
        );
    }

    /// <summary>Sends the request, and copies the response to the client unless the attempt was refused.</summary>
    /// <param name="address">The owner's scheme, host and port.</param>
    /// <param name="attempt">Writes the request.</param>
    /// <param name="gone">Ends the request when the owner is gone.</param>
    public async ValueTask<ForwarderError> SendAsync(
        string address,
        HopAttempt attempt,
        CancellationToken gone
    )
    {
        var request = attempt.Request;
        using var ending = request.IsEndless
            ? CancellationTokenSource.CreateLinkedTokenSource(gone, request.StopOf(_lifetime))
            : null;

        if (request.Body is { } body)
        {
            request.Context.Request.Body = body;
        }

        return await _forwarder
            .SendAsync(
                request.Context,
                address,
                _invoker,
                ConfigOf(request.Arrived, address),
                attempt,
                ending?.Token ?? gone
            )
            .ConfigureAwait(false);
    }

    public void Dispose() => _invoker.Dispose();

    /// <summary>Asks the application's callback as a handshake does before the server has said anything.</summary>
    private X509Certificate? SelectCertificate(string host, X509CertificateCollection listed)
    {
        using var sender = new SslStream(new MemoryStream());

        try
        {
            return _tls.LocalCertificateSelectionCallback?.Invoke(sender, host, listed, null, []);
        }
#pragma warning disable CA1031 // A callback that needs a real handshake only leaves the sender without a proof.
        catch (Exception)
#pragma warning restore CA1031
        {
            return null;
        }
    }

    /// <summary>
    /// Chooses the HTTP version for the owner, which is usually the client's. Only a configured Address may lead to a listener without that version.
    /// </summary>
    private ForwarderRequestConfig ConfigOf(ArrivedRequest arrived, string address)
    {
        if (HttpProtocol.IsHttp11(arrived.Protocol) && _options.Address is null)
        {
            return Http1;
        }

        var isPlain =
            arrived.Scheme == Uri.UriSchemeHttp && address.StartsWith("http:", StringComparison.Ordinal);
        return isPlain && HttpProtocol.IsHttp2(arrived.Protocol) ? PlainHttp2 : Negotiated;
    }

    /// <summary>
    /// Creates a forwarder without a log provider, because YARP's usual forwarder would log each URL, with the tokens of connections and logins in its query.
    /// YARP's class is internal, and a container is the public way to get it.
    /// </summary>
    private static IHttpForwarder CreateForwarder(TimeProvider clock)
    {
        var services = new ServiceCollection().AddLogging().AddSingleton(clock).AddHttpForwarder();
        using var container = services.BuildServiceProvider();
        return container.GetRequiredService<IHttpForwarder>();
    }

    private static SocketsHttpHandler CreateHandler(
        OwnerForwardingOptions options,
        KestrelServerOptions server
    )
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            EnableMultipleHttp2Connections = true,
            ActivityHeadersPropagator = new ReverseProxyPropagator(DistributedContextPropagator.Current),
            ConnectTimeout = TimeSpan.FromSeconds(3),

            // A server does not ask for the body once its response has started, and may not have sent that response yet.
            Expect100ContinueTimeout = TimeSpan.FromSeconds(1),

            // The owner's server is set up like this one, which writes the headers again.
            ResponseHeaderEncodingSelector = (name, _) => server.ResponseHeaderEncodingSelector(name),
        };
        options.ConfigureHandler?.Invoke(handler);
        var selectEncoding = handler.RequestHeaderEncodingSelector;

        // This is the only callback that the handler makes each time that it writes a request to a connection.
        handler.RequestHeaderEncodingSelector = (name, request) =>
        {
            if (name == Hop.HeaderName)
            {
                HopAttempt.Of(request)?.NoteSending();
            }

            // Kestrel reads headers as UTF-8, unless it is told otherwise.
            return selectEncoding?.Invoke(name, request)
                ?? server.RequestHeaderEncodingSelector(name)
                ?? Encoding.UTF8;
        };
        return handler;
    }
}
