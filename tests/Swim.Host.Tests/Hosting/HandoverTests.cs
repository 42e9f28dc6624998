using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Swim.Host.Tests;

/// <summary>R17.7 and R17.8 in hosts, and on real sockets.</summary>
public sealed class HandoverTests : NodeTests
{
    [Fact]
    public async Task R17_7_a_new_instance_is_healthy_only_when_it_has_32_MB_of_state()
    {
        var old = Cluster.Start();
        await FillAsync(old);

        await using var replacement = await TestHost
            .Create(services =>
            {
                services.AddSwim(options => options.Seeds.Add($"{old.LocalEndPoint}"));
                services.AddHealthChecks().AddSwim();
                services.Configure<SwimOptions>(TestHost.OnLoopback);
            })
            .StartedAsync();
        await Deadline.PollAsync(
            async () => (await replacement.HealthAsync()).Status == HealthStatus.Healthy,
            () => "the new instance is healthy",
            TimeSpan.FromMilliseconds(1)
        );

        Assert.Equal(512, replacement.Cluster.Snapshot.States.Count());
    }

    [Fact]
    public async Task R17_8_a_member_hands_over_32_MB_to_one_that_has_just_joined()
    {
        var old = Cluster.Start();
        await FillAsync(old);
        var replacement = Cluster.Start(old);
        await old.SeesAsync(1);

        await old.DisposeAsync();

        Assert.Equal(512, replacement.Snapshot.States.Count());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task R17_8_no_later_call_overtakes_a_leave_that_waits_for_its_handover(bool rejoins)
    {
        var node = Cluster.Start(
            TestCluster.Options with
            {
                LeaveOnDispose = false,
                LeaveTimeout = TestCluster.UnconfirmedLeave,
            }
        );
        await node.SetStateAsync("key", "value", Deadline.Token);
        var other = Cluster.Start(node);
        await other.SeesAsync(1);
        var first = node.Identity;

        // This peer never answers, so the round before the leave takes a while.
        await Peer.AnnounceAsync(node);
        var leaving = node.LeaveAsync(Deadline.Token);
        await (rejoins ? node.RejoinAsync(Deadline.Token) : node.DisposeAsync().AsTask());
        await leaving.Within("the leave ends");

        await Deadline.UntilAsync(
            () => other.Members.All(one => one.Identity != first),
            () => "the other member knows of the leave"
        );
        Assert.Equal(!rejoins, node.Snapshot.HasLeft);
    }

    [Fact]
    public async Task R17_7_the_wait_for_the_join_covers_the_state_after_a_rejoin()
    {
        var all = await Cluster.FormAsync(2, TestCluster.Options with { Config = SwimConfig.Lan() });
        await all[1].LeaveAsync(Deadline.Token);
        await all[0].SetStateAsync("key", new byte[20_000], Deadline.Token);

        await all[1].RejoinAsync(Deadline.Token);
        await all[1].WaitWhileJoiningAsync(Deadline.Token);

        Assert.True(all[1].TryGetState("key", out _));
    }

    [Fact]
    public async Task R17_8_a_hosted_service_writes_publishes_and_asks_while_it_stops()
    {
        var large = new byte[20_000];
        var handlers = new Dictionary<string, QueryHandler> { ["load"] = (_, _) => new(large) };
        var other = Cluster.Start(TestCluster.Options with { QueryHandlers = handlers });
        var published = other.SubscribeAsync("stopped", Deadline.Token).FirstAsync(Deadline.Token).AsTask();
        var host = new TestHost();
        host.Builder.Services.AddHostedService(_ => new Service(() => Task.CompletedTask, FinishAsync));
        host.AddMember(other);
        await host.StartedAsync();
        await host.Cluster.WaitWhileJoiningAsync(Deadline.Token);

        await host.DisposeAsync();

        Assert.True(other.TryGetState("answer", out var value));
        Assert.Equal((large.Length, large.Length), (value.Length, (await published).Payload.Length));

        async Task FinishAsync()
        {
            await other.SeesAsync(0);
            var answer = await host
                .Cluster.QueryAsync("load", timeout: TimeSpan.FromSeconds(20))
                .FirstAsync();
            await host.Cluster.SetStateAsync("answer", answer.Payload);
            await host.Cluster.PublishAsync("stopped", large);
        }
    }

    [Fact]
    public async Task R17_8_queued_custom_broadcasts_are_handed_over()
    {
        var store = new Store();
        var other = Cluster.Start(TestCluster.Options, store);
        var leaver = Cluster.Start(TestCluster.Options, new Store(), other);
        await leaver.WaitUntilActiveAsync(Deadline.Token);
        var names = Enumerable.Range(0, 100).Select(name => (byte)name).ToList();
        await Task.WhenAll(
            names.Select(name => leaver.BroadcastAsync(Store.Item(name, 1, new byte[900]), Deadline.Token))
        );

        await leaver.DisposeAsync();

        Assert.All(names, name => Assert.True(store.Arrival(name, 1).IsCompleted));
    }

    [Fact]
    public async Task A_host_that_has_stopped_during_its_start_starts_no_member()
    {
        await using var host = new TestHost();
        host.AddMember(Cluster.Start());
        host.Builder.Services.AddHostedService(_ => new Service(
            () => host.StopAsync(Deadline.Token),
            () => Task.CompletedTask
        ));
        var isServing = false;
        host.Services.GetRequiredService<IHostApplicationLifetime>().WhenServing(() => isServing = true);

        await host.StartedAsync();

        Assert.Null(host.Services.GetServices<IHostedService>().OfType<SwimService>().Single().Running);
        Assert.False(isServing);
    }

    private static Task FillAsync(SwimNode node) =>
        Task.WhenAll(
            Enumerable
                .Range(0, 512)
                .Select(key => node.SetStateAsync($"{key}", new byte[SharedItem.MaxLength], Deadline.Token))
        );

    private sealed class Service(Func<Task> start, Func<Task> stop) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => start();

        public Task StopAsync(CancellationToken cancellationToken) => stop();
    }
}
