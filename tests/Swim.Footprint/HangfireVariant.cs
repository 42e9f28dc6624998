using Hangfire;
using Hangfire.Redis.StackExchange;

namespace Swim.Footprint;

/// <summary>Adds Hangfire and a daily job to the variant with Redis, so that the application has a job as it has with Swim.</summary>
internal sealed class HangfireVariant(IRecurringJobManager jobs) : IHostedService
{
    public static void Add(IServiceCollection services, string address)
    {
        var redis = RedisVariant.Add(services, address);
        services.AddHangfire(hangfire => hangfire.UseRedisStorage(redis));
        services.AddHangfireServer();
        services.AddHostedService<HangfireVariant>();
    }

    public static void RunJob() { }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        jobs.AddOrUpdate("daily", () => RunJob(), Cron.Daily);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
