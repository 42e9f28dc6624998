namespace Swim.Partitioning.Tests.Simulated;

/// <summary>A service with one job and default settings, whose seeds have one of the manual's forms. Each step checks that the job never runs twice.</summary>
public abstract class SeededService : LeasedCluster
{
    private protected const int NotAdmitted = 102;
    private protected const int JobIsStuck = 6;

    /// <summary>From a start to the first run: the wait for running members, the job's SettleTime, and the first probes.</summary>
    private protected const double StartSeconds = 20;

    /// <summary>From the first evidence to the next run.</summary>
    private protected const double EvidenceSeconds = 150;

    private readonly Table _table = new();
    private VirtualMachine[] _listed = [];
    private string _form = "";

    protected SeededService() =>
        Cluster.Happened = () =>
            Assert.True(
                Job.Runners.Count(one => !one.IsUnplugged) <= 1,
                $"The job runs twice at {Cluster.Seconds} s."
            );

    private protected bool IsTableDown
    {
        set => _table.IsDown = value;
    }

    /// <summary>Whether the machines that are added from now on keep a members file, as a service does by default.</summary>
    private protected bool HasMembersFiles { get; set; }

    private protected bool HasHolder => Job.Runners.Any(one => !one.IsUnplugged);

    /// <summary>Adds machines that have not started. The seeds list all of them.</summary>
    private protected VirtualMachine[] Plan(int size, string form)
    {
        _form = form;
        VirtualMachine[] all = [.. Enumerable.Range(0, size).Select(_ => Cluster.Add())];
        List(all);
        Array.ForEach(all, Configure);
        return all;
    }

    /// <summary>Starts a service, and returns its machines with the holder first.</summary>
    private protected VirtualMachine[] Run(int size, string form)
    {
        var all = Plan(size, form);
        Array.ForEach(all, one => one.Start());
        Cluster.Within(StartSeconds, () => HasHolder);
        Cluster.Run(10);
        return [.. Job.Runners, .. all.Except(Job.Runners)];
    }

    /// <summary>Adds a machine that has not started. Seeds that can change then list it too.</summary>
    private protected VirtualMachine AddListed()
    {
        var added = Cluster.Add();
        List([.. _listed, added]);
        Configure(added);
        return added;
    }

    private protected void List(params VirtualMachine[] machines)
    {
        _listed = machines;
        _table.Seeds = [.. machines.Select(one => one.Seed)];
        Cluster.Balancer.Machines = [.. machines];
        Cluster.Names.Clear();

        foreach (var machine in machines)
        {
            Cluster.Names["web"] = [.. Cluster.Names.GetValueOrDefault("web", []), machine.EndPoint];
            Cluster.Names["tasks.web"] = Cluster.Names["web"];
            Cluster.Names[$"web-{machine.Number}"] = [machine.EndPoint];
        }
    }

    private protected void Unlist(params VirtualMachine[] machines) => List([.. _listed.Except(machines)]);

    private protected static void Lose(params VirtualMachine[] machines)
    {
        foreach (var machine in machines)
        {
            machine.IsUnplugged = true;
            machine.Crash();
        }
    }

    private protected static void AssertWaits(VirtualMachine machine, string reason)
    {
        Assert.False(machine.Parts.Permit.MayServe);
        Assert.Matches($"waits.*{reason}.*run: swim join", machine.Hint(SwimHintKind.NotAdmitted)?.Text);
        Assert.Contains(machine.Process.Log.Entries(NotAdmitted), entry => entry.Message.Contains(reason));
    }

    private void Configure(VirtualMachine machine)
    {
        string[] seeds = _form switch
        {
            "addresses" => [.. _listed.Select(one => $"{one.EndPoint}")],
            "second addresses" => [.. _listed.Select(one => $"{one.SecondEndPoint}")],
            "the other addresses" => [.. _listed.Except([machine]).Select(one => $"{one.EndPoint}")],
            "the first address" => [$"{_listed[0].EndPoint}"],
            "one name" => ["web"],
            "the tasks of a swarm" => ["tasks.web"],
            "a name for each" => [.. _listed.Select(one => $"web-{one.Number}")],
            "a balancer" => [$"{VirtualBalancer.EndPoint}"],
            "a table" => [],
            _ => throw new InvalidOperationException(_form),
        };
        machine.Job = Job;
        machine.Options = machine.Options with
        {
            Seeds = [.. seeds.Select(SeedAddress.Parse)],
            SeedProviders = _form == "a table" ? [_table] : [],
            MembersPath = HasMembersFiles ? "members" : null,
            HasDefaultMembersPath = HasMembersFiles,
        };
    }

    /// <summary>Stands for the table of seeds in a database.</summary>
    private sealed class Table : ISeedTable
    {
        public event EventHandler? SeedsChanged
        {
            add { }
            remove { }
        }

        public IReadOnlyList<SeedAddress> Seeds { get; set; } = [];
        public bool IsDown { get; set; }
        public string Description => "the table swim_seeds in the database";
        public bool AwaitsRenewals => false;

        public ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken) =>
            IsDown ? throw new InvalidOperationException("The database is down.") : new(Seeds);
    }
}
