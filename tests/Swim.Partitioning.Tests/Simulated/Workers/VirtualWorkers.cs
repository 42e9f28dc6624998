namespace Swim.Partitioning.Tests.Simulated;

/// <summary>A run of a keyed worker, with the seconds of the virtual cluster at which it began and ended.</summary>
internal sealed record WorkerRun(
    VirtualMachine Machine,
    VirtualProcess Process,
    SwimKeyedWorkerRun Occasion,
    double BeganAt
)
{
    public double? CancelledAt { get; set; }
    public double? EndedAt { get; set; }

    /// <summary>Makes the worker return, or throw.</summary>
    public Action<Exception?> End { get; set; } = _ => { };

    public override string ToString() =>
        $"{Occasion.Key} at {Machine.Number} with number {Occasion.HolderNumber}: {BeganAt:0.000} to {EndedAt:0.000}";
}

/// <summary>The keyed workers of a virtual cluster.</summary>
internal sealed class VirtualWorkers(VirtualCluster cluster, int keys)
{
    private readonly Dictionary<string, WorkerRun> _latest = [];
    private readonly List<WorkerRun> _running = [];
    private readonly Dictionary<VirtualMachine, WorkerRunner> _runners = [];
    private readonly Dictionary<string, FatalWork> _fatal = [];

    public SwimKeyedWorkerOptions Options { get; } = new() { Name = "sync" };
    public List<string> Keys { get; } = [.. Enumerable.Range(0, keys).Select(number => $"tenant-{number}")];

    /// <summary>What the application's callback does at a machine, in place of returning the keys.</summary>
    public Func<VirtualMachine, Task<IEnumerable<string?>?>?> Read { get; set; } = _ => null;

    /// <summary>How long the worker of a key takes to end after its cancellation.</summary>
    public Func<string, double> CancelSeconds { get; set; } = _ => 0.2;

    /// <summary>Judges a worker that overlaps the one before it, or whose number has not grown. It fails the test unless it is replaced.</summary>
    public Action<WorkerRun, WorkerRun> Conflict { get; init; } =
        (earlier, later) =>
            Assert.Fail($"Two workers overlap, or the number does not grow: {earlier}, and {later}");

    public List<WorkerRun> History { get; } = [];
    public TestLog Log { get; } = new();

    /// <summary>How often a worker has begun in another process than the one before it.</summary>
    public int Moves { get; private set; }

    public IEnumerable<WorkerRun> Running => _running;

    public bool AreAllRunning => Running.Select(run => run.Occasion.Key).ToHashSet().SetEquals(Keys);

    public WorkerRun this[string key] => _latest[key];

    public WorkerRunner At(VirtualMachine machine) => _runners[machine];

    public int CountAt(VirtualMachine machine) => Running.Count(run => run.Machine == machine);

    public VirtualMachine[] Form(int size, SwimNodeOptions? options = null)
    {
        var all = cluster.Form(size, options, Prepare);
        cluster.Within(15, () => AreAllRunning);
        cluster.Run(1);
        return all;
    }

    public VirtualMachine Add(params VirtualMachine[] seeds)
    {
        var machine = cluster.Add(null, seeds);
        Prepare(machine);
        return machine.Start();
    }

    public void Prepare(VirtualMachine machine) => machine.Attach = Attach;

    public void Attach(VirtualProcess process)
    {
        var machine = process.Machine;
        var setup = new WorkerSetup(
            Options.Checked(),
            async _ => KeyList.Of(Read(machine) is { } reading ? await reading.ConfigureAwait(false) : Keys),
            (occasion, stop) => RunAsync(new(machine, process, occasion, cluster.Seconds), stop),
            new VirtualScheduler(cluster, process) { RingsEarly = true },
            Log
        )
        {
            Threads = null,
        };
        _runners[machine] = WorkerRunner.Attach(process.Context, setup).Shared;
        process.Killed += () => _running.FindAll(run => run.Process == process).ForEach(NoteEnd);
    }

    /// <summary>Makes the worker of a key kill its process, beginning with the run under way.</summary>
    public void Poison(string key, FatalWork fatal)
    {
        _fatal[key] = fatal;
        _running.ForEach(Attempt);
    }

    private void Attempt(WorkerRun run) =>
        _fatal
            .GetValueOrDefault(run.Occasion.Key)
            ?.Attempt(run.Process, run.Process.Scheduler, () => run is { EndedAt: null, CancelledAt: null });

    private void NoteEnd(WorkerRun run)
    {
        run.EndedAt ??= cluster.Seconds;
        _running.RemoveAll(other => ReferenceEquals(other, run));
    }

    private Task RunAsync(WorkerRun run, CancellationToken stop)
    {
        if (_latest.GetValueOrDefault(run.Occasion.Key) is { } earlier)
        {
            var hasMoved = earlier.Process != run.Process;
            var growth = run.Occasion.HolderNumber - earlier.Occasion.HolderNumber;
            Moves += hasMoved ? 1 : 0;

            // The conflict is reported later, because the runner would treat an exception here as a failure of the worker.
            if (earlier.EndedAt is not null && growth < (hasMoved ? 1 : 0))
            {
                cluster.After(0, () => Conflict(earlier, run));
            }
        }

        foreach (var other in _running.FindAll(one => one.Occasion.Key == run.Occasion.Key))
        {
            cluster.After(0, () => Conflict(other, run));
        }

        var ended = new TaskCompletionSource();
        _latest[run.Occasion.Key] = run;
        _running.Add(run);
        History.Add(run);
        Attempt(run);

        foreach (var (_, fatal) in _fatal.Where(one => one.Key != run.Occasion.Key))
        {
            fatal.OnOtherWork(run.Process);
        }

        run.End = fault => run.Process.Scheduler.Post(() => End(fault));
        stop.Register(Cancelled);
        return ended.Task;

        void Cancelled()
        {
            run.CancelledAt = cluster.Seconds;
            cluster.After(CancelSeconds(run.Occasion.Key), () => run.End(new OperationCanceledException()));
        }

        void End(Exception? fault)
        {
            NoteEnd(run);
            _ = fault is null ? ended.TrySetResult() : ended.TrySetException(fault);
        }
    }
}
