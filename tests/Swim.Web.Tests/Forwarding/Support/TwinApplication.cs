using System.Net;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Swim.Web.Tests.Forwarding.Support;

/// <summary>
/// Two instances of an application with much of ASP.NET Core's middleware, of which the second owns all keys. Each endpoint exists below
/// <c>/route/7</c>, where routing finds its key, and below <c>/callback/7</c>, where only a callback does.
/// </summary>
public sealed class TwinApplication : IAsyncLifetime
{
    private const int BodyLimit = 2_000_000;

    private readonly X509Certificate2 _certificate = ShopCertificate.Create();
    private readonly EphemeralDataProtectionProvider _protection = new();
    private Shards _shards = null!;

    internal Shard Entry { get; private set; } = null!;

    internal Shard Owner { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        _shards = new Shards { Configure = AddServices, Map = Map };
        (Entry, Owner) = await _shards.StartPairAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _shards.DisposeAsync();
        _certificate.Dispose();
    }

    /// <summary>The address of the listener for <c>http1</c>, <c>http2</c>, <c>https1</c> or <c>https2</c>.</summary>
    internal static string UrlOf(Shard shard, string protocol) =>
        shard.App.Urls.ElementAt(
            protocol switch
            {
                "http1" => 0,
                "http2" => 1,
                _ => 2,
            }
        );

    internal SocketsHttpHandler CreateHandler() =>
        new()
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            SslOptions = { CertificateChainPolicy = Trust() },
        };

    private X509ChainPolicy Trust() =>
        new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { _certificate },
            RevocationMode = X509RevocationMode.NoCheck,
        };

    private void AddServices(WebApplicationBuilder builder, ISwimBuilder swim)
    {
        swim.AddOwnerForwarding(options =>
            options.ConfigureHandler = handler => handler.SslOptions.CertificateChainPolicy = Trust()
        );
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = BodyLimit;
            kestrel.Listen(IPAddress.Loopback, 0);
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2);
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(_certificate));
        });
        builder
            .Services.AddSingleton<IDataProtectionProvider>(_protection)
            .AddRequestTimeouts()
            .AddRequestDecompression()
            .AddResponseCompression(options => options.EnableForHttps = true)
            .AddOutputCache()
            .AddCors()
            .AddDistributedMemoryCache()
            .AddSession()
            .AddRateLimiter(all =>
                all.AddConcurrencyLimiter("one", limit => (limit.PermitLimit, limit.QueueLimit) = (1, 100))
                    .AddConcurrencyLimiter("held", limit => (limit.PermitLimit, limit.QueueLimit) = (1, 100))
            )
            .AddSingleton<IServiceMethodProvider<EchoService>, EchoService>()
            .AddGrpc();
    }

    private static void Map(WebApplication app, Shard shard)
    {
        app.UseHsts();
        app.UseExceptionHandler("/error").UseStatusCodePagesWithReExecute("/status/{0}");
        app.UseHttpMethodOverride().UseHttpMethodOverride(new() { FormFieldName = "_method" });
        app.UseRequestDecompression().UseResponseCompression().UseRouting();
        app.UseCors(policy => policy.WithOrigins("http://front").AllowAnyMethod());
        app.UseRequestTimeouts().UseRateLimiter().UseOutputCache().UseSession().UseWebSockets().UseGrpcWeb();
        app.Use(AddNonce);

        app.Map("/error", () => Results.Text("sorry", statusCode: 500));
        app.Map("/status/{code}", (string code) => $"page {code}");
        app.Map("/unheld", () => shard.Name).RequireRateLimiting("held");
        app.MapGrpcService<EchoService>().EnableGrpcWeb().ForwardToOwner(_ => "7");
        MapCases(app.MapGroup("/route/{id}").ForwardToOwner("id"), shard);
        MapCases(
            app.MapGroup("/callback/{id}").ForwardToOwner(context => $"{context.GetRouteValue("id")}"),
            shard
        );
    }

    /// <summary>Adds response headers that reveal whether the callbacks of two instances have written one response.</summary>
    private static Task AddNonce(HttpContext context, RequestDelegate next)
    {
        context.Items["nonce"] = Guid.NewGuid().ToString();
        context.Response.Headers.Append("X-Frame-Options", "DENY");
        context.Response.OnStarting(() =>
        {
            context.Response.Headers.TryAdd("X-Nonce", $"{context.Items["nonce"]}");
            context.Response.Headers.Append("X-Started", "once");
            return Task.CompletedTask;
        });
        return next(context);
    }

    private static void MapCases(RouteGroupBuilder group, Shard shard)
    {
        group.Map("/see/{**rest}", (HttpContext context) => Describe(context, shard));
        group.MapGet("/nonce", (HttpContext context) => $"{context.Items["nonce"]}");
        group.MapGet("/long", () => new string('x', 300_000));
        group.MapGet("/json", () => Enumerable.Range(0, 20_000));
        group.MapGet("/file", () =>
            Results.Bytes(new byte[1000], "image/png", enableRangeProcessing: true, entityTag: new("\"1\""))
        );
        group.MapGet("/cached", () => $"{Guid.NewGuid()}").CacheOutput();
        group.MapGet("/limited", () => Task.Delay(1)).RequireRateLimiting("one");
        group
            .MapGet("/slow", (CancellationToken stop) => Task.Delay(Timeout.Infinite, stop))
            .WithRequestTimeout(TimeSpan.FromMilliseconds(50));
        group.MapGet("/throw", void () => throw new IOException());
        group.MapGet("/code/{code}", (int code) => Results.StatusCode(code));
        group.MapGet("/redirect", () => Results.Redirect("/elsewhere?a=%20"));
        group.MapGet("/session", (HttpContext context) => context.Session.SetString("user", "me"));
        group.MapDelete("/item", (HttpRequest request) =>
            $"deleted {(request.HasFormContentType ? request.Form["name"] : "")}"
        );
        group.MapPost("/hash", (HttpRequest request) => HashAsync(request));
        group
            .MapPost("/small", (HttpRequest request) => HashAsync(request))
            .WithMetadata(new RequestSizeLimitAttribute(100));
        group.MapPost("/lifted", (HttpRequest request) => LiftAsync(request));
        group.MapPost("/bound", (Stream body) => DrainAsync(body));
        group.MapPost("/early", () => Results.Text("no", statusCode: 403));
        group.MapPost("/blocking", CountBlocking);
        group.Map("/sent", SendFileAsync);
        group.MapPost("/started", StartThenReadAsync);
        group.MapGet("/trailers", WriteTrailersAsync);
        group.MapGet("/events", WaitForEventsAsync);
        group.MapGet("/held", WaitForEventsAsync).RequireRateLimiting("held");
        group.Map("/socket", EchoAsync);
    }

    private static string Describe(HttpContext context, Shard shard)
    {
        var request = context.Request;
        var headers = request
            .Headers.Where(header => header.Key != "traceparent")
            .OrderBy(header => header.Key);
        return $"{shard.Name} {request.Protocol} {request.Scheme} {request.Method} {request.Path.Value} "
            + $"{string.Join('&', request.Query)} {context.Connection.RemoteIpAddress} {string.Join(' ', headers)}";
    }

    private static async Task<string> HashAsync(HttpRequest request)
    {
        try
        {
            return Convert.ToHexString(await SHA256.HashDataAsync(request.Body));
        }
        catch (Microsoft.AspNetCore.Http.BadHttpRequestException refusal)
        {
            return $"refused with {refusal.StatusCode}";
        }
    }

    private static Task<string> LiftAsync(HttpRequest request)
    {
        request.HttpContext.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize =
            null;
        return HashAsync(request);
    }

    private static async Task<IResult> DrainAsync(Stream body)
    {
        try
        {
            await body.CopyToAsync(Stream.Null);
            return Results.Ok();
        }
        catch (Microsoft.AspNetCore.Http.BadHttpRequestException refusal)
        {
            return Results.Text("too long", statusCode: refusal.StatusCode);
        }
    }

    private static void CountBlocking(HttpContext context)
    {
        context.Features.GetRequiredFeature<IHttpBodyControlFeature>().AllowSynchronousIO = true;
        using var reader = new StreamReader(context.Request.Body, Encoding.Latin1);
        using var writer = new StreamWriter(context.Response.Body);
        writer.Write(reader.ReadToEnd().Length);
    }

    private static Task SendFileAsync(HttpContext context)
    {
        context.Features.GetRequiredFeature<IHttpResponseFeature>().ReasonPhrase = "Here it is";
        context.Response.Headers.SetCookie = new(["a=1", "b=2"]);
        context.Response.ContentLength = 1000;
        return context.Response.SendFileAsync(typeof(TwinApplication).Assembly.Location, 0, 1000);
    }

    private static async Task StartThenReadAsync(HttpContext context)
    {
        await context.Response.StartAsync();
        await context.Response.WriteAsync(await HashAsync(context.Request));
    }

    private static async Task WriteTrailersAsync(HttpContext context)
    {
        await context.Response.WriteAsync("body");

        if (context.Response.SupportsTrailers())
        {
            context.Response.AppendTrailer("x-sum", "4");
        }
    }

    private static async Task WaitForEventsAsync(HttpContext context)
    {
        context.Response.ContentType = "text/event-stream";
        await context.Response.Body.FlushAsync();
        await Task.Delay(Timeout.Infinite, context.RequestAborted)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static async Task EchoAsync(HttpContext context)
    {
        using var socket = await context.WebSockets.AcceptWebSocketAsync("chat");
        var buffer = new byte[100];
        var received = await socket.ReceiveAsync(buffer, context.RequestAborted);
        await socket.SendAsync(buffer[..received.Count], received.MessageType, true, context.RequestAborted);
        await socket.CloseOutputAsync(WebSocketCloseStatus.PolicyViolation, "enough", context.RequestAborted);
    }

    /// <summary>A gRPC service whose messages are bytes, so it needs no generated code. An empty message is an error.</summary>
    private sealed class EchoService : IServiceMethodProvider<EchoService>
    {
        private static readonly Marshaller<byte[]> Bytes = new(bytes => bytes, bytes => bytes);

        public void OnServiceMethodDiscovery(ServiceMethodProviderContext<EchoService> context) =>
            context.AddDuplexStreamingMethod(
                new Method<byte[], byte[]>(MethodType.DuplexStreaming, "Echo", "Say", Bytes, Bytes),
                [],
                SayAsync
            );

        private static async Task SayAsync(
            EchoService _,
            IAsyncStreamReader<byte[]> input,
            IServerStreamWriter<byte[]> output,
            ServerCallContext call
        )
        {
            call.ResponseTrailers.Add("x-sum", "4");

            await foreach (var message in input.ReadAllAsync())
            {
                await output.WriteAsync(
                    message.Length > 0
                        ? message
                        : throw new RpcException(new(StatusCode.InvalidArgument, "empty"))
                );
            }
        }
    }
}
