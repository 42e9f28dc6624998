using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisRateLimiting;
using StackExchange.Redis;

namespace Swim.Footprint;

/// <summary>Puts Redis behind the cache, Data Protection, the hub and the rate limiter. All share one connection.</summary>
internal static class RedisVariant
{
    /// <summary>Returns the connection.</summary>
    public static IConnectionMultiplexer Add(IServiceCollection services, string address)
    {
        IConnectionMultiplexer redis = ConnectionMultiplexer.Connect(address);
        var limit = new RedisFixedWindowRateLimiterOptions
        {
            PermitLimit = 100,
            Window = TimeSpan.FromMinutes(1),
            ConnectionMultiplexerFactory = () => redis,
        };
        services.AddStackExchangeRedisCache(cache =>
            cache.ConnectionMultiplexerFactory = () => Task.FromResult(redis)
        );
        services.AddDataProtection().PersistKeysToStackExchangeRedis(redis);
        services
            .AddSignalR()
            .AddStackExchangeRedis(hub => hub.ConnectionFactory = _ => Task.FromResult(redis));
        services.AddRateLimiter(limits =>
            limits.AddPolicy(Variants.Policy, _ =>
                RedisRateLimitPartition.GetFixedWindowRateLimiter("all", _ => limit)
            )
        );
        services.AddHealthChecks().AddAsyncCheck("redis", PingAsync);
        return redis;

        async Task<HealthCheckResult> PingAsync()
        {
            await redis.GetDatabase().PingAsync();
            return HealthCheckResult.Healthy();
        }
    }
}
