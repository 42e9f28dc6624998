using Swim.Caching;

namespace Swim.Features.Tests;

/// <summary>One instance joins and reads a key, while others remove it. It asserts nothing, because the model judges its trace.</summary>
internal sealed class TracedCacheWorkload : Workload
{
    /// <summary>The highest age in a trace, in ticks. The sum of two ages must fit into 31 bits.</summary>
    public const long MaxAge = 100 * TimeSpan.TicksPerSecond;

    // A bystander without a cache and two senders form the cluster. The next instance is the reader.
    private const int FirstInstances = 3;

    // The second at which the reader joins. The cluster has formed by then, and has met no other fault.
    private const double JoinAt = 15;

    private readonly ClusterCacheOptions _options;
    private readonly TracedSenders _senders;
    private readonly Dictionary<VirtualProcess, VirtualCache> _caches = [];
    private TracedReader? _reader;

    public TracedCacheWorkload(FaultRun run)
        : base(run)
    {
        _options = new ClusterCacheOptions
        {
            MaxStaleTime = TimeSpan.FromSeconds(5),
            MaxPartitionTime = TimeSpan.FromSeconds(6),
            WaitForAllInstances = run.Scenario.RandomSeed % 2 == 0,
        };
        var numbers = Enumerable.Range(1, TracedSenders.MaxCount);
        Trace = new StepTrace(
            "cache",
            new
            {
                Senders = numbers,
                Strangers = numbers,
                IsNewcomer = true,
                Waits = _options.WaitForAllInstances,
                MaxAge,
                MaxStale = _options.MaxStaleTime.Ticks,
                StallTime = TimeSpan.FromSeconds(2.5).Ticks,
                PartitionTime = _options.MaxPartitionTime.Ticks,
                ShutdownTime = TimeSpan.FromSeconds(30).Ticks,
            }
        );
        _senders = new TracedSenders(Cluster, Trace);

        // With a fallback to datagrams, dropped TCP would not keep a farewell from the reader.
        run.Conditions.Keep(Cluster.NeedTcp);
    }

    public StepTrace Trace { get; }

    public override double Pace => 1;

    // The last seconds show how the reader catches up.
    public override bool HasRecovered => Now > Run.CalmSince + 4;

    private VirtualProcess Bystander => Fleet.All[0];

    private VirtualProcess? Reader => Fleet.All.ElementAtOrDefault(FirstInstances);

    /// <summary>Whether the process that starts next has a cache. The model has a limited number of senders, so later processes have no cache.</summary>
    private bool NextHasCache => Fleet.All.Count > 0 && _senders.All.Count < TracedSenders.MaxCount;

    /// <summary>The faults that the model covers. Its reader is a newcomer, so the cluster scales out first.</summary>
    public static Scenario ScenarioOf(int randomSeed)
    {
        FaultKind[] kinds =
        [
            LinkFaults.Partition,
            ProcessFaults.Pause,
            ProcessFaults.Stop,
            ProcessFaults.Tool,
            ProcessFaults.Crash,
            ProcessFaults.LostMachine,
            TransportFaults.DroppedTcp,
        ];
        var scenario = Scenario.Of(randomSeed, kinds, FirstInstances, maxSeconds: 25);
        var join = new Fault(1, ProcessFaults.ScaleOut, JoinAt, 0, randomSeed);
        var others = scenario.Faults.Select(fault => fault with { Number = fault.Number + 1 });
        return scenario with { ResumeSeconds = 2, Faults = [join, .. others] };
    }

    // The model's reader never ends and always reaches some member, so it only pauses, and the bystander stays on its side.
    public override bool Spares(VirtualProcess process, FaultKind kind) =>
        process == Bystander || (process == Reader && kind != ProcessFaults.Pause);

    public override bool Leads(VirtualProcess process) => process == Reader;

    public override void Prepare(VirtualMachine machine)
    {
        // An earlier process on this machine may have had the tag of the cache.
        machine.Options = machine.Options with { Tags = Defaults.Tags };

        if (NextHasCache)
        {
            VirtualCache.Prepare(machine);
        }
    }

    public override void Attach(VirtualProcess process)
    {
        if (NextHasCache)
        {
            _caches[process] = new VirtualCache(process, _options);
        }
    }

    public override void Started(VirtualProcess process)
    {
        if (process == Reader)
        {
            _reader = new TracedReader(_caches[process], _senders, Trace);
            Cluster.Happened = (Action)_reader.Look + _senders.Look;
            _reader.Read(loadSeconds: 0);
            RemoveAtSomeSender();
        }
        else if (_caches.TryGetValue(process, out var sender))
        {
            _senders.Add(sender);
        }
    }

    public override void RunTool(VirtualProcess tool)
    {
        if (_caches.TryGetValue(tool, out var sender))
        {
            _senders.Remove(sender);
        }
    }

    public override void Work()
    {
        if (_reader is null)
        {
            return;
        }

        if (Reader!.IsAvailable)
        {
            _reader.Read(loadSeconds: Random.Draw([0, 0, 2]) * Random.NextDouble());
        }

        if (Random.Next(3) == 0)
        {
            RemoveAtSomeSender();
        }
    }

    public override void Finish() { }

    private void RemoveAtSomeSender()
    {
        if (_senders.All.FindAll(sender => sender.IsAvailable) is { Count: > 0 } available)
        {
            _senders.Remove(Random.Draw(available));
        }
    }
}
