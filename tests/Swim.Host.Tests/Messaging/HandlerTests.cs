using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Swim.Host.Tests;

/// <summary>Handlers that a service registers, and what its telemetry shows of them.</summary>
public sealed class HandlerTests : IAsyncDisposable
{
    private readonly List<TestHost> _hosts = [];
    private readonly TestLog _log = new();
    private readonly Collected _collected = new(null);

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.AbandonAsync();
        }

        _collected.Dispose();
    }

    [Fact]
    public async Task A_typed_call_gets_its_reply_or_the_exception_of_its_handler()
    {
        var (caller, server) = await PairAsync("price", swim =>
            swim.AddCallHandler("price", ShopJson.Default.Order, ShopJson.Default.Int32, Price)
        );

        Assert.Equal(30, await CallAsync(new Order(3, "tea")));
        var failure = await Assert.ThrowsAsync<SwimMessageException>(() => CallAsync(new Order(3, "tee")));
        Assert.Equal(MessageError.HandlerFailed, failure.Error);
        Assert.EndsWith("failed: KeyNotFoundException: No such item.", failure.Message);
        await _log.UntilAsync(94, 1, "the failure is logged");

        foreach (var junk in new[] { "{", "null" })
        {
            failure = await Assert.ThrowsAsync<SwimMessageException>(() =>
                caller.CallAsync(server, "price", junk, null, Deadline.Token)
            );
            Assert.Contains("JsonException", failure.Message);
        }

        static ValueTask<int> Price(IServiceProvider services, Order order, CancellationToken token) =>
            order.Item == "tea" ? new(10 * order.Id) : throw new KeyNotFoundException("No such item.");

        Task<int> CallAsync(Order order) =>
            caller.CallAsync(
                server,
                "price",
                order,
                ShopJson.Default.Order,
                ShopJson.Default.Int32,
                null,
                Deadline.Token
            );
    }

    [Fact]
    public async Task A_class_handles_messages_and_marks_in_order_each_in_a_scope_of_its_own()
    {
        var seen = new ConcurrentQueue<string>();
        var (sender, server) = await PairAsync("orders", swim =>
            swim.AddMessageHandler<Recorder>("orders").Services.AddSingleton(seen)
        );

        await sender.SendAsync(server, "orders", "1", Deadline.Token);
        await sender.SendAsync(server, "orders", "throw", Deadline.Token);
        Assert.Equal("", await sender.CallAsync(server, "orders", "2", null, Deadline.Token));
        await _hosts[1].StopAsync(Deadline.Token);
        await _hosts[0].StopAsync(Deadline.Token);

        Assert.Equal(["1", "disposed", "throw", "disposed", "2", "disposed", "Farewell", "disposed"], seen);
    }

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

        var stopping = _hosts[0].StopAsync(Deadline.Token);
        await _hosts[1].Cluster.SeesAsync(0);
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
    public async Task R20_10_A_handler_gets_no_more_calls_at_once_than_fit_into_its_bytes()
    {
        var counts = new ConcurrentQueue<int>();
        var running = 0;
        using var release = new SemaphoreSlim(0);
        var (caller, server) = await PairAsync("resize", swim =>
            swim.ConfigureMessaging(options => options.MaxBytesInHandler = 1_000_000)
                .AddMessageHandler("resize", WaitAsync)
        );
        int[] sizes = [.. Enumerable.Repeat(300_000, 7), 2_000_000];
        var calls = sizes
            .Select(size => caller.CallAsync(server, "resize", new byte[size], null, Deadline.Token))
            .ToList();

        // Each call that ends makes room for one more, and the last is too long to run beside another.
        foreach (var begun in (int[])[3, 4, 5, 6, 7, 7, 7, 8])
        {
            await Deadline.UntilAsync(() => counts.Count >= begun, () => $"{begun} calls have begun");
            release.Release();
        }

        await Task.WhenAll(calls).Within("the replies");
        Assert.Equal((3, 1), (counts.Max(), counts.Last()));

        async ValueTask WaitAsync(IServiceProvider services, SwimMessage call, CancellationToken token)
        {
            counts.Enqueue(Interlocked.Increment(ref running));
            await release.WaitAsync(token);
            Interlocked.Decrement(ref running);
        }
    }

    [Theory]
    [InlineData(1_000_000, 100, "MaxBytesInHandler, which is 1000000")]
    [InlineData(100_000_000, 3, "MaxCallsInFlight, which is 3")]
    [Trait("Tier", "Slow")]
    public async Task R20_10_A_call_that_waits_for_its_handler_causes_a_warning_that_names_the_limit(
        int maxBytes,
        int maxCalls,
        string expected
    )
    {
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = 0;
        var (caller, server) = await PairAsync("batch", swim =>
            swim.ConfigureMessaging(options =>
                    (options.MaxBytesInHandler, options.MaxCallsInFlight) = (maxBytes, maxCalls)
                )
                .AddMessageHandler("batch", WaitAsync)
        );

        // The handler ignores its token, so the calls that their caller has cancelled keep their place in it.
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(Deadline.Token);
        var first = Task.WhenAll(CallAsync(cancel.Token), CallAsync(cancel.Token), CallAsync(cancel.Token));
        await Deadline.UntilAsync(() => running == 3, () => "three calls have begun");
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        var last = CallAsync(Deadline.Token);

        Assert.Contains(expected, Assert.Single(await _log.UntilAsync(100, 1, "the wait is logged")).Message);
        release.SetResult();
        await last.Within("the reply");

        Task CallAsync(CancellationToken token) =>
            caller.CallAsync(server, "batch", new byte[300_000], null, token);

        async ValueTask WaitAsync(IServiceProvider services, SwimMessage call, CancellationToken token)
        {
            Interlocked.Increment(ref running);
            await release.Task;
        }
    }

    [Fact]
    public async Task A_handler_has_the_baggage_of_its_sender_and_of_no_earlier_one()
    {
        var (caller, server) = await PairAsync("tenant", swim => swim.AddMessageHandler("tenant", Tell));
        var tenant = $"a, b=ö {new string('x', 4000)}";

        Assert.Equal($"{tenant} 1", await CallAsync(tenant));
        Assert.Equal(" 0", await CallAsync(null));
        Assert.Equal(" 0", await CallAsync(new string('x', TraceHeaders.MaxBaggageSize)));

        async Task<string> CallAsync(string? baggage)
        {
            using var request = new Activity("request").SetBaggage("tenant", baggage).Start();
            return await caller.CallAsync(server, "tenant", "", null, Deadline.Token);
        }

        static ValueTask Tell(IServiceProvider services, SwimMessage call, CancellationToken token)
        {
            call.Reply($"{Activity.Current?.GetBaggageItem("tenant")} {call.Baggage.Count}");
            return default;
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
        Assert.Contains("(2 were left)", (await _log.UntilAsync(97, 1, "the loss is logged"))[0].Message);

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

    [Fact]
    public async Task A_call_is_one_trace_across_members_and_is_measured_at_both()
    {
        var name = $"traced-{Guid.NewGuid()}";
        var stopped = new ConcurrentQueue<Activity>();
        var spans = stopped.Where(span => IsOurs(span.OperationName));
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Swim",
            Sample = (ref options) =>
                IsOurs(options.Name) ? ActivitySamplingResult.AllDataAndRecorded : default,
            ActivityStopped = stopped.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        var (caller, server) = await PairAsync(name, swim => swim.AddMessageHandler(name, Echo));

        using var request = new Activity("request") { TraceStateString = "vendor=1" }.Start();
        await caller.CallAsync(MessageTarget.ResolvedBy(_ => new(server)), name, "?", null, Deadline.Token);
        await Deadline.UntilAsync(() => spans.Count() == 2, () => "both spans end");

        var (client, handler) = (
            spans.Single(span => span.Kind == ActivityKind.Client),
            spans.Single(span => span.Kind == ActivityKind.Server)
        );
        Assert.Equal(($"call {name}", request.SpanId), (client.OperationName, client.ParentSpanId));
        Assert.Equal(
            (request.TraceId, client.SpanId, "vendor=1"),
            (handler.TraceId, handler.ParentSpanId, handler.TraceStateString)
        );
        Assert.Equal("swim", handler.GetTagItem("messaging.system"));
        Assert.All(spans, span => Assert.Equal(server.EndPoint.Port, span.GetTagItem("server.port")));
        Assert.Equal(
            1,
            _collected.Of(
                "messaging.client.operation.duration",
                ("messaging.operation.type", "send"),
                ("messaging.destination.name", name)
            )
        );

        string[] metrics =
        [
            "messaging.client.consumed.messages",
            "messaging.client.operation.duration",
            "messaging.client.sent.messages",
            "messaging.process.duration",
        ];
        Assert.All(metrics, metric =>
            Assert.Equal(
                1,
                _collected.Of(metric, ("messaging.destination.name", name), ("server.address", "127.0.0.1"))
            )
        );

        bool IsOurs(string span) => span.EndsWith(name, StringComparison.Ordinal);
    }

    private static ISwimMessenger Messenger(TestHost host) =>
        host.Services.GetRequiredService<ISwimMessenger>();

    private static ValueTask Echo(IServiceProvider services, SwimMessage call, CancellationToken token)
    {
        call.Reply(call.Payload);
        return default;
    }

    private TestHost Create(Action<ISwimBuilder> configure, params ISwimCluster[] seeds)
    {
        _hosts.Add(
            TestHost.Create(
                swim =>
                {
                    swim.ConfigureMessaging(options =>
                        options.SendTimeout = options.CallTimeout = Deadline.Longest
                    );
                    swim.Services.AddSingleton<ILoggerFactory>(_log);
                    swim.Services.AddSingleton<IMeterFactory>(_collected);
                    configure(swim);
                },
                seeds
            )
        );
        return _hosts[^1];
    }

    private async Task<TestHost> StartAsync(Action<ISwimBuilder> configure, params ISwimCluster[] seeds)
    {
        var host = Create(configure, seeds);
        await host.StartAsync(Deadline.Token);
        return host;
    }

    /// <summary>Starts a service with handlers, and then one that knows its receiver of that name.</summary>
    private async Task<(ISwimMessenger Sender, NodeIdentity Server)> PairAsync(
        string name,
        Action<ISwimBuilder> configure
    )
    {
        var server = await StartAsync(configure);
        var sender = Messenger(await StartAsync(_ => { }, server.Cluster));
        await MessengerTests.KnowsAsync(sender, name);
        await server.Cluster.SeesAsync(1);
        return (sender, server.Cluster.Identity);
    }

    private sealed class Recorder(ConcurrentQueue<string> seen) : IMessageHandler, IDisposable
    {
        public async ValueTask HandleAsync(SwimMessage message, CancellationToken cancellationToken)
        {
            await Task.Yield();
            seen.Enqueue(message.Text);
            ArgumentOutOfRangeException.ThrowIfEqual(message.Text, "throw");
        }

        public ValueTask HandleMarkAsync(SwimMessage mark, CancellationToken cancellationToken)
        {
            seen.Enqueue($"{mark.Kind}");
            return default;
        }

        public void Dispose() => seen.Enqueue("disposed");
    }

    /// <summary>Publishes when it is stopped, as a request does that ends after the member has left.</summary>
    private sealed class Farewells(ISwimMessenger messenger, ISwimCluster cluster) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) =>
            messenger.PublishAsync("bye", $"{cluster.ConnectionState}", cancellationToken).AsTask();
    }
}
