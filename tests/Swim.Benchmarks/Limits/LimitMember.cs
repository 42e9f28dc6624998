using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Threading.RateLimiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RedisRateLimiting;
using StackExchange.Redis;
using Swim.Host;

namespace Swim.Benchmarks.Limits;

internal sealed record LimitSetup(string Key, string Redis, int Members, string? Seed);

/// <summary>
/// A round of requests for random keys with a new prefix. A round without workers makes 1,000 requests, one at a time, and measures their delays.
/// </summary>
internal sealed record LimitRound(
    string System,
    string Prefix,
    int Keys,
    int Limit,
    int Workers = 0,
    double Seconds = 0
);

internal sealed record LimitResult(long Decisions, long Granted, double Seconds, double[] Delays)
{
    /// <summary>The decisions for which the owner has answered too late. Each can grant a permit beyond the limit.</summary>
    public long ByLocalQuota { get; init; }

    public static LimitResult Sum(IReadOnlyCollection<LimitResult> all) =>
        new(all.Sum(one => one.Decisions), all.Sum(one => one.Granted), all.Max(one => one.Seconds), [])
        {
            ByLocalQuota = all.Sum(one => one.ByLocalQuota),
        };
}

/// <summary>One process of <see cref="LimitsMode"/>. It uses both systems through a partitioned limiter, as the middleware does.</summary>
internal sealed class LimitMember(IServiceProvider services, IConnectionMultiplexer redis, int members)
{
    private const int SingleRequests = 1_000;

    // The window of the rate limit. The window outlasts a round, so the grants of a round can be compared with the limit.
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    public static async Task<int> RunAsync()
    {
        if (CommandLoop.ReadSetup<LimitSetup>() is not { } setup)
        {
            return 0;
        }

        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["Swim:Bind"] = "127.0.0.1:0";
        builder.Configuration["Swim:Keys"] = setup.Key;
        builder.Configuration["Swim:Seeds"] = setup.Seed;
        builder.Configuration["Swim:AcknowledgedChecks"] = "no-key,no-seeds";
        builder.Services.AddSwim().AddClusterRateLimits();
        using var host = builder.Build();
        await host.StartAsync();
        await using var redis = await ConnectionMultiplexer.ConnectAsync(setup.Redis);
        var member = new LimitMember(host.Services, redis, setup.Members);
        var address = $"{host.Services.GetRequiredService<ISwimCluster>().LocalEndPoint}";
        await CommandLoop.RunAsync<LimitRound>(address, async round => await member.PlayAsync(round));
        await host.StopAsync();
        return 0;
    }

    private static async Task<LimitResult> MeasureDelaysAsync(Func<ValueTask<RateLimitLease>> acquire)
    {
        var delays = new double[SingleRequests];

        for (var i = 0; i < delays.Length; i++)
        {
            var began = Stopwatch.GetTimestamp();
            using var lease = await acquire();
            delays[i] = Stopwatch.GetElapsedTime(began).TotalMilliseconds;
        }

        return new(delays.Length, 0, 0, delays);
    }

    private static async Task<LimitResult> WorkAsync(Func<ValueTask<RateLimitLease>> acquire, double seconds)
    {
        var began = Stopwatch.GetTimestamp();
        var (decisions, granted) = (0L, 0L);

        while (Stopwatch.GetElapsedTime(began).TotalSeconds < seconds)
        {
            // Decisions that need no round trip would otherwise keep the thread from all other workers.
            if (decisions++ % 64 == 0)
            {
                await Task.Yield();
            }

            using var lease = await acquire();
            granted += lease.IsAcquired ? 1 : 0;
        }

        return new(decisions, granted, Stopwatch.GetElapsedTime(began).TotalSeconds, []);
    }

    private static long CountDecisionsByLocalQuota()
    {
        long count = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "swim.ratelimit.shared")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, _, _) => count += value);
        listener.Start();
        listener.RecordObservableInstruments();
        return count;
    }

    private async Task<LimitResult> PlayAsync(LimitRound round)
    {
        var cluster = services.GetRequiredService<ISwimCluster>();
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));

        while (cluster.Members.Count < members - 1)
        {
            await Task.Delay(20, patience.Token);
        }

        await using var limiter = Create(round);

        if (round.Workers == 0)
        {
            return await MeasureDelaysAsync(Acquire);
        }

        var earlier = CountDecisionsByLocalQuota();
        var all = await Task.WhenAll(
            Enumerable.Range(0, round.Workers).Select(_ => WorkAsync(Acquire, round.Seconds))
        );
        return LimitResult.Sum(all) with { ByLocalQuota = CountDecisionsByLocalQuota() - earlier };

        ValueTask<RateLimitLease> Acquire() =>
            limiter.AcquireAsync($"{round.Prefix} {Random.Shared.Next(round.Keys)}");
    }

    private PartitionedRateLimiter<string> Create(LimitRound round)
    {
        var limit = services.GetSwimRateLimit("benchmark");
        var ofSwim = new FixedWindowRateLimiterOptions { PermitLimit = round.Limit, Window = Window };
        var ofRedis = new RedisFixedWindowRateLimiterOptions
        {
            PermitLimit = round.Limit,
            Window = Window,
            ConnectionMultiplexerFactory = () => redis,
        };

        return PartitionedRateLimiter.Create<string, string>(key =>
            round.System == "swim"
                ? limit.GetFixedWindowLimiter(key, _ => ofSwim)
                : RedisRateLimitPartition.GetFixedWindowRateLimiter(key, _ => ofRedis)
        );
    }
}
