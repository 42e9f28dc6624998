using Swim.Caching;

namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.1 to R21.5, R21.8: instances read, load slowly and change values. <see cref="CacheHistory"/> judges each hit and each miss.</summary>
internal sealed class CacheWorkload : Workload
{
    // The longest time until caches keep their entries again after a silent instance has returned.
    private const double ReturnSeconds = 12;

    private readonly ClusterCacheOptions _options;
    private readonly CacheHistory _history;
    private readonly Dictionary<VirtualProcess, VirtualCache> _caches = [];
    private readonly HashSet<VirtualCache> _wereReady = [];
    private readonly Dictionary<VirtualCache, double> _catchesUpAt = [];
    private readonly Dictionary<VirtualCache, double> _unheardOfAt = [];
    private readonly List<(VirtualCache Writer, Task Ended, double Since)> _waits = [];
    private readonly List<(VirtualCache Cache, double At)> _handlerFaults = [];

    public CacheWorkload(FaultRun run)
        : base(run)
    {
        _options = new ClusterCacheOptions
        {
            MaxStaleTime = TimeSpan.FromSeconds(Random.Draw([3, 10, 10])),
            WaitForAllInstances = run.Scenario.RandomSeed % 3 == 0,
        };
        _history = new CacheHistory(MaxStale) { MayDrop = MayDrop };
    }

    /// <summary>Whether the caches are the application's own, whose handlers sometimes throw or never return.</summary>
    public bool HasOwnCaches { get; init; }

    public override double Pace => 0.3;

    public override Guarantee[] Guarantees => [Guarantee.BoundedStaleness];

    public override IEnumerable<Floor> Floors => [new("hits of a cache", _history.Hits, LeastMean: 1000)];

    private double MaxStale => _options.MaxStaleTime.TotalSeconds;

    /// <summary>
    /// The time from which caches must keep their entries again. For a single fault, it follows the table of failures in <c>docs/caching.md</c>.
    /// </summary>
    private double TrustedAt =>
        Run.OnlyFault switch
        {
            _ when !Run.Scenario.HasTimes => Run.RecoveryDeadline,
            null => 0,
            { } crash when IsSeen(crash) => Math.Max(crash.RecoveredAt, crash.From + crash.Seconds)
                + ReturnSeconds,
            { } loss when loss.Harm.HasFlag(Harm.Crash) => Run.NeedsOperator
                ? Run.CalmSince + 3
                : loss.From + loss.Seconds + FaultRun.PartitionSeconds + 30,
            { } jump when jump.Harm.HasFlag(Harm.WrongClock) => jump.Until + MaxStale,
            { } fault when (fault.Harm & Harm.Hindrance) != 0 => fault.HindersUntil(
                Fleet.All[0],
                Fleet.All[^1]
            ) + ReturnSeconds,
            _ => 0,
        };

    public override void Prepare(VirtualMachine machine) => VirtualCache.Prepare(machine);

    public override void Attach(VirtualProcess process)
    {
        _caches[process] = new VirtualCache(process, _options, HasOwnCaches);
        _caches[process].Own?.Intercept = (call, late) => MaybeFail(_caches[process], call, late);
        _caches[process].Log.OnLog =
            process.Log.OnLog + (entry => Timeline.TellDetail($"  {process}: {entry.Message}"));
    }

    public override void RunTool(VirtualProcess tool) => Write(_caches[tool]);

    /// <summary>Changes a value right after a crash, when the other instances are not yet sure that the process has ended.</summary>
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

        foreach (
            var cache in Fleet.Running.Where(one => one.IsAvailable).Select(one => _caches[one]).ToList()
        )
        {
            if (cache.IsReady)
            {
                _wereReady.Add(cache);
            }

            // R21.4, R25.4: an instance catches up only when it is admitted and knows the others, and a strict one when it has met a quorum of its seeds.
            if (
                cache.IsReady
                && cache.Process.Context.View
                    is { AwaitsMetadata: false, Permit.Admission: Admission.Admitted }
                && !(Run.Scenario.IsStrict && !cache.Process.Context.View.Permit.MayTrustCache)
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

    /// <summary>The last seconds show that entries last again.</summary>
    public override void Finish()
    {
        // R21.3: if most instances are lost, the survivors wait for an operator.
        if (Fleet.Running.Exists(one => CountSilentAt(one) > Fleet.Running.Count))
        {
            Cluster.Within(30, Fleet.TryRemoveEnded);
        }

        Cluster.Run(Math.Max(TrustedAt - Now, 0));

        for (var end = Now + 5 + (2 * MaxStale); Now < end; Cluster.Run(Pace))
        {
            Work();
        }

        Assert.True(_history.Hits > 20, $"Only {_history.Hits} reads were hits.");
    }

    private Task? MaybeFail(VirtualCache cache, string call, CancellationToken late)
    {
        if (!call.StartsWith("key:", StringComparison.Ordinal) || Random.Next(150) > 0)
        {
            return null;
        }

        var throws = Random.Next(2) == 0;
        _handlerFaults.Add((cache, Now));
        Timeline.Tell($"the handler of {cache} {(throws ? "throws" : "hangs")} for {call}");
        var hanging = new TaskCompletionSource();
        late.Register(() => cache.Later(hanging.SetResult, 3));
        return throws ? throw new HandlerFaultException() : hanging.Task;
    }

    /// <summary>R21.8: returns until when the handler of a cache may be late, because of its own faults or because it got no thread.</summary>
    private double HandlerTroubleEnd(VirtualCache cache) =>
        _handlerFaults
            .Where(fault => fault.Cache == cache)
            .Select(fault => fault.At + MaxStale)
            .Append(cache.Process.Scheduler.HeldUpUntil)
            .Max();

    private int CountSilentAt(VirtualProcess process) =>
        Fleet.All.Count(one => process.Member.Snapshot.StandingOf(one.Identity) == Standing.Silent);

    /// <summary>
    /// Whether all instances recognize a fault as a crash. They do not if the machine restarts before the crash is detected, or if they do not believe
    /// closed ports.
    /// </summary>
    private bool IsSeen(InjectedFault fault) =>
        fault is { Harm: Harm.Crash, Seconds: > 10 }
        && Run.Scenario is { IsStrict: false, DetectsCrashesFast: true };

    /// <summary>
    /// Whether an instance may change a value now. With a witness the changes come in bursts, because an instance trusts its memory only while the
    /// instances that it cannot hear change nothing.
    /// </summary>
    private bool MayChange(VirtualCache cache) =>
        Cluster.Database is not { } database || (database.Serves(cache.Machine) && Now % 30 < 6);

    /// <summary>R21.5: only a silent instance delays a removal, and for <c>MaxStaleTime</c> at most. A witness must first confirm a crash.</summary>
    private void RequireShortWait(VirtualCache writer, double since)
    {
        var isDelayed =
            _handlerFaults.Exists(fault => fault.At > since - MaxStale)
            || (MayBeTroubled(since) && !(Run.OnlyFault is { } crash && IsSeen(crash)))
            || Timeline.Has(Harm.Starvation | Harm.DatabaseOutage, since - ReturnSeconds, Now)
            || Fleet.All.Exists(one =>
                one.EndedAt > since - 15 && Fleet.MayHaveEndedUntold(one, writer.Process)
            )
            || (writer.IsStopping && !_wereReady.Contains(writer));
        var limit =
            isDelayed ? MaxStale + 1
            : MayBeTroubled(since - MaxStale) && Cluster.Database is not null ? 7
            : 2.5;
        var resumedAt = TimeSpan.FromTicks(writer.Process.PausedUntil).TotalSeconds;

        // A new instance makes its calls once it has joined, and gossip has brought its subscription to all others. Gossip can miss a member, which then
        // learns by a sync, and a new cluster waits for its seeds (R17.7).
        if (Now < since + MaxStale && !_wereReady.Contains(writer) && IsUnheardOf(writer.Process))
        {
            _unheardOfAt[writer] = Now;
        }

        var askedAt = isDelayed ? since : Math.Max(since, _unheardOfAt.GetValueOrDefault(writer));
        Assert.True(
            Now < Math.Max(askedAt, resumedAt) + limit,
            $"A removal still waits at {writer}, since {since:0.000} s."
        );
    }

    private bool IsUnheardOf(VirtualProcess process) =>
        !process.Member.Life.Now.HasJoined
        || Fleet.Running.Any(other => other.Member.Snapshot.GetMetadata(process.Identity).Tags.Count == 0);

    private void Read(VirtualCache cache, string key)
    {
        // R21.8: after a pause or a lack of threads, the guarantee holds from the next check.
        if (
            HasOwnCaches
                ? Now <= cache.Process.Scheduler.HeldUpUntil + _options.StepPeriod.TotalSeconds
                : cache.Backplane.IsMemoryOff
        )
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
            _history.Miss(cache, key, Now, HasOwnCaches ? HandlerTroubleEnd(cache) : null);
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
        change.IsPromisedAt = reader =>
            Run.Promises(Guarantee.BoundedStaleness)
            && (
                (IsKnown(reader) && knowing.Contains(reader))
                || !MayBeUnmet(writer, (VirtualCache)reader, change.Time)
            );

        // With the option, an instance for which the removal has not waited does not read its memory.
        change.HasWaited = reader =>
            waiting.IsCompleted
            && (
                (waiting.Result && IsKnown(reader))
                || (_options.WaitForAllInstances && !HasOwnCaches && !writer.IsStopping)
            );

        bool IsKnown(object reader) => known.Contains(((VirtualCache)reader).Process.Identity);
    }

    /// <summary>
    /// Whether the writer and the reader may not know each other. R20.7: the bound counts from the news of a new writer, which takes up to a second.
    /// R17.9: a writer that stops may miss a new reader.
    /// </summary>
    private bool MayBeUnmet(VirtualCache writer, VirtualCache reader, double removedAt) =>
        Now < writer.Process.StartedAt + 1 + MaxStale
        || Fleet.MayMissNewcomer(writer.Process, reader.Process, removedAt);

    private bool MayBeTroubled(double since) => since < TrustedAt && Timeline.Has(~Harm.Replacement, 0, Now);

    /// <summary>Whether the manual allows that an instance has dropped an entry which it loaded at this time.</summary>
    private bool MayDrop(double loadedAt) =>
        MayBeTroubled(loadedAt)
        || Fleet.All.Exists(one =>
            one.StoppingSince > loadedAt - 45
            && Fleet.All.Exists(other => other != one && Fleet.MayHaveEndedUntold(one, other))
        );
}
