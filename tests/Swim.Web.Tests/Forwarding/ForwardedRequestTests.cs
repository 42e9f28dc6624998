using System.IO.Compression;
using System.IO.Pipelines;
using System.Net;
using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Swim.Web.Tests.Forwarding.Support;

namespace Swim.Web.Tests.Forwarding;

/// <summary>R29.1, R29.7: a forwarded request looks to its endpoint and its client as if the owner had been asked.</summary>
public sealed class ForwardedRequestTests
{
    [Theory]
    [InlineData(null)]
    [InlineData("192.0.2.1, 127.0.0.9")]
    [Trait("Tier", "Slow")]
    public async Task R29_1_The_owner_sees_the_host_path_and_address_that_the_first_instance_saw(
        string? forwardedFor
    )
    {
        await using var shards = new Shards
        {
            Map = (app, shard) =>
            {
                app.UseForwardedHeaders(
                    new()
                    {
                        ForwardedHeaders = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto,
                    }
                );
                app.UsePathBase("/shop").UseRouting();
                app.Use(
                    (context, next) =>
                    {
                        context.Response.Headers.Append("Seen", Describe(context));
                        shard.Handled.Enqueue(Describe(context));
                        return next(context);
                    }
                );
                // With a callback for the key, the middleware of the first instance sees the request too.
                app.MapGet("/see/{id}", () => shard.Name).ForwardToOwner(_ => "key");
            },
        };
        var (entry, owner) = await shards.StartPairAsync();
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{entry.Url}/shop/see/a%252Fb%20c?q=%26");
        request.Headers.Host = "shop.example";

        if (forwardedFor is not null)
        {
            request.Headers.Add("X-Forwarded-For", forwardedFor);
            request.Headers.Add("X-Forwarded-Proto", "https");
        }

        using var response = await shards.Client.SendAsync(request, Deadline.Token);

        Assert.Equal(entry.Handled, owner.Handled);
        Assert.Contains("shop.example /shop/see/a%252Fb%20c?q=%26", Assert.Single(owner.Handled));
        Assert.Equal(owner.Handled, response.Headers.GetValues("Seen"));

        static string Describe(HttpContext context) =>
            $"{context.Request.Scheme} {context.Request.Host} {context.Features.Get<IHttpRequestFeature>()!.RawTarget} "
            + $"{context.Request.PathBase} {context.Connection.RemoteIpAddress}:{context.Connection.RemotePort} "
            + string.Join(' ', context.Request.Headers.Keys.Except(["traceparent"]).Order());
    }

    [Fact]
    public async Task Both_bodies_are_streamed_over_the_port_for_http2()
    {
        await using var shards = new Shards
        {
            Configure = (builder, _) =>
                builder.WebHost.ConfigureKestrel(kestrel =>
                {
                    kestrel.Listen(IPAddress.Loopback, 0);
                    kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2);
                }),
            Map = (app, _) =>
                app.MapPost("/duplex/{id}", context =>
                        context.Request.BodyReader.CopyToAsync(context.Response.BodyWriter)
                    )
                    .ForwardToOwner("id"),
        };
        var (entry, owner) = await shards.StartPairAsync();
        var pipe = new Pipe();
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{entry.App.Urls.Last()}/duplex/7")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new DuplexContent(pipe.Reader),
        };
        await pipe.Writer.WriteAsync("one\n"u8.ToArray(), Deadline.Token);

        using var response = await shards.Client.SendAsync(
            request,
            HttpCompletionOption.ResponseHeadersRead,
            Deadline.Token
        );
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(Deadline.Token));

        Assert.Equal("one", await lines.ReadLineAsync(Deadline.Token));
        await pipe.Writer.WriteAsync("two\n"u8.ToArray(), Deadline.Token);
        Assert.Equal("two", await lines.ReadLineAsync(Deadline.Token));
        await pipe.Writer.CompleteAsync();
        Assert.Null(await lines.ReadLineAsync(Deadline.Token));
        Assert.Equal(1, owner.Requests("received"));
    }

    [Fact]
    public async Task The_owner_gets_each_part_of_a_slow_upload_at_once()
    {
        var firstLine = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var shards = new Shards
        {
            Map = (app, shard) =>
                app.MapPost("/upload/{id}", async (HttpRequest request) =>
                    {
                        var lines = new StreamReader(request.Body);
                        firstLine.SetResult(await lines.ReadLineAsync());
                        return $"{shard.Name}:{await lines.ReadToEndAsync()}";
                    })
                    .ForwardToOwner("id"),
        };
        var (entry, _) = await shards.StartPairAsync();
        var pipe = new Pipe();
        var answer = shards.PostAsync(entry, "/upload/7", new DuplexContent(pipe.Reader)).TextAsync();

        await pipe.Writer.WriteAsync("one\n"u8.ToArray(), Deadline.Token);
        Assert.Equal("one", await firstLine.Task.Within("the owner reads the first part"));
        await pipe.Writer.WriteAsync("two"u8.ToArray(), Deadline.Token);
        await pipe.Writer.CompleteAsync();

        Assert.Equal("200 b:two", await answer);
    }

    [Fact]
    public async Task A_websocket_reaches_the_owner_and_does_not_keep_the_first_instance_from_stopping()
    {
        await using var shards = new Shards
        {
            Map = (app, shard) =>
            {
                app.UseWebSockets();
                app.Map("/socket/{id}", context => AnswerAsync(context, shard.Name)).ForwardToOwner("id");
            },
        };
        var (entry, _) = await shards.StartPairAsync();
        using var socket = new ClientWebSocket();
        var buffer = new byte[16];

        await socket.ConnectAsync(new Uri($"ws{entry.Url[4..]}/socket/7"), shards.Client, Deadline.Token);
        await socket.SendAsync("who"u8.ToArray(), WebSocketMessageType.Text, true, Deadline.Token);

        Assert.Equal(
            "b",
            Encoding.UTF8.GetString(buffer, 0, (await socket.ReceiveAsync(buffer, Deadline.Token)).Count)
        );
        entry.App.Lifetime.StopApplication();
        await Assert.ThrowsAsync<WebSocketException>(() =>
            socket.ReceiveAsync(buffer, Deadline.Token).Within("the socket ends")
        );

        static async Task AnswerAsync(HttpContext context, string name)
        {
            using var accepted = await context.WebSockets.AcceptWebSocketAsync();

            while ((await accepted.ReceiveAsync(new byte[16], context.RequestAborted)).CloseStatus is null)
            {
                await accepted.SendAsync(
                    Encoding.UTF8.GetBytes(name),
                    WebSocketMessageType.Text,
                    true,
                    context.RequestAborted
                );
            }
        }
    }

    [Fact]
    public async Task A_body_that_middleware_has_read_or_decompressed_arrives_whole()
    {
        var protection = new EphemeralDataProtectionProvider();
        await using var shards = new Shards
        {
            Configure = (builder, _) =>
                builder
                    .Services.AddRequestDecompression()
                    .AddAntiforgery()
                    .AddSingleton<IDataProtectionProvider>(protection),
            Map = (app, shard) =>
            {
                app.UseDeveloperExceptionPage().UseRequestDecompression().UseAntiforgery();
                app.MapGet("/token", (HttpContext context, IAntiforgery tokens) =>
                    tokens.GetAndStoreTokens(context).RequestToken
                );
                app.MapPost("/form/{id}", ([FromForm] string item) => $"{shard.Name}:{item}")
                    .ForwardToOwner("id");
                app.MapPost("/read", (HttpRequest request) => $"{shard.Name}:{request.Form["item"]}")
                    .ForwardToOwner(context => context.Request.ReadFormAsync().Result["item"]);
            },
        };
        var (entry, _) = await shards.StartPairAsync();
        var form = new Dictionary<string, string>
        {
            ["item"] = "tea",
            ["__RequestVerificationToken"] = await shards.GetAsync(entry, "/token"),
        };
        var text = new string('x', 5000);
        var packed = new MemoryStream();

        using (var gzip = new GZipStream(packed, CompressionMode.Compress))
        {
            gzip.Write(Encoding.UTF8.GetBytes(text));
        }

        var compressed = new ByteArrayContent(packed.ToArray())
        {
            Headers = { ContentEncoding = { "gzip" } },
        };

        Assert.Equal(
            "200 b:tea",
            await shards.PostAsync(entry, "/form/7", new FormUrlEncodedContent(form)).TextAsync()
        );
        Assert.Equal($"200 b:{text}", await shards.PostAsync(entry, "/echo/7", compressed).TextAsync());
        Assert.Equal(
            "200 b:tea",
            await shards.PostAsync(entry, "/read", new FormUrlEncodedContent(form)).TextAsync()
        );
    }

    [Fact]
    public async Task A_key_that_is_a_route_value_keeps_the_request_from_the_middleware_of_the_first_instance()
    {
        await using var shards = new Shards
        {
            Map = (app, shard) =>
                app.Use(
                    (context, next) =>
                    {
                        shard.Handled.Enqueue("middleware");
                        return next(context);
                    }
                ),
        };
        var (entry, owner) = await shards.StartPairAsync();
        await shards.ShareAsync();
        var key = Enumerable.Range(0, 100).First(key => !entry.Ownership.IsMine($"{key}"));

        Assert.Equal("b:", await shards.GetAsync(entry, $"/echo/{key}"));
        Assert.Equal((0, 2), (entry.Handled.Count, owner.Handled.Count));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task R29_7_A_key_that_middleware_changes_after_routing_still_decides()
    {
        await using var shards = new Shards
        {
            Map = (app, _) =>
                app.Use(
                    (context, next) =>
                    {
                        context.Request.RouteValues["id"] = context.Request.Query["real"].ToString();
                        return next(context);
                    }
                ),
        };
        var (a, b) = await shards.StartPairAsync();
        await shards.ShareAsync();
        var keys = Enumerable.Range(0, 100).ToLookup(key => a.Ownership.IsMine($"{key}"));

        Assert.Equal(
            "a:",
            await shards.GetAsync(a, $"/echo/{keys[false].First()}?real={keys[true].First()}")
        );
        Assert.Equal(
            "b:",
            await shards.GetAsync(a, $"/echo/{keys[true].First()}?real={keys[false].First()}")
        );
        Assert.Equal((1, 1), (a.Handled.Count, b.Handled.Count));
    }

    [Theory]
    [InlineData(true, "200 b https")]
    [InlineData(false, "502 ")]
    [Trait("Tier", "Slow")]
    public async Task Https_stays_https_and_the_certificate_must_be_for_the_clients_host(
        bool isTrusted,
        string expected
    )
    {
        using var certificate = ShopCertificate.Create();
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { certificate },
            RevocationMode = X509RevocationMode.NoCheck,
        };
        await using var shards = new Shards
        {
            Configure = (builder, swim) =>
            {
                swim.AddOwnerForwarding(options =>
                    options.ConfigureHandler = handler =>
                        handler.SslOptions.CertificateChainPolicy = isTrusted ? policy.Clone() : null
                );
                builder.WebHost.ConfigureKestrel(kestrel =>
                {
                    kestrel.Listen(IPAddress.Loopback, 0);
                    kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(certificate));
                });
            },
            Map = (app, shard) =>
                app.MapGet("/tls/{id}", (HttpContext context) =>
                        $"{shard.Name} {(context.Features.Get<ITlsConnectionFeature>() is null ? "plain" : context.Request.Scheme)}"
                    )
                    .ForwardToOwner("id"),
        };
        var (entry, _) = await shards.StartPairAsync();
        using var client = new HttpClient(
            new SocketsHttpHandler
            {
                UseProxy = false,
                SslOptions = { CertificateChainPolicy = policy.Clone() },
            }
        );
        client.DefaultRequestHeaders.Host = "shop.example";

        Assert.StartsWith(
            expected,
            await client.GetAsync($"{entry.App.Urls.Last()}/tls/7", Deadline.Token).TextAsync()
        );
    }

    /// <summary>A request body that is still written while the response is read.</summary>
    private sealed class DuplexContent(PipeReader source) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            source.CopyToAsync(PipeWriter.Create(stream));

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
