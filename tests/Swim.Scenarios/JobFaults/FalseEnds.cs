using System.Diagnostics;

namespace Swim.Scenarios.JobFaults;

/// <summary>Makes the faults that make a running member look as if it had crashed (R20.11).</summary>
/// <param name="scene">The cluster, and the length of the fault.</param>
/// <param name="atHolder">Whether the fault is at the holder, and not at another member.</param>
internal sealed class FalseEnds(Scene scene, bool atHolder)
{
    private const string ProxiedKill = "proxied-kill";

    // Within this time each connection carries a status, and each member has noticed a reset.
    private static readonly TimeSpan NoticeTime = TimeSpan.FromSeconds(2);

    private readonly int _victim = atHolder ? scene.Holder : scene.Others[^1];

    private Network Network => scene.Cluster.Network;

    /// <summary>Each of these faults once at the holder, and once at another member.</summary>
    public static IEnumerable<Fault> Faults =>
        from atHolder in new[] { true, false }
        let who = atHolder ? "holder" : "other"
        let whose = atHolder ? "the holder" : "another member"
        from fault in new (
            string Name,
            int? Seconds,
            string Summary,
            Func<FalseEnds, Task<Expectation>> Make,
            int MinSize
        )[]
        {
            (
                "reset-split",
                30,
                $"TCP is reset at {whose}, which is then cut off",
                ends => ends.ResetThenSplitAsync(),
                2
            ),
            ("reset", 25, $"TCP is reset at {whose}", ends => ends.ResetAsync(), 2),
            ("reject", 25, $"a firewall rejects TCP and UDP at {whose}", ends => ends.RejectAsync(), 3),
            ("short-reset", 5, $"TCP is reset at {whose}", ends => ends.ResetAsync(), 2),
            (
                "proxy",
                5,
                $"the proxy of {whose} is killed and restarted",
                ends => ends.RestartProxyAsync(),
                2
            ),
            (
                ProxiedKill,
                null,
                $"{whose} gets SIGKILL behind a proxy",
                ends => ends.KillBehindProxyAsync(),
                2
            ),
        }
        select new Fault(
            $"{fault.Name}-{who}",
            fault.Seconds,
            fault.Summary,
            scene => fault.Make(new FalseEnds(scene, atHolder)),
            fault.MinSize,
            // Either member may hold the scheduled job.
            IsFatalTo: setup => fault.Name == ProxiedKill && setup.DependsOnHolder
        );

    /// <summary>The holder keeps its lease, because its renewals continue in datagrams (R20.14).</summary>
    private async Task<Expectation> ResetAsync()
    {
        await scene.HoldAsync(Network.RejectAsync(_victim));
        return Expectation.Undisturbed;
    }

    private async Task<Expectation> ResetThenSplitAsync()
    {
        await Network.RejectAsync(_victim);
        await Task.Delay(NoticeTime);
        int[] rest = [.. scene.Others.Append(scene.Holder).Where(machine => machine != _victim)];
        await scene.HoldAsync(Network.SplitAsync([_victim], rest));
        return atHolder ? scene.HolderIsCutOff : Expectation.Undisturbed;
    }

    private async Task<Expectation> RejectAsync()
    {
        await scene.HoldAsync(Network.RejectAsync(_victim, rejectsUdp: true));
        return atHolder ? Expectation.SilentLoss : Expectation.Undisturbed;
    }

    private async Task<Expectation> RestartProxyAsync()
    {
        using var first = await InsertProxyAsync();
        await scene.HoldAsync(KillAsync(first));
        using var second = await StartProxyAsync();
        await scene.Cluster.WaitForHoldersAsync(30);
        await Network.HealAsync();
        await KillAsync(second);
        return Expectation.Undisturbed;
    }

    private async Task<Expectation> KillBehindProxyAsync()
    {
        using var proxy = await InsertProxyAsync();
        await scene.Cluster.KillAsync(_victim);
        var crash = Expectation.Crash(scene.Cluster.Setup);
        await scene.Cluster.WaitForHoldersAsync(crash.MaxGap + 30);
        await KillAsync(proxy);
        return atHolder ? crash : Expectation.Undisturbed;
    }

    /// <summary>Only new connections are redirected, so the open ones are reset.</summary>
    private async Task<Process> InsertProxyAsync()
    {
        var proxy = await StartProxyAsync();
        await Network.InterceptAsync(_victim);
        await Network.RejectAsync(_victim);
        await Task.Delay(NoticeTime);
        await Network.AcceptAsync(_victim);

        // A scheduled run needs a quorum, so two of them show that the new connections are open.
        await scene.Cluster.WaitForHoldersAsync(30);
        await scene.Cluster.WaitForHoldersAsync(30);
        return proxy;
    }

    private async Task<Process> StartProxyAsync()
    {
        var proxy = await Network.StartProxyAsync(_victim);
        scene.Cluster.History.Note("the proxy is listening");
        return proxy;
    }

    private Task KillAsync(Process proxy)
    {
        scene.Cluster.History.Note("the proxy is killed");
        proxy.Kill();
        return proxy.WaitForExitAsync().WaitAsync(Tool.Deadline);
    }
}
