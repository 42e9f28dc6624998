namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.14: keyed workers with the default options. A key has at most one worker, and is without one only as long as a job would be.</summary>
internal sealed class WorkerWorkload : Workload
{
    private const int Keys = 12;

    private readonly LeaseOverlaps _overlaps;
    private readonly VirtualWorkers _workers;
    private readonly List<(WorkerRun Earlier, WorkerRun Later)> _conflicts = [];
    private readonly Dictionary<string, HolderWatch> _watches;

    public WorkerWorkload(FaultRun run)
        : base(run)
    {
        _overlaps = new LeaseOverlaps(run);
        var times = new TakeoverTimes(run);
        _workers = new VirtualWorkers(Cluster, Keys)
        {
            CancelSeconds = _ => 2 * Random.NextDouble(),
            Conflict = (earlier, later) => _conflicts.Add((earlier, later)),
        };
        _workers.Log.OnLog = entry => Timeline.TellDetail($"  {entry.Message}");
        _watches = _workers.Keys.ToDictionary(
            key => key,
            key => new HolderWatch(run, times, $"the worker of {key}")
        );
    }

    public override double Pace => 0.5;

    public override bool HasRecovered => _workers.Running.Count() == Keys && _workers.AreAllRunning;

    public override IEnumerable<Floor> Floors =>
        [new("runs of workers", _workers.History.Count, LeastMean: 5)];

    public override void Attach(VirtualProcess process) => _workers.Attach(process);

    public override void Work()
    {
        foreach (var (key, watch) in _watches)
        {
            var worker = _workers.Running.FirstOrDefault(one =>
                one.Occasion.Key == key && one.Process.IsAvailable
            );
            watch.Observe(worker?.Process ?? FindStarved(key));
        }
    }

    public override void Finish()
    {
        Work();

        foreach (var (earlier, later) in _conflicts)
        {
            var isOrdered = later.Occasion.HolderNumber > earlier.Occasion.HolderNumber;
            var isAllowed = isOrdered
                ? _overlaps.AllowsLateEnd(
                    earlier.Process,
                    later.BeganAt,
                    earlier.CancelledAt ?? earlier.EndedAt
                )
                : Run.Excuses(
                    Exemptions.ClockBehind,
                    earlier.EndedAt <= later.BeganAt
                        && Timeline.Has(Harm.WrongClock, earlier.BeganAt, later.BeganAt)
                );
            Assert.True(
                isAllowed
                    || _overlaps.AllowsTwoHolders(
                        earlier.Process,
                        later.Process,
                        Math.Min(earlier.EndedAt ?? later.BeganAt, later.BeganAt),
                        later.BeganAt
                    ),
                $"Two workers overlap, or the number does not grow: {earlier}, and {later}"
            );
        }
    }

    /// <summary>An instance whose pool is starved keeps the keys whose workers wait for a thread.</summary>
    private VirtualProcess? FindStarved(string key) =>
        !_workers.Running.Any(one => one.Occasion.Key == key)
        && Fleet.Running.Find(one => one.Scheduler.IsPoolStarved) is { } starved
        && Run.Excuses(Exemptions.StarvedWorker, applies: true)
            ? starved
            : null;
}
