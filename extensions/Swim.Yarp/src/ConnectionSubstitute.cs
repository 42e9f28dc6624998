using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>
/// Shows the owner's middleware the client's connection in place of the one from the first instance, so that a forwarded request has exactly
/// the rights of its client. It sets features of the request and never changes those of the connection, which requests of many clients share.
/// </summary>
internal sealed class ConnectionSubstitute(
    IServiceProvider services,
    HopClient client,
    ForwardingTelemetry telemetry
)
{
    private readonly IMemberContext _member = services.GetMemberContext(ForwardingCluster.Of(services).Name);

    /// <param name="context">A forwarded request.</param>
    /// <param name="hop">Its header, whose signature is right.</param>
    /// <param name="connection">The client's connection; null if the first instance is of an earlier release.</param>
    /// <exception cref="CryptographicException">The client's certificate cannot be read.</exception>
    public async ValueTask ApplyAsync(HttpContext context, Hop hop, ClientConnection? connection)
    {
        context.Request.Scheme = hop.Scheme;
        context.Connection.RemoteIpAddress = hop.Client?.Address;
        context.Connection.RemotePort = hop.Client?.Port ?? 0;
        IsolateItems(context.Features, keepsValues: connection?.HasPassedMiddleware ?? true);

        if (connection is null)
        {
            return;
        }

        var local = connection.LocalEndPoint;
        context.Connection.Id = connection.Id;
        context.Connection.LocalIpAddress = local?.Address;
        context.Connection.LocalPort = local?.Port ?? 0;

        if (connection.Tls is not null || context.Features.Get<ITlsHandshakeFeature>() is not null)
        {
            context.Features.Set<ITlsHandshakeFeature>(connection.Tls ?? ClientHandshake.None);
        }

        if (connection.Tls is not null || context.Features.Get<ITlsConnectionFeature>() is not null)
        {
            var certificate = await CertificateOfAsync(context, connection).ConfigureAwait(false);
            context.Features.Set<ITlsConnectionFeature>(
                new TlsConnectionFeature { ClientCertificate = certificate }
            );
        }
    }

    /// <summary>
    /// Windows authentication keeps a login in the items of its connection, where the next client's request would find it. The values that
    /// connection middleware has put there describe the first instance, so they stay only if that instance has checked the client's own.
    /// </summary>
    private static void IsolateItems(IFeatureCollection features, bool keepsValues)
    {
        if (features.Get<IConnectionItemsFeature>() is { } shared)
        {
            var items = keepsValues ? new Dictionary<object, object?>(shared.Items) : [];
            features.Set<IConnectionItemsFeature>(new RequestItems { Items = items });
        }
    }

    /// <summary>
    /// A certificate is public, so the sender must prove that it is an instance before it may name one. A signed hop proves that only if
    /// tickets need the cluster's key. Otherwise the sender must show the same certificate with which this instance forwards.
    /// <para>
    /// Without either proof, a client that the first instance's middleware has admitted with its certificate appears with the sender's, as in
    /// earlier releases. That gives the sender no right that its own requests lack.
    /// </para>
    /// </summary>
    private async ValueTask<X509Certificate2?> CertificateOfAsync(
        HttpContext context,
        ClientConnection connection
    )
    {
        if (connection.Certificate.Length == 0)
        {
            return null;
        }

        if (_member.Options is not { RequiresKey: true })
        {
            var ofSender = await SendersCertificateAsync(context).ConfigureAwait(false);

            if (ofSender is null || !client.Shows(ofSender, context.Request))
            {
                telemetry.CertificateIgnored();
                return connection.HasPassedMiddleware ? ofSender : null;
            }
        }

        var certificate = X509CertificateLoader.LoadCertificate(connection.Certificate);
        context.Response.RegisterForDispose(certificate);
        return certificate;
    }

    /// <summary>A server that delays certificates can ask for one only while no body is on its way.</summary>
    private static Task<X509Certificate2?> SendersCertificateAsync(HttpContext context) =>
        context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false }
            ? context.Connection.GetClientCertificateAsync(context.RequestAborted)
            : Task.FromResult(context.Connection.ClientCertificate);

    private sealed class RequestItems : IConnectionItemsFeature
    {
        public required IDictionary<object, object?> Items { get; set; }
    }
}
