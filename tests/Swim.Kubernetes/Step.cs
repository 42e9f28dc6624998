namespace Swim.Kubernetes;

/// <summary>Something that happens to the shop. No request may fail in an orderly step.</summary>
internal sealed record Step(string Name, bool IsOrderly, Func<Day, Task> TakeAsync)
{
    /// <summary>The day, in its order. The faults hit the pod that runs the job.</summary>
    public static readonly Step[] All =
    [
        new("quiet", IsOrderly: true, _ => Task.Delay(TimeSpan.FromSeconds(10))),
        new(
            "update",
            IsOrderly: true,
            day => day.RollAsync("set", "image", "deployment/web", "web=registry.example.org/web:2")
        ),
        new("undo", IsOrderly: true, day => day.RollAsync("rollout", "undo", "deployment/web")),
        new("to-6", IsOrderly: true, _ => ScaleAsync(6)),
        new("to-2", IsOrderly: true, _ => ScaleAsync(2)),
        new("to-3", IsOrderly: true, _ => ScaleAsync(3)),
        new("evict", IsOrderly: true, day => day.EvictAsync()),
        // This comes before a pod vanishes, because the others would keep the old key for that pod for an hour.
        new("rotate", IsOrderly: true, day => day.RotateKeyAsync()),
        new("force", IsOrderly: false, day => day.DeleteWithoutGraceAsync()),
        new("kill", IsOrderly: false, day => day.KillAsync()),
        new("freeze", IsOrderly: false, day => day.FreezeAsync()),
    ];

    private static Task ScaleAsync(int replicas) =>
        Deployment.KubectlAsync("scale", "deployment/web", $"--replicas={replicas}");
}
