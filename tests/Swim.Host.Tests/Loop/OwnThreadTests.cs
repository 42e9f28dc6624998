namespace Swim.Host.Tests.Loop;

/// <summary>What others judge a member by does not wait for the thread pool of its application.</summary>
[Collection(nameof(Alone))]
public sealed class OwnThreadTests : NodeTests
{
    [Fact]
    public async Task Members_join_probe_and_sync_while_no_thread_of_the_pool_is_free()
    {
        var first = Cluster.Start(TestCluster.Options);

        // Too long for a datagram.
        await first.SetStateAsync("long", new byte[50_000], Deadline.Token);
        ThreadPool.GetMinThreads(out var least, out _);
        ThreadPool.GetMaxThreads(out var most, out var ports);
        var (gate, limit) = (new ManualResetEventSlim(), Math.Max(least, Environment.ProcessorCount));
        Assert.True(ThreadPool.SetMaxThreads(limit, ports));

        try
        {
            Enumerable
                .Range(0, 1000 + limit)
                .ToList()
                .ForEach(_ => ThreadPool.QueueUserWorkItem(_ => gate.Wait()));
            var starved = Task.Factory.StartNew(
                () => { },
                Deadline.Token,
                TaskCreationOptions.PreferFairness,
                TaskScheduler.Default
            );
            var second = Cluster.Start(TestCluster.Options, first);
            Assert.True(
                SpinWait.SpinUntil(
                    () => second.Statistics.ProbesAnswered >= 3 && second.TryGetState("long", out _),
                    Deadline.Generous
                )
            );
            Assert.False(starved.IsCompleted);
        }
        finally
        {
            gate.Set();
            ThreadPool.SetMaxThreads(most, ports);
        }
    }
}
