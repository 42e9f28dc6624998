namespace Swim.Scenarios.Kubernetes;

/// <summary>Something that happens to the shop. No request may fail in an orderly step.</summary>
internal sealed record Step(string Name, bool IsOrderly, Func<StepRunner, Task> TakeAsync)
{
    /// <summary>The steps, in their order. The faults hit the pod that runs the job.</summary>
    public static readonly Step[] All =
    [
        new("quiet", IsOrderly: true, _ => Task.Delay(TimeSpan.FromSeconds(10))),
        new("update", IsOrderly: true, runner =>
            runner.RollAsync("set", "image", "deployment/web", "web=registry.example.org/web:2")
        ),
        new("undo", IsOrderly: true, runner => runner.RollAsync("rollout", "undo", "deployment/web")),
        new("wrong-key", IsOrderly: true, runner => runner.DeployWrongKeyAsync()),
        new("wrong-port", IsOrderly: true, runner => runner.DeployWithoutJoiningAsync("web-swim:7000")),
        new("blocked", IsOrderly: true, runner => runner.DeployWithoutJoiningAsync("web-swim:7946")),
        new("to-6", IsOrderly: true, _ => ScaleAsync(6)),
        new("to-2", IsOrderly: true, _ => ScaleAsync(2)),
        new("to-3", IsOrderly: true, _ => ScaleAsync(3)),
        new("evict", IsOrderly: true, runner => runner.EvictAsync()),
        // This step comes before a pod vanishes, because the others would keep the old key for that pod for an hour.
        new("rotate", IsOrderly: true, runner => runner.RotateKeyAsync()),
        new("force", IsOrderly: false, runner => runner.DeleteWithoutGraceAsync()),
        new("kill", IsOrderly: false, runner => runner.KillAsync()),
        new("freeze", IsOrderly: false, runner => runner.FreezeAsync()),
    ];

    /// <summary>The steps of a shop that begins with one pod, and whose seed is an ordinary Service. They need a Kubernetes of their own.</summary>
    public static readonly Step[] OfSingleReplica =
    [
        new("broken", IsOrderly: true, runner => runner.DeployBrokenVersionAsync()),
        new("join", IsOrderly: true, _ => ScaleAsync(3)),
        new("replace", IsOrderly: true, runner => runner.RollAsync("rollout", "restart", "deployment/web")),
    ];

    private static Task ScaleAsync(int replicas) =>
        Deployment.KubectlAsync("scale", "deployment/web", $"--replicas={replicas}");
}
