using Swim.Caching;

namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.1 to R21.5: instances read, load slowly and change values. <see cref="CacheHistory"/> judges each hit and each miss.</summary>
internal sealed class CacheWorkload : Workload
{
    private const double PartitionSeconds = 50;

    private readonly ClusterCacheOptions _options;
    private readonly CacheHistory _history;
    private readonly Dictionary<VirtualProcess, VirtualCache> _caches = [];
    private readonly Dictionary<VirtualCache, double> _readyAt = [];

    public CacheWorkload(FaultRun run)
        : base(run)
    {
        _options = new ClusterCacheOptions
        {
            MaxStaleTime = TimeSpan.FromSeconds(Random.Draw([3, 10, 10])),
            MaxPartitionTime = TimeSpan.FromSeconds(PartitionSeconds),
        };
        _history = new CacheHistory(_options.MaxStaleTime.TotalSeconds) { MayDrop = MayDrop };
    }

    public override double Pace => 0.3;

    // The last seconds show that entries last again.
    public override bool HasRecovered =>
        Now > Run.CalmSince + 5 && !MayDistrust(Now - 2 * _options.MaxStaleTime.TotalSeconds);

    public override void Prepare(VirtualMachine machine) => VirtualCache.Prepare(machine);

    public override void Attach(VirtualProcess process)
    {
        _caches[process] = new VirtualCache(process, _options);
        _caches[process].Log.OnLog =
            process.Log.OnLog + (entry => Timeline.TellDetail($"  {process}: {entry.Message}"));
    }

    public override void RunTool(VirtualProcess tool) => Write(_caches[tool]);

    public override void Work()
    {
        foreach (
            var cache in Fleet.Running.Where(one => one.IsAvailable).Select(one => _caches[one]).ToList()
        )
        {
            if (cache.IsReady)
            {
                _readyAt.TryAdd(cache, Now);
            }

            // Keys with low numbers change often, and the others never.
            for (var count = 0; count < 3; count++)
            {
                Read(cache, $"key:{Random.Next(15)}");
            }

            // With a witness the changes come in bursts, because an instance trusts its memory only while the unheard ones change nothing.
            var mayChange =
                Cluster.Database is not { } database || (database.Serves(cache.Machine) && Now % 30 < 6);

            if (mayChange && Random.Next(12) == 0)
            {
                Write(cache);
            }
        }
    }

    public override void Finish() =>
        Assert.True(_history.Hits > 20, $"Only {_history.Hits} reads were hits.");

    private void Read(VirtualCache cache, string key)
    {
        if (cache.Memory.TryGetValue(key, out var value))
        {
            _history.Hit(cache, key, (int)value!, Now);
            return;
        }

        // An instance that has left lets its entries expire. A newcomer may get old events, which repeat their removals.
        if (
            !cache.Process.IsStopping
            && !cache.Process.Published.Exists(one => one.Name == VirtualCache.Topic)
        )
        {
            _history.Miss(cache, key, Now);
        }

        var began = Now;
        var entry = cache.BeginLoad(key);
        entry.Value = _history.ValueOf(key);
        cache.Later(Store, Random.Next(10) == 0 ? 15 * Random.NextDouble() : 0);

        void Store()
        {
            entry.Dispose();

            // An instance that is still joining has not caught up on the others' removals.
            var wasReady = _readyAt.GetValueOrDefault(cache, double.MaxValue) <= began - 2;
            _history.Loaded(cache, key, wasReady ? began : null);
        }
    }

    private void Write(VirtualCache writer)
    {
        var key = $"key:{Random.Next(10)}";
        var change = _history.Change(key, Now);
        Timeline.TellDetail($"{writer} removes {key}");
        var waiting = writer.RemoveAndWait(key);
        var known = writer.Others.ToHashSet();
        var knowing = Fleet
            .Running.Select(one => _caches[one])
            .Where(one => one.Others.Contains(writer.Process.Identity))
            .ToHashSet<object>();
        change.IsExcusedAt = reader =>
            MayMiss(
                writer,
                (VirtualCache)reader,
                change.Time,
                haveMet: IsKnown(reader) && knowing.Contains(reader)
            );
        change.HasWaited = reader => waiting is { IsCompleted: true, Result: true } && IsKnown(reader);

        bool IsKnown(object reader) => known.Contains(((VirtualCache)reader).Process.Identity);
    }

    /// <summary>Whether the manual allows that a reader serves a value beyond the bound.</summary>
    private bool MayMiss(VirtualCache writer, VirtualCache reader, double removedAt, bool haveMet)
    {
        var silences = Timeline.During(Harm.Silence, removedAt - 3, Now).ToList();
        var isWitnessed =
            Run.Scenario.HasWitness
            && !Timeline.Has(Harm.DatabaseOutage | Harm.DatabaseLoss, removedAt - PartitionSeconds, Now);
        var isLong = Timeline.LongestStretch(Harm.Silence, removedAt, Now, gap: 3) > PartitionSeconds;
        var hasSlowJoin = Timeline.Has(Harm.BrokenTcp, writer.Process.StartedAt, removedAt);
        var readerStart = reader.Process.StartedAt;
        var isReaderJoining =
            Now < readerStart + 8 && Timeline.Has(Harm.BrokenTcp, readerStart, readerStart + 3);
        return Run.Excuses(Exemptions.CacheLongPartition, isLong && !isWitnessed && !Run.Scenario.IsStrict)
            || Run.Excuses(Exemptions.CacheSlowJoin, isReaderJoining)
            || Run.Excuses(
                Exemptions.CacheClockJump,
                silences.Count > 0 && Timeline.Has(Harm.WrongClock, silences[0].From, Now)
            )
            || Run.Excuses(
                Exemptions.ForgedEnd,
                !Run.Scenario.IsStrict
                    && silences.Exists(one => one.Harm.HasFlag(Harm.ForgedEnd) && !Run.WitnessRefutes(one))
            )
            || Run.Excuses(
                Exemptions.CacheStartsApart,
                !haveMet && silences.Exists(one => JoinsDuring(writer, one) || JoinsDuring(reader, one))
            )
            || Run.Excuses(
                Exemptions.CacheLeftWriter,
                !haveMet
                    && writer.Process.StoppingSince is { } left
                    && left <= removedAt
                    && HasLostForwarder(writer, left)
            )
            || Run.Excuses(
                Exemptions.CacheNeverJoined,
                !_readyAt.ContainsKey(writer)
                    && (hasSlowJoin || Timeline.Has(Harm.Outage, removedAt, removedAt + 3))
            )
            || Run.Excuses(
                Exemptions.CacheWitnessUnreached,
                silences.Count > 0
                    && Timeline.Has(Harm.DatabaseOutage | Harm.Starvation, removedAt - 10, Now)
                    && Run.Scenario.HasWitness
            );
    }

    /// <summary>R21.4: other instances forward the removals of one that has left to a newcomer, unless they stop too or cannot reach it.</summary>
    private bool HasLostForwarder(VirtualCache writer, double since) =>
        Timeline.Has(Harm.Outage | Harm.BrokenTcp, since, Now)
        || Fleet.All.Exists(other => other != writer.Process && other.StoppingSince > since - 10);

    private bool JoinsDuring(VirtualCache cache, InjectedFault silence) =>
        _readyAt.GetValueOrDefault(cache, Now) >= silence.From - 1;

    /// <summary>Whether the manual allows that an instance has dropped an entry which it loaded at this time.</summary>
    private bool MayDrop(double loadedAt)
    {
        var starts = Fleet.All.Select(one => one.StartedAt).Where(time => time > loadedAt - 15).ToList();
        var stops = Fleet
            .All.Select(one => one.StoppingSince)
            .OfType<double>()
            .Where(time => time > loadedAt - 30);
        return Run.Excuses(
                Exemptions.StartsTogether,
                starts.Append(loadedAt).Any(time => time > loadedAt - 3 && Fleet.HaveStartedTogether(time, 3))
            )
            || Run.Excuses(
                Exemptions.CacheClockJump,
                Timeline.Has(Harm.WrongClock, loadedAt - _options.MaxStaleTime.TotalSeconds, Now)
            )
            || Run.Excuses(
                Exemptions.SlowFallback,
                Timeline.During(Harm.BrokenTcp, loadedAt - 12, Now).Any(one => one.From > loadedAt - 12)
            )
            || Run.Excuses(Exemptions.CacheOutage, MayDistrust(loadedAt))
            || Run.Excuses(
                Exemptions.CacheSlowJoin,
                starts.Exists(time => Timeline.Has(Harm.BrokenTcp, time, time + 3))
            )
            || Run.Excuses(
                Exemptions.CacheChangesAtOnce,
                stops.Any(stop => starts.Exists(start => start != stop && Math.Abs(start - stop) < 2))
            );
    }

    /// <summary>Only an open connection shows a crash, and an instance that starts before the crash is detected never has one.</summary>
    private bool IsMissedByNewcomer(VirtualProcess process) =>
        process is { IsStopping: false, EndedAt: { } end }
        && Run.Excuses(
            Exemptions.CacheMissedCrash,
            Fleet.All.Exists(other => other.StartedAt > end - 3 && other.StartedAt < end + 10)
        );

    /// <summary>An instance that may have ended unseen is feared for <c>MaxPartitionTime</c>. Any other outage costs only until its end.</summary>
    private bool MayDistrust(double since)
    {
        var unseen = Fleet.All.FindAll(one => Fleet.HasEndedUnseen(one) || IsMissedByNewcomer(one));
        var fearedSince = since - 30 - PartitionSeconds;

        // R25.3
        if (Run.Scenario.IsStrict && unseen.Count > 0 && since < Run.CalmSince + 3)
        {
            return true;
        }

        // A new process at the address of a silent one counts as its return, and TCP that passes again shows a crash late.
        return Timeline.Has(Harm.Outage, since - 12, Now)
            || (Fleet.All[^1].StartedAt > since - 3 && Timeline.Has(Harm.Crash, fearedSince, Now))
            || (
                unseen.Count > 0
                && Timeline.During(Harm.BrokenTcp, since - 12, Now).Any(one => one.Until < Now)
            )
            || unseen.Exists(lost =>
                lost.EndedAt > fearedSince
                || Fleet.All.Exists(heir =>
                    heir.StartedAt > since - 3 && heir.Identity.HasSameAddress(lost.Identity)
                )
            )
            || Timeline
                .During(Harm.Outage, fearedSince, Now)
                .Any(one =>
                    one.Kind == ProcessFaults.Rediscovered
                    || unseen.Exists(lost => lost.EndedAt > one.From - 30 - PartitionSeconds)
                );
    }
}
