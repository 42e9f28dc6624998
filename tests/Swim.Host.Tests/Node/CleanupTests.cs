namespace Swim.Host.Tests;

/// <summary>What a node releases and refuses when it stops, or when it fails to start.</summary>
public sealed class CleanupTests : NodeTests
{
    [Fact]
    public async Task A_disposed_node_no_longer_listens_to_its_providers()
    {
        var provider = new Provider();
        var node = Cluster.Start(
            TestCluster.Options with
            {
                KeyProvider = provider,
                SeedProviders = [provider],
            }
        );
        Assert.Equal(2, provider.Listeners);

        await node.DisposeAsync();

        Assert.Equal(0, provider.Listeners);
    }

    [Fact]
    public async Task A_start_that_fails_after_binding_frees_the_port()
    {
        var earlier = Cluster.Start();
        await earlier.DisposeAsync();
        var options = TestCluster.Options with { BindEndPoint = earlier.LocalEndPoint };

        Assert.Throws<FormatException>(() =>
            Cluster.Start(options with { KeyProvider = new Provider { IsBroken = true } })
        );

        Assert.Equal(earlier.LocalEndPoint, Cluster.Start(options).LocalEndPoint);
    }

    [Fact]
    public async Task A_write_that_waits_for_the_first_sync_fails_when_the_node_stops()
    {
        var node = Cluster.Start(TestCluster.Frozen with { Seeds = [Peer.Seed], LeaveOnDispose = false });
        var writing = node.SetStateAsync("key", "value", Deadline.Token);
        await node.SettleAsync();

        await node.DisposeAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => writing.Within("the write ends"));
    }

    [Fact]
    public async Task A_node_that_has_left_does_not_leave_again_when_it_is_disposed()
    {
        using var test = new Activity("test").Start();
        var leaves = 0;
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == Tracing.SourceName,
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStarted = span =>
                Interlocked.Add(
                    ref leaves,
                    span.Parent == test && span.OperationName == "swim.leave" ? 1 : 0
                ),
        };
        ActivitySource.AddActivityListener(listener);
        var node = Cluster.Start();

        await node.LeaveAsync(Deadline.Token);
        await node.DisposeAsync();

        Assert.Equal(1, leaves);
    }

    [Fact]
    public async Task A_provider_is_not_called_after_the_node_has_stopped()
    {
        var provider = new Provider();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            Errands.RunAsync(
                new ReadSeeds(provider),
                TestCluster.Options,
                new CancellationToken(canceled: true)
            )
        );

        Assert.False(provider.WasAsked);
    }

    [Fact]
    public async Task A_request_from_before_the_stop_is_still_carried_out()
    {
        using var gate = new Gate();
        var node = Cluster.Start(TestCluster.Options with { LeaveOnDispose = false }, gate);
        Peer.Broadcast(node, [1], MessageKind.Ping);
        await gate.Entered.Within("the loop is held up");

        var updating = node.UpdateTagsAsync(Metadata.Tags(("load", "low")), Deadline.Token);
        var disposing = node.DisposeAsync();
        gate.Open();

        await updating.Within("the request is answered");
        await disposing.Within("the node stops");
        Assert.Equal("low", node.GetMetadata(node.Identity).Tags["load"]);
    }

    [Fact]
    public async Task The_end_of_a_node_waits_for_each_provider_that_still_runs()
    {
        using var telemetry = new NodeTelemetry(null, null, TimeProvider.System);
        using var loop = new NodeLoop(TestCluster.Options, telemetry);
        var mayEnd = new TaskCompletionSource();

        loop.Begin(new ReadSeeds(new Provider { MayAnswer = mayEnd.Task }), _ => { });
        loop.Begin(new ReadSeeds(new Provider()), _ => { });

        // No event says that a task stays incomplete, so the quick provider gets some time to end.
        await Assert.ThrowsAsync<TimeoutException>(() =>
            loop.Providers.WaitAsync(TimeSpan.FromMilliseconds(200), Deadline.Token)
        );
        mayEnd.SetResult();
        await loop.Providers.Within("both providers end");
    }

    private sealed class Provider : ISwimKeyProvider, ISeedProvider
    {
        private readonly SwimKey _key = SwimKey.Create();

        public event EventHandler? KeysChanged;

        public event EventHandler? SeedsChanged;

        public bool IsBroken { get; init; }

        public Task MayAnswer { get; init; } = Task.CompletedTask;

        public bool WasAsked { get; private set; }

        public int Listeners => (KeysChanged is null ? 0 : 1) + (SeedsChanged is null ? 0 : 1);

        public IReadOnlyList<SwimKey> GetKeys() => IsBroken ? throw new FormatException("no keys") : [_key];

        public void SaveKeys(IReadOnlyList<SwimKey> keys) { }

        public async ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken)
        {
            WasAsked = true;
            await MayAnswer;
            return [];
        }
    }
}
