using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Swim.Host;

namespace Swim.Caching.Tests;

/// <summary>Unusual but valid uses of a cache.</summary>
public sealed class EdgeTests
{
    [Fact]
    public async Task A_value_is_cached_also_while_the_flow_of_contexts_is_suppressed()
    {
        await using var only = await Instance.StartAsync();
        var loaded = new TaskCompletionSource<string>();
        ValueTask<string> reading;

        using (ExecutionContext.SuppressFlow())
        {
            reading = only.Cache.GetOrCreateAsync(
                "a1",
                _ => new ValueTask<string>(loaded.Task),
                cancellationToken: CancellationToken.None
            );
            Assert.True(ExecutionContext.IsFlowSuppressed());
        }

        loaded.SetResult("first");
        await reading;
        Assert.Equal("first", await only.GetAsync("a1", "second"));
    }

    [Fact]
    public async Task A_second_level_that_asks_the_container_for_the_cache_gets_the_only_one()
    {
        var shared = new SharedLevel();
        await using var only = new Instance(setup: new Setup { Shared = shared });
        HybridCache? asked = null;
        shared.Reading = _ => Task.FromResult(asked ??= AskOnce());
        await only.StartAsync(Deadline.Token);

        Assert.Same(only.Cache, asked);

        HybridCache AskOnce()
        {
            shared.Reading = _ => Task.CompletedTask;
            return only.Cache;
        }
    }

    [Fact]
    public async Task A_bulk_removal_whose_wait_is_cancelled_has_removed_all_its_keys()
    {
        var setup = new Setup { WaitsForAll = true };
        await using var first = await Instance.StartAsync(setup: setup);
        await using var second = await Instance.StartAsync(first, setup);
        var keys = Enumerable.Range(0, 3000).Select(number => $"a{number}");

        await Record.ExceptionAsync(() =>
            first.Cache.RemoveAsync(keys, new CancellationToken(true)).AsTask()
        );
        await second.AppliesAsync(3000);
    }

    [Fact]
    public async Task A_service_with_more_keyed_caches_than_can_be_shared_does_not_start()
    {
        await using var only = new Instance(null, new Setup { Before = AddTenants });
        var message = await only.FailsToStartAsync();
        Assert.Contains("tenant-100 ", message);
        Assert.DoesNotContain("tenant-99 ", message);

        static void AddTenants(ISwimBuilder swim)
        {
            for (var number = 0; number < 300; number++)
            {
                swim.Services.AddKeyedHybridCache($"tenant-{number}");
            }
        }
    }

    [Fact]
    public async Task A_keyed_cache_moves_to_the_cluster_that_asks_for_it()
    {
        var setup = new Setup
        {
            Before = swim => swim.Services.AddKeyedHybridCache("rates"),
            After = swim =>
                swim.Services.AddSwim("global").Configure(TestHost.OnLoopback).AddKeyedClusterCache("rates"),
        };
        await using var only = await Instance.StartAsync(setup: setup);
        var global = only.Services.GetRequiredKeyedService<ISwimMessenger>("global");

        await Deadline.UntilAsync(
            () => global.GetReceivers("cache.default/rates").Count == 1,
            () => "it subscribes"
        );
        Assert.DoesNotContain(
            "cache.default/rates",
            only.Cluster.GetMetadata(only.Cluster.Identity).Tags.Keys
        );
    }
}
