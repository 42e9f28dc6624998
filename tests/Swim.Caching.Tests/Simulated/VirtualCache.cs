using Microsoft.Extensions.Caching.Memory;
using Swim.Caching;

namespace Swim.Caching.Tests.Simulated;

/// <summary>An instance of a service with a cluster memory cache. It records the clearings and expiries of its memory.</summary>
internal sealed class VirtualCache : ILocalCache
{
    public const string Topic = "memory-cache.default";

    private readonly MemoryCache _inner = new(new MemoryCacheOptions());
    private ClusterMemoryCache _memory = null!;

    /// <summary>Starts a new process on the machine.</summary>
    public VirtualCache(
        VirtualCluster cluster,
        VirtualMachine machine,
        ClusterCacheOptions options,
        bool isOwn = false
    )
    {
        Prepare(machine);
        machine.StartWith(process => Attach(process, options, isOwn));
    }

    /// <summary>Adds the cache to a process that is starting, on a machine that <see cref="Prepare"/> has seen.</summary>
    public VirtualCache(VirtualProcess process, ClusterCacheOptions options, bool isOwn = false) =>
        Attach(process, options, isOwn);

    public VirtualMachine Machine => Process.Machine;
    public VirtualProcess Process { get; private set; } = null!;
    public Backplane Backplane { get; private set; } = null!;
    public TestLog Log { get; } = new();
    public IMemoryCache Memory => (IMemoryCache?)Own ?? _memory;

    /// <summary>The application's own cache (R21.8), if the instance has that in place of the cluster memory cache.</summary>
    public VirtualOwnCache? Own { get; private set; }

    /// <summary>The clearings that have dropped entries. An expiry of the key <c>stays</c> also counts as a clearing.</summary>
    public List<ClearReason> Clearings { get; } = [];

    /// <summary>False for a cache that can only be cleared, as one with a second level.</summary>
    public bool ExpiresByKey { get; set; } = true;

    /// <summary>How often a key has expired by itself.</summary>
    public int Expiries { get; private set; }

    /// <summary>The age of the last confirmation that the backplane has reported to the cache.</summary>
    public TimeSpan? ConfirmedAge { get; private set; }

    public bool IsStopping => Process.IsStopping;

    public bool IsAvailable => Process.IsAvailable;

    public bool IsReady => Backplane.Driver.Shared.Sender.IsReady;

    public SwimSnapshot<NodeIdentity> Snapshot => Process.Parts.Member.Snapshot;

    public IReadOnlyList<NodeIdentity> Others => Backplane.Driver.Topic.Receivers;

    public static void Prepare(VirtualMachine machine) =>
        machine.Options = machine.Options with
        {
            Tags = new Dictionary<string, string>(machine.Options.Tags) { [Topic] = "on" },
        };

    public override string ToString() => $"instance {Process}";

    /// <summary>Returns the cached value, or else caches and returns <paramref name="loaded"/>.</summary>
    public int Get(string key, int loaded) => Memory.GetOrCreate(key, _ => loaded);

    /// <summary>Begins a load in a flow of its own, as another request would. Later reads of the test would otherwise count as part of it.</summary>
    public ICacheEntry BeginLoad(string key)
    {
        ICacheEntry entry = null!;
        ExecutionContext.Run(ExecutionContext.Capture()!, _ => entry = Memory.CreateEntry(key), null);
        return entry;
    }

    public bool Has(string key) => Memory.TryGetValue(key, out _);

    /// <summary>Removes a key, and waits for all instances.</summary>
    public Task<bool> RemoveAndWait(string key)
    {
        Memory.Remove(key);
        return Backplane.WaitForInstancesAsync();
    }

    /// <inheritdoc cref="VirtualProcess.Stop"/>
    public void Stop(double finishSeconds = 0) => Process.Stop(finishSeconds);

    /// <summary>Gives the cache something that no member would send.</summary>
    public void Inject(Action<CacheKeeper> receive)
    {
        using var scope = Backplane.Driver.Enter();
        receive(scope.Extension);
    }

    bool ILocalCache.ExpiresByKey => ExpiresByKey;

    void ILocalCache.Expire(string key)
    {
        var wasCached = _inner.TryGetValue(key, out _);
        Clearings.AddRange(wasCached && key == "stays" ? [ClearReason.Unconfirmed] : []);
        Expiries++;
        _memory.Apply(Removal.OfKey(key));
    }

    void ILocalCache.Apply(in Removal removal) => _memory.Apply(removal);

    bool ILocalCache.Clear(ClearReason reason)
    {
        var hadEntries = _memory.Clear(reason);
        Clearings.AddRange(hadEntries ? [reason] : []);
        return hadEntries;
    }

    void ILocalCache.Confirmed(TimeSpan age) => ConfirmedAge = age;

    /// <summary>Runs code of the process later, but not while the process is paused, nor after its end.</summary>
    public void Later(Action action, double seconds) =>
        Process.Cluster.After(seconds, () =>
            Process.Scheduler.Post(() => (IsAvailable ? action : null)?.Invoke())
        );

    private void Attach(VirtualProcess process, ClusterCacheOptions options, bool isOwn)
    {
        Process = process;
        Log.OnLog = entry =>
            process.Cluster.FailIfCritical(
                entry.Exception is HandlerFaultException ? entry : entry with { Level = LogLevel.Critical }
            );
        Backplane = new Backplane(process.Context, Topic, options, Log);
        _memory = new ClusterMemoryCache(Backplane, _inner, "");
        Own = isOwn ? new(_inner, new InvalidationPublisher<VirtualOwnCache>(Backplane)) : null;
        Backplane.Attach<ILocalCache>(Own is null ? this : new ApplicationCache(Backplane, Own));
        Backplane.Start();
    }
}
