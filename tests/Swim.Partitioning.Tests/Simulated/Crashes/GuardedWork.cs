namespace Swim.Partitioning.Tests.Simulated;

/// <summary>The kinds of work that R22.16 covers. A leader is a job without a schedule.</summary>
public enum WorkKind
{
    Scheduled,
    Leader,
    Workers,
}

/// <summary>A virtual cluster with one kind of work, whose runs never finish. Each instance has all earlier instances as seeds.</summary>
internal sealed class GuardedWork
{
    private const string BadKey = "tenant-3";

    private readonly VirtualJob? _job;
    private readonly VirtualWorkers? _workers;

    public GuardedWork(WorkKind kind, int size, bool waitsAfterCrashes = true, SwimNodeOptions? node = null)
    {
        if (kind == WorkKind.Workers)
        {
            _workers = new VirtualWorkers(Cluster, 8) { Options = { WaitAfterCrashes = waitsAfterCrashes } };
        }
        else
        {
            var options = new ClusterJobOptions
            {
                Name = "report",
                Schedule = kind == WorkKind.Scheduled ? "20s" : null,
                WaitAfterCrashes = waitsAfterCrashes,
            };
            _job = new VirtualJob(Cluster, options);
        }

        var all = Cluster.Form(size, node, Prepare);
        Array.ForEach(all, one =>
            one.Options = one.Options with { Seeds = [.. all.Select(seed => seed.Seed)] }
        );
        Cluster.Within(45, () => IsRunning);
        Cluster.Run(3);
    }

    public VirtualCluster Cluster { get; } = new();

    public bool IsRunning => _workers?.AreAllRunning ?? _job!.Runners is [_];

    /// <summary>The machine that runs the job, or the worker of the key that <see cref="Poison"/> chooses.</summary>
    public VirtualMachine Runner => _workers?[BadKey].Machine ?? _job!.History[^1].Process.Machine;

    public List<LogEntry> Warnings => _workers?.Log.Entries(56) ?? _job!.Log.Entries(55);

    /// <summary>The text by which a warning names the poisoned work.</summary>
    public string Name => _workers is null ? "job report" : BadKey;

    /// <summary>Makes the work kill its process, beginning with the run under way.</summary>
    public void Poison(FatalWork fatal)
    {
        _workers?.Poison(BadKey, fatal);
        _job?.Poison(fatal);
    }

    public void Add()
    {
        var machine = Cluster.Add(null, Cluster.Running);
        Prepare(machine);
        machine.Start();
    }

    public void Replace(VirtualMachine machine, bool keepsAddress)
    {
        if (keepsAddress)
        {
            machine.Start();
        }
        else
        {
            Add();
        }
    }

    /// <summary>Kills the process on a machine, and returns the seconds until all work runs again.</summary>
    public double Kill(VirtualMachine machine)
    {
        machine.Crash();
        return Cluster.Within(1000, () => IsRunning);
    }

    private void Prepare(VirtualMachine machine)
    {
        _workers?.Prepare(machine);

        if (_job is not null)
        {
            machine.Job = _job;
        }
    }
}
