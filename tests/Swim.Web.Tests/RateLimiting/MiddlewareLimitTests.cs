using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.Options;
using Swim.Web.RateLimiting;
using Swim.Web.Tests.Forwarding.Support;

namespace Swim.Web.Tests.RateLimiting;

/// <summary>R27.8, R27.9: the cluster's limiters in ASP.NET Core's middleware.</summary>
public sealed class MiddlewareLimitTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task Each_kind_of_policy_grants_its_limit_once_for_all_instances_and_through_their_replacement()
    {
        string[] names = ["fixed", "sliding", "bucket"];
        await using var sites = new LimitedSites
        {
            Limits = limits =>
                limits
                    .AddSwimFixedWindowLimiter("fixed", one => (one.PermitLimit, one.Window) = (5, Hour))
                    .AddSwimSlidingWindowLimiter("sliding", one =>
                        (one.PermitLimit, one.Window, one.SegmentsPerWindow) = (5, Hour, 4)
                    )
                    .AddSwimTokenBucketLimiter("bucket", one =>
                        (one.TokenLimit, one.TokensPerPeriod, one.ReplenishmentPeriod) = (5, 1, Hour)
                    ),
            Map = app => Array.ForEach(names, name => app.MapGet(name, () => "").RequireRateLimiting(name)),
        };
        await sites.StartAsync();
        await Assert.AllAsync(names, async name => Assert.Equal(3, await sites.GrantedAsync($"/{name}", 3)));

        for (var i = 0; i < 3; i++)
        {
            await sites.StartAsync(1);
            await sites.All[0].DisposeAsync();
            sites.All.RemoveAt(0);
        }

        await Assert.AllAsync(names, async name => Assert.Equal(2, await sites.GrantedAsync($"/{name}", 9)));
        using var refused = await sites.GetAsync("/fixed");
        Assert.InRange(refused.Headers.RetryAfter!.Delta!.Value, Hour - TimeSpan.FromMinutes(5), Hour);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_request_counts_once_at_the_global_limiter_and_once_at_that_of_its_endpoint(
        bool isGlobalShared
    )
    {
        await using var sites = new LimitedSites
        {
            Limits = limits =>
            {
                limits.GlobalLimiter = PartitionedRateLimiter.Create<HttpContext, string>(context =>
                    isGlobalShared
                        ? context.GetSwimRateLimit("all").GetFixedWindowLimiter("", _ => Window(12))
                        : RateLimitPartition.GetFixedWindowLimiter("", _ => Window(4))
                );
                limits.AddPolicy("user", ByUser);
            },
            Map = app => app.MapGet("/{user}", () => "").RequireRateLimiting("user"),
        };
        await sites.StartAsync();

        Assert.Equal(5, await sites.GrantedAsync("/ada", 6));
        Assert.Equal(3, await sites.GrantedAsync("/bob", 3));
        Assert.Equal(3, await sites.GrantedAsync("/eve", 6));
    }

    [Fact]
    public async Task A_request_counts_once_at_each_limiter_of_a_chained_policy()
    {
        await using var sites = new LimitedSites
        {
            Limits = limits => limits.AddPolicy("both", Chain),
            Map = app => app.MapGet("/{user}", () => "").RequireRateLimiting("both"),
        };
        await sites.StartAsync();

        for (var user = 0; user < 10; user++)
        {
            Assert.Equal(5, await sites.GrantedAsync($"/{user}", 6));
        }

        static RateLimitPartition<string> Chain(HttpContext context) =>
            RateLimitPartition.Get($"{context.Request.RouteValues["user"]}", user =>
                RateLimiter.CreateChained(
                    context.GetSwimRateLimit("user").CreateFixedWindowLimiter(user, Window(5)),
                    context.GetSwimRateLimit("hundred").CreateFixedWindowLimiter(user, Window(100))
                )
            );
    }

    [Fact]
    public async Task The_header_of_the_application_stays_and_metrics_and_the_page_count_each_request_once()
    {
        await using var sites = new LimitedSites
        {
            Limits = limits =>
                limits.AddPolicy("user", ByUser).OnRejected = (rejected, _) =>
                {
                    rejected.HttpContext.Response.Headers.Append("Retry-After", "7");
                    return default;
                },
            Map = app => app.MapGet("/{user}", () => "").RequireRateLimiting("user"),
        };
        await sites.StartAsync();
        var meters = sites.All.ConvertAll(site => site.Measure("swim.ratelimit."));
        await sites.GrantedAsync("/ada", 8);
        using var refused = await sites.GetAsync("/ada");
        var page = await sites.All[0].Cluster.GetPages().ReadAsync("limits", new(), false, Deadline.Token);
        var row = page["tables"]![0]!["rows"]![0]!;

        Assert.Equal(["7"], refused.Headers.NonValidated["Retry-After"]);
        Assert.Equal(5, meters.Sum(one => one.Observe("swim.ratelimit.granted").Sum()));
        Assert.Equal(4, meters.Sum(one => one.Observe("swim.ratelimit.refused").Sum()));
        Assert.Equal(
            "user, 5 in 3600 s, 5, 4, 1",
            $"{row["name"]}, {row["rule"]}, {row["granted"]}, {row["refused"]}, {row["keys"]}"
        );
        meters[0].AssertAsDocumented("docs/telemetry.md");
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task R27_8_The_attempts_of_a_handler_wait_for_the_owner_and_are_no_repetitions(
        bool passesOptions
    )
    {
        await using var sites = new LimitedSites
        {
            PassesOptionsToMiddleware = passesOptions,
            Map = app => app.MapGet("/{user}", AttemptAndAcquireAsync),
        };
        await sites.StartAsync(2);

        for (var user = 0; user < 20; user++)
        {
            using var response = await sites.GetAsync($"/{user}");
            Assert.Equal("True True False", await response.Content.ReadAsStringAsync(Deadline.Token));
        }

        static async Task<string> AttemptAndAcquireAsync(HttpContext context, string user)
        {
            using var limiter = context.GetSwimRateLimit("own").CreateFixedWindowLimiter(user, Window(2));
            var first = limiter.AttemptAcquire();
            var second = await limiter.AcquireAsync(1, context.RequestAborted);
            return $"{first.IsAcquired} {second.IsAcquired} {limiter.AttemptAcquire().IsAcquired}";
        }
    }

    [Fact]
    public async Task R27_8_A_middleware_that_is_passed_its_options_counts_a_granted_request_once()
    {
        await using var global = PartitionedRateLimiter.Create<HttpContext, string>(_ =>
            RateLimitPartition.GetFixedWindowLimiter("all", _ => Window(20))
        );
        await using var sites = new LimitedSites
        {
            PassesOptionsToMiddleware = true,
            Limits = limits =>
                limits
                    .AddPolicy("user", context =>
                        context
                            .GetSwimRateLimit("user")
                            .GetFixedWindowLimiter(context.TraceIdentifier, _ => Window(5))
                    )
                    .GlobalLimiter = global,
            Map = app => app.MapGet("/", () => "").RequireRateLimiting("user"),
        };
        await sites.StartAsync(2);

        Assert.Equal(20, await sites.GrantedAsync("/", 22));
    }

    [Fact]
    public async Task R27_8_The_middleware_blocks_no_thread_while_the_owner_is_silent()
    {
        await using var sites = new LimitedSites
        {
            Limits = limits =>
                limits.GlobalLimiter = PartitionedRateLimiter.Create<HttpContext, string>(context =>
                    context
                        .GetSwimRateLimit("user")
                        .GetFixedWindowLimiter(context.TraceIdentifier, _ => Window(5))
                ),
        };
        await sites.StartAsync(2);
        var (asker, owner) = (sites.All[0].Services, NamedLimits.In(sites.All[1].Services));
        var app = new ApplicationBuilder(asker).UseRateLimiter();
        app.Run(_ => Task.CompletedTask);
        var pipeline = app.Build();
        List<Task> requests = [];
        var server = new Thread(() => requests.AddRange(Enumerable.Range(0, 30).Select(Begin)));

        // The owner cannot answer while its lock is held, so a request that blocks would return only after the timeout, and be complete.
        using (owner.Driver.Enter())
        {
            server.Start();
            Assert.True(server.Join(Deadline.Generous));
            Assert.Contains(requests, request => !request.IsCompleted);
        }

        await Task.WhenAll(requests).Within("the owner answers");

        Task Begin(int user)
        {
            var context = new DefaultHttpContext { RequestServices = asker, TraceIdentifier = $"{user}" };
            asker.GetRequiredService<IHttpContextAccessor>().HttpContext = context;
            return pipeline(context);
        }
    }

    [Fact]
    public async Task A_concurrency_limiter_holds_its_permits_until_the_requests_end()
    {
        using var entered = new SemaphoreSlim(0);
        var end = new TaskCompletionSource();
        await using var sites = new LimitedSites
        {
            Limits = limits => limits.AddSwimConcurrencyLimiter("two", one => one.PermitLimit = 2),
            Map = app =>
                app.MapGet("/", () => entered.Release() >= 0 ? end.Task : null).RequireRateLimiting("two"),
        };
        await sites.StartAsync();
        Task[] running = [sites.GetAsync("/"), sites.GetAsync("/")];
        await entered.WaitAsync(Deadline.Token);
        await entered.WaitAsync(Deadline.Token);

        Assert.Equal(0, await sites.GrantedAsync("/", 3));
        end.SetResult();
        await Task.WhenAll(running);
        await Deadline.PollAsync(
            async () => await sites.GrantedAsync("/", 3) == 3,
            () => "the permits return"
        );
    }

    [Theory, InlineData("/callback/ada"), InlineData("/route/ada")]
    [Trait("Tier", "Slow")]
    public async Task A_forwarded_request_counts_once_whatever_its_client_claims(string path)
    {
        await using var shards = new Shards
        {
            Configure = (builder, swim) =>
            {
                LimitedSites.Configure(swim);
                builder.Services.AddRateLimiter(limits => limits.AddPolicy("user", ByUser));
            },
            Map = (app, shard) =>
            {
                app.UseRateLimiter();
                app.MapGet("/callback/{user}", () => shard.Name)
                    .RequireRateLimiting("user")
                    .ForwardToOwner(_ => "key");
                app.MapGet("/route/{user}", () => shard.Name)
                    .RequireRateLimiting("user")
                    .ForwardToOwner("user");
            },
        };
        var (entry, owner) = await shards.StartPairAsync();
        await LimitedSites.SettleAsync(entry, owner);
        var key = LimitKey.Of(LimitKey.TableOf("user"), LimitRule.OfWindow(5, Hour, 1), "ada");
        shards.Client.DefaultRequestHeaders.Add("Swim-Counted", $"{(ulong)key.Digest} {new string('0', 64)}");
        List<string> answers = [];

        for (var i = 0; i < 7; i++)
        {
            answers.Add(await shards.Client.GetAsync(entry.Url + path, Deadline.Token).TextAsync());
        }

        Assert.Equal([.. Enumerable.Repeat("200 b", 5), "503 ", "503 "], answers);
    }

    private static FixedWindowRateLimiterOptions Window(int limit) =>
        new() { PermitLimit = limit, Window = Hour };

    private static RateLimitPartition<string> ByUser(HttpContext context) =>
        context
            .GetSwimRateLimit("user")
            .GetFixedWindowLimiter($"{context.Request.RouteValues["user"]}", _ => Window(5));
}
