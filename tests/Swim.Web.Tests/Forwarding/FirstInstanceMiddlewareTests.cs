using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Swim.Partitioning;
using Swim.Web.Tests.Forwarding.Support;
using Swim.Yarp;

namespace Swim.Web.Tests.Forwarding;

/// <summary>What the middleware of the instance that receives a request sees of it, and can do to it.</summary>
public sealed class FirstInstanceMiddlewareTests
{
    private const int StatusHidden = 8;

    [Theory]
    [InlineData(null, 1)]
    [InlineData(false, 0)]
    [Trait("Tier", "Slow")]
    public async Task Middleware_that_misses_the_owners_status_is_logged_once_with_the_setting(
        bool? setting,
        int entries
    )
    {
        await using var shards = WithGuardAtFirst(setting);
        var (entry, _) = await shards.StartPairAsync();

        for (var round = 0; round < 2; round++)
        {
            Assert.Equal("200 b:", await shards.PostAsync(entry, "/callback?key=right").TextAsync());
        }

        Assert.Equal(["saw 421", "saw 421"], entry.Handled);
        Assert.Equal(entries, (await entry.LoggedAsync(StatusHidden)).Count(NamesSetting));

        static bool NamesSetting(string text) =>
            text.Contains("ForwardAfterMiddleware", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/echo/7?")]
    [InlineData("/plain?id=swim.TOKEN.7&")]
    public async Task A_gateway_that_owns_no_keys_checks_each_request(string path)
    {
        await using var shards = WithGuardAtFirst(setting: null, isGateway: true);
        var (entry, owner) = await shards.StartPairAsync();
        path = path.Replace("TOKEN", owner.Services.GetRequiredService<InstanceToken>().Text);

        Assert.Equal("403 ", await shards.PostAsync(entry, $"{path}key=wrong").TextAsync());
        Assert.Equal("200 b:", await shards.PostAsync(entry, $"{path}key=right").TextAsync());
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(false, true)]
    public async Task An_owner_with_the_weight_0_skips_its_middleware_and_so_does_a_gateway_with_the_setting_false(
        bool? setting,
        bool isGateway
    )
    {
        await using var shards = WithGuardAtFirst(setting, isGateway: isGateway);
        var (entry, _) = await shards.StartPairAsync();

        Assert.Equal("200 b:", await shards.PostAsync(entry, "/echo/7?key=wrong").TextAsync());
    }

    [Theory]
    [InlineData("/echo/7?")]
    [InlineData("/callback?")]
    [InlineData("/plain?id=swim.TOKEN.7&")]
    [Trait("Tier", "Slow")]
    public async Task With_the_setting_the_middleware_checks_each_request_and_sees_the_owners_status(
        string path
    )
    {
        await using var shards = WithGuardAtFirst(setting: true);
        var (entry, owner) = await shards.StartPairAsync();
        path = path.Replace("TOKEN", owner.Services.GetRequiredService<InstanceToken>().Text);

        Assert.Equal("403 ", await shards.PostAsync(entry, $"{path}key=wrong").TextAsync());
        using var admitted = await shards.PostAsync(entry, $"{path}key=right", new StringContent("tea"));

        Assert.Equal("b:tea", await admitted.Content.ReadAsStringAsync(Deadline.Token));
        Assert.Equal(["b"], admitted.Headers.GetValues("X-Instance"));
        await Deadline.UntilAsync(
            () => entry.Handled.SequenceEqual(["saw 200"]),
            () => "the middleware returns"
        );
    }

    [Fact]
    public async Task With_the_setting_the_owner_gets_the_request_as_the_client_sent_it()
    {
        await using var shards = new Shards
        {
            Configure = (_, swim) =>
                swim.AddOwnerForwarding(options => options.ForwardAfterMiddleware = true),
            Map = (app, shard) =>
            {
                app.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.XForwardedFor });
                app.UseHttpMethodOverride(new() { FormFieldName = "_method" }).UseRouting();
                app.MapDelete("/item/{id}", (HttpContext context) =>
                        $"{shard.Name} {context.Connection.RemoteIpAddress} {context.Request.Form["name"]}"
                    )
                    .ForwardToOwner("id");
            },
        };
        var (entry, _) = await shards.StartPairAsync();
        shards.Client.DefaultRequestHeaders.Add("X-Forwarded-For", "192.0.2.1, 127.0.0.9");
        var form = new FormUrlEncodedContent([new("_method", "DELETE"), new("name", "tea")]);

        Assert.Equal("200 b 127.0.0.9 tea", await shards.PostAsync(entry, "/item/7", form).TextAsync());
    }

    [Theory]
    [InlineData(5)]
    [InlineData(100_000)]
    [Trait("Tier", "Slow")]
    public async Task With_the_setting_a_request_whose_key_moves_here_runs_without_a_second_permit(int length)
    {
        using var closed = new ClosedPort();
        await using var shards = new Shards
        {
            Configure = (builder, swim) =>
            {
                swim.AddOwnerForwarding(options =>
                    (options.ForwardAfterMiddleware, options.Address) = (true, closed.Url)
                );
                builder.Services.AddRateLimiter(all =>
                    all.AddConcurrencyLimiter("one", limit => limit.PermitLimit = 1)
                );
            },
            Map = (app, shard) =>
            {
                app.UseRateLimiter();
                app.MapPost("/piped/{id}", (HttpContext context) =>
                        context.Request.BodyReader.CopyToAsync(context.Response.Body)
                    )
                    .RequireRateLimiting("one")
                    .ForwardToOwner("id");
            },
        };
        var (entry, owner) = await shards.StartPairAsync();
        var text = new string('x', length);

        var answer = shards.PostAsync(entry, "/piped/7", new StringContent(text)).TextAsync();
        await entry.RetriesAsync("unreachable");
        await shards.AssignAsync(entry, entry, owner);

        Assert.Equal($"200 {text}", await answer);
    }

    [Fact]
    public async Task The_middleware_checks_a_request_whose_listener_has_no_counterpart_at_the_owner()
    {
        await using var shards = WithGuardAtFirst(setting: null);
        var entry = await shards.StartAsync();
        var owner = await shards.StartAsync(add: swim =>
            swim.Services.Configure<KestrelServerOptions>(ListenTwice)
        );
        await shards.AssignAsync(owner, entry, owner);

        Assert.Equal("403 ", await shards.PostAsync(entry, "/carts/7?key=wrong").TextAsync());
        Assert.Equal("200 b:", await shards.PostAsync(entry, "/carts/7?key=right").TextAsync());

        static void ListenTwice(KestrelServerOptions kestrel)
        {
            kestrel.Listen(IPAddress.Loopback, 0);
            kestrel.Listen(IPAddress.Loopback, 0);
        }
    }

    [Fact]
    public async Task An_instance_that_forwards_nothing_does_not_configure_its_handler()
    {
        await using var shards = new Shards
        {
            Configure = (_, swim) =>
                swim.AddOwnerForwarding(options =>
                    options.ConfigureHandler = _ => throw new FileNotFoundException()
                ),
        };
        var only = await shards.StartAsync();
        await shards.AssignAsync(only, only);

        Assert.Equal("a:", await shards.GetAsync(only, "/echo/7"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(true)]
    [Trait("Tier", "Slow")]
    public async Task Swims_own_answers_have_the_headers_of_CORS_and_run_no_endpoint(bool? setting)
    {
        using var closed = new ClosedPort();
        await using var shards = new Shards
        {
            Configure = (builder, swim) =>
            {
                builder.Services.AddCors();
                swim.AddInstanceAffinity(options =>
                    (options.ForwardAfterMiddleware, options.RetryTimeout) = (setting, TimeSpan.Zero)
                );
            },
            Map = (app, shard) =>
            {
                app.Use(AddCorrelationId).UsePathBase("/shop").UseRouting();
                app.UseCors(policy =>
                    policy.WithOrigins("http://front", "http://other").WithExposedHeaders("Retry-After")
                );
                app.MapPost("/callback/{id}", shard.EchoAsync).ForwardToOwner(_ => "7");
                app.Map("/plain", shard.EchoAsync);
            },
        };
        var (entry, owner) = await shards.StartPairAsync();
        owner.Services.GetRequiredService<IOptions<OwnerForwardingOptions>>().Value.Address = closed.Url;

        var token = owner.Services.GetRequiredService<InstanceToken>().Text;

        foreach (var path in (string[])["/shop/echo/7", "/shop/callback/7", $"/shop/plain?id=swim.{token}.7"])
        {
            Assert.Equal("503 http://front Retry-After Origin 1", await HeadAsync(path, "http://front"));
            Assert.Equal("503    1", await HeadAsync(path, "http://stranger"));
        }

        Assert.Empty(entry.Handled);

        async Task<string> HeadAsync(string path, string origin)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, entry.Url + path)
            {
                Headers = { { "Origin", origin } },
                Content = new StringContent("tea"),
            };
            using var response = await shards.Client.SendAsync(request, Deadline.Token);
            string[] names =
            [
                "Access-Control-Allow-Origin",
                "Access-Control-Expose-Headers",
                "Vary",
                "Retry-After",
            ];
            var values = names.Select(name =>
                response.Headers.TryGetValues(name, out var all) ? string.Join(',', all) : ""
            );
            return $"{(int)response.StatusCode} {string.Join(' ', values)}";
        }
    }

    [Fact]
    public async Task The_duration_of_a_request_that_skips_the_middleware_has_its_route()
    {
        await using var shards = new Shards();
        var (entry, _) = await shards.StartPairAsync();
        var durations = entry.Measure("http.server.request.duration");

        await shards.GetAsync(entry, "/echo/7");

        await Deadline.UntilAsync(
            () => durations.Sum("http.server.request.duration", "/echo/{id}") > 0,
            () => "the route is measured"
        );
    }

    /// <summary>Only the first instance has a middleware that demands <c>key=right</c> in the query, and notes the status that it sees.</summary>
    private static Shards WithGuardAtFirst(bool? setting, bool readsBody = false, bool isGateway = false) =>
        new()
        {
            Configure = (builder, swim) =>
            {
                swim.AddOwnership(options => options.Filter = new() { Names = isGateway ? ["b"] : [] });

                if (builder.Services.Any(service => service.ServiceType == typeof(ForwardingCluster)))
                {
                    swim.AddInstanceAffinity(options => options.ForwardAfterMiddleware = setting);
                }
            },
            Map = (app, shard) =>
            {
                app.Use(AddCorrelationId).UseRouting();
                app.Use((context, next) => GuardAsync(shard, context, next, readsBody));
                app.MapPost("/plain", shard.EchoAsync);
                app.MapPost("/carts/{id}", shard.EchoAsync).WithMetadata(new ForwardToOwnerAttribute("id"));

                if (app.Services.GetService<ForwardingCluster>() is not null)
                {
                    app.MapPost("/callback", shard.EchoAsync).ForwardToOwner(_ => "7");
                }
            },
        };

    /// <summary>Like much middleware, it throws if one context passes it twice.</summary>
    private static Task AddCorrelationId(HttpContext context, RequestDelegate next)
    {
        context.Items.Add("correlation", Guid.NewGuid());
        return next(context);
    }

    private static async Task GuardAsync(
        Shard shard,
        HttpContext context,
        RequestDelegate next,
        bool readsBody
    )
    {
        context.Response.Headers.Append("X-Instance", shard.Name);

        if (shard.Name != "a")
        {
            await next(context);
        }
        else if (context.Request.Query["key"] != "right")
        {
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
        }
        else
        {
            await (readsBody ? context.Request.Body.CopyToAsync(Stream.Null) : Task.CompletedTask);
            await next(context);
            shard.Handled.Enqueue($"saw {context.Response.StatusCode}");
        }
    }
}
