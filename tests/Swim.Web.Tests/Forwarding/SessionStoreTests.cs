using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Options;
using Swim.Web.Tests.Forwarding.Support;

namespace Swim.Web.Tests.Forwarding;

/// <summary>R29.8: a store of the application's own class uses Microsoft's in-memory store, and may be shared all the same.</summary>
[Trait("Tier", "Slow")]
public sealed class SessionStoreTests
{
    private readonly EphemeralDataProtectionProvider _protection = new();
    private readonly MemoryDistributedCache _database = new(
        Options.Create(new MemoryDistributedCacheOptions())
    );

    [Theory]
    [InlineData("a fallback", "b tea")]
    [InlineData("a first level", "a tea")]
    [InlineData("the only level", "a tea")]
    [InlineData("the only level, and foreign keys are refused", "a tea")]
    [InlineData("the only level, and the write of a foreign key hangs", "a tea")]
    public async Task R29_8_A_session_is_forwarded_only_if_its_store_reads_it_from_memory(
        string memoryIs,
        string expected
    )
    {
        await using var shards = new Shards
        {
            Configure = (builder, swim) => AddServices(builder, swim, memoryIs),
            Map = Map,
        };
        Shard[] both = [await shards.StartAsync(forwards: false), await shards.StartAsync(forwards: false)];
        await Acquaintance.WaitAsync(both.Select(instance => instance.Cluster), said =>
            said.Tags.ContainsKey(Swim.Yarp.InstanceToken.Tag)
        );
        using var browser = new HttpClient(
            new SocketsHttpHandler { UseProxy = false, CookieContainer = new CookieContainer() }
        );

        await browser.GetStringAsync($"{both[0].Url}/put", Deadline.Token);

        Assert.Equal(expected, await browser.GetStringAsync($"{both[1].Url}/get", Deadline.Token));
    }

    private static void Map(WebApplication app, Shard shard)
    {
        app.UseSession();
        app.MapGet("/put", (HttpContext context) => context.Session.SetString("cart", "tea"));
        app.MapGet("/get", (HttpContext context) => $"{shard.Name} {context.Session.GetString("cart")}");
    }

    private void AddServices(WebApplicationBuilder builder, ISwimBuilder swim, string memoryIs)
    {
        swim.AddInstanceAffinity();
        builder
            .Services.AddSingleton<IDataProtectionProvider>(_protection)
            .AddDistributedMemoryCache()
            .Wrap<IDistributedCache>(memory =>
                memoryIs switch
                {
                    "a fallback" => new Levels([_database, memory], written: 1),
                    "a first level" => new Levels([memory, _database], written: 2),
                    "the only level" => new Levels([memory], written: 1),
                    "the only level, and foreign keys are refused" => new Levels(
                        [memory],
                        written: 1,
                        refused: "swim:"
                    ),
                    _ => new Levels([memory], written: 1, hanging: "swim:"),
                }
            )
            .AddSession();
    }

    /// <summary>Reads from all levels in turn, and writes to the first few.</summary>
    private sealed class Levels(
        IDistributedCache[] levels,
        int written,
        string refused = "?",
        string hanging = "?"
    ) : IDistributedCache
    {
        public byte[]? Get(string key) =>
            levels.Select(level => level.Get(Checked(key))).FirstOrDefault(value => value is not null);

        public void Set(string key, byte[] value, DistributedCacheEntryOptions options) =>
            Array.ForEach(levels[..written], level => level.Set(Checked(key), value, options));

        public void Remove(string key) => Array.ForEach(levels, level => level.Remove(key));

        public void Refresh(string key) { }

        public Task<byte[]?> GetAsync(string key, CancellationToken token = default) =>
            Task.FromResult(Get(key));

        public Task SetAsync(
            string key,
            byte[] value,
            DistributedCacheEntryOptions options,
            CancellationToken token = default
        )
        {
            Set(key, value, options);
            return key.StartsWith(hanging, StringComparison.Ordinal)
                ? new TaskCompletionSource().Task
                : Task.CompletedTask;
        }

        public Task RemoveAsync(string key, CancellationToken token = default)
        {
            Remove(key);
            return Task.CompletedTask;
        }

        public Task RefreshAsync(string key, CancellationToken token = default) => Task.CompletedTask;

        private string Checked(string key) =>
            key.StartsWith(refused, StringComparison.Ordinal) ? throw new ArgumentException(key) : key;
    }
}
