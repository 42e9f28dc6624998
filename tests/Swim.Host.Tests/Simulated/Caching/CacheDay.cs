using Swim.Caching;

namespace Swim.Host.Tests.Simulated;

/// <summary>
/// Instances read, load slowly and change values, while they are replaced and tools come and go. Stormy days add crashes, pauses, partitions
/// and lost packets, with calm stretches between them. <see cref="CacheHistory"/> judges each read.
/// </summary>
internal sealed class CacheDay
{
    // After this long every instance trusts its memory again: MaxPartitionTime is longer than any fault, and all that are lost return.
    private const double RecoverySeconds = 75;

    private readonly VirtualCluster _cluster;
    private readonly ClusterCacheOptions _options;
    private readonly List<VirtualCache> _caches = [];
    private readonly HashSet<VirtualCache> _wereReady = [];
    private readonly bool _isStormy;
    private double _faultUntil;

    public CacheDay(int randomSeed)
    {
        _cluster = new VirtualCluster(randomSeed);
        _isStormy = randomSeed % 3 != 0;
        _options = new ClusterCacheOptions
        {
            MaxStaleTime = TimeSpan.FromSeconds(_isStormy ? _cluster.Draw([3, 10]) : 10),
            MaxPartitionTime = TimeSpan.FromSeconds(50),
        };
        History = new CacheHistory(_options.MaxStaleTime.TotalSeconds);
    }

    public CacheHistory History { get; }

    public int Clearings => _caches.Sum(cache => cache.Clearings.Count);

    private Random Random => _cluster.Random;

    private double Now => _cluster.Seconds;

    private VirtualCache[] Available => [.. _caches.Where(cache => cache.IsAvailable)];

    private VirtualCache[] Serving => [.. Available.Where(cache => !cache.IsStopping)];

    public void Play()
    {
        for (var count = 0; count < 4; count++)
        {
            Start();
            _cluster.Run(1);
        }

        while (Now < 400)
        {
            _wereReady.UnionWith(Available.Where(cache => cache.IsReady));
            Array.ForEach(Available, Work);

            if (Random.Next(60) == 0)
            {
                Deploy();
            }

            if (_isStormy && Now % 200 < 90 && Now > _faultUntil && Random.Next(40) == 0)
            {
                Disturb();
            }

            _cluster.Run(Random.NextDouble() * 0.3);
        }
    }

    private VirtualCache Start()
    {
        var machine = _cluster.Add(null, [.. Serving.Select(cache => cache.Machine)]);
        _caches.Add(new VirtualCache(_cluster, machine, _options));
        return _caches[^1];
    }

    /// <summary>Keys with low numbers change often, and the others never.</summary>
    private void Work(VirtualCache cache)
    {
        for (var count = 0; count < 5; count++)
        {
            Read(cache, $"key:{Random.Next(30)}");
        }

        if (Random.Next(25) == 0)
        {
            Write(cache);
        }
    }

    private void Read(VirtualCache cache, string key)
    {
        if (cache.Memory.TryGetValue(key, out var value))
        {
            History.Hit(cache, key, (int)value!, Now);
            return;
        }

        History.Miss(cache, key, Now);
        var began = Now;
        var entry = cache.Memory.CreateEntry(key);
        entry.Value = History.ValueOf(key);
        cache.Later(Store, Random.Next(10) == 0 ? 15 * Random.NextDouble() : 0);

        void Store()
        {
            entry.Dispose();
            History.Loaded(cache, key, began);
        }
    }

    private void Write(VirtualCache cache)
    {
        var key = $"key:{Random.Next(20)}";
        var change = History.Change(key, Now);
        var waiting = cache.RemoveAndWait(key);
        var known = cache.Others.ToHashSet();
        var madeAt = Now;

        // An instance that has never joined is known to no other. One that has left is told of none, so after a fault it may reach no one.
        change.Binds = reader =>
            (_wereReady.Contains(cache) || madeAt > History.TroubleUntil)
            && !(cache.IsStopping && madeAt <= History.TroubleUntil && !IsKnown(reader));
        change.HasWaited = reader => waiting is { IsCompleted: true, Result: true } && IsKnown(reader);

        bool IsKnown(object reader) => known.Contains(((VirtualCache)reader).Snapshot.Identity);
    }

    private void Deploy()
    {
        var choice = Random.Next(3);

        if (choice == 0)
        {
            var tool = Start();
            Write(tool);
            tool.Stop();
        }
        else if (Serving.Length < 4 || (choice == 1 && Serving.Length < 6))
        {
            Start();
        }
        else
        {
            // The oldest that serves stays, so that one instance outlives each that finishes its requests.
            _cluster.Draw(Serving[1..]).Stop(finishSeconds: _cluster.Draw([0, 0.5, 20]));
        }
    }

    private void Disturb()
    {
        var victim = _cluster.Draw(Available);
        var seconds = _cluster.Draw([1.5, 4, 8, 15, 40]);

        switch (Random.Next(6))
        {
            case 0 when Serving.Length > 2:
                victim.Machine.Crash();
                break;
            case 1:
                victim.Process.Pause(seconds);
                break;
            case 2:
                _cluster.Split([.. Available.Where(_ => Random.Next(2) == 0).Select(one => one.Machine)]);
                break;
            case 3:
                _cluster.Network.Mute(victim.Machine.Number, 1_000_000);
                break;
            case 4:
                _cluster.Degrade(15);
                break;
            default:
                victim.Process.Messages.Sockets.ToList().ForEach(socket => socket.Reset(tellsOther: false));
                break;
        }

        _faultUntil = Now + seconds;
        History.TroubleUntil = _faultUntil + RecoverySeconds;
        _cluster.After(seconds, _cluster.Network.Heal);
        _cluster.After(seconds, () => _cluster.Degrade(0));
    }
}
