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
    private readonly HashSet<VirtualCache> _startedInFault = [];
    private readonly bool _isStormy;
    private double _faultUntil;
    private double _deployedAt;
    private double _startedAt;

    public CacheDay(int randomSeed, bool hasWitness = false)
    {
        _cluster = new VirtualCluster(randomSeed);
        _cluster.Database = hasWitness ? new VirtualDatabase(_cluster) : null;
        _isStormy = randomSeed % 3 != 0;
        _options = new ClusterCacheOptions
        {
            MaxStaleTime = TimeSpan.FromSeconds(_isStormy ? _cluster.Draw([3, 10]) : 10),
            MaxPartitionTime = TimeSpan.FromSeconds(50),
        };
        History = new CacheHistory(_options.MaxStaleTime.TotalSeconds);
        SideFaults.Add(_cluster, randomSeed, DropsTcp);
    }

    private enum Fault
    {
        Crash,
        Pause,
        Split,
        Mute,
        Loss,
        Reset,
        DeadSidecar,
    }

    public CacheHistory History { get; }

    /// <summary>What has happened, for a day that fails.</summary>
    public List<string> Story { get; } = [];

    /// <summary>The clearings at instances that are not stopping.</summary>
    public int Clearings => _caches.Where(one => !one.IsStopping).Sum(one => one.Clearings.Count);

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
        var cache = _caches[^1];
        cache.Log.OnLog = entry => Tell($"{cache}: {entry.Message}");
        Tell($"{cache} starts");
        _startedAt = Now;
        _startedInFault.UnionWith(Now < _faultUntil ? [cache] : []);
        return cache;
    }

    /// <summary>Keys with low numbers change often, and the others never.</summary>
    private void Work(VirtualCache cache)
    {
        for (var count = 0; count < 5; count++)
        {
            Read(cache, $"key:{Random.Next(30)}");
        }

        // With a witness the changes come in bursts, because an instance trusts its memory only while the unheard ones change nothing.
        var mayChange =
            _cluster.Database is not { } database || (database.Serves(cache.Machine) && Now % 30 < 4);

        if (Random.Next(25) == 0 && mayChange)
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

        // An instance that has left lets its entries expire. A newcomer may get old events, which repeat their removals.
        if (!cache.IsStopping && cache.Process.Published.Count == 0)
        {
            History.Miss(cache, key, Now);
        }

        var began = Now;
        var entry = cache.BeginLoad(key);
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
        Tell($"{cache} removes {key}");
        var waiting = cache.RemoveAndWait(key);
        var known = cache.Others.ToHashSet();
        var madeAt = Now;

        // An instance that has never joined is known to no other, and one that started behind a partition only to its own side.
        // One that has left is told of none, so after a fault it may reach no one.
        var isInTrouble = Now <= History.TroubleUntil;
        change.Binds = reader =>
            (_wereReady.Contains(cache) || madeAt > History.TroubleUntil)
            && !(isInTrouble && MayBeApart(reader) && !IsKnown(reader))
            && !(cache.IsStopping && madeAt <= History.TroubleUntil && !IsKnown(reader));
        change.HasWaited = reader => waiting is { IsCompleted: true, Result: true } && IsKnown(reader);

        bool MayBeApart(object reader) => _startedInFault.Overlaps([cache, (VirtualCache)reader]);
        bool IsKnown(object reader) => known.Contains(((VirtualCache)reader).Snapshot.Identity);
    }

    private void Deploy()
    {
        // An instance that leaves before it has learned of a newcomer cannot vouch for what that has missed.
        if (Now - _deployedAt < 2 && Now > _faultUntil)
        {
            return;
        }

        var choice = Random.Next(3);
        _deployedAt = Now;

        if (choice == 0)
        {
            var tool = Start();
            Write(tool);
            Stop(tool, finishSeconds: 0);
        }
        else if (Serving.Length < 4 || (choice == 1 && Serving.Length < 6))
        {
            Start();
        }
        else
        {
            // The oldest that serves stays, so that one instance outlives each that finishes its requests.
            Stop(_cluster.Draw(Serving[1..]), _cluster.Draw([0, 0.5, 20]));
        }
    }

    private void Stop(VirtualCache cache, double finishSeconds)
    {
        Tell($"{cache} stops, and finishes its requests for {finishSeconds} s");
        cache.Stop(finishSeconds);
    }

    private void Tell(string what) => Story.Add($"{Now:0.000} {what}");

    /// <summary>Without TCP a join waits for a sync in vain, which costs the others a clearing.</summary>
    private bool DropsTcp(int seconds)
    {
        if (_isStormy)
        {
            History.TroubleUntil = Math.Max(History.TroubleUntil, Now + seconds + RecoverySeconds);
        }

        return _isStormy;
    }

    private void Disturb()
    {
        var victim = _cluster.Draw(Available);
        var seconds = _cluster.Draw<double>(
            _cluster.Database is null ? [1.5, 4, 8, 15, 40] : [8, 25, 40, 45]
        );
        var fault = _cluster.Draw(Enum.GetValues<Fault>());
        var side = Available.Where(_ => Random.Next(2) == 0).ToArray();
        Tell(
            $"{fault} for {seconds} s: {(fault == Fault.Split ? string.Join<VirtualCache>(", ", side) : victim)}"
        );

        switch (fault)
        {
            case Fault.Crash when Serving.Length > 2:
                victim.Machine.Crash();
                break;
            case Fault.Pause:
                victim.Process.Pause(seconds);
                break;
            case Fault.Split:
                _cluster.Split([.. side.Select(one => one.Machine)]);
                break;
            case Fault.Mute:
                _cluster.Network.Mute(victim.Machine.Number, 1_000_000);
                break;
            case Fault.Loss:
                _cluster.Degrade(15);
                break;
            case Fault.DeadSidecar:
                victim.Machine.KillSidecar();
                _cluster.After(seconds, () => victim.Machine.RejectsTcp = false);
                break;
            default:
                victim.Process.Messages.Sockets.ToList().ForEach(socket => socket.Reset(tellsOther: false));
                break;
        }

        // An instance that has started in this very moment has not sent a packet yet.
        _startedInFault.UnionWith(_startedAt == Now ? [_caches[^1]] : []);

        // Without TCP a join takes seconds, and the fault may catch an instance that knows only some of the others.
        _startedInFault.UnionWith(Available.Where(cache => !_cluster.Network.HasStreams && !cache.IsReady));
        _cluster.Database?.Disturb(seconds, Tell);
        _faultUntil = Now + seconds;
        History.TroubleUntil = Math.Max(History.TroubleUntil, _faultUntil + RecoverySeconds);
        _cluster.After(seconds, _cluster.Network.Heal);
        _cluster.After(seconds, () => _cluster.Degrade(0));
    }
}
