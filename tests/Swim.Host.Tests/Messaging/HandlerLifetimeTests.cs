namespace Swim.Host.Tests;

/// <summary>Handlers and subscriptions while their service starts and stops.</summary>
public sealed class HandlerLifetimeTests : HandlerTest
{
    [Fact]
    public async Task Calls_run_concurrently_and_a_host_that_stops_lets_them_finish()
    {
        var running = 0;
        var release = new TaskCompletionSource();
        var (caller, server) = await PairAsync("wait", swim => swim.AddMessageHandler("wait", WaitAsync));
        var calls = Enumerable
            .Range(0, 20)
            .Select(number => caller.CallAsync(server, "wait", $"{number}", null, Deadline.Token))
            .ToList();
        await Deadline.UntilAsync(() => running == 20, () => $"all calls run, and not {running}");

        var stopping = Hosts[0].StopAsync(Deadline.Token);
        await Hosts[1].Cluster.SeesAsync(0);
        release.SetResult();

        Assert.Equal(
            Enumerable.Range(0, 20).Select(number => $"{number}"),
            await Task.WhenAll(calls).Within("the replies")
        );
        await stopping.Within("the host stops");

        async ValueTask WaitAsync(IServiceProvider services, SwimMessage call, CancellationToken token)
        {
            Interlocked.Increment(ref running);
            await release.Task.WaitAsync(token);
            call.Reply(call.Payload);
        }
    }

    [Fact]
    public async Task A_service_subscribes_before_its_member_starts_and_sends_after_it_has_left()
    {
        var first = await StartAsync(_ => { });
        using var subscription = Messenger(first).Subscribe("bye");
        var second = Create(swim => swim.Services.AddHostedService<Farewells>(), first.Cluster);
        using var early = Messenger(second).Subscribe("hello");
        await second.StartAsync(Deadline.Token);
        await early.WaitUntilReadyAsync(Deadline.Token);
        await MessengerTests.KnowsAsync(Messenger(second), "bye");

        await second.StopAsync(Deadline.Token);

        var read = await subscription.Take(2).ToListAsync(Deadline.Token);
        Assert.Equal(("Defunct", SwimMessageKind.Farewell), (read[0].Text, read[1].Kind));
    }

    [Fact]
    public async Task A_handler_gets_what_its_service_published_before_the_start_and_a_stop_reports_what_it_leaves()
    {
        var begun = new TaskCompletionSource();
        var host = Create(swim =>
            swim.Configure(options => options.LeaveTimeout = TimeSpan.FromMilliseconds(100))
                .AddMessageHandler("work", HangAsync)
                .Services.Configure<HostOptions>(options =>
                    options.ShutdownTimeout = TimeSpan.FromSeconds(0.5)
                )
        );
        var publishes = Enumerable
            .Range(0, 3)
            .Select(number => Messenger(host).PublishAsync("work", $"{number}", Deadline.Token).AsTask())
            .ToList();
        await host.StartAsync(Deadline.Token);
        await Task.WhenAll([.. publishes, begun.Task]).Within("the first is handled");

        await host.StopAsync(Deadline.Token);
        Assert.Contains("(2 were left)", (await Log.UntilAsync(97, 1, "the loss is logged"))[0].Message);

        async ValueTask HangAsync(IServiceProvider services, SwimMessage message, CancellationToken token)
        {
            begun.TrySetResult();
            await new TaskCompletionSource().Task.WaitAsync(token);
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task R20_8_A_stop_waits_for_a_handler_that_keeps_reading()
    {
        var handled = 0;
        var host = Create(swim =>
            swim.Configure(options => options.LeaveTimeout = TimeSpan.FromSeconds(1))
                .AddMessageHandler("work", WorkAsync)
        );
        await host.StartAsync(Deadline.Token);

        for (var count = 0; count < 100; count++)
        {
            await Messenger(host).PublishAsync("work", "", Deadline.Token);
        }

        await host.StopAsync(Deadline.Token);
        Assert.Equal(100, handled);

        async ValueTask WorkAsync(IServiceProvider services, SwimMessage message, CancellationToken token)
        {
            await Task.Delay(20, token);
            handled += message.IsMark ? 0 : 1;
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task R20_8_A_stop_waits_for_a_handler_that_needs_longer_than_LeaveTimeout_for_each_message()
    {
        var handled = 0;
        var host = Create(swim =>
            swim.Configure(options => options.LeaveTimeout = TimeSpan.FromMilliseconds(100))
                .AddMessageHandler("work", WorkAsync)
        );
        await host.StartAsync(Deadline.Token);

        for (var count = 0; count < 5; count++)
        {
            await Messenger(host).PublishAsync("work", "", Deadline.Token);
        }

        await host.StopAsync(Deadline.Token);
        Assert.Equal(5, handled);

        async ValueTask WorkAsync(IServiceProvider services, SwimMessage message, CancellationToken token)
        {
            await Task.Delay(message.IsMark ? 0 : 400, token);
            handled += message.IsMark ? 0 : 1;
        }
    }

    [Fact]
    public async Task R20_8_A_stop_does_not_wait_for_the_queue_of_a_handler_that_misses_messages()
    {
        var host = Create(swim =>
            swim.Configure(options => options.LeaveTimeout = TimeSpan.FromMilliseconds(100))
                .ConfigureMessaging(options => options.SendTimeout = TimeSpan.FromMilliseconds(100))
                .AddMessageHandler("work", (_, _, token) => new(Task.Delay(Timeout.Infinite, token)))
                .Services.Configure<HostOptions>(options => options.ShutdownTimeout = TimeSpan.FromHours(1))
        );
        await host.StartAsync(Deadline.Token);
        await Assert.ThrowsAsync<SwimMessageException>(async () =>
        {
            while (true)
            {
                await Messenger(host).PublishAsync("work", new byte[1 << 20], Deadline.Token);
            }
        });

        await host.StopAsync(CancellationToken.None).Within("the service ends");
    }

    [Theory]
    [InlineData("stops with nothing unread")]
    [InlineData("is disposed without a stop")]
    public async Task R20_8_A_handler_that_hangs_costs_only_LeaveTimeout_if_its_service(string how)
    {
        var begun = new TaskCompletionSource();
        var isStopped = how == "stops with nothing unread";
        var host = Create(swim =>
            swim.Configure(options => options.LeaveTimeout = TimeSpan.FromMilliseconds(100))
                .AddMessageHandler("work", HangAsync)
                .Services.Configure<HostOptions>(options => options.ShutdownTimeout = TimeSpan.FromHours(1))
        );
        await host.StartAsync(Deadline.Token);

        for (var count = 0; count < (isStopped ? 1 : 3); count++)
        {
            await Messenger(host).PublishAsync("work", "", Deadline.Token);
        }

        await begun.Task.Within("the first is handled");
        await (isStopped ? host.StopAsync(CancellationToken.None) : host.AbandonAsync()).Within(
            "the service ends"
        );

        async ValueTask HangAsync(IServiceProvider services, SwimMessage message, CancellationToken token)
        {
            begun.TrySetResult();
            await new TaskCompletionSource().Task.WaitAsync(token);
        }
    }

    /// <summary>A hosted service that publishes while it stops. It simulates a web request that ends after the member has left.</summary>
    private sealed class Farewells(ISwimMessenger messenger, ISwimCluster cluster) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) =>
            messenger.PublishAsync("bye", $"{cluster.ConnectionState}", cancellationToken).AsTask();
    }
}
