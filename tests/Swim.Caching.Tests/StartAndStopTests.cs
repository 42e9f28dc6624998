using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;

namespace Swim.Caching.Tests;

/// <summary>R21.1: an orderly start or stop delivers its removals or warns, and costs the other instances nothing.</summary>
public sealed class StartAndStopTests
{
    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [Trait("Tier", "Slow")]
    public async Task The_removal_of_a_tool_that_ends_at_once_arrives(bool removesBeforeStart, bool stops)
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);
        Instance[] both = [first, second];
        await Task.WhenAll(
            from one in both
            from key in new[] { "a1", "kept" }
            select one.GetAsync(key, "old")
        );

        await using var tool = new Instance(first);
        await (removesBeforeStart ? tool.Cache.ChangeAsync("key") : ValueTask.CompletedTask);
        await tool.StartAsync(Deadline.Token);
        await (removesBeforeStart ? ValueTask.CompletedTask : tool.Cache.ChangeAsync("key"));
        var identity = tool.Cluster.Identity;
        await (stops ? tool.DisposeAsync().AsTask() : tool.AbandonAsync());

        foreach (var one in both)
        {
            await one.LoadsAsync("a1", "new");
            await ForgetsAsync(one, identity);
            Assert.Equal("old", await one.GetAsync("kept", "new"));
        }

        Assert.Empty(tool.Warnings);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Tier", "Slow")]
    public async Task A_tool_that_reaches_no_seed_fails_if_it_has_removed_something(bool removes)
    {
        using var silent = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        await using var tool = new Instance(null, new() { Member = Configure });
        await tool.StartAsync(Deadline.Token);
        await (removes ? tool.Cache.ChangeAsync("key") : ValueTask.CompletedTask);
        var failure = await Record.ExceptionAsync(() => tool.StopAsync(Deadline.Token).Within("it stops"));
        await tool.AbandonAsync();

        Assert.Equal(removes ? SwimError.NotConnected : null, ((SwimException?)failure)?.Error);
        Assert.Equal(
            removes ? 1 : 0,
            tool.Warnings.Count(warning => warning.Contains("it has not joined the cluster"))
        );

        void Configure(SwimOptions member)
        {
            member.Seeds.Add($"{silent.Client.LocalEndPoint}");
            member.LeaveTimeout = TimeSpan.FromSeconds(1);
        }
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task A_tool_that_never_starts_its_host_fails_if_it_has_seeds_and_has_removed_something(
        bool hasSeeds,
        bool removes
    )
    {
        var tool = new Instance(
            null,
            new() { Member = hasSeeds ? member => member.Seeds.Add("127.0.0.1:1") : null }
        );
        await tool.GetAsync("kept", "old");
        await (removes ? tool.Cache.ChangeAsync("key") : ValueTask.CompletedTask);

        var failure = await Record.ExceptionAsync(tool.AbandonAsync);

        Assert.Equal(hasSeeds && removes ? true : null, failure?.Message.Contains("never started"));
    }

    [Fact]
    public async Task An_instance_that_is_its_only_seed_does_not_fail_if_it_stops_before_it_has_founded()
    {
        var port = ClosedPortOf();
        await using var only = new Instance(null, new() { Member = Configure });
        await only.StartAsync(Deadline.Token);
        await only.Cache.ChangeAsync("key");

        Assert.Null(await Record.ExceptionAsync(() => only.StopAsync(Deadline.Token).Within("it stops")));

        void Configure(SwimOptions member)
        {
            member.Bind = $"{port}";
            member.Seeds.Add($"{port}");
            member.JoinRetryMax = Deadline.Generous;
            member.LeaveTimeout = TimeSpan.FromSeconds(1);
        }

        static EndPoint ClosedPortOf()
        {
            using var free = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
            return free.Client.LocalEndPoint!;
        }
    }

    [Fact]
    public async Task A_start_that_fails_after_a_removal_keeps_its_own_error()
    {
        var service = new Instance(null, new() { Member = Configure });
        await service.Cache.ChangeAsync("key");

        Assert.Contains("no-key", await service.FailsToStartAsync());

        static void Configure(SwimOptions member)
        {
            member.Seeds.Add("127.0.0.1:1");
            member.AcknowledgedChecks.Clear();
        }
    }

    [Fact]
    public async Task The_removal_of_a_request_that_ends_after_the_member_has_left_arrives()
    {
        await using var staying = await Instance.StartAsync();
        var request = new LateRequest();
        var setup = new Setup { After = swim => swim.Services.AddHostedService(_ => request) };
        await using var leaving = await Instance.StartAsync(staying, setup);
        await Task.WhenAll(staying.GetAsync("a1", "old"), staying.GetAsync("kept", "old"));
        var identity = leaving.Cluster.Identity;

        request.Finish = async () =>
        {
            await Deadline.UntilAsync(() => staying.Cluster.Members.Count == 0, () => "the member has left");
            await leaving.Cache.ChangeAsync("key");
        };
        await leaving.DisposeAsync();

        await staying.LoadsAsync("a1", "new");
        await ForgetsAsync(staying, identity);
        Assert.Equal("old", await staying.GetAsync("kept", "new"));
        Assert.Empty(leaving.Warnings);
    }

    [Fact]
    public async Task Replacing_instances_makes_no_instance_load_twice()
    {
        await using var staying = await Instance.StartAsync();
        await using var old = await Instance.StartAsync(staying);
        await staying.GetAsync("kept", "first");
        await old.Cache.ChangeAsync("key");

        await using var newcomer = new Instance(staying);
        await newcomer.GetAsync("kept", "first");
        await newcomer.StartAsync(Deadline.Token);
        await Deadline.UntilAsync(() => newcomer.AreAllTrusted, () => "it catches up");
        var identity = old.Cluster.Identity;
        await old.DisposeAsync();

        foreach (var one in new[] { staying, newcomer })
        {
            await ForgetsAsync(one, identity);
            Assert.Equal("first", await one.GetAsync("kept", "second"));
        }
    }

    [Fact]
    public async Task A_cache_that_has_failed_says_so_and_holds_up_no_other()
    {
        var setup = new Setup { WaitsForAll = true };
        await using var healthy = await Instance.StartAsync(null, setup);
        await using var failing = await Instance.StartAsync(healthy, setup);
        using var faulty = new MeterListener();
        faulty.SetMeasurementEventCallback<long>((_, _, _, _) => throw new InvalidOperationException());
        faulty.EnableMeasurementEvents(
            failing.Meters.Instruments.Single(one => one.Name == "swim.cache.removals.applied")
        );

        var removing = healthy.Cache.ChangeAsync("key");
        await failing.WarnsAsync("gets no more removals");
        await ForgetsAsync(healthy, failing.Cluster.Identity);
        await healthy.Cache.ChangeAsync("key").Within("a later removal ends");
        await healthy.DisposeAsync();
        await removing.Within("the first removal ends");
    }

    /// <summary>Waits until an instance has read the mark that ends the messages of another one.</summary>
    private static async Task ForgetsAsync(Instance instance, NodeIdentity gone)
    {
        var messenger = instance.Services.GetRequiredService<ISwimMessenger>();
        var topic = instance.Backplane.Topic;
        await Deadline.UntilAsync(
            () => !messenger.GetReceivers(topic).Contains(gone),
            () => $"{gone} is gone"
        );

        // The call is queued behind the mark.
        await messenger.CallAsync(instance.Cluster.Identity, topic, CacheMessages.Confirm, Deadline.Generous);
    }

    /// <summary>Stands for a web server, which finishes its requests when it is stopped.</summary>
    private sealed class LateRequest : Microsoft.Extensions.Hosting.IHostedService
    {
        public Func<Task> Finish { get; set; } = () => Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Finish();
    }
}
