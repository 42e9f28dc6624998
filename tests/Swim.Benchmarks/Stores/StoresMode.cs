using System.Diagnostics;
using Medallion.Threading.Postgres;
using Medallion.Threading.Redis;
using Microsoft.Extensions.Caching.Postgres;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using StackExchange.Redis;
using Swim.TestKit;

namespace Swim.Benchmarks.Stores;

/// <summary>
/// Measures the cache and the short lock of docs/moving-from-redis.md in PostgreSQL and in Redis. The systems take turns in short rounds, so that
/// a slow phase of the machine affects all alike. One caller gives the delay, and many callers give the rate.
/// </summary>
internal static class StoresMode
{
    public const string Name = "stores";

    private const string Baseline = "redis";
    private const string LockSettings = "Keepalive=5;Options=-c idle_session_timeout=30s";
    private const int Callers = 16;
    private const int WarmUpRounds = 3;

    private static readonly TimeSpan RateTime = TimeSpan.FromSeconds(0.5);
    private static readonly string[] Keys = [.. Enumerable.Range(0, 512).Select(_ => $"{Guid.NewGuid()}")];

    public static async Task<int> RunAsync(int rounds, bool isJson)
    {
        if (!RedisServer.IsInstalled || !PostgresServer.IsInstalled)
        {
            await Console.Error.WriteLineAsync(
                RedisServer.IsInstalled ? PostgresServer.Missing : RedisServer.Missing
            );
            return 2;
        }

        using var redis = await RedisServer.StartAsync();
        await using var postgres = await PostgresServer.StartAsync(isDurable: true);
        await using var connection = await ConnectionMultiplexer.ConnectAsync(redis.Address);
        using var inRedis = new RedisCache(new RedisCacheOptions { Configuration = redis.Address });
        await using var logged = CacheIn(postgres, isLogged: true);
        await using var unlogged = CacheIn(postgres, isLogged: false);

        // The writes come first, because they store what the reads expect.
        StoreWork[] works =
        [
            StoreWork.Write(Baseline, inRedis),
            StoreWork.Write("postgres", logged),
            StoreWork.Write("unlogged", unlogged),
            StoreWork.Read(Baseline, inRedis),
            StoreWork.Read("postgres", logged),
            StoreWork.Read("unlogged", unlogged),
            StoreWork.Lock(Baseline, new RedisDistributedSynchronizationProvider(connection.GetDatabase())),
            StoreWork.Lock(
                "postgres",
                new PostgresDistributedSynchronizationProvider($"{postgres.ConnectionString};{LockSettings}")
            ),
        ];

        await MeasureAsync(works, rounds);
        Print(works, new Report(isJson));
        return 0;
    }

    // The package gives each index the same name, so a second table in one schema would get no index.
    private static PostgresCache CacheIn(PostgresServer server, bool isLogged) =>
        new(
            new PostgresCacheOptions
            {
                ConnectionString = server.ConnectionString,
                SchemaName = isLogged ? "with_wal" : "without_wal",
                TableName = "cache",
                CreateIfNotExists = true,
                UseWAL = isLogged,
            }
        );

    private static async Task MeasureAsync(StoreWork[] works, int rounds)
    {
        for (var number = 1; number <= WarmUpRounds + rounds; number++)
        {
            await Console.Error.WriteLineAsync($"round {number} of {WarmUpRounds + rounds}");

            foreach (var work in works)
            {
                var delays = await MeasureDelaysAsync(work);
                var rate = await MeasureRateAsync(work);

                if (number > WarmUpRounds)
                {
                    work.DelaysMs.AddRange(delays);
                    work.Rates.Add(rate);
                }
            }
        }
    }

    private static async Task<List<double>> MeasureDelaysAsync(StoreWork work)
    {
        List<double> delays = [];

        foreach (var key in Keys)
        {
            var start = Stopwatch.GetTimestamp();
            await work.RunAsync(key);
            delays.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }

        return delays;
    }

    /// <summary>Measures the rate of many callers. Each caller has its own keys, so no caller waits for the lock or the row of another.</summary>
    private static async Task<double> MeasureRateAsync(StoreWork work)
    {
        var watch = Stopwatch.StartNew();
        var counts = await Task.WhenAll(Keys.Chunk(Keys.Length / Callers).Select(CallAsync));
        return counts.Sum() / watch.Elapsed.TotalSeconds;

        async Task<int> CallAsync(string[] keys)
        {
            var count = 0;

            while (watch.Elapsed < RateTime)
            {
                await work.RunAsync(keys[count++ % keys.Length]);
            }

            return count;
        }
    }

    private static void Print(StoreWork[] works, Report report)
    {
        foreach (var work in works)
        {
            var redis = works.Single(other => other.Name == work.Name && other.System == Baseline);
            report.Add(
                new
                {
                    work = work.Name,
                    system = work.System,
                    medianMs = work.MedianMs,
                    delayRatio = Math.Round(work.MedianMs / redis.MedianMs, 1),
                    p99Ms = Report.Quantile([.. work.DelaysMs], 0.99),
                    perSecond = (int)work.MedianRate,
                    rateRatio = Math.Round(work.MedianRate / redis.MedianRate, 2),
                }
            );
        }
    }
}
