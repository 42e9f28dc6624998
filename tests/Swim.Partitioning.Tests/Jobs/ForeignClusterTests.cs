using System.Reflection;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>Jobs and ownership need a member of Swim's own.</summary>
public sealed class ForeignClusterTests
{
    [Fact]
    public void A_job_refuses_a_cluster_that_the_application_implements()
    {
        var fake = DispatchProxy.Create<ISwimCluster, Fake>();

        var refusal = Assert.Throws<ArgumentException>("cluster", () =>
        {
            _ = ClusterJob.RunAsync(fake, _ => Task.CompletedTask, cancellationToken: Deadline.Token);
        });

        Assert.Contains("SwimTestCluster", refusal.Message);
    }

    [Fact]
    public void An_ownership_refuses_a_cluster_that_the_application_implements() =>
        Assert.Throws<ArgumentException>("cluster", () =>
            ClusterOwnership.Start(DispatchProxy.Create<ISwimCluster, Fake>())
        );

    public class Fake : DispatchProxy
    {
        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => default(NodeIdentity);
    }
}
