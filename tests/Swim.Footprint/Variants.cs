using System.Threading.RateLimiting;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.AspNetCore.SignalR;

namespace Swim.Footprint;

/// <summary>What the variants add to an application that has a cache, Data Protection and a hub.</summary>
internal static class Variants
{
    public const string Policy = "requests";

    public static void AddNone(IServiceCollection services) =>
        services.AddRateLimiter(limits => limits.AddFixedWindowLimiter(Policy, SetLimit));

    public static void AddMembership(IServiceCollection services)
    {
        AddNone(services);
        services.AddSwim();
        services.AddHealthChecks().AddSwim();
    }

    public static void AddAll(IServiceCollection services)
    {
        services.AddHealthChecks().AddSwim();
        services.AddDataProtection().PersistKeysToSwim().ImportDefaultKeysToSwim();
        services.AddSignalR().AddSwim();
        services.AddRateLimiter(limits => limits.AddSwimFixedWindowLimiter(Policy, SetLimit));
        services
            .AddSwim()
            .AddClusterCache()
            .AddClusterJob<DailyJob>(job => job.Schedule = "1d")
            .AddClusterRateLimits()
            .AddClusterPresence()
            .AddInstanceAffinity();
    }

    /// <summary>The other members that this instance knows, by which the benchmark checks that it has measured a cluster.</summary>
    public static string CountOthers(HttpContext context) =>
        $"{context.RequestServices.GetRequiredService<ISwimCluster>().Members.Count}";

    /// <summary>How often this instance has been suspected. It raises its incarnation with each refutation.</summary>
    public static int CountRefutations(IServiceProvider services) =>
        services.GetService<ISwimCluster>()?.Snapshot.Incarnation ?? 0;

    private static void SetLimit(FixedWindowRateLimiterOptions limit)
    {
        limit.PermitLimit = 100;
        limit.Window = TimeSpan.FromMinutes(1);
    }
}

internal sealed class QuietHub : Hub;

internal sealed class DailyJob : IClusterJob
{
    public Task RunAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
