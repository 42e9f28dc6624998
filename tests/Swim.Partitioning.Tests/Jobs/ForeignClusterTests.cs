using System.Reflection;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>A job needs a lease, and so a member of Swim's own.</summary>
public sealed class ForeignClusterTests
{
    [Fact]
    public void A_job_refuses_a_cluster_that_the_application_implements()
    {
        var fake = DispatchProxy.Create<ISwimCluster, Fake>();

        var refusal = Assert.Throws<ArgumentException>(
            "cluster",
            () =>
            {
                _ = ClusterJob.RunAsync(fake, _ => Task.CompletedTask, cancellationToken: Deadline.Token);
            }
        );

        Assert.Contains("SwimTestCluster", refusal.Message);
    }

    public class Fake : DispatchProxy
    {
        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => default(NodeIdentity);
    }
}
