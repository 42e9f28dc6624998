using Medallion.Threading;
using Microsoft.Extensions.Caching.Distributed;

namespace Swim.Benchmarks.Stores;

/// <summary>One operation on one store, which takes a key, and its samples.</summary>
internal sealed record StoreWork(string Name, string System, Func<string, Task> RunAsync)
{
    private static readonly byte[] Value = new byte[1024];

    // This is how ASP.NET Core stores a session, so each read also extends the life of its entry.
    private static readonly DistributedCacheEntryOptions Sliding = new()
    {
        SlidingExpiration = TimeSpan.FromMinutes(20),
    };

    public List<double> DelaysMs { get; } = [];

    public List<double> Rates { get; } = [];

    public double MedianMs => Report.Quantile([.. DelaysMs], 0.5)!.Value;

    public double MedianRate => Report.Quantile([.. Rates], 0.5)!.Value;

    public static StoreWork Write(string system, IDistributedCache cache) =>
        new("write", system, key => cache.SetAsync(key, Value, Sliding));

    public static StoreWork Read(string system, IDistributedCache cache) => new("read", system, async key =>
        {
            if ((await cache.GetAsync(key))?.Length != Value.Length)
            {
                throw new BenchmarkException($"The cache {system} has lost the entry {key}.");
            }
        });

    public static StoreWork Lock(string system, IDistributedLockProvider locks) =>
        new("lock", system, async key =>
        {
            await using var held = await locks.AcquireLockAsync($"lock:{key}", TimeSpan.FromSeconds(10));
        });
}
