using Microsoft.AspNetCore.Hosting;
using Swim.Host;
using Swim.Partitioning;
using Swim.Scenarios.Kubernetes;

[assembly: HostingStartup(typeof(ObservedJob.Startup))]

namespace Swim.Scenarios.Kubernetes;

/// <summary>
/// An endless job that the pods load into the shop, whose own job is too short for an overlap to show. Each run writes the time ten times
/// a second into a file of its own, which <see cref="JobJournal"/> reads.
/// </summary>
internal sealed class ObservedJob(JobRun run) : IClusterJob
{
    public const string Folder = "/var/lib/store";

    private static readonly TimeSpan Pulse = TimeSpan.FromMilliseconds(100);

    // How many more times a run writes the time after its cancellation. A real job does not end at once either, and its successor must wait for the end.
    private const int PulsesAfterCancellation = 5;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var name = $"{Environment.MachineName}_{run.HolderNumber}_{Guid.NewGuid():N}.run";
        await using var file = new StreamWriter(Path.Combine(Folder, name)) { AutoFlush = true };

        for (
            var left = PulsesAfterCancellation;
            left > 0;
            left -= cancellationToken.IsCancellationRequested ? 1 : 0
        )
        {
            await file.WriteLineAsync($"{Clock.Now:F3}");
            await Task.Delay(Pulse, CancellationToken.None);
        }

        cancellationToken.ThrowIfCancellationRequested();
    }

    internal sealed class Startup : IHostingStartup
    {
        public void Configure(IWebHostBuilder builder) =>
            builder.ConfigureServices(services => services.AddSwim().AddClusterJob<ObservedJob>());
    }
}
