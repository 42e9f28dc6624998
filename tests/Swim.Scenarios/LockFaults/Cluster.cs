using Swim.Host;

namespace Swim.Scenarios.LockFaults;

/// <summary>Instances of the sample and a database, each on a machine of its own. No relay hides a lost machine from the database.</summary>
/// <param name="name">The name of its log file.</param>
/// <param name="starts">Limits how many clusters start processes at once.</param>
internal sealed class Cluster(int size, string bridge, string name, SemaphoreSlim starts)
    : ProcessCluster<Instance>
{
    private readonly string _key = SwimKey.Create().Reveal();
    private PostgresServer? _database;

    public int Size => size;

    public Network Network { get; } = new(bridge);

    public PostgresServer Database => _database!;

    public Ledger Ledger => new(Database.SocketConnectionString);

    /// <summary>The machines of the instances that hold no lock at first.</summary>
    public int[] Others => [.. Enumerable.Range(1, size - 1)];

    /// <summary>An instance on this machine has no seeds, so it is a second cluster.</summary>
    public int SpareMachine => size;

    public int DatabaseMachine => size + 1;

    /// <summary>The time from which the pause in writes is measured: the start of the fault, or the return of the database if the database was down.</summary>
    public double PauseCountsFrom { get; set; }

    public static async Task UntilAsync(Func<bool> holds, string what)
    {
        // Dozens of clusters wait at once, so they poll less often than a test does.
        using var glance = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        var deadline = Instance.Now + Deadline.Longest.TotalSeconds;

        while (!holds())
        {
            if (Instance.Now > deadline)
            {
                throw new TimeoutException($"Not within {Deadline.Longest}: {what}");
            }

            await glance.WaitForNextTickAsync();
        }
    }

    /// <summary>Completes when machine 0 holds all locks, and is in the middle of the job's transaction.</summary>
    public async Task StartAsync()
    {
        await InTurnAsync(StartDatabaseAsync);
        await InTurnAsync(() => Start(0).StartedAsync());
        var holder = this[0];
        await UntilAsync(
            () => Ledger.Locks.All(one => holder.Count($"of the lock {one}") > 0),
            $"the first instance of {name} has all locks"
        );

        await InTurnAsync(() => Task.WhenAll(Others.Select(other => Start(other).StartedAsync())));
        await UntilAsync(
            () => Others.All(other => this[other].Count("which holds its lease") >= 2),
            $"the other instances of {name} know the holder of the job and the leader"
        );

        // The holder has a whole period of the job to make the others voters.
        await NextRunAsync();
        await NextRunAsync();
        PauseCountsFrom = Instance.Now;
    }

    /// <summary>Kills all instances during a run, and starts new ones. No other cluster starts until they work, because that would lengthen the pause.</summary>
    /// <param name="clockOffset">The error of their clocks, in the form of faketime.</param>
    public Task RestartAsync(string clockOffset) =>
        InTurnAsync(async () =>
        {
            int[] all = [0, .. Others];
            await NextRunAsync();
            PauseCountsFrom = Instance.Now;
            await KillAsync(all);
            var restarted = Array.ConvertAll(all, machine => Start(machine, clockOffset));
            await UntilAsync(
                () => restarted.Any(one => one.HasInvoicedAnotherDay),
                "the job runs by the wrong clock"
            );
        });

    /// <param name="clockOffset">The error of its clock, in the form of faketime; null for none.</param>
    /// <param name="furtherSettings">Arguments beside those that all instances have.</param>
    public Instance Start(int machine, string? clockOffset = null, params string[] furtherSettings)
    {
        var seeds = Enumerable.Range(0, size).Select(seed => $"{Network.AddressOf(seed)}:7946");
        string[] settings =
        [
            "--Urls=http://127.0.0.1:0",
            $"--ConnectionStrings:Shop={Database.ConnectionString}",
            $"--Swim:Bind={Network.AddressOf(machine)}:7946",
            $"--Swim:Keys={_key}",
            machine == SpareMachine
                ? "--Swim:AcknowledgedChecks=no-seeds"
                : $"--Swim:Seeds={string.Join(',', seeds)}",
            .. furtherSettings,
        ];
        return Add(Instance.Start(Network.On(machine), clockOffset, settings), machine);
    }

    public Task KillAsync(int[] machines) => Task.WhenAll(machines.Select(one => this[one].CrashAsync()));

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await (_database?.DisposeAsync() ?? default);
        Network.Dispose();
        await SaveLogAsync();
    }

    private Task NextRunAsync()
    {
        var runs = this[0].Count(Instance.Writing);
        return UntilAsync(() => this[0].Count(Instance.Writing) > runs, $"the job of {name} runs");
    }

    private async Task InTurnAsync(Func<Task> work)
    {
        await starts.WaitAsync();

        try
        {
            await work();
        }
        finally
        {
            starts.Release();
        }
    }

    private async Task StartDatabaseAsync()
    {
        await Network.BuildAsync(DatabaseMachine + 1);
        _database = await PostgresServer.StartAsync(
            hasSocketFile: true,
            machine: new(Network.On(DatabaseMachine), Network.AddressOf(DatabaseMachine))
        );
        await Ledger.CreateAsync();
    }

    private Task SaveLogAsync()
    {
        var folder = Directory.CreateDirectory(RepositoryFiles.PathOf("artifacts", "lock-faults"));
        var lines =
            from process in Started.Index()
            from line in process.Item.Lines
            orderby line.At
            select $"{line.At - PauseCountsFrom, 7:0.00} process {process.Index}: {line.Text}";
        return File.WriteAllLinesAsync(Path.Combine(folder.FullName, $"{name}.log"), lines);
    }
}
