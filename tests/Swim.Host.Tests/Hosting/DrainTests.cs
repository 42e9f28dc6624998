using Swim.Foca;

namespace Swim.Host.Tests;

/// <summary>A service that stops lets the others know before it does.</summary>
public sealed class DrainTests
{
    // The test ends it when it has seen enough.
    private static readonly TimeSpan Long = TimeSpan.FromDays(1);

    [Fact]
    public async Task Others_know_that_a_member_drains_while_its_services_still_run()
    {
        using var first = await TestHost.StartMemberAsync();
        var worker = new Worker();
        using var second = TestHost.Create(services =>
        {
            services
                .AddSwim(options => TestHost.Quicken(options, first.Cluster))
                .Configure(options => options.DrainTime = Long)
                .AddTags(_ => new Dictionary<string, string> { ["zone"] = "eu-1" });
            services.AddHealthChecks().AddSwim();
            services.AddSingleton<IHostedService>(worker);
        });
        await second.StartAsync(Deadline.Token);
        await first.Cluster.SeesAsync(1);
        await second.Cluster.SeesAsync(1); // else it has no member to tell, and leaves at once

        await using var events = await first.Cluster.FollowAsync();
        var member = second.Cluster.Identity;
        using var limit = new CancellationTokenSource();
        var stopping = second.StopAsync(limit.Token);
        MemberMetadata said;

        do
        {
            var (_, snapshot) = await events.UntilAsync(SwimEventKind.MetadataChanged);
            said = snapshot.GetMetadata(member);
        } while (!said.IsDraining);

        Assert.Equal("eu-1", said.Tags["zone"]);
        Assert.False(worker.Stopped.IsCompleted);
        var health = await second.HealthAsync();
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.Contains("draining", health.Description);

        // A service that is still busy may say what it likes.
        await second.Cluster.UpdateTagsAsync(
            new Dictionary<string, string> { ["load"] = "low" },
            Deadline.Token
        );
        var tags = second.Cluster.GetMetadata(member).Tags;
        Assert.Equal(["draining", "load", "zone"], tags.Keys.Order());

        await limit.CancelAsync();
        await stopping.Within("the second stops");
        var (left, _) = await events.UntilAsync(SwimEventKind.MemberDown);
        Assert.Equal((member, ChangeCause.Leave), (left.Identity, left.Cause));
        await first.StopAsync(Deadline.Token);
    }

    [Fact]
    public async Task A_member_without_others_does_not_wait()
    {
        using var host = TestHost.Create(member => member.Configure(options => options.DrainTime = Long));
        await host.StartAsync(Deadline.Token);
        await host.StopAsync(Deadline.Token).Within("it stops");
        Assert.Equal(ConnectionState.Defunct, host.Cluster.ConnectionState);
    }

    [Fact]
    public async Task A_member_leaves_after_its_drain_time()
    {
        var time = TimeSpan.FromMilliseconds(200);
        using var first = await TestHost.StartMemberAsync();
        using var second = TestHost.Create(
            member => member.Configure(options => options.DrainTime = time),
            first.Cluster
        );
        await second.StartAsync(Deadline.Token);
        await second.Cluster.SeesAsync(1);

        var watch = Stopwatch.StartNew();
        await second.StopAsync(Deadline.Token).Within("it stops");

        // Timers count in ticks of some milliseconds, and end up to one early.
        Assert.True(watch.Elapsed >= time * 0.9, $"it stopped after {watch.Elapsed}");
        Assert.True(second.Cluster.Snapshot.HasLeft);
        await first.StopAsync(Deadline.Token);
    }

    [Fact]
    public async Task A_member_without_tags_cannot_drain()
    {
        using var host = TestHost.Create(member =>
            member.Configure(options =>
            {
                options.DrainTime = Long;
                options.ConfigureNode = node =>
                    node with
                    {
                        Config = SwimConfig.FocaLan(2),
                        WireProtocol = FocaProtocol.ForNodes(FocaFormat.Bincode),
                    };
            })
        );
        Assert.Contains("DrainTime", await host.RefusalAsync());
    }

    /// <summary>Another service of the host, such as its server.</summary>
    private sealed class Worker : IHostedService
    {
        private readonly TaskCompletionSource _stopped = new();

        public Task Stopped => _stopped.Task;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken)
        {
            _stopped.SetResult();
            return Task.CompletedTask;
        }
    }
}
