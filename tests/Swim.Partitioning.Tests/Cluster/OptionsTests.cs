namespace Swim.Partitioning.Tests.Cluster;

/// <summary>Options that cannot be used are refused, and named.</summary>
public sealed class OptionsTests
{
    public static TheoryData<Action<OwnershipOptions>, string> OutOfBounds =>
        new()
        {
            { options => options.Filter = null!, "Filter must be set" },
            { options => options.WeightTag = "", "WeightTag must be null or have a character" },
            { options => options.ZoneTag = "", "ZoneTag must be null or have a character" },
            {
                options => options.Strategy = (OwnershipStrategy)9,
                "Strategy must be Rendezvous or BoundedRing"
            },
            { options => options.LoadBound = 0.99m, "LoadBound must be from 1 to 10" },
            { options => options.LoadBound = 10.01m, "LoadBound must be from 1 to 10" },
            { options => options.LoadBound = 1.255m, "LoadBound must be from 1 to 10, in steps of 0.01" },
        };

    public static TheoryData<Action<ClusterJobOptions>, string> JobsOutOfBounds =>
        new()
        {
            { options => options.Filter = null!, "Filter must be set" },
            { options => options.SettleTime = TimeSpan.Zero, "SettleTime must be more than zero" },
            {
                options => options.SettleTime = TimeSpan.FromHours(25),
                "SettleTime must be more than zero and at most one"
            },
            { options => options.MinimumMembers = 0, "MinimumMembers must be at least 1" },
        };

    [Theory]
    [MemberData(nameof(OutOfBounds))]
    public async Task An_ownership_refuses_them(Action<OwnershipOptions> set, string message)
    {
        var options = new OwnershipOptions();
        set(options);
        await using var cluster = TestService.StartNode();
        var refused = Assert.Throws<ArgumentException>(() => ClusterOwnership.Start(cluster, options));
        Assert.StartsWith(message, refused.Message);
    }

    [Theory]
    [MemberData(nameof(JobsOutOfBounds))]
    public async Task A_job_refuses_them(Action<ClusterJobOptions> set, string message)
    {
        var options = new ClusterJobOptions();
        set(options);
        await using var cluster = TestService.StartNode();
        var refused = await Assert.ThrowsAsync<ArgumentException>(() =>
            ClusterJob.RunAsync(cluster, _ => Task.CompletedTask, options, cancellationToken: Deadline.Token)
        );
        Assert.StartsWith(message, refused.Message);
    }
}
