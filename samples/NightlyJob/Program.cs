using Swim.Host;
using Swim.Partitioning;

var builder = WebApplication.CreateBuilder(args);
var swim = builder.Services.AddSwim();

swim.AddClusterJob<Report>(options =>
{
    options.Schedule = builder.Configuration["Schedule"] ?? "0 3 * * *";
    options.TimeZone = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");
});

var app = builder.Build();
app.MapGet("/last-run", (ISwimCluster cluster) => ClusterJob.LastRunOf(cluster, nameof(Report)));
app.MapPost("/run", (ISwimCluster cluster) => ClusterJob.RunNowAsync(cluster, nameof(Report)));
app.Run();

internal sealed class Report(JobRun run) : IClusterJob
{
    public Task RunAsync(CancellationToken cancellationToken) =>
        Console.Out.WriteLineAsync(
            $"Writing the report of {run.ScheduledAt ?? DateTimeOffset.UtcNow:u}",
            cancellationToken
        );
}
