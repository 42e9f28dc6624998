using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Npgsql;
using StackExchange.Redis;
using Swim.Caching;
using Swim.Host;
using Swim.Partitioning;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane.StackExchangeRedis;

namespace Swim.Scenarios.Outages;

/// <summary>What the instances of an application coordinate through.</summary>
internal enum Backend
{
    Redis,
    Swim,
    Witness,
}

/// <summary>
/// An instance with the default options. It reads all keys of its cache and runs its job once a second, and prints a line for each. A line
/// on its input makes its thread pool starve.
/// </summary>
internal static class Application
{
    public const string Command = "instance";
    public const string LoadedPrefix = "loaded ";
    public const string Ran = "ran";
    public const int Keys = 200;

    private static readonly TimeSpan LockLifetime = TimeSpan.FromSeconds(30);

    public static async Task RunAsync(string[] settings)
    {
        var builder = WebApplication.CreateSlimBuilder(settings);
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Logging.AddConsole(log => log.LogToStandardErrorThreshold = LogLevel.Trace);
        var backend = builder.Configuration.GetValue<Backend>("Backend");
        var server = builder.Configuration["Server"]!;
        Add(builder.Services, backend, server);

        await using var app = builder.Build();
        app.MapHub<Chat>("/chat");
        await app.StartAsync();
        new Thread(StarveOnRequest) { IsBackground = true }.Start();
        await Task.WhenAll(
            ReadAsync(app.Services.GetRequiredService<HybridCache>()),
            backend == Backend.Redis ? RunUnderLockAsync(server) : Task.CompletedTask
        );
    }

    private static void Add(IServiceCollection services, Backend backend, string server)
    {
        if (backend == Backend.Redis)
        {
            services.AddSignalR().AddStackExchangeRedis(server);

            // FusionCache announces each load by default. Without a second level, the instances would then evict each other's entries.
            services
                .AddFusionCache()
                .WithDefaultEntryOptions(options => options.SkipBackplaneNotifications = true)
                .WithBackplane(new RedisBackplane(new RedisBackplaneOptions { Configuration = server }))
                .AsHybridCache();
            return;
        }

        services.AddSignalR().AddSwim();

        // The seed is a fixed address, which gives no evidence that a machine is lost.
        var limit = TimeSpan.FromMinutes(2);
        var swim = services
            .AddSwim()
            .AddClusterCache(cache => cache.MaxPartitionTime = limit)
            .AddClusterJob<Job>(job => (job.Schedule, job.MaxPartitionTime) = ("1s", limit));

        if (backend == Backend.Witness)
        {
            swim.AddDatabaseWitness(NpgsqlFactory.Instance, server);
        }
    }

    private static async Task ReadAsync(HybridCache cache)
    {
        var day = TimeSpan.FromDays(1);
        var options = new HybridCacheEntryOptions { Expiration = day, LocalCacheExpiration = day };
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));

        while (await timer.WaitForNextTickAsync())
        {
            var loads = 0;

            for (var key = 0; key < Keys; key++)
            {
                await cache.GetOrCreateAsync($"product:{key}", _ => ValueTask.FromResult(++loads), options);
            }

            Console.WriteLine($"{LoadedPrefix}{loads}");
        }
    }

    private static async Task RunUnderLockAsync(string server)
    {
        await using var redis = await ConnectionMultiplexer.ConnectAsync(server);
        var database = redis.GetDatabase();
        var owner = $"{Guid.NewGuid()}";
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));

        while (await timer.WaitForNextTickAsync())
        {
            try
            {
                if (
                    await database.LockExtendAsync("job", owner, LockLifetime)
                    || await database.LockTakeAsync("job", owner, LockLifetime)
                )
                {
                    Console.WriteLine(Ran);
                }
            }
            catch (Exception exception) when (exception is RedisException or RedisTimeoutException)
            {
                // The application tries again in the next second.
            }
        }
    }

    /// <summary>Twenty requests a second wait for a database that hangs, each in a synchronous call.</summary>
    private static void StarveOnRequest()
    {
        for (var isAsked = Console.ReadLine() is not null; isAsked; Thread.Sleep(50))
        {
            ThreadPool.QueueUserWorkItem(_ => Thread.Sleep(TimeSpan.FromMinutes(5)));
        }
    }

    internal sealed class Job : IClusterJob
    {
        public Task RunAsync(CancellationToken stop) => Console.Out.WriteLineAsync(Ran);
    }

    internal sealed class Chat : Hub
    {
        public Task Join(string group) => Groups.AddToGroupAsync(Context.ConnectionId, group);
    }
}
