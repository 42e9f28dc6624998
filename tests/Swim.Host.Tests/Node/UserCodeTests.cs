namespace Swim.Host.Tests;

/// <summary>A node and the loggers and providers that it was given.</summary>
public sealed class UserCodeTests : NodeTests
{
    [Fact]
    public async Task A_logger_that_throws_when_asked_for_a_level_does_not_end_the_node()
    {
        using var log = new TestLog { IsBroken = true };
        var node = SwimNode.Start(TestCluster.Options with { LoggerFactory = log });
        await node.SeesAsync([Cluster.Start(node)]);
        await node.DisposeAsync().Within("it is disposed");
        await node.Completion.Within("it ends");
    }

    [Fact]
    public async Task Disposing_cancels_a_provider_of_seeds_and_waits_for_its_end()
    {
        var provider = new SlowProvider();
        var node = Cluster.Start(TestCluster.Options with { SeedProviders = [provider] });
        await provider.Asked.Task.Within("the provider is asked");
        var disposing = node.DisposeAsync().AsTask();
        await Cluster.Log.UntilAsync(2, 1, "the member has stopped");
        await provider.Cancelled.Task.Within("the provider is cancelled");
        Assert.False(disposing.IsCompleted);
        provider.MayEnd.SetResult();
        await disposing.Within("it is disposed");
    }

    private sealed class SlowProvider : ISeedProvider
    {
        public event EventHandler? SeedsChanged
        {
            add { }
            remove { }
        }

        public TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
        public TaskCompletionSource Cancelled { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
        public TaskCompletionSource MayEnd { get; } = new();

        public async ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken)
        {
            using var registration = cancellationToken.Register(Cancelled.SetResult);
            Asked.SetResult();
            await MayEnd.Task;
            return [];
        }
    }
}
