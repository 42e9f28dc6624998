using System.Collections.Concurrent;

namespace Swim.Host.Tests;

/// <summary>What the handlers of a service receive and answer, and how many calls they get at once.</summary>
public sealed class HandlerTests : HandlerTest
{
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
        await Log.UntilAsync(94, 1, "the failure is logged");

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
        await Hosts[1].StopAsync(Deadline.Token);
        await Hosts[0].StopAsync(Deadline.Token);

        Assert.Equal(["1", "disposed", "throw", "disposed", "2", "disposed", "Farewell", "disposed"], seen);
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

        Assert.Contains(expected, Assert.Single(await Log.UntilAsync(100, 1, "the wait is logged")).Message);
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
}
