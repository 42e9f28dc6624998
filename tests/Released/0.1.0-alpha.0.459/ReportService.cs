using System.Collections.Concurrent;
using System.Text.Json;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Released.Mixed;

/// <content>
/// It is driven by lines, like <see cref="DrivenMember"/>, and its job is due every second. Its arguments are <c>SettleTime</c>, the
/// address of its seed, and its <c>LastRunFile</c>.
/// </content>
internal static partial class ReportService
{
    private static readonly ConcurrentQueue<Run> Runs = [];

    static partial void Start(string[] arguments, ref Task<int> running) => running = ServeAsync(arguments);

    private static async Task<int> ServeAsync(string[] arguments)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([
            "Swim:Bind=127.0.0.1:0",
            "Swim:Preset=Local",
            $"Job:SettleTime={arguments[0]}",
            $"Swim:Seeds={arguments[1]}",
        ]);
        builder
            .Services.Configure<SwimOptions>(options => options.ConfigureNode = Patient)
            .AddSwim()
            .AddClusterJob<Report>(options =>
            {
                options.Schedule = "1s";
                options.SettleTime = builder.Configuration.GetValue<TimeSpan>("Job:SettleTime");
                options.LastRunFile = arguments[2];
            });

        using var host = builder.Build();
        await host.StartAsync();
        var cluster = host.Services.GetRequiredService<ISwimCluster>();
        await cluster.WaitWhileJoiningAsync();
        Reply(cluster.LocalEndPoint.ToString());

        while (await Console.In.ReadLineAsync() is { } line and not "leave")
        {
            if (line == "stop")
            {
                await host.StopAsync();
            }

            Reply(line == "last-run" ? ClusterJob.LastRunOf(cluster, nameof(Report)) : Runs.ToArray());
        }

        Reply(null);
        return 0;
    }

    /// <summary>No member is declared Down because the machine is busy.</summary>
    private static SwimNodeOptions Patient(SwimNodeOptions node) =>
        node with
        {
            Config = SwimConfig.Local() with { SuspectToDownAfter = TimeSpan.FromMinutes(1) },
        };

    private static void Reply(object? reply) => Console.WriteLine(JsonSerializer.Serialize(new { reply }));

    private sealed record Run(DateTimeOffset Began, DateTimeOffset Ended);

    /// <summary>It ignores its cancellation, so every run that begins succeeds, and none may be repeated.</summary>
    private sealed class Report : IClusterJob
    {
        public async Task RunAsync(CancellationToken cancellationToken)
        {
            var began = DateTimeOffset.UtcNow;
            await Task.Delay(TimeSpan.FromMilliseconds(400), CancellationToken.None);
            Runs.Enqueue(new Run(began, DateTimeOffset.UtcNow));
        }
    }
}
