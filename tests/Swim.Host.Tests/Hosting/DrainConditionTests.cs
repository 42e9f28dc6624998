using Swim.Foca;

namespace Swim.Host.Tests;

/// <summary>A service that stops stays in its cluster until the application's own work is done.</summary>
public sealed class DrainConditionTests
{
    private const int Late = 106;
    private const int Failed = 107;

    private readonly TaskCompletionSource _called = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_member_drains_and_the_services_run_until_the_condition_is_met(bool isWorkerFirst)
    {
        using var first = await TestHost.StartMemberAsync();
        var worker = new Worker();
        using var second = TestHost.Create(services =>
        {
            _ = isWorkerFirst ? services.AddSingleton<IHostedService>(worker) : services;
            services
                .AddSwim(options => TestHost.Quicken(options, first.Cluster))
                .AddDrainCondition(WaitAsync);
            _ = isWorkerFirst ? services : services.AddSingleton<IHostedService>(worker);
        });
        await second.StartAsync(Deadline.Token);
        await second.Cluster.WaitWhileJoiningAsync(Deadline.Token);
        var member = second.Cluster.Identity;

        var stopping = second.StopAsync(Deadline.Token);
        await _called.Task.Within("the condition is called");
        await second.Cluster.ChangeTagsAsync(Metadata.Tags(("load", "1")), [], Deadline.Token);
        await first
            .Cluster.WatchAsync(Deadline.Token)
            .FirstAsync(
                watched => watched.Snapshot.GetMetadata(member) is { IsDraining: true, Tags.Count: 2 },
                Deadline.Token
            );

        Assert.Equal(member, Assert.Single(first.Cluster.Members).Identity);
        Assert.False(worker.IsStopped);

        _done.SetResult();
        await stopping.Within("the host stops");
        Assert.True(second.Cluster.Snapshot.HasLeft && worker.IsStopped);
        await first.StopAsync(Deadline.Token);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_that_is_alone_or_has_left_waits_too(bool hasLeft)
    {
        using var host = TestHost.Create(member => member.AddDrainCondition(WaitAsync));
        await host.StartAsync(Deadline.Token);
        await (hasLeft ? host.Cluster.LeaveAsync(Deadline.Token) : Task.CompletedTask);

        var stopping = host.StopAsync(Deadline.Token);
        await _called.Task.Within("the condition is called");
        Assert.False(stopping.IsCompleted);

        _done.SetResult();
        await stopping.Within("the host stops");
    }

    [Fact]
    public async Task A_member_without_tags_waits_too()
    {
        using var host = TestHost.Create(member =>
            member
                .AddDrainCondition(WaitAsync)
                .Configure(options =>
                    options.ConfigureNode = node =>
                        node with
                        {
                            Config = SwimConfig.FocaLan(2),
                            WireProtocol = FocaProtocol.ForNodes(FocaFormat.Bincode),
                        }
                )
        );
        await host.StartAsync(Deadline.Token);

        var stopping = host.StopAsync(Deadline.Token);
        await _called.Task.Within("the condition is called");
        Assert.False(host.Cluster.Snapshot.HasLeft);

        _done.SetResult();
        await stopping.Within("the host stops");
    }

    [Fact]
    public async Task A_condition_that_throws_is_logged_and_the_others_are_still_awaited()
    {
        using var host = TestHost.Create(member =>
            member.AddDrainCondition((_, _) => throw new IOException("no disk")).AddDrainCondition(WaitAsync)
        );
        await host.StartAsync(Deadline.Token);

        var stopping = host.StopAsync(Deadline.Token);
        await _called.Task.Within("the second condition is called");
        Assert.False(stopping.IsCompleted);

        _done.SetResult();
        await stopping.Within("the host stops");
        Assert.IsType<IOException>(
            Assert.Single(host.Log.GetSnapshot(), entry => entry.Id.Id == Failed).Exception
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_condition_that_is_never_met_is_logged_and_the_member_leaves(bool blocks)
    {
        using var host = TestHost.Create(member =>
        {
            member.Services.Configure<HostOptions>(options =>
                options.ShutdownTimeout = TimeSpan.FromSeconds(1)
            );
            member.AddDrainCondition(
                (_, _) =>
                {
                    _done.Task.Wait(blocks ? Deadline.Longest : TimeSpan.Zero, CancellationToken.None);
                    return _done.Task;
                }
            );
        });
        await host.StartAsync(Deadline.Token);

        await Task.Run(() => host.StopAsync(Deadline.Token), Deadline.Token).Within("the host stops");
        _done.SetResult();

        Assert.True(host.Cluster.Snapshot.HasLeft);
        Assert.Single(host.Log.GetSnapshot(), entry => entry.Id.Id == Late);
    }

    /// <summary>The condition ignores its token, and a second call would throw.</summary>
    private Task WaitAsync(IServiceProvider services, CancellationToken stop)
    {
        _called.SetResult();
        return _done.Task;
    }

    private sealed class Worker : IHostedService
    {
        public bool IsStopped { get; private set; }

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken)
        {
            IsStopped = true;
            return Task.CompletedTask;
        }
    }
}
