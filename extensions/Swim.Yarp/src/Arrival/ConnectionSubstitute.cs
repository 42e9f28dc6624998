using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>
/// Shows the owner's middleware the client's connection instead of the connection from the first instance (which forwarded the request), so that the request
/// has exactly its client's rights. Only features of the request are set, because requests of many clients share the real connection.
/// </summary>
internal sealed class ConnectionSubstitute(IServiceProvider services, ForwardingTelemetry telemetry)
{
    private readonly IMemberContext _member = services.GetMemberContext(ForwardingCluster.Of(services).Name);

    // Resolved lazily, because HopClient runs the application's ConfigureHandler, which an instance that only receives requests does not need.
    private HopClient Client => field ??= services.GetRequiredService<HopClient>();

    /// <param name="context">A forwarded request.</param>
    /// <param name="hop">The request's hop header, whose signature has been verified.</param>
    /// <param name="connection">The client's connection.</param>
    /// <exception cref="CryptographicException">The client's certificate cannot be read.</exception>
    public async ValueTask ApplyAsync(HttpContext context, Hop hop, ClientConnection connection)
    {
        context.Request.Scheme = hop.Scheme;
        context.Connection.RemoteIpAddress = hop.Client?.Address;
        context.Connection.RemotePort = hop.Client?.Port ?? 0;
        context.Features.Set<IConnectionItemsFeature>(new ConnectionItems(connection.Items));

        var local = connection.LocalEndPoint;
        context.Connection.Id = connection.Id;
        context.Connection.LocalIpAddress = local?.Address;
        context.Connection.LocalPort = local?.Port ?? 0;
        context.Features.Set<IConnectionEndPointFeature>(
            new ClientEndPoints { LocalEndPoint = local, RemoteEndPoint = hop.Client }
        );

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

    /// <summary>Hides the remaining features of the connection between the instances, and returns the context for the application.</summary>
    public HttpContext Restrict(HttpContext context)
    {
        ForwardedTransport.Install(context);
        var features = new ForwardedFeatures(
            context.Features,
            context.Features.GetRequiredFeature<ClientConnection>().Carried,
            telemetry
        );

        // The server gives the context its own collection again for the next request.
        if (context is DefaultHttpContext usual)
        {
            usual.Initialize(features);
            return usual;
        }

        return services.GetRequiredService<IHttpContextFactory>().Create(features);
    }

    /// <summary>
    /// R29.5: returns the client's certificate if the sender has proved that it is an instance, and otherwise null. The proof is needed because a certificate
    /// is public. A signed hop header is a proof only if tickets need the cluster's key. Otherwise the sender must present the same certificate with which
    /// this instance forwards.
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

            if (ofSender is null || !Client.Shows(ofSender, context.Request))
            {
                telemetry.CertificateIgnored();
                return null;
            }
        }

        var certificate = X509CertificateLoader.LoadCertificate(connection.Certificate);
        context.Response.RegisterForDispose(certificate);
        return certificate;
    }

    /// <summary>Returns the certificate of the sending instance. A server that delays certificates can ask for one only if the request has no body.</summary>
    private static Task<X509Certificate2?> SendersCertificateAsync(HttpContext context) =>
        context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false }
            ? context.Connection.GetClientCertificateAsync(context.RequestAborted)
            : Task.FromResult(context.Connection.ClientCertificate);
}
