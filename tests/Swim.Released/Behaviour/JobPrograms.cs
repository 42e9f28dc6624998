using System.Reflection;
using System.Text;
using Swim.Host;
using Swim.Partitioning;
using MemberFilter = Swim.Host.MemberFilter;

namespace Swim.Released.Behaviour;

/// <summary>The programs of <see cref="JobCases"/>.</summary>
internal static class JobPrograms
{
    public const string StateIsKept = "the state keeps its value";
    public const string StateIsLost = "the state is overwritten";
    public const string MovesToNextOldest = "the job moves to the next oldest member";

    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(3);

    // No member is declared Down because the machine is busy.
    private static readonly SwimNodeOptions Patient = LocalNodes.Options with
    {
        Config = SwimConfig.Local() with { SuspectToDownAfter = TimeSpan.FromMinutes(1) },
    };

    public static async Task<string> WrapAsync(CancellationToken stop)
    {
        await using var nodes = new LocalNodes();
        var members = await FormAsync(nodes, 3, stop);
        var runs = new JobRuns();

        foreach (var (number, member) in members.Index())
        {
            var elsewhere = new ClusterJobOptions { Filter = new MemberFilter { Names = ["absent"] } };
            _ = ClusterJob.RunAsync(member, _ => Task.CompletedTask, elsewhere, null, stop);
            var wrapper = DispatchProxy.Create<ISwimCluster, Wrapper>();
            ((Wrapper)wrapper).Inner = member;
            _ = ClusterJob.RunAsync(
                wrapper,
                token => runs.RunAsync(number, token),
                new() { SettleTime = SettleTime },
                null,
                stop
            );
        }

        return await runs.OutcomeAsync(1, 2 * SettleTime, stop);
    }

    public static async Task<string> DisposeHolderAsync(CancellationToken stop)
    {
        await using var nodes = new LocalNodes();
        var members = await FormAsync(nodes, 2, stop);
        var runs = new JobRuns(timeToStop: TimeSpan.FromSeconds(6));
        Run(members, runs, new() { SettleTime = TimeSpan.FromSeconds(9) }, stop);
        await runs.BeginAsync(1, stop);
        await members[runs.Members.First()].DisposeAsync();
        return await runs.OutcomeAsync(2, TimeSpan.Zero, stop);
    }

    public static async Task<string> FillTagsAsync(CancellationToken stop)
    {
        await using var nodes = new LocalNodes();
        var members = await FormAsync(nodes, 2, stop);
        var runs = new JobRuns();
        Run(members, runs, new() { SettleTime = SettleTime }, stop);
        await runs.BeginAsync(1, stop);
        var tags = new Dictionary<string, string> { ["routes"] = new('x', 65_450) };
        await Task.WhenAll(members.Select(member => member.UpdateTagsAsync(tags, stop)));

        // The first look covers the time in which the members change over, and the second finds the job running afterwards.
        await runs.OutcomeAsync(1, 2 * SettleTime, stop);
        return await runs.OutcomeAsync(1, TimeSpan.Zero, stop);
    }

    public static Task<string> AddForEachZoneAsync(CancellationToken stop) =>
        ServeAsync(
            options => options.Tags["zone"] = "c",
            swim => Array.ForEach(["a", "b", "c"], zone => AddJob(swim, ("zone", zone))),
            stop
        );

    public static async Task<string> StartBesideSilentSeedAsync(CancellationToken stop)
    {
        using var seed = AbsentSeed.Silent();
        return await ServeAsync(
            options =>
            {
                options.Seeds.Add($"{seed.EndPoint}");
                LaterApi.Setting("AloneAfter", TimeSpan.FromSeconds(2))(options);
            },
            swim => AddJob(swim),
            stop
        );
    }

    public static async Task<string> SetOwnStateAsync(CancellationToken stop)
    {
        await using var nodes = new LocalNodes();
        var node = nodes.Start(Patient);
        var runs = new JobRuns();
        await node.SetStateAsync("run/RunAsync", "yes"u8.ToArray(), stop);

        // A job without a name is called like its method.
        _ = ClusterJob.RunAsync(
            node,
            new JobRuns.Job(runs).RunAsync,
            new() { SettleTime = SettleTime },
            null,
            stop
        );
        await runs.BeginAsync(1, stop);
        return await Waiting.HappensAsync(IsLost, SettleTime, stop) ? StateIsLost : StateIsKept;

        bool IsLost() =>
            !node.TryGetState("run/RunAsync", out var value) || Encoding.UTF8.GetString(value.Span) != "yes";
    }

    public static async Task<string> StopOldestAsync(CancellationToken stop)
    {
        await using var nodes = new LocalNodes();
        var members = await FormAsync(nodes, 3, stop);
        var runs = new JobRuns();
        var options = new ClusterJobOptions { SettleTime = SettleTime };
        LaterApi.Setting("RunOnEachSide", true)(options);
        Run(members, runs, options, stop);
        await runs.BeginAsync(1, stop);
        await members[0].DisposeAsync();
        await runs.BeginAsync(2, stop);
        return runs.Members.ToArray() is [0, 1]
            ? MovesToNextOldest
            : $"the job runs at {string.Join(", ", runs.Members)}";
    }

    private static async Task<SwimNode[]> FormAsync(LocalNodes nodes, int count, CancellationToken stop)
    {
        var first = nodes.Start(Patient with { Name = "m0" });
        SwimNode[] members =
        [
            first,
            .. Enumerable
                .Range(1, count - 1)
                .Select(number => nodes.Start(Patient with { Name = $"m{number}" }, first.LocalEndPoint)),
        ];
        await LocalNodes.MeetAsync(members, stop);
        return members;
    }

    private static void Run(
        SwimNode[] members,
        JobRuns runs,
        ClusterJobOptions options,
        CancellationToken stop
    )
    {
        foreach (var (number, member) in members.Index())
        {
            _ = ClusterJob.RunAsync(member, token => runs.RunAsync(number, token), options, null, stop);
        }
    }

    private static void AddJob(ISwimBuilder swim, params (string, string)[] tags) =>
        swim.AddClusterJob<JobRuns.Job>(job =>
        {
            job.SettleTime = SettleTime;
            job.Filter = new MemberFilter { Tags = tags.ToDictionary() };
        });

    private static async Task<string> ServeAsync(
        Action<SwimOptions> configure,
        Action<ISwimBuilder> add,
        CancellationToken stop
    )
    {
        var runs = new JobRuns();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        var swim = builder
            .Services.AddSingleton(runs)
            .AddSwim(options =>
            {
                PatientMember.Configure(options, Guid.NewGuid().ToString(), seed: null);
                configure(options);
            });
        add(swim);
        using var host = builder.Build();
        await host.StartAsync(stop);
        var outcome = await runs.OutcomeAsync(1, TimeSpan.Zero, stop);
        await host.StopAsync(stop);
        return outcome;
    }

    /// <summary>A program's own <see cref="ISwimCluster"/>, which forwards each call to a member.</summary>
    internal class Wrapper : DispatchProxy
    {
        public ISwimCluster Inner { get; set; } = null!;

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod!.Invoke(Inner, BindingFlags.DoNotWrapExceptions, null, args, null);
    }
}
