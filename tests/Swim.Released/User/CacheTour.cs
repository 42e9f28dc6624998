using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Swim.Caching;
using Swim.Host;
using Swim.Partitioning;
using static Swim.Released.User.Tour;

namespace Swim.Released.User;

/// <summary>Two services use caches, scheduled jobs, text, and state that expires.</summary>
internal static class CacheTour
{
    public static async Task RunAsync(CancellationToken stop)
    {
        using var first = await StartAsync("first", seeds: "", stop);
        using var second = await StartAsync("second", $"{ClusterOf(first).Identity.EndPoint}", stop);
        await ClusterOf(second).WaitWhileJoiningAsync(stop);
        Say("the second still joins", ClusterOf(second).IsJoining);
        await UntilAsync(
            () => ClusterOf(second).GetMetadata(ClusterOf(first).Identity).Name is not null,
            stop
        );

        await TalkAsync(ClusterOf(first), ClusterOf(second), stop);
        await ExpireAsync(ClusterOf(first), ClusterOf(second), stop);
        await ScheduleAsync(ClusterOf(second), stop);
        await RemoveFromHybridCacheAsync(first, second, stop);
        await RemoveFromMemoryCacheAsync(first, second, stop);
        await second.StopAsync(stop);
        await first.StopAsync(stop);
    }

    private static async Task<IHost> StartAsync(string name, string seeds, CancellationToken stop)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([
            "Swim:Bind=localhost:0",
            "Swim:Preset=Local",
            "Swim:AloneAfter=45s",
            $"Swim:Name={name}",
            $"Swim:Seeds={seeds}",
            Acknowledged,
        ]);
        builder
            .Services.AddSwim()
            .AddQueryHandler("greet", (_, query) => $"{name} greets {query.Text}")
            .AddOwnership(options => options.PlaceBy = PlacementKey.EndPoint)
            // No entry may expire during the tour, because that would look like a removal.
            .AddClusterCache(options => options.MaxStaleTime = TimeSpan.FromMinutes(5))
            .AddClusterMemoryCache(options => options.MaxStaleTime = TimeSpan.FromMinutes(5), "price:")
            .AddClusterJob<Report>(options =>
            {
                options.Name = "report";
                options.Schedule = "1s";
                options.TimeZone = TimeZoneInfo.Utc;
                options.SettleTime = TimeSpan.FromMilliseconds(100);
            });

        var host = builder.Build();
        await host.StartAsync(stop);
        return host;
    }

    private static ISwimCluster ClusterOf(IHost host) => host.Services.GetRequiredService<ISwimCluster>();

    private static async Task TalkAsync(ISwimCluster first, ISwimCluster second, CancellationToken stop)
    {
        var events = first.SubscribeWithGapsAsync("deploy", stop);
        await second.PublishAsync("deploy", "v3", stop);
        Say("an event with text", (await events.FirstAsync(heard => !heard.IsGap, stop)).Text);

        var filter = new MemberFilter { Names = ["first"] };
        var answers = second.QueryAsync("greet", "second", TimeSpan.FromSeconds(30), filter, stop);
        Say("an answer with text", (await answers.FirstAsync(stop)).Text);

        first.SetHint(SwimHintKind.JobWaits, "tour", "The tour waits.");
        await UntilAsync(() => first.Hints.Any(hint => hint.Text == "The tour waits."), stop);
        first.SetHint(SwimHintKind.JobWaits, "tour", null);
    }

    private static async Task ExpireAsync(ISwimCluster first, ISwimCluster second, CancellationToken stop)
    {
        await first.SetStateAsync("offer", "brief", TimeSpan.FromMilliseconds(200), stop);
        await first.SetStateAsync("lease", "long", TimeSpan.FromHours(1), stop);
        await UntilAsync(() => second.GetStateText("lease") is not null, stop);
        await UntilAsync(() => (first.GetStateText("offer") ?? second.GetStateText("offer")) is null, stop);
        Say("a state that outlasts one that expired", second.GetStateText("lease"));

        await second.RemoveStateAsync("lease", stop);
        await UntilAsync(() => first.GetStateText("lease") is null, stop);
        Say("a removed state is found", first.TryGetState("lease", out _));
    }

    private static async Task ScheduleAsync(ISwimCluster cluster, CancellationToken stop)
    {
        var monday = new DateTimeOffset(2024, 1, 1, 12, 2, 0, TimeSpan.Zero);
        JobSchedule[] schedules =
        [
            JobSchedule.Parse("0 3 * * 5"),
            JobSchedule.Every(TimeSpan.FromHours(2)),
            TimeSpan.FromMinutes(5),
        ];

        foreach (var schedule in schedules)
        {
            Say($"the next run of {schedule}", $"{schedule.NextAfter(monday, TimeZoneInfo.Utc):u}");
        }

        await UntilAsync(() => ClusterJob.LastRunOf(cluster, "report") is not null, stop);
        var earlier = ClusterJob.LastRunOf(cluster, "report");
        await UntilAsync(() => ClusterJob.LastRunOf(cluster, "report") > earlier, stop);
        Say("the last run of an unknown job", ClusterJob.LastRunOf(cluster, "unknown"));
    }

    private static async Task RemoveFromHybridCacheAsync(IHost first, IHost second, CancellationToken stop)
    {
        var writer = first.Services.GetRequiredService<HybridCache>();
        var reader = second.Services.GetRequiredService<HybridCache>();
        var price = 1;
        Say("a cached price", await ReadAsync());

        price = 2;
        await writer.RemoveAsync("price", stop);
        Say("the price after another instance removed its key", await ReadOtherThanAsync(1));

        price = 3;
        await writer.RemoveByTagAsync("prices", stop);
        Say("the price after another instance removed its tag", await ReadOtherThanAsync(2));

        ValueTask<int> ReadAsync() =>
            reader.GetOrCreateAsync("price", _ => new ValueTask<int>(price), null, ["prices"], stop);

        async Task<int> ReadOtherThanAsync(int old)
        {
            using var glance = new PeriodicTimer(TimeSpan.FromMilliseconds(5));

            while (await ReadAsync() == old)
            {
                await glance.WaitForNextTickAsync(stop);
            }

            return await ReadAsync();
        }
    }

    private static async Task RemoveFromMemoryCacheAsync(IHost first, IHost second, CancellationToken stop)
    {
        var reader = second.Services.GetRequiredService<IMemoryCache>();
        reader.GetOrCreate("price:1", _ => 1);
        reader.GetOrCreate("local", _ => 2);
        first.Services.GetRequiredService<IMemoryCache>().Remove("price:1");
        await UntilAsync(() => !reader.TryGetValue("price:1", out _), stop);
        Say("an entry without the prefix stays", reader.Get<int>("local"));
    }

    private static async Task UntilAsync(Func<bool> holds, CancellationToken stop)
    {
        using var glance = new PeriodicTimer(TimeSpan.FromMilliseconds(5));

        while (!holds())
        {
            await glance.WaitForNextTickAsync(stop);
        }
    }

    private sealed class Report : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
