using Microsoft.Extensions.Time.Testing;
using Swim.Caching;
using Swim.Host;
using static Swim.Released.User.Tour;

namespace Swim.Released.User;

/// <summary>Uses the invalidation of an application's own cache, and advances a test's clock until a task has finished.</summary>
internal static class InvalidationTour
{
    public static async Task RunAsync(CancellationToken stop)
    {
        var clock = new FakeTimeProvider();
        var cluster = new SwimTestCluster { AdvanceClock = clock.Advance };
        using var first = await StartAsync(cluster, clock, stop);
        using var second = await StartAsync(cluster, clock, stop);
        var handler = second.Services.GetRequiredService<Handler>();
        var limit = TimeSpan.FromMinutes(1);
        await cluster.WaitUntilFormedAsync(stop);

        await cluster.AdvanceUntilAsync(handler.Cleared.Task, limit, stop, "the first clearing");
        Say("a new instance has cleared its cache", handler.Cleared.Task.IsCompleted);

        await cluster.AdvanceAsync(TimeSpan.FromSeconds(3), stop);
        await first
            .Services.GetRequiredService<ISwimInvalidationPublisher<Handler>>()
            .PublishAsync("tea", stop);
        Say(
            "the other instance invalidates",
            await cluster.AdvanceUntilAsync(handler.Text.Task, limit, stop)
        );
    }

    private static async Task<IHost> StartAsync(
        SwimTestCluster cluster,
        TimeProvider clock,
        CancellationToken stop
    )
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSwim().AddClusterInvalidation<Handler>(options => options.Name = "catalog");
        builder.Services.AddSingleton(clock).IsolateSwim(cluster);
        var host = builder.Build();
        await host.StartAsync(stop);
        return host;
    }

    private sealed class Handler : ISwimInvalidationHandler
    {
        public TaskCompletionSource Cleared { get; } = new();

        public TaskCompletionSource<string> Text { get; } = new();

        public Task InvalidateAsync(string text, CancellationToken cancellationToken) =>
            Task.FromResult(Text.TrySetResult(text));

        public Task ClearAsync(CancellationToken cancellationToken) =>
            Task.FromResult(Cleared.TrySetResult());
    }
}
