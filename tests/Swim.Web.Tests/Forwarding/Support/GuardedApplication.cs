using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Claims;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Options;
using Swim.Yarp;

namespace Swim.Web.Tests.Forwarding.Support;

/// <summary>Which certificate the instances show to each other.</summary>
public enum InstanceCertificate
{
    None,
    Shared,
    OnePerInstance,
}

/// <summary>The properties of a client by which the application admits or refuses it.</summary>
internal sealed record Visitor
{
    /// <summary>The position of the listener: 0 is HTTP, 1 is HTTPS, and 2 is the internal port.</summary>
    public int Listener { get; init; } = 1;
    public X509Certificate2? Certificate { get; init; }
    public bool IsBanned { get; init; }
    public string Host { get; init; } = "shop.example";
    public string[] Headers { get; init; } = [];
    public Dictionary<string, string>? Form { get; init; }
}

/// <summary>
/// Two instances of an application with one endpoint for each way to refuse a client. The second instance owns all keys. Each rule would
/// admit the connection from the first instance, which arrives at the internal port, over TLS and with that instance's certificate.
/// </summary>
internal sealed class GuardedApplication : IAsyncDisposable
{
    private const int InternalListener = 2;

    private readonly X509Certificate2 _server = ShopCertificate.Create();
    private readonly X509Certificate2 _shared = ShopCertificate.Create("instance");
    private readonly EphemeralDataProtectionProvider _protection = new();

    // All clients have the address 127.0.0.1, so the application tells them apart by their ports.
    private readonly ConcurrentDictionary<int, bool> _bannedPorts = [];
    private readonly Shards _shards;

    public GuardedApplication() => _shards = new Shards { Configure = AddServices, Map = Map };

    public bool HasClusterKey { get; init; } = true;
    public InstanceCertificate Certificates { get; init; }
    public bool? ForwardAfterMiddleware { get; init; }
    public ClientCertificateMode CertificateMode { get; init; } = ClientCertificateMode.AllowCertificate;

    public Shard Entry { get; private set; } = null!;
    public Shard Owner { get; private set; } = null!;

    public async Task StartAsync()
    {
        (Entry, Owner) = await _shards.StartPairAsync();
        var options = Owner.Services.GetRequiredService<IOptions<OwnerForwardingOptions>>().Value;
        options.Address = Owner.App.Urls.ElementAt(InternalListener);
    }

    /// <summary>Sends one request over a new connection, and returns the status and the body.</summary>
    /// <param name="shard">The instance that the client reaches.</param>
    /// <param name="way">How the request finds the owner: <c>route</c>, <c>attribute</c>, <c>callback</c> or <c>affinity</c>.</param>
    /// <param name="endpoint">The name of the rule.</param>
    /// <param name="visitor">The client.</param>
    public async Task<string> AskAsync(Shard shard, string way, string endpoint, Visitor visitor)
    {
        var token = Owner.Services.GetRequiredService<InstanceToken>().Text;
        var query = way == "affinity" ? $"?id=swim.{token}.7" : "";
        using var client = new HttpClient(HandlerOf(visitor));
        using var request = new HttpRequestMessage(
            visitor.Form is null ? HttpMethod.Get : HttpMethod.Post,
            $"{shard.App.Urls.ElementAt(visitor.Listener)}/{way}/7/{endpoint}{query}"
        )
        {
            Headers = { Host = visitor.Host },
            Content = visitor.Form is null ? null : new FormUrlEncodedContent(visitor.Form),
        };
        Array.ForEach(visitor.Headers, header =>
            request.Headers.TryAddWithoutValidation(header.Split(": ")[0], header.Split(": ")[1])
        );
        return await client.SendAsync(request, Deadline.Token).TextAsync();
    }

    /// <summary>A client with a valid cookie and token for the form.</summary>
    public Visitor WithAntiforgeryToken()
    {
        var context = new DefaultHttpContext { RequestServices = Owner.Services };
        var tokens = Owner.Services.GetRequiredService<IAntiforgery>().GetTokens(context);
        return new()
        {
            Headers = [$"Cookie: antiforgery={tokens.CookieToken}"],
            Form = new() { ["item"] = "tea", [tokens.FormFieldName] = tokens.RequestToken! },
        };
    }

    public async ValueTask DisposeAsync()
    {
        await _shards.DisposeAsync();
        _server.Dispose();
        _shared.Dispose();
    }

    private static string ItemsOf(HttpContext context)
    {
        var items = context.Features.Get<IConnectionItemsFeature>()!.Items;
        return $"{(bool)items["is internal"]!} {(int)items["position"]!} {(string)items["zone"]!}";
    }

    private static void Mark(IFeatureCollection features, int position)
    {
        var isInternal = position == InternalListener;
        features.Set(isInternal ? new Trusted() : null);
        features.Set(isInternal ? null : new Untrusted());
        features.Set<IZone>(new Zone(isInternal ? "internal" : null, position, (DayOfWeek)position));
        features.Set(new Networks([IPAddress.Loopback]));
        features.Set(isInternal ? Site.Office : Site.Street);
    }

    private static string TransportOf(IFeatureCollection features)
    {
        object?[] parts =
        [
            features.Get<IConnectionLifetimeFeature>() as ConnectionContext,
            features.Get<IConnectionSocketFeature>(),
            features.Get<ISslStreamFeature>(),
        ];
        return $"{parts.Count(part => part is not null)} features";
    }

    private static bool HasEndPointsOfClient(HttpContext context) =>
        context.Features.Get<IConnectionEndPointFeature>()
            is { LocalEndPoint: IPEndPoint local, RemoteEndPoint: IPEndPoint remote }
        && (local.Port, remote.Port) == (context.Connection.LocalPort, context.Connection.RemotePort);

    private static bool IsKnown(X509Certificate2? certificate) =>
        certificate?.Subject is "CN=customer" or "CN=instance";

    private static AuthorizationPolicy PolicyOf(Func<HttpContext, Task<bool>> admits) =>
        new AuthorizationPolicyBuilder()
            .RequireAssertion(check => admits((HttpContext)check.Resource!))
            .Build();

    private static AuthorizationPolicy PolicyOf(Func<HttpContext, bool> admits) =>
        PolicyOf(context => Task.FromResult(admits(context)));

    /// <summary>Logs a user in for the rest of the connection, as Windows authentication does, and guards one path by a header.</summary>
    private static Task CheckAsync(HttpContext context, RequestDelegate next)
    {
        var items = context.Features.Get<IConnectionItemsFeature>()!.Items;

        if (context.Request.Headers.TryGetValue("X-User", out var name))
        {
            items["user"] = new ClaimsPrincipal(
                new ClaimsIdentity([new(ClaimTypes.Name, $"{name}")], "test")
            );
        }

        context.User = items.TryGetValue("user", out var user) ? (ClaimsPrincipal)user! : context.User;

        if (
            context.Request.Path.Value!.EndsWith("/api-key", StringComparison.Ordinal)
            && context.Request.Headers["X-Key"] != "right"
        )
        {
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
            return Task.CompletedTask;
        }

        return next(context);
    }

    private SocketsHttpHandler HandlerOf(Visitor visitor)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            ConnectCallback = ConnectAsync,
        };
        Show(handler, visitor.Certificate);
        return handler;

        async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext target, CancellationToken stop)
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(target.DnsEndPoint, stop);
            _bannedPorts[((IPEndPoint)socket.LocalEndPoint!).Port] = visitor.IsBanned;
            return new NetworkStream(socket, ownsSocket: true);
        }
    }

    private void Show(SocketsHttpHandler handler, X509Certificate2? certificate)
    {
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => _server.Equals(shown);

        // The servers of one process share their sessions, and a resumed session has its certificate from the start.
        handler.SslOptions.AllowTlsResume = CertificateMode != ClientCertificateMode.DelayCertificate;

        if (certificate is not null)
        {
            handler.SslOptions.LocalCertificateSelectionCallback = (_, _, _, _, _) => certificate;
        }
    }

    private void AddServices(WebApplicationBuilder builder, ISwimBuilder swim)
    {
        var own = Certificates switch
        {
            InstanceCertificate.Shared => _shared,
            InstanceCertificate.OnePerInstance => ShopCertificate.Create("instance"),
            _ => null,
        };
        builder.Configuration["Swim:Keys"] = HasClusterKey ? builder.Configuration["Swim:Keys"] : null;
        swim.AddInstanceAffinity(options =>
        {
            options.ConfigureHandler = handler => Show(handler, own);
            options.ForwardAfterMiddleware = ForwardAfterMiddleware;
        });
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, 0);
            kestrel.Listen(IPAddress.Loopback, 0, listen => UseHttps(listen, 1));
            kestrel.Listen(IPAddress.Loopback, 0, listen => UseHttps(listen, InternalListener));
        });
        builder.Services.AddSingleton<IDataProtectionProvider>(_protection);
        builder.Services.AddAntiforgery(options => options.Cookie.Name = "antiforgery");
        builder.Services.AddHttpContextAccessor().AddAuthentication().AddBearerToken();
        builder
            .Services.AddAuthorizationBuilder()
            .SetFallbackPolicy(PolicyOf(context => context.User.Identity?.Name == "ann"));

        void UseHttps(ListenOptions listen, int position)
        {
            listen.Use(next =>
                connection =>
                {
                    connection.Items["is internal"] = position == InternalListener;
                    connection.Items["position"] = position;
                    connection.Items["zone"] = position == InternalListener ? "internal" : "public";
                    Mark(connection.Features, position);
                    return next(connection);
                }
            );
            listen.Protocols = HttpProtocols.Http1;
            listen.UseHttps(_server, https =>
            {
                https.ClientCertificateMode = CertificateMode;
                https.AllowAnyClientCertificate();
            });
        }
    }

    private void Map(WebApplication app, Shard shard)
    {
        app.UseAuthentication().Use(CheckAsync).UseAuthorization().UseAntiforgery();
        MapRules(app.MapGroup("/route/{id}").ForwardToOwner("id"), shard);
        MapRules(app.MapGroup("/attribute/{id}").WithMetadata(new ForwardToOwnerAttribute("id")), shard);
        MapRules(app.MapGroup("/callback/{id}").ForwardToOwner(_ => "7"), shard);
        MapRules(app.MapGroup("/affinity/{id}"), shard);
    }

    private void MapRules(RouteGroupBuilder group, Shard shard)
    {
        Require(
            "certificate",
            PolicyOf(async context => IsKnown(await context.Connection.GetClientCertificateAsync()))
        );
        Require(
            "address",
            PolicyOf(context => !_bannedPorts.GetValueOrDefault(context.Connection.RemotePort))
        );
        Require(
            "port",
            PolicyOf(context =>
                context.Connection.LocalPort == new Uri(shard.App.Urls.ElementAt(InternalListener)).Port
            )
        );
        Require(
            "tls",
            PolicyOf(context =>
                context.Features.Get<ITlsHandshakeFeature>() is { Protocol: > SslProtocols.None }
            )
        );
        group.MapGet("/items", (HttpContext context) => $"{shard.Name} {ItemsOf(context)}").AllowAnonymous();
        Require(
            "trusted",
            PolicyOf(_ =>
                shard.Services.GetRequiredService<IHttpContextAccessor>().HttpContext!.Features.Get<Trusted>()
                    is not null
            )
        );
        Require("untrusted", PolicyOf(context => context.Features[typeof(Untrusted)] is null));
        group
            .MapGet("/zone", (HttpContext context) => $"{shard.Name} {context.Features.Get<IZone>()}")
            .AllowAnonymous();
        group.MapGet("/transport", (HttpContext context) => TransportOf(context.Features)).AllowAnonymous();
        Require("ends", PolicyOf(HasEndPointsOfClient));
        Require("site", PolicyOf(context => context.Features.Get<Site>() != Site.Street));
        Require("networks", PolicyOf(context => context.Features.Get<Networks>() is null));
        Require(
            "fresh",
            PolicyOf(context =>
                context.Features.Get<IPersistentStateFeature>()!.State.TryAdd(Guid.Empty, true)
            )
        );
        group.MapGet("/fallback", () => shard.Name);
        group.MapGet("/host", () => shard.Name).RequireHost("admin.example").AllowAnonymous();
        group.MapGet("/api-key", () => shard.Name).AllowAnonymous();
        group.MapPost("/form", ([FromForm] string item) => shard.Name).AllowAnonymous();
        group
            .MapGet("/subject", (HttpContext context) =>
                $"{shard.Name} {context.Connection.ClientCertificate?.Subject}"
            )
            .AllowAnonymous();

        void Require(string name, AuthorizationPolicy policy) =>
            group.MapGet($"/{name}", () => shard.Name).RequireAuthorization(policy);
    }

    private interface IZone;

    private sealed class Site
    {
        public static readonly Site Office = new();
        public static readonly Site Street = new();
    }

    private sealed class Trusted;

    private sealed class Untrusted;

    private sealed record Zone(string? Name, int? Level, DayOfWeek Day) : IZone;

    private sealed record Networks(List<IPAddress> Addresses);
}
