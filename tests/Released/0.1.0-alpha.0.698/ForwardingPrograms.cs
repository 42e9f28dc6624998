using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Swim.Host;
using Swim.Partitioning;
using Swim.Yarp;

namespace Swim.Released.Behaviour;

/// <summary>Two instances forward requests, and a client asks the first for a key of the second.</summary>
internal static class ForwardingPrograms
{
    public static async Task<string> AskWithoutCertificateAsync(CancellationToken stop)
    {
        using var certificate = CreateCertificate();
        using var handler = new SocketsHttpHandler { UseProxy = false };
        Trust(handler);
        using var response = await AskAsync(AddServices, Map, handler, stop);
        return $"{(int)response.StatusCode}";

        void Trust(SocketsHttpHandler own) =>
            own.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) =>
                certificate.Equals(shown);

        void AddServices(WebApplicationBuilder builder, ISwimBuilder swim)
        {
            swim.AddOwnerForwarding(options =>
                options.ConfigureHandler = own =>
                {
                    Trust(own);
                    own.SslOptions.LocalCertificateSelectionCallback = (_, _, _, _, _) => certificate;
                }
            );
            builder.WebHost.ConfigureKestrel(kestrel =>
                kestrel.Listen(
                    IPAddress.Loopback,
                    0,
                    listen => listen.UseHttps(certificate, AllowCertificates)
                )
            );
        }

        static void AllowCertificates(HttpsConnectionAdapterOptions https)
        {
            https.ClientCertificateMode = ClientCertificateMode.AllowCertificate;
            https.AllowAnyClientCertificate();
        }

        static void Map(WebApplication app, bool isFirst) =>
            app.Use(
                (context, next) =>
                    context.Connection.ClientCertificate is null ? RefuseAsync(context, 401) : next(context)
            );
    }

    public static async Task<string> AskThroughGuardAsync(bool afterMiddleware, CancellationToken stop)
    {
        var configure = afterMiddleware ? LaterApi.Setting("ForwardAfterMiddleware", true) : _ => { };
        using var handler = new SocketsHttpHandler { UseProxy = false };
        using var response = await AskAsync(
            (_, swim) => swim.AddOwnerForwarding(configure),
            (app, isFirst) => app.Use((context, next) => isFirst ? RefuseAsync(context, 403) : next(context)),
            handler,
            stop
        );
        return $"{(int)response.StatusCode}";
    }

    public static async Task<string> AskUnreachableOwnerAsync(CancellationToken stop)
    {
        using var closed = AbsentSeed.Closed();
        using var handler = new SocketsHttpHandler { UseProxy = false };
        using var response = await AskAsync(
            AddServices,
            (app, _) => app.UseCors(policy => policy.WithOrigins("http://front")),
            handler,
            stop
        );
        var origin = response.Headers.TryGetValues("Access-Control-Allow-Origin", out var values)
            ? values.Single()
            : "no origin";
        return $"{(int)response.StatusCode} for {origin}";

        void AddServices(WebApplicationBuilder builder, ISwimBuilder swim)
        {
            builder.Services.AddCors();
            swim.AddOwnerForwarding(Configure);
        }

        void Configure(OwnerForwardingOptions options)
        {
            options.Address = $"http://{closed.EndPoint}";
            options.RetryTimeout = TimeSpan.Zero;
        }
    }

    private static Task RefuseAsync(HttpContext context, int status)
    {
        context.Response.StatusCode = status;
        return Task.CompletedTask;
    }

    private static async Task<HttpResponseMessage> AskAsync(
        Action<WebApplicationBuilder, ISwimBuilder> addServices,
        Action<WebApplication, bool> map,
        SocketsHttpHandler handler,
        CancellationToken stop
    )
    {
        var clusterName = Guid.NewGuid().ToString();
        await using var first = await StartAsync(seed: null);
        await using var second = await StartAsync(seed: first);
        await Waiting.UntilAsync(() => KeyOfSecond() is not null, stop);
        using var client = new HttpClient(handler, disposeHandler: false);
        client.DefaultRequestHeaders.Add("Origin", "http://front");
        return await client.GetAsync($"{first.Urls.First()}/accounts/{KeyOfSecond()}", stop);

        string? KeyOfSecond()
        {
            var owner = second.Services.GetRequiredService<ISwimCluster>().Identity;
            IOwnership[] views =
            [
                first.Services.GetRequiredService<IOwnership>(),
                second.Services.GetRequiredService<IOwnership>(),
            ];
            var keys = Enumerable.Range(0, 100).Select(number => $"{number}");
            return keys.FirstOrDefault(key =>
                views.All(view => view.Current.Members.Count == 2 && view.OwnerOf(key) == owner)
            );
        }

        async Task<WebApplication> StartAsync(WebApplication? seed)
        {
            var builder = WebApplication.CreateSlimBuilder(["--Urls=http://127.0.0.1:0"]);
            builder.Logging.ClearProviders();
            addServices(
                builder,
                builder.Services.AddSwim(options => PatientMember.Configure(options, clusterName, seed))
            );
            var app = builder.Build();
            map(app, seed is null);
            app.MapGet("/accounts/{id}", () => "the balance").ForwardToOwner("id");
            await app.StartAsync(stop);
            return app;
        }
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = DateTimeOffset.UtcNow;
        using var made = new CertificateRequest(
            "CN=instance",
            key,
            HashAlgorithmName.SHA256
        ).CreateSelfSigned(now.AddDays(-1), now.AddDays(1));

        // Windows serves TLS only with a key that has been imported.
        return X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pfx), null);
    }
}
