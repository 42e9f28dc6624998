using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;

namespace Swim.Caching.Tests;

/// <summary>An application's own cache in real hosts.</summary>
public sealed class InvalidationTests
{
    private const string Cleared = "(all)";

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task R21_8_A_text_reaches_the_handler_of_its_name_and_no_other_cache()
    {
        var waits = new Setup { WaitsForAll = true };
        var setup = new Setup
        {
            After = swim =>
                swim.AddClusterInvalidation<Handler<int>>(waits.Configure)
                    .AddClusterInvalidation<Handler<bool>>(
                        new Action<ClusterCacheOptions>(waits.Configure)
                            + (options => options.Name = new string('ü', 60))
                    ),
        };
        await using var first = await Instance.StartAsync(null, setup);
        await using var second = await Instance.StartAsync(first, setup);
        await second.GetAsync("a1", "old");
        second.Memory.Set("a1", "old");

        await Of<int>(first).Others.PublishAsync("a1", Deadline.Token);
        await Of<bool>(first).Others.PublishAsync("other", Deadline.Token);

        await Of<int>(second).ExpectAsync(Cleared, "a1");
        await Of<bool>(second).ExpectAsync(Cleared, "other");
        Assert.Equal(("old", "old"), (await second.GetAsync("a1", "new"), second.Memory.Get<string>("a1")));
        Assert.Equal(1, first.Sum("swim.cache.removals.sent", "swim:invalidation.default"));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task R21_8_In_a_test_cluster_a_split_clears_the_cache_and_a_stop_cancels_the_call()
    {
        var clock = new FakeTimeProvider();
        var cluster = new SwimTestCluster { AdvanceClock = clock.Advance };
        await using var first = await StartAsync();
        await using var second = await StartAsync();
        var handler = Of<int>(second);
        await handler.ExpectAsync(Cleared);
        await cluster.WaitUntilFormedAsync(Deadline.Token);

        await cluster.AdvanceAsync(TimeSpan.FromSeconds(3), Deadline.Token);
        await Of<int>(first).Others.PublishAsync("slow", Deadline.Token);
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(1), Deadline.Token);
        Assert.True(handler.SlowCall?.IsCompleted, "The clock has not waited for the handler.");

        cluster.Split([first.Services]);
        await Of<int>(first).Others.PublishAsync("lost", Deadline.Token);
        handler.Hangs = true;
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(10), Deadline.Token);
        await handler.ExpectAsync(Cleared);

        await second.DisposeAsync();
        await handler.Cancelled.Task.Within("the call is cancelled");

        Task<TestHost> StartAsync() =>
            TestHost
                .Create(
                    (IServiceCollection services) =>
                        services
                            .AddSingleton<TimeProvider>(clock)
                            .IsolateSwim(cluster)
                            .AddSwim()
                            .AddClusterInvalidation<Handler<int>>()
                )
                .StartedAsync();
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_publish_after_the_stop_causes_a_warning()
    {
        var setup = new Setup { After = swim => swim.AddClusterInvalidation<Handler<int>>() };
        await using var first = await Instance.StartAsync(null, setup);
        await using var second = await Instance.StartAsync(first, setup);
        await second.StopAsync(Deadline.Token);
        await Of<int>(second).Others.PublishAsync("late", Deadline.Token);

        await second.WarnsAsync("after its member had stopped");
    }

    [Theory]
    [InlineData(true, "must be a singleton")]
    [InlineData(false, "Write the handler as a separate class")]
    public async Task A_handler_of_which_the_application_would_get_another_object_fails_the_start(
        bool isScoped,
        string advice
    )
    {
        var host = TestHost.Create(swim => swim.AddClusterInvalidation<Handler<int>>());
        _ = isScoped
            ? host.Builder.Services.AddScoped<Handler<int>>()
            : host.Builder.Services.AddSingleton<ISwimInvalidationHandler, Handler<int>>();

        Assert.Contains(
            advice,
            (await Assert.ThrowsAsync<InvalidOperationException>(host.StartedAsync)).Message
        );
    }

    [Fact]
    public void A_second_cache_needs_its_own_handler_and_name()
    {
        var swim = new ServiceCollection().AddSwim().AddClusterInvalidation<Handler<int>>();

        Assert.Contains("own Name", ErrorOf(() => swim.AddClusterInvalidation<Handler<bool>>()));
        Assert.Contains(
            "own handler",
            ErrorOf(() => swim.AddClusterInvalidation<Handler<int>>(options => options.Name = "b"))
        );

        static string ErrorOf(Action add) => Assert.Throws<InvalidOperationException>(add).Message;
    }

    private static Handler<T> Of<T>(TestHost host) => host.Services.GetRequiredService<Handler<T>>();

    /// <typeparam name="T">Tells the handlers of two caches apart.</typeparam>
    private sealed class Handler<T>(ISwimInvalidationPublisher<Handler<T>> others) : ISwimInvalidationHandler
    {
        private readonly Channel<string> _calls = Channel.CreateUnbounded<string>();

        public ISwimInvalidationPublisher<Handler<T>> Others => others;

        public Task? SlowCall { get; private set; }

        public bool Hangs { get; set; }

        public TaskCompletionSource Cancelled { get; } = new();

        public Task InvalidateAsync(string text, CancellationToken cancellationToken)
        {
            if (text == "slow")
            {
                return SlowCall = Task.Delay(100, cancellationToken);
            }

            var call = Hangs ? Cancelled.Task : Task.CompletedTask;
            cancellationToken.Register(() => Cancelled.TrySetResult());
            _calls.Writer.TryWrite(text);
            return call;
        }

        public Task ClearAsync(CancellationToken cancellationToken) =>
            InvalidateAsync(Cleared, cancellationToken);

        public async Task ExpectAsync(params string[] calls)
        {
            foreach (var call in calls)
            {
                Assert.Equal(call, await _calls.Reader.ReadAsync(Deadline.Token));
            }
        }
    }
}
