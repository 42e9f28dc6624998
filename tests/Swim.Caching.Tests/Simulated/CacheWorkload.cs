using Swim.Caching;

namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.1 to R21.5: instances read, load slowly and change values. <see cref="CacheHistory"/> judges each hit and each miss.</summary>
internal sealed class CacheWorkload : Workload
{
    private const double PartitionSeconds = 50;
    private const double FearSeconds = 30 + PartitionSeconds;

    private readonly ClusterCacheOptions _options;
    private readonly CacheHistory _history;
    private readonly Dictionary<VirtualProcess, VirtualCache> _caches = [];
    private readonly Dictionary<VirtualCache, double> _readyAt = [];

    // The processes that a later one has listed as active. Two crashes together take longer to detect than one.
    private readonly HashSet<VirtualProcess> _metAfterEnd = [];
    private double? _removedAt;
    private readonly Dictionary<VirtualCache, double> _catchesUpAt = [];
    private readonly List<(VirtualCache Writer, Task Ended, double Since)> _waits = [];

    public CacheWorkload(FaultRun run)
        : base(run)
    {
        _options = new ClusterCacheOptions
        {
            MaxStaleTime = TimeSpan.FromSeconds(Random.Draw([3, 10, 10])),
            MaxPartitionTime = TimeSpan.FromSeconds(PartitionSeconds),
            WaitForAllInstances = run.Scenario.RandomSeed % 3 == 0,
        };
        _history = new CacheHistory(_options.MaxStaleTime.TotalSeconds) { MayDrop = MayDrop };
    }

    public override double Pace => 0.3;

    // The last seconds show that entries last again.
    public override bool HasRecovered =>
        Now > Run.CalmSince + 5 && !MayDistrust(Now - 2 * _options.MaxStaleTime.TotalSeconds);

    public override IEnumerable<Floor> Floors => [new("hits of a cache", _history.Hits, LeastMean: 1000)];

    public override void Prepare(VirtualMachine machine) => VirtualCache.Prepare(machine);

    public override void Attach(VirtualProcess process)
    {
        _caches[process] = new VirtualCache(process, _options);
        _caches[process].Log.OnLog =
            process.Log.OnLog + (entry => Timeline.TellDetail($"  {process}: {entry.Message}"));
    }

    public override void RunTool(VirtualProcess tool) => Write(_caches[tool]);

    /// <summary>The signs of an end are uncertain at first, so a removal comes at that moment.</summary>
    public override void Ended(VirtualProcess process)
    {
        if (!process.IsStopping && Fleet.Serving is [var writer, ..] && MayChange(_caches[writer]))
        {
            Write(_caches[writer]);
        }
    }

    public override void Work()
    {
        _waits.RemoveAll(wait => wait.Ended.IsCompleted || !wait.Writer.Process.IsRunning);
        _waits.ForEach(wait => RequireShortWait(wait.Writer, wait.Since));

        if (
            Now > Run.CalmSince
            && _removedAt is null
            && AreMostLost(FindUnseen(), Fleet.Running.Count)
            && Fleet.TryRemoveEnded()
        )
        {
            _removedAt = Now;
        }

        foreach (
            var cache in Fleet.Running.Where(one => one.IsAvailable).Select(one => _caches[one]).ToList()
        )
        {
            _metAfterEnd.UnionWith(
                Fleet.All.Where(one =>
                    one.EndedAt < cache.Process.StartedAt
                    && cache.Snapshot.StandingOf(one.Identity) == Standing.Active
                )
            );

            if (cache.IsReady)
            {
                _readyAt.TryAdd(cache, Now);
            }

            // R21.4, R25.4: an instance catches up only when it knows the others, and a strict one when it has met a quorum of its seeds.
            if (
                cache.IsReady
                && !cache.Process.Context.View.AwaitsMetadata
                && !(Run.Scenario.IsStrict && cache.Process.Context.View.Reach.HasFlag(Reach.MayBeCutOff))
            )
            {
                _catchesUpAt.TryAdd(cache, Now);
            }

            // Keys with low numbers change often, and the others never.
            for (var count = 0; count < 3; count++)
            {
                Read(cache, $"key:{Random.Next(15)}");
            }

            if (MayChange(cache) && Random.Next(12) == 0)
            {
                Write(cache);
            }
        }
    }

    public override void Finish() =>
        Assert.True(_history.Hits > 20, $"Only {_history.Hits} reads were hits.");

    /// <summary>With a witness the changes come in bursts, because an instance trusts its memory only while the unheard ones change nothing.</summary>
    private bool MayChange(VirtualCache cache) =>
        Cluster.Database is not { } database || (database.Serves(cache.Machine) && Now % 30 < 6);

    /// <summary>R21.5: only a silent instance delays a removal, and for <c>MaxStaleTime</c> at most. A witness must first confirm a crash.</summary>
    private void RequireShortWait(VirtualCache writer, double since)
    {
        const Harm Delays =
            Harm.Silence | Harm.BrokenTcp | Harm.HiddenEnd | Harm.Starvation | Harm.DatabaseOutage;
        var hasCrash = Timeline.Has(Harm.Crash, since - _options.MaxStaleTime.TotalSeconds, Now);
        var isDelayed =
            Timeline.Has(Delays, since - 30, Now)
            || Fleet.All.Exists(one =>
                one.EndedAt > since - 15 && Fleet.MayHaveEndedUntold(one, writer.Process)
            )
            || (writer.IsStopping && !_readyAt.ContainsKey(writer))
            || (hasCrash && (Run.Scenario.IsStrict || Fleet.All.Exists(IsMissedByNewcomer)));
        var limit =
            isDelayed ? _options.MaxStaleTime.TotalSeconds + 1
            : hasCrash && Cluster.Database is not null ? 7
            : 2.5;
        var resumedAt = TimeSpan.FromTicks(writer.Process.PausedUntil).TotalSeconds;
        Assert.True(
            Now < Math.Max(since, resumedAt) + limit,
            $"A removal still waits at {writer}, since {since:0.000} s."
        );
    }

    private void Read(VirtualCache cache, string key)
    {
        if (cache.Backplane.IsMemoryOff)
        {
            return;
        }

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
            var wasReady = _catchesUpAt.GetValueOrDefault(cache, double.MaxValue) <= began - 2;
            _history.Loaded(cache, key, wasReady ? began : null);
        }
    }

    private void Write(VirtualCache writer)
    {
        var key = $"key:{Random.Next(10)}";
        var change = _history.Change(key, Now);
        Timeline.TellDetail($"{writer} removes {key}");

        // A few removals follow more than one batch of others.
        for (var count = Random.Next(40) == 0 ? 700 : 0; count > 0; count--)
        {
            writer.Memory.Remove($"{count}".PadRight(100));
        }

        var waiting = writer.RemoveAndWait(key);
        _waits.Add((writer, waiting, Now));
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

        // With the option, an instance for which the removal has not waited does not read its memory.
        change.HasWaited = reader =>
            waiting.IsCompleted
            && ((waiting.Result && IsKnown(reader)) || (_options.WaitForAllInstances && !writer.IsStopping));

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
        return Run.Excuses(Exemptions.CacheLongPartition, isLong && !isWitnessed && !Run.Scenario.IsStrict)
            || Run.Excuses(
                Exemptions.ForgedEnd,
                !Run.Scenario.IsStrict
                    && silences.Exists(one => one.Harm.HasFlag(Harm.ForgedEnd) && !Run.WitnessRefutes(one))
            )
            || Run.Excuses(
                Exemptions.CacheStartsApart,
                !haveMet && silences.Exists(one => JoinsDuring(writer, one) || JoinsDuring(reader, one))
            )
            || Run.Excuses(Exemptions.SlowFallback, !haveMet && IsJoinSlow(writer, removedAt))
            || (!haveMet && Fleet.MayMissNewcomer(writer.Process, reader.Process, removedAt))
            || Run.Excuses(
                Exemptions.CacheWitnessUnreached,
                silences.Count > 0
                    && Timeline.Has(Harm.DatabaseOutage | Harm.Starvation, removedAt - 10, Now)
                    && Cluster.Database is not null
            );
    }

    /// <summary>R20.7: the bound counts from the news of a newcomer, which takes up to a second. Only a join without TCP lasts long enough to show that.</summary>
    private bool IsJoinSlow(VirtualCache writer, double removedAt) =>
        Timeline.Has(Harm.BrokenTcp, writer.Process.StartedAt, removedAt)
        && Now < writer.Process.StartedAt + 1 + _options.MaxStaleTime.TotalSeconds;

    private bool JoinsDuring(VirtualCache cache, InjectedFault silence) =>
        _readyAt.GetValueOrDefault(cache, Now) >= silence.From - 1;

    /// <summary>Whether the manual allows that an instance has dropped an entry which it loaded at this time.</summary>
    private bool MayDrop(double loadedAt)
    {
        var stopped = Fleet.All.FindAll(one => one.StoppingSince > loadedAt - 45);
        return Run.Excuses(
                Exemptions.CacheClockJump,
                Timeline.Has(Harm.WrongClock, loadedAt - _options.MaxStaleTime.TotalSeconds, Now)
            )
            || Run.Excuses(
                Exemptions.SlowFallback,
                Timeline.During(Harm.BrokenTcp, loadedAt - 12, Now).Any(one => one.From > loadedAt - 12)
            )
            || Run.Excuses(Exemptions.CacheOutage, MayDistrust(loadedAt))
            || stopped.Exists(one =>
                Fleet.All.Exists(other => other != one && Fleet.MayHaveEndedUntold(one, other))
            );
    }

    /// <summary>Only an open connection shows a crash, and an instance that starts before the crash is detected never has one.</summary>
    private bool IsMissedByNewcomer(VirtualProcess process) =>
        process is { IsStopping: false, EndedAt: { } end }
        && (
            _metAfterEnd.Contains(process)
            || Fleet.All.Exists(other => other.StartedAt > end - 3 && other.StartedAt < end + 10)
        );

    private List<VirtualProcess> FindUnseen() =>
        Fleet.All.FindAll(one => Fleet.HasEndedUnseen(one) || IsMissedByNewcomer(one));

    /// <summary>R21.3: the survivors then wait until an operator removes the lost instances.</summary>
    private bool AreMostLost(List<VirtualProcess> unseen, int survivors)
    {
        var since = unseen.Max(one => one.EndedAt) - PartitionSeconds;
        return unseen.Count(lost => lost.EndedAt > since) > survivors;
    }

    /// <summary>An instance that may have ended unseen is feared for <c>MaxPartitionTime</c>. Any other outage costs only until its end.</summary>
    private bool MayDistrust(double since)
    {
        var unseen = FindUnseen()
            .FindAll(one =>
                Fleet.HasEndedUnseen(one) || Run.Excuses(Exemptions.CacheMissedCrash, applies: true)
            );
        var fearedSince = since - FearSeconds;

        // R25.3
        if (Run.Scenario.IsStrict && unseen.Count > 0 && since < Run.CalmSince + 3)
        {
            return true;
        }

        // A new instance counts once the others have met it.
        var survivors = Fleet.Running.Count(one => one.StartedAt < since - 3);

        if (AreMostLost(unseen, survivors) && !(since > _removedAt + 3))
        {
            return true;
        }

        // R24.6: the end of the former process counts only once four reads, a second apart, have shown its row unchanged, or the witness has failed.
        var returnSeconds =
            Timeline.Has(Harm.DatabaseOutage, since - 8, since) ? 8
            : Run.Scenario.HasWitness ? 5
            : 3;

        // A new process at the address of a silent one counts as its return, and TCP that passes again shows a crash late.
        return Timeline.Has(Harm.Outage, since - 12, Now)
            || (Fleet.All[^1].StartedAt > since - 3 && Timeline.Has(Harm.Crash, fearedSince, Now))
            || (
                unseen.Count > 0
                && Timeline.During(Harm.BrokenTcp, since - 12, Now).Any(one => one.Until < Now)
            )
            || unseen.Exists(lost =>
                FindEndOfFear(lost) > since
                || Fleet.All.Exists(heir =>
                    heir.StartedAt > since - returnSeconds && heir.Identity.HasSameAddress(lost.Identity)
                )
            )
            || Timeline
                .During(Harm.Outage, fearedSince, Now)
                .Any(one => one.Kind == ProcessFaults.Rediscovered);
    }

    /// <summary>R24.4: each outage that begins while a lost instance is still absent can make <c>MaxPartitionTime</c> count anew.</summary>
    private double FindEndOfFear(VirtualProcess lost)
    {
        var end = lost.EndedAt!.Value + FearSeconds;

        foreach (var outage in Timeline.During(Harm.Outage, lost.EndedAt.Value, Now))
        {
            end = outage.From < end ? Math.Max(end, outage.RecoveredAt + FearSeconds) : end;
        }

        return end;
    }
}
