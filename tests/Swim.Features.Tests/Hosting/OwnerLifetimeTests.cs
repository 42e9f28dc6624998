using Microsoft.Extensions.Time.Testing;

namespace Swim.Features.Tests;

/// <summary>A member takes on work after it has joined, and ends it before it leaves.</summary>
public sealed class OwnerLifetimeTests : NodeTests
{
    [Fact]
    public async Task A_member_owns_nothing_until_it_has_joined()
    {
        using var silent = new RawPeer();
        var node = Cluster.Start(
            TestCluster.Options with
            {
                Seeds = [SeedAddress.Parse($"{silent.EndPoint}")],
                AloneAfter = TimeSpan.FromHours(1),
            }
        );
        await using var ownership = ClusterOwnership.Start(node);
        var joined = node.WaitWhileJoiningAsync(Deadline.Token);
        Assert.Equal((true, false, null), (node.IsJoining, joined.IsCompleted, ownership.OwnerOf("key")));

        Cluster.Start(node);
        await joined;
        Assert.True(ownership.IsMine("key"));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_newcomer_owns_nothing_while_the_tags_of_another_member_may_still_arrive()
    {
        // The seed answers no sync and the clock stands still, so the wait for the first sync does not end.
        var seed = Cluster.Start(
            TestCluster.Options with
            {
                Config = TestCluster.Options.Config with { Syncs = false },
            }
        );
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var tags = new Dictionary<string, string> { ["role"] = "shard" };
        var options = TestCluster.Options with { TimeProvider = clock, Tags = tags };
        var node = Cluster.Start(options with { AloneAfter = TimeSpan.FromSeconds(1) }, seed);
        await using var byTags = ClusterOwnership.Start(node, new() { Filter = new() { Tags = tags } });
        await using var ofAll = ClusterOwnership.Start(node);
        await node.WaitUntilActiveAsync(Deadline.Token);

        // The member takes this request after the turn in which it became Active. Only that turn can have ended the wait.
        await node.PublishAsync("later", "", Deadline.Token);
        var joined = node.WaitWhileJoiningAsync(Deadline.Token);
        Assert.False(joined.IsCompleted);
        Assert.Equal((0, 0), (byTags.Current.Members.Count, ofAll.Current.Members.Count));

        await Deadline.UntilAsync(HasJoinedAfterAMoment, () => "the wait for the tags ends");
        Assert.True(byTags.IsMine("key") && ofAll.IsMine("key"));

        bool HasJoinedAfterAMoment()
        {
            clock.Advance(TimeSpan.FromMilliseconds(10));
            return joined.IsCompleted;
        }
    }

    [Fact]
    public async Task A_newcomer_reads_and_replaces_the_states_of_its_cluster()
    {
        // A period that outlasts the test: the wait for the states must end with the sync.
        var options = TestCluster.Options with
        {
            Config = SwimConfig.Lan() with { ProbePeriod = TimeSpan.FromMinutes(1) },
        };
        var seed = Cluster.Start(options);

        foreach (var version in "123")
        {
            await seed.SetStateAsync("version", $"{version}", Deadline.Token);
        }

        var reader = Cluster.Start(options, seed);
        await reader.WaitWhileJoiningAsync(Deadline.Token);
        Assert.Equal("3", reader.GetStateText("version"));
        await Cluster.Start(options, seed).SetStateAsync("version", "4", Deadline.Token);
        await Deadline.UntilAsync(() => seed.GetStateText("version") == "4", () => "the write arrives");
    }

    [Fact]
    public async Task A_write_whose_token_is_cancelled_waits_no_longer_for_the_sync()
    {
        // With AloneAfter, any peer admits the member. This one answers no sync, and the clock stands still.
        var options = TestCluster.Options;
        var seed = Cluster.Start(options with { Config = options.Config with { Syncs = false } });
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var node = Cluster.Start(
            options with
            {
                TimeProvider = clock,
                AloneAfter = TimeSpan.FromSeconds(1),
            },
            seed
        );
        await node.WaitUntilActiveAsync(Deadline.Token);
        using var patience = new CancellationTokenSource();
        var writing = node.SetStateAsync("version", "1", patience.Token);

        // The loop takes requests in their order.
        await node.PublishAsync("later", "", Deadline.Token);
        Assert.False(writing.IsCompleted);
        await patience.CancelAsync();
        await writing.Within("it is written");
        Assert.Equal("1", node.GetStateText("version"));
    }

    [Fact]
    public async Task A_newcomer_changes_keys_that_its_cluster_has_changed_before()
    {
        var options = TestCluster.Options with { Keys = [SwimKey.Create()] };
        options = options with { Config = options.Config with { ProbePeriod = TimeSpan.FromMinutes(1) } };
        var seed = Cluster.Start(options);

        for (var count = 0; count < 3; count++)
        {
            await seed.Keys.InstallAsync(null, Deadline.Token);
        }

        var id = await Cluster.Start(options, seed).Keys.InstallAsync(null, Deadline.Token);
        await Deadline.UntilAsync(() => seed.Keys.Uses.Any(use => use.Id == id), () => "the key arrives");
    }

    [Fact]
    public async Task A_job_ends_before_its_member_leaves_also_if_services_stop_at_once()
    {
        var job = new Lingering();
        using var host = TestHost.Create(
            (ISwimBuilder swim) =>
                swim.AddClusterJob<Lingering>(options => options.SettleTime = TimeSpan.FromMilliseconds(1))
                    .Services.AddSingleton(job)
                    .Configure<HostOptions>(options => options.ServicesStopConcurrently = true)
        );
        await host.StartAsync(Deadline.Token);
        await job.Began.Task.Within("the job begins");
        var stopping = host.StopAsync(Deadline.Token);

        // It comes after a farewell that was asked for already, and would be refused then.
        var refusal = await Record.ExceptionAsync(() =>
            host.Cluster.PublishAsync("still here", "", Deadline.Token)
        );
        job.MayEnd.SetResult();
        await stopping;
        Assert.Null(refusal);
        Assert.True(host.Cluster.Snapshot.HasLeft);
    }

    /// <summary>No hosted service ends this job, so only the stop of its member can.</summary>
    [Fact]
    public async Task A_job_that_the_application_began_is_cancelled_before_its_member_leaves()
    {
        using var host = TestHost.Create((ISwimBuilder _) => { });
        await host.StartAsync(Deadline.Token);
        var began = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        bool? hadLeft = null;
        var running = ClusterJob.RunAsync(
            host.Cluster,
            RunAsync,
            new() { SettleTime = TimeSpan.FromMilliseconds(1) },
            cancellationToken: Deadline.Token
        );
        await began.Task.Within("the job begins");

        await host.StopAsync(Deadline.Token);

        await running.Within("the job ends");
        Assert.Equal((false, true), (hadLeft, host.Cluster.Snapshot.HasLeft));

        async Task RunAsync(CancellationToken stop)
        {
            began.TrySetResult();
            await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            hadLeft = host.Cluster.Snapshot.HasLeft;
        }
    }

    private sealed class Lingering : IClusterJob
    {
        public TaskCompletionSource Began { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource MayEnd { get; } = new();

        public Task RunAsync(CancellationToken cancellationToken)
        {
            Began.SetResult();
            return MayEnd.Task;
        }
    }
}
