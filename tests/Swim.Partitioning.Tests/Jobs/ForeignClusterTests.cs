using System.Net;
using System.Reflection;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>A job also runs on an <see cref="ISwimCluster"/> behind which the library finds no member of its own.</summary>
[Trait("Tier", "Slow")]
public sealed class ForeignClusterTests
{
    [Fact]
    public async Task A_job_follows_the_members_of_a_cluster_that_the_application_implements()
    {
        await using var node = Start(seed: null);
        using var stop = new CancellationTokenSource();
        var cluster = DispatchProxy.Create<ISwimCluster, ForeignCluster>();
        ((ForeignCluster)cluster).Inner = node;
        var log = new KeptLog();
        var began = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var options = new ClusterJobOptions
        {
            Name = "report",
            MinimumMembers = 2,
            SettleTime = JobService.ShortSettleTime,
        };

        var running = ClusterJob.RunAsync(cluster, RunAsync, options, log.Logger, stop.Token);
        await log.SaysAsync("it needs 2 members");
        await using var other = Start(seed: node);

        await began.Task.Within("the job begins");
        Assert.NotSame(node.GetContext(), cluster.GetContext());
        await stop.CancelAsync();
        await running.Within("the job ends");

        Task RunAsync(CancellationToken token)
        {
            began.TrySetResult();
            return JobService.UntilCancelledAsync(token);
        }
    }

    private static SwimNode Start(SwimNode? seed) =>
        SwimNode.Start(
            new()
            {
                BindEndPoint = new(IPAddress.Loopback, 0),
                Seeds = seed is null ? [] : [SeedAddress.Parse($"{seed.LocalEndPoint}")],
                Config = SwimConfig.Local() with { SuspectToDownAfter = Deadline.Longest },
            }
        );

    /// <summary>Forwards each call to a member, but hides the identity by which the library would find that member.</summary>
    public class ForeignCluster : DispatchProxy
    {
        public ISwimCluster Inner { get; set; } = null!;

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod!.Name == $"get_{nameof(ISwimCluster.Identity)}"
                ? default(NodeIdentity)
                : targetMethod.Invoke(Inner, BindingFlags.DoNotWrapExceptions, null, args, null);
    }
}
