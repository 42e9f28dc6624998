using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Swim.Caching.Tests;

/// <summary>R21.7: a short-lived program with <c>Streams</c> off publishes its removals as an event before it leaves.</summary>
public sealed class ToolWithoutChannelsTests
{
    private static readonly Setup WithoutChannels = new() { Member = member => member.Streams = false };

    [Fact]
    public async Task The_removal_of_a_tool_with_Streams_off_arrives()
    {
        await using var service = await Instance.StartAsync();
        await service.GetAsync("a1", "old");

        await using var tool = new Instance(service, WithoutChannels);
        await tool.StartAsync(Deadline.Token);
        await tool.Cache.ChangeAsync("key");
        await tool.DisposeAsync();
        await service.LoadsAsync("a1", "new");
    }

    /// <summary>A member learns of a peer before the peer's tags show that the peer has the cache.</summary>
    [Fact]
    public async Task A_change_at_any_moment_of_the_join_keeps_the_removal()
    {
        await using var service = await Instance.StartAsync();
        await service.GetAsync("a1", "old");

        await using var tool = new Instance(service, WithoutChannels);
        await tool.Cache.ChangeAsync("key");
        var joined = tool.Cluster.WaitWhileJoiningAsync(Deadline.Token);
        var started = tool.Backplane.Driver.Member.Started;
        var stepping = Task.Factory.StartNew(
            StepUntilJoined,
            Deadline.Token,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        await tool.StartAsync(Deadline.Token);
        await stepping.Within("it joins");
        await tool.DisposeAsync();
        await service.LoadsAsync("a1", "new");

        void StepUntilJoined()
        {
            started.Wait(Deadline.Token);

            while (!joined.IsCompleted)
            {
                tool.Backplane.Driver.Tell([]);
                Thread.Yield();
            }
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_tool_that_ends_before_it_has_the_tags_of_the_others_warns()
    {
        // The service answers no sync and the clock of the tool stands still, so the tool's wait for the first sync does not end.
        var withoutSyncs = new Setup
        {
            Member = member =>
                member.ConfigureNode = node => node with { Config = Nodes.Patient with { Syncs = false } },
        };
        await using var service = await Instance.StartAsync(setup: withoutSyncs);
        var setup = new Setup
        {
            Member = member => (member.Streams, member.LeaveTimeout) = (false, TimeSpan.FromSeconds(1)),
            Before = swim =>
                swim.Services.AddSingleton<TimeProvider>(new FakeTimeProvider(DateTimeOffset.UtcNow)),
        };
        await using var tool = new Instance(service, setup);
        await tool.StartAsync(Deadline.Token);
        await tool.Cache.ChangeAsync("key");
        await tool.Cluster.WaitUntilActiveAsync(Deadline.Token);

        // The member handles this request after the turn in which it became Active. Only that turn can have ended the wait.
        await tool.Cluster.PublishAsync("later", "", Deadline.Token);
        Assert.False(tool.Cluster.WaitWhileJoiningAsync(Deadline.Token).IsCompleted);

        // This is the first step of a stop, in which the member leaves. Later steps may take long enough to hide that it lacked the tags.
        await ((IHostedLifecycleService)tool.Cluster).StoppingAsync(Deadline.Token);

        await tool.WarnsAsync("it has not joined the cluster");
    }

    [Fact]
    public async Task A_cache_that_ends_waits_for_the_event_that_is_being_published()
    {
        using var busy = new BusyMember();
        var setup = WithoutChannels with { Before = swim => swim.AddBroadcastHandler(_ => busy) };
        await using var service = await Instance.StartAsync();
        await service.GetAsync("a1", "old");
        await using var tool = new Instance(service, setup);
        await tool.StartAsync(Deadline.Token);

        // The first event shows that the cache is ready, so that only the second can delay its end.
        await tool.Cache.ChangeAsync("key");
        await service.LoadsAsync("a1", "new");

        var broadcast = tool.Cluster.BroadcastAsync(new byte[1], Deadline.Token);
        await busy.HasBegun.Within("the member is busy");
        await tool.Cache.ChangeAsync("key");

        var ending = tool.Backplane.Driver.FinishAsync(Ending.Stop, Deadline.Generous, Deadline.Token);
        Assert.False(ending.IsCompleted);
        busy.End();
        await Task.WhenAll(broadcast, ending).Within("the caches end");
        await tool.DisposeAsync();
        await service.LoadsAsync("a1", "newer");
    }

    /// <summary>A broadcast handler that blocks the loop of its member, and so all operations, until the test releases the handler.</summary>
    private sealed class BusyMember : IBroadcastHandler<NodeIdentity, BusyMember.Key>, IDisposable
    {
        private readonly TaskCompletionSource _begun = new(
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        private readonly ManualResetEventSlim _ended = new();

        public Task HasBegun => _begun.Task;

        public BroadcastVerdict Receive(
            ReadOnlySpan<byte> data,
            bool isLocal,
            NodeIdentity sender,
            [MaybeNull] out Key key
        )
        {
            _begun.SetResult();
            _ended.Wait(Deadline.Generous);
            key = null;
            return BroadcastVerdict.Stale;
        }

        public void End() => _ended.Set();

        public void Dispose() => _ended.Dispose();

        internal sealed class Key : IInvalidates<Key>
        {
            public bool Invalidates(Key other) => false;
        }
    }
}
