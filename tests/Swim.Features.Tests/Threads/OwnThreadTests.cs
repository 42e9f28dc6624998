using Microsoft.Extensions.Caching.Memory;
using Swim.Caching;

namespace Swim.Features.Tests;

/// <summary>R20.13: what others judge a member by does not wait for the thread pool of its application.</summary>
[Collection(nameof(Alone))]
public sealed class OwnThreadTests : NodeTests
{
    private const string Topic = "memory-cache.default";

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Members_join_probe_and_sync_while_no_thread_of_the_pool_is_free()
    {
        var first = Cluster.Start(TestCluster.Options);

        // Too long for a datagram.
        await first.SetStateAsync("long", new byte[50_000], Deadline.Token);
        using var pool = new StarvedPool();

        var second = Cluster.Start(TestCluster.Options, first);

        pool.Until(
            () => second.Statistics.ProbesAnswered >= 3 && second.TryGetState("long", out _),
            "joined"
        );
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_witness_renews_its_row_and_wins_a_vote_while_no_thread_of_the_pool_is_free()
    {
        using var folder = new Folder();
        var source = Microsoft.Data.Sqlite.SqliteFactory.Instance.CreateDataSource(
            $"Data Source={folder["witness.db"]};Pooling=False"
        );
        using var table = new WitnessDatabase(source, "swim_witness");
        using var pool = new StarvedPool();
        var node = Cluster.Start(TestCluster.Options);
        using var keeper = MemberWitness.Attach(node.Context, table, new TestLog());
        var witness = MemberWitness.Of(node.Context);
        pool.Until(() => witness.Votes.Open is not null, "registered");

        var vote = witness.Votes.Open!.Value;
        witness.AskForVote(node.Identity, vote);
        pool.Until(
            () => witness.Votes.Won.Contains(vote) && witness.Votes.Open == vote + 1,
            "won and renewed"
        );
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Tier", "Slow")]
    public void Caches_connect_confirm_and_apply_removals_while_no_thread_of_the_pool_is_free(bool hasTcp)
    {
        using var pool = new StarvedPool();
        var options = TestCluster.Options with { Tags = new Dictionary<string, string> { [Topic] = "on" } };
        var first = Cluster.Start(options);
        var second = Cluster.Start(options, first);
        Array.ForEach([first, second], node =>
            Private.Read<NodeLoop>(node, "_loop").Streams!.CutOff(!hasTcp)
        );
        var (one, oneMemory) = CacheAt(first);
        var (other, otherMemory) = CacheAt(second);
        pool.Until(() => one.Driver.Topic.Receivers.Count + other.Driver.Topic.Receivers.Count == 2, "known");

        // Only the timers and the channels of both can bring a confirmation that is later than this.
        var known = ConfirmedAt(one);
        pool.Until(() => ConfirmedAt(one) > known + (2 * TimeSpan.TicksPerSecond), "confirmed");

        otherMemory.Set("price", 1);
        oneMemory.Remove("price");
        var waiting = one.WaitForInstancesAsync();
        pool.Until(() => waiting.IsCompleted, "answered");
        Assert.True(waiting is { IsCompletedSuccessfully: true, Result: true });
        Assert.False(otherMemory.TryGetValue("price", out _));

        static long ConfirmedAt(Backplane backplane) => backplane.Driver.Shared.Memory.Trust.ConfirmedAt;
    }

    [Fact]
    public void A_closed_port_is_found_while_no_thread_of_the_pool_is_free()
    {
        using var reserved = ClosedPort.Reserve();
        var loop = Private.Read<NodeLoop>(Cluster.Start(), "_loop");
        using var pool = new StarvedPool();
        object? result = null;

        loop.Begin(new CheckUdpPort((IPEndPoint)reserved.LocalEndPoint!), ended => result = ended);

        pool.Until(() => Volatile.Read(ref result) is true, "checked");
    }

    [Fact]
    public async Task The_code_of_the_application_runs_on_the_pool()
    {
        var caller = Cluster.Start();
        var other = Cluster.Start(caller);
        using var subscription = other.Messenger.Subscribe("ask");
        await using var calls = subscription.GetAsyncEnumerator(Deadline.Token);

        var reading = IsContinuedOnPool(calls.MoveNextAsync().AsTask());
        var calling = IsContinuedOnPool(
            caller.Messenger.CallAsync(other.Identity, "ask", new byte[1], null, Deadline.Token)
        );

        Assert.True(await reading);
        calls.Current.Reply("");
        Assert.True(await calling);

        static async Task<bool> IsContinuedOnPool(Task task)
        {
            await task.ConfigureAwait(false);
            return Thread.CurrentThread.IsThreadPoolThread;
        }
    }

    [Fact]
    public async Task An_extension_whose_callback_blocks_delays_no_other_that_has_a_topic()
    {
        var member = Cluster.Start().Context;
        using var blocked = member.Attach(effects => new Idle(effects), new TopicUse("swim:blocked"));
        using var other = member.Attach(effects => new Idle(effects), new TopicUse("swim:other"));
        var hasRun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var wasReleased = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);

        blocked.Post(() =>
        {
            other.Post(hasRun.SetResult);
            wasReleased.SetResult(hasRun.Task.Wait(Deadline.Generous / 2));
        });

        Assert.True(await wasReleased.Task.WaitAsync(Deadline.Token));
    }

    private static (Backplane Backplane, ClusterMemoryCache Memory) CacheAt(SwimNode node)
    {
        var backplane = new Backplane(node.Context, Topic, new ClusterCacheOptions(), new TestLog());
        var memory = backplane.Attach(
            new ClusterMemoryCache(backplane, new MemoryCache(new MemoryCacheOptions()), "")
        );
        backplane.Start();
        return (backplane, memory);
    }

    private sealed class Idle(IExtensionEffects effects) : Extension(effects);
}
