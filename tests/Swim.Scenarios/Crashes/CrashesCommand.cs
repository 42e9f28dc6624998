using System.Diagnostics;
using Swim.Benchmarks;
using static Swim.Scenarios.Crashes.CrashCluster;

namespace Swim.Scenarios.Crashes;

/// <summary>The scenario <c>crashes</c>.</summary>
internal static class CrashesCommand
{
    private const string Usage = """
        usage: Swim.Scenarios crashes [--json]

        Takes two clusters of five machines through the same faults, one with FastCrashDetection and one without, in about ten minutes.
        It fails if a closed port makes a running member Down, except behind a firewall that rejects all its packets, or if none ends a crash.
        It needs Linux, root, iproute2 and nftables. No packet leaves its own network namespace.
        """;

    private static readonly TimeSpan LossTime = TimeSpan.FromSeconds(40);

    // A trial is one fault with its expected result, and may return the seconds until all members agree. Heavy loss comes last, because members need
    // a while to regain their health.
    private static readonly Trial[] Trials =
    [
        .. Enumerable.Repeat(new Trial("kill -9", ClosedPort: true, async one => await one.KillAsync(1)), 5),
        .. Enumerable.Repeat(
            new Trial("kill -9 of three", ClosedPort: true, async one => await one.KillAsync(3)),
            3
        ),
        new("lost machine", ClosedPort: false, LoseMachineAsync),
        Harmless("pauses", one => one.PauseAsync()),
        Harmless("starved pool", one => Lasting(one[Last].TypeAsync("starve"), TimeSpan.FromSeconds(12))),
        Harmless("rejecting link", one =>
            Lasting(one.Network.RejectLinkAsync(0, Last), TimeSpan.FromSeconds(15))
        ),
        Harmless("only TCP, pauses", one => PauseAfterAsync(one, one.Network.RejectUdpAsync(Last))),
        Harmless("rejected checks, pauses", one => PauseAfterAsync(one, one.Network.RejectChecksAsync(Last))),
        Harmless("ended connections", EndConnectionsAsync),
        Harmless("reset TCP, pauses", one => PauseAfterAsync(one, ResetTcpAsync(one))),
        Harmless("restarting sidecar", RestartSidecarAsync),
        .. Enumerable.Repeat(new Trial("rejected for 3 s", ClosedPort: null, RejectAllAsync), 3),
        Harmless("30% loss", one => Lasting(one.Network.LoseAsync(30), LossTime)),
        Harmless("60% loss", one => Lasting(one.Network.LoseAsync(60), LossTime)),
    ];

    public static async Task<int> RunAsync(string[] arguments)
    {
        if (arguments is ["--help" or "-h"])
        {
            Console.WriteLine(Usage);
            return 0;
        }

        return arguments is [] or ["--json"]
            ? await Sandbox.RunAsync(() => CompareAsync(new Report(arguments is ["--json"])))
            : throw new CannotRunException(Usage);
    }

    private static async Task<int> CompareAsync(Report report)
    {
        await using var usual = new CrashCluster("usual", isFast: false);
        await using var fast = new CrashCluster("fast", isFast: true);
        await Task.WhenAll(usual.Network.BuildAsync(Last + 1), fast.Network.BuildAsync(Last + 1));
        var hasFailed = false;

        foreach (var trial in Trials)
        {
            var outcomes = await Task.WhenAll(RunAsync(trial, usual), RunAsync(trial, fast));
            var isExpected = trial.ClosedPort is not { } expected || expected == outcomes[1].ClosedPorts > 0;
            hasFailed |= !isExpected;
            report.Add(
                new
                {
                    fault = trial.Name,
                    seconds = outcomes[0].Seconds,
                    fastSeconds = outcomes[1].Seconds,
                    downs = outcomes[0].Downs,
                    fastDowns = outcomes[1].Downs,
                    closedPorts = outcomes[1].ClosedPorts,
                    isExpected,
                }
            );
        }

        return hasFailed ? 1 : 0;
    }

    private static async Task<(double? Seconds, int Downs, int ClosedPorts)> RunAsync(
        Trial trial,
        CrashCluster cluster
    )
    {
        await cluster.FillAsync();
        var (downs, closedPorts) = (cluster.Downs, cluster.ClosedPorts);
        var seconds = await trial.RunAsync(cluster);
        await cluster.Network.HealAsync();
        return (seconds, cluster.Downs - downs, cluster.ClosedPorts - closedPorts);
    }

    private static Trial Harmless(string name, Func<CrashCluster, Task> run) =>
        new(name, ClosedPort: false, async cluster =>
        {
            await run(cluster);
            return null;
        });

    private static async Task Lasting(Task begun, TimeSpan time)
    {
        await begun;
        await Task.Delay(time);
    }

    private static async Task<double?> LoseMachineAsync(CrashCluster cluster)
    {
        await cluster.Network.UnplugAsync([Last]);
        return await cluster.KillAsync(1);
    }

    private static async Task PauseAfterAsync(CrashCluster cluster, Task fault)
    {
        await Lasting(fault, TimeSpan.FromSeconds(12));
        await cluster.PauseAsync();
    }

    private static async Task EndConnectionsAsync(CrashCluster cluster)
    {
        for (var round = 0; round < 8; round++)
        {
            await Lasting(cluster.Network.EndConnectionsAsync(Last), TimeSpan.FromSeconds(2));
        }
    }

    private static async Task ResetTcpAsync(CrashCluster cluster)
    {
        await cluster.Network.RejectAsync(Last);
        await cluster.Network.EndConnectionsAsync(Last);
    }

    /// <summary>Puts a proxy before the last member, and kills that proxy three times. Connections are refused until the next proxy listens.</summary>
    private static async Task RestartSidecarAsync(CrashCluster cluster)
    {
        await cluster.Network.InterceptAsync(Last);

        for (var round = 0; round < 3; round++)
        {
            using var proxy = await cluster.Network.StartProxyAsync(Last);
            await Lasting(cluster.Network.EndConnectionsAsync(Last), TimeSpan.FromSeconds(8));
            proxy.Kill();
            await Task.Delay(TimeSpan.FromSeconds(2));
        }
    }

    /// <summary>Rejects all traffic of the last member for three seconds. The returned time counts from the end of that fault.</summary>
    private static async Task<double?> RejectAllAsync(CrashCluster cluster)
    {
        await Lasting(cluster.Network.RejectAsync(Last, rejectsUdp: true), TimeSpan.FromSeconds(3));
        await cluster.Network.HealAsync();
        var clock = Stopwatch.StartNew();
        await cluster.AgreeAsync();
        return Math.Round(clock.Elapsed.TotalSeconds, 1);
    }

    /// <param name="Name">The fault.</param>
    /// <param name="ClosedPort">Whether a closed port must make a member Down, or must not; null if it may.</param>
    /// <param name="RunAsync">Causes the fault, and lets it last.</param>
    private sealed record Trial(string Name, bool? ClosedPort, Func<CrashCluster, Task<double?>> RunAsync);
}
