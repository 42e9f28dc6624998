using Microsoft.AspNetCore.Components.Server;
using Microsoft.Extensions.Caching.Hybrid;
using Swim.Caching;
using Swim.Web.Tests.Forwarding.Support;

namespace Swim.Web.Tests.Forwarding;

/// <summary>Swim recognizes a circuit by a tag that is not public, so this calls Blazor's own code, which only reflection can reach.</summary>
public sealed class PersistedCircuitTests
{
    [Fact]
    public async Task Blazor_restores_a_circuit_once_after_the_cache_was_cleared()
    {
        await using var shards = new Shards
        {
            Configure = (builder, swim) =>
            {
                builder.Services.AddRazorComponents().AddInteractiveServerComponents();
                swim.AddClusterCache(cache => cache.MaxStaleTime = TimeSpan.FromHours(1));
            },
        };
        var home = await shards.StartAsync(forwards: false);
        var other = await shards.StartAsync(forwards: false);
        await Acquaintance.WaitAsync([home.Cluster, other.Cluster]);
        var cache = home.Services.GetRequiredService<HybridCache>();
        var provider = home.Services.GetRequiredService(TypeOf("ICircuitPersistenceProvider"));
        var id = Activator.CreateInstance(TypeOf("CircuitId"), "secret", "id");
        Assert.Contains(nameof(HybridCache), provider.GetType().Name);

        await CallAsync("PersistCircuitAsync", id, Activator.CreateInstance(TypeOf("PersistedCircuitState")));
        await cache.SetAsync("ordinary", "old", cancellationToken: Deadline.Token);
        await other.Cluster.PublishAsync("cache.default", cancellationToken: Deadline.Token);
        await Deadline.UntilAsync(
            () => home.Log.ToString()!.Contains("asked for that", StringComparison.Ordinal),
            () => $"the cache is cleared: {home.Log}"
        );

        Assert.NotNull(await RestoreAsync());
        Assert.Null(await RestoreAsync());

        Task CallAsync(string method, params object?[] arguments) =>
            (Task)provider.GetType().GetMethod(method)!.Invoke(provider, [.. arguments, Deadline.Token])!;

        async Task<object?> RestoreAsync()
        {
            var restoring = CallAsync("RestoreCircuitAsync", id);
            await restoring;
            return restoring.GetType().GetProperty(nameof(Task<>.Result))!.GetValue(restoring);
        }
    }

    private static Type TypeOf(string name) =>
        typeof(CircuitOptions).Assembly.GetType(
            $"Microsoft.AspNetCore.Components.Server.Circuits.{name}",
            throwOnError: true
        )!;
}
