namespace Swim.Compatibility.Tests.Mixed;

/// <summary>Processes of the shop in one cluster, and the runs of their jobs and workers.</summary>
/// <param name="hasKey">Whether each instance gets the cluster's key.</param>
internal sealed class ShopCluster(bool hasKey = true) : IAsyncDisposable
{
    private static readonly string[] Tenants = ["north", "south", "east", "west"];

    private readonly Folder _folder = new();
    private readonly string[] _keySettings = hasKey ? [$"Swim:Keys:0={SwimKey.Create().Reveal()}"] : [];
    private readonly List<MemberProcess> _started = [];
    private readonly List<Shop> _serving = [];
    private readonly List<Run> _runsOfStopped = [];

    /// <summary>The instances that run, the oldest first.</summary>
    public IReadOnlyList<Shop> Serving => _serving;

    /// <summary>Starts an instance, which has joined when this returns.</summary>
    /// <param name="program">The program of the instance.</param>
    /// <param name="settings">Settings that replace the usual ones, each as <c>KEY=VALUE</c>.</param>
    public async Task<Shop> AddAsync(ReleasedProgram program, params string[] settings)
    {
        var name = $"{program.Libraries}-{_started.Count}";
        string[] joining = _serving is [.., var seed]
            ? [$"Swim:Seeds:0={seed.Address}", $"Swim:JoinTimeout={Deadline.Generous}"]
            : ["Swim:AcknowledgedChecks=no-seeds"];
        var process = new MemberProcess(
            program,
            [
                "shop",
                $"Swim:Name={name}",
                .. _keySettings,
                "SettleTime=00:00:02",
                $"LastRunFile={_folder[name]}",
                $"WitnessFile={_folder["witness.sqlite"]}",
                $"Tenants={string.Join(',', Tenants)}",
                $"Permits={OrderLimit.Permits}",
                .. joining,
                .. settings,
            ]
        );
        _started.Add(process);
        var address = await process.StartedAsync();
        var url = new Uri((await process.AskAsync("url")).GetString()!);
        _serving.Add(new Shop(name, program, process, address, url));
        return _serving[^1];
    }

    public async Task StopAsync(Shop shop)
    {
        _serving.Remove(shop);
        await shop.AskAsync("stop");
        _runsOfStopped.AddRange(await RunsAsync(shop));
        await shop.Process.LeaveAsync();
    }

    /// <summary>Waits until the job without a schedule and all workers run, and until a run of the scheduled job has begun from now on.</summary>
    public Task JobsRunAsync()
    {
        var since = DateTimeOffset.UtcNow;
        string[] lasting = ["Watch", .. Tenants.Select(key => $"Tenant {key}")];

        return Deadline.PollAsync(
            async () =>
            {
                var runs = (await Task.WhenAll(_serving.Select(RunsAsync))).SelectMany(own => own).ToList();
                return lasting.All(job => runs.Exists(run => run.Job == job && run.Ended is null))
                    && runs.Exists(run => run.Job == "Report" && run.Began > since);
            },
            () => $"the jobs run at one of {string.Join(", ", _serving)}",
            MemberProcess.LookPause
        );
    }

    /// <summary>Stops all instances, the youngest first, and checks that no run has overlapped another, or repeated one that was not cancelled. Returns the runs.</summary>
    public async Task<IReadOnlyList<Run>> StopAndCheckRunsAsync()
    {
        while (_serving is [.., var youngest])
        {
            await StopAsync(youngest);
        }

        var runs = _runsOfStopped.OrderBy(run => run.Job).ThenBy(run => run.Began).ToList();
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', runs));
        var pairs = runs.Zip(runs.Skip(1)).Where(pair => pair.First.Job == pair.Second.Job).ToList();
        Offenders.AssertNone(
            from pair in pairs
            where pair.First.Ended is null || pair.Second.Began < pair.First.Ended
            select $"{pair.Second} overlaps {pair.First}"
        );

        // A run begins a moment after it was planned, so on a busy machine one process may begin two runs in one second.
        Offenders.AssertNone(
            from pair in pairs
            where pair.First.Job == "Report" && pair.First.Shop != pair.Second.Shop
            where !pair.First.WasCancelled
            where pair.First.Began.ToUnixTimeSeconds() == pair.Second.Began.ToUnixTimeSeconds()
            select $"{pair.Second} repeats {pair.First}"
        );
        return runs;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_started.Select(process => process.DisposeAsync().AsTask()));
        _folder.Dispose();
    }

    private static async Task<IEnumerable<Run>> RunsAsync(Shop shop) =>
        (await shop.Process.AskAsync("runs")).Deserialize<Run[]>()!.Select(run => run with { Shop = shop });

    /// <summary>A run of a job, or of the worker for one key. It has no end while it is in progress.</summary>
    public sealed record Run(string Job, DateTimeOffset Began, DateTimeOffset? Ended, bool WasCancelled)
    {
        [System.Text.Json.Serialization.JsonIgnore]
        public Shop Shop { get; init; } = null!;

        public override string ToString() => $"{Job} at {Shop.Name}, {Began:mm:ss.fff} to {Ended:mm:ss.fff}";
    }
}
