namespace Swim.Host.Tests;

/// <summary>What a member on real sockets says when no other answers it.</summary>
[Trait("Tier", "Long")]
public sealed class IsolationTests : NodeTests
{
    private static readonly SwimNodeOptions Crashing = TestCluster.Hasty with { LeaveOnDispose = false };

    [Fact]
    public async Task A_survivor_says_that_the_others_are_gone_and_stays_healthy()
    {
        var others = await Cluster.FormAsync(2, Crashing);
        using var host = TestHost.Create(services =>
        {
            services
                .AddSwim(options => TestHost.Quicken(options, others))
                .Configure(options => options.ConfigureNode = node => node with { Config = Crashing.Config });
            services.AddHealthChecks().AddSwim();
        });
        await host.StartAsync(Deadline.Token);
        var survivor = host.Cluster;
        await survivor.SeesAsync(2);

        // A member that has never had an answer blames its seeds instead.
        await Deadline.UntilAsync(
            () => survivor.Statistics.ProbesAnswered > 1,
            () => "its probes are answered"
        );
        await Task.WhenAll(others.Select(other => other.DisposeAsync().AsTask()));

        await survivor.HintAsync(SwimHintKind.OthersGone);
        await survivor.SeesAsync(0);
        Assert.Equal(SwimCause.OthersGone, Why(survivor, survivor).Cause);
        Assert.All(others, other => Assert.Equal(SwimCause.Crashed, Why(other, survivor).Cause));

        var health = await host.HealthAsync();
        Assert.Equal(HealthStatus.Healthy, health.Status);
        Assert.StartsWith($"1 member. {survivor.Identity.EndPoint} is left alone", health.Description);
        Assert.Equal("OthersGone", health.Data["isolation"]);
        await host.StopAsync(Deadline.Token);
    }

    private static SwimExplanation Why(ISwimCluster member, ISwimCluster asked) =>
        SwimExplanation.Of(member.LocalEndPoint, asked.Evidence);
}
