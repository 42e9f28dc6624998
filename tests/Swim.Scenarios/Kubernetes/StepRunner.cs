using System.Text.Json.Nodes;

namespace Swim.Scenarios.Kubernetes;

/// <summary>Carries out steps under traffic. A step lasts until the shop works normally again, so that the step's figures include all its costs.</summary>
internal sealed class StepRunner(Deployment deployment, Customer customer, Traffic traffic)
{
    // How long a pod is frozen. That is longer than the takeover of a job, and shorter than the time after which the liveness probe restarts the pod.
    private static readonly TimeSpan FreezeTime = TimeSpan.FromSeconds(35);

    // The wait at the end of a step. The wait is longer than the detection of a failure, whose effects must not fall into the next step.
    private const double CalmSeconds = 12;

    // How long a pod that cannot join is watched. That is longer than the 30 seconds after which closed ports count, plus minReadySeconds.
    private const double RefusedSeconds = 50;

    private Thaw? _thaw;
    private double _lastStepEnded;

    public async Task BeginAsync()
    {
        await SettleAsync();
        _lastStepEnded = Clock.Now;
    }

    /// <summary>Returns the figures of the step, and what was wrong in it.</summary>
    public async Task<(object Row, string[] Violations)> TakeAsync(Step step)
    {
        var since = _lastStepEnded;
        await step.TakeAsync(this);
        await SettleAsync();
        _lastStepEnded = Clock.Now;
        await traffic.FlushAsync();
        var verdict = new Verdict(step.Name, step.IsOrderly, traffic.Requests, since, _lastStepEnded);
        return (verdict.Row, [.. verdict.Violations(_thaw)]);
    }

    /// <summary>Runs a command of kubectl that must replace all pods.</summary>
    public async Task RollAsync(params string[] command)
    {
        var old = (await deployment.PodsAsync()).Select(pod => pod.Name).ToList();
        await Deployment.KubectlAsync(command);
        await Clock.UntilAsync(
            async () => !(await deployment.PodsAsync()).Any(pod => old.Contains(pod.Name)),
            "all pods are replaced"
        );
    }

    /// <summary>The new pod gets an address, and its process fails at each start. Its third restart comes after about 40 seconds.</summary>
    public async Task DeployBrokenVersionAsync()
    {
        await Deployment.KubectlAsync("set", "env", "deployment/web", "DOTNET_STARTUP_HOOKS=Missing");
        await Clock.UntilAsync(
            async () => (await deployment.PodsAsync()).Any(pod => pod.Restarts >= 3),
            "the new pod keeps failing"
        );
        await Deployment.KubectlAsync("rollout", "undo", "deployment/web");
    }

    /// <summary>
    /// R17.12: a rollout stops at its first pod if that pod cannot join. To emulate a network policy, a rule of the node's bridge drops Swim's packets from and to new pods.
    /// With a wrong seed, that rule keeps the old pods from finding the new pod through their own seeds.
    /// </summary>
    public async Task DeployWithoutJoiningAsync(string seed)
    {
        var pods = await deployment.PodsAsync();
        var addresses = string.Join(", ", pods.Select(pod => pod.Address.Host));
        var swim = "meta l4proto { tcp, udp } th dport 7946";
        var rule = $"{swim} ip saddr != {{ {addresses} }} drop; {swim} ip daddr != {{ {addresses} }} drop;";
        await Tool.RunAsync([
            "nft",
            $"table bridge new-pods {{ chain pods {{ type filter hook forward priority 0; {rule} }}; }}",
        ]);

        // The second variable starts a rollout even if the seed stays the same.
        await RollUntilStoppedAsync("set", "env", "deployment/web", $"Swim__Seeds__0={seed}", "Release=2");
        await Tool.RunAsync(["nft", "delete table bridge new-pods"]);
    }

    /// <summary>
    /// R17.12: a rollout stops at its first pod if that pod has another key. The customer's login then stays valid, which shows that the shared state has
    /// survived, because the keys of logins are on no volume.
    /// </summary>
    public async Task DeployWrongKeyAsync()
    {
        await Deployment.WriteNewKeyAsync("wrong-key");
        await RollUntilStoppedAsync(
            "patch",
            "deployment/web",
            "--patch",
            """{"spec":{"template":{"spec":{"volumes":[{"name":"keys","secret":{"secretName":"wrong-key"}}]}}}}"""
        );
    }

    public async Task EvictAsync()
    {
        var holder = await HolderAsync();
        var other = (await deployment.PodsAsync()).First(pod => pod.Name != holder.Name);

        if (!await deployment.TryEvictAsync(holder) || await deployment.TryEvictAsync(other))
        {
            throw new StepFailedException(
                "The disruption budget must allow one eviction, and no second one."
            );
        }
    }

    public async Task DeleteWithoutGraceAsync() =>
        await Deployment.KubectlAsync(
            "delete",
            "pod",
            (await HolderAsync()).Name,
            "--grace-period=0",
            "--force"
        );

    public async Task KillAsync()
    {
        var holder = await HolderAsync();
        await Deployment.SignalAsync(holder, "SIGKILL");
        await Clock.UntilAsync(
            async () =>
                (await deployment.PodsAsync()).Any(pod =>
                    pod.Name == holder.Name && pod.Restarts > holder.Restarts
                ),
            "the container restarts"
        );
    }

    public async Task FreezeAsync()
    {
        var holder = await HolderAsync();
        await traffic.SpareAsync(holder.Name);
        await Deployment.SignalAsync(holder, "SIGSTOP");
        await Task.Delay(FreezeTime);

        // This request is the first that the pod answers, before it can have heard of the prices that it has missed.
        traffic.Read(holder.Address);
        _thaw = new Thaw(holder.Name, Clock.Now);
        await Deployment.SignalAsync(holder, "SIGCONT");
        await traffic.SpareAsync(null);
    }

    /// <summary>A pod is replaced at once, so that it starts with only the new key while the others may still have only the old one.</summary>
    public async Task RotateKeyAsync()
    {
        var id = await Deployment.ReplaceKeyAsync();
        await Deployment.KubectlAsync("delete", "pod", (await HolderAsync()).Name, "--wait=false");
        await Clock.UntilAsync(deployment.IsRolledOutAsync, "the new pod is ready");

        foreach (var pod in await deployment.PodsAsync())
        {
            await Clock.UntilAsync(
                async () =>
                    JsonNode.Parse(await customer.ReadDashboardAsync(pod.Address, "keys"))!["keys"]!.AsArray()
                        is [{ } only]
                    && (string?)only["id"] == id,
                $"{pod.Name} has only the new key"
            );
        }
    }

    /// <summary>Runs a command of kubectl whose new pod must not become ready, and then undoes the command.</summary>
    private async Task RollUntilStoppedAsync(params string[] command)
    {
        var old = (await deployment.PodsAsync()).Select(pod => pod.Name).ToHashSet();
        await Deployment.KubectlAsync(command);
        await Clock.UntilAsync(
            async () =>
                (await deployment.PodsAsync()).Any(pod => !old.Contains(pod.Name) && pod.Container != ""),
            "the new pod starts"
        );

        var until = Clock.Now + RefusedSeconds;
        await Clock.UntilAsync(
            async () =>
                (await deployment.PodsAsync()).All(pod =>
                    pod.Restarts == 0 && pod.IsReady == old.Contains(pod.Name)
                )
                    ? Clock.Now >= until
                    : throw new StepFailedException(
                        "Only the old pods may be ready while the new pod cannot join."
                    ),
            "the rollout stays at its first pod"
        );
        await Deployment.KubectlAsync("rollout", "undo", "deployment/web");
        await Clock.UntilAsync(deployment.IsRolledOutAsync, "the new pod is gone");
    }

    private async Task<Pod> HolderAsync()
    {
        string? holder = null;
        await Clock.UntilAsync(() => (holder = new JobJournal().Holder) is not null, "a pod runs the job");
        return (await deployment.PodsAsync()).Single(pod => pod.Name == holder);
    }

    private async Task SettleAsync()
    {
        await Clock.UntilAsync(deployment.IsRolledOutAsync, "all pods are ready");
        await Task.Delay(TimeSpan.FromSeconds(CalmSeconds));
        await HolderAsync();
        await Clock.UntilAsync(
            async () =>
                await deployment.IsRolledOutAsync() && (await deployment.PodsAsync()).All(HasCacheHits),
            "all pods answer from their caches"
        );
    }

    private bool HasCacheHits(Pod pod)
    {
        var since = Clock.Now - 3;
        return traffic
            .Requests.Where(request => request.Began > since && request.Page?.Pod == pod.Name)
            .CountBy(request => request.Page!.LoadedAt)
            .Any(load => load.Value >= 3);
    }
}
