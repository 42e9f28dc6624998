using Microsoft.Extensions.Caching.Hybrid;
using Swim.Caching;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Released.Mixed;

/// <content>A job that is due every second, and a cache.</content>
internal sealed partial class ShopService
{
    /// <summary>No entry may expire during a test, because that would look like a removal.</summary>
    private static void KeepEntries(ClusterCacheOptions options) =>
        options.MaxStaleTime = TimeSpan.FromMinutes(5);

    private void AddSchedulesAndCaches(ISwimBuilder swim)
    {
        swim.AddClusterCache(KeepEntries)
            .AddClusterJob<Report>(options =>
            {
                ConfigureJob(options, nameof(Report));
                options.Schedule = "1s";
                options.LastRunFile = settings["LastRunFile"];
            });

        Answer("last-run", _ => ClusterJob.LastRunOf(Cluster, nameof(Report)));
        _commands["prices"] = async words => await PriceService.AnswerAsync(Get<HybridCache>(), words);
    }

    /// <summary>It ignores its cancellation, so every run that begins succeeds, and none may be repeated.</summary>
    private sealed class Report : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken) =>
            Run.NoteAsync(nameof(Report), () => Task.Delay(400, CancellationToken.None), cancellationToken);
    }
}
