using System.Globalization;
using System.Net;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Caching;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Scenarios.Platforms;

/// <summary>
/// A service with a member, a cache and a job. It reads a command from each line of standard input, answers
/// with one line on standard output, and logs to standard error.
/// </summary>
internal sealed class PlatformMember(ISwimCluster cluster, HybridCache cache)
{
    public const string Command = "platform-member";
    public const string AnswerPrefix = "answer: ";
    public const string ErrorPrefix = "error: ";

    private const string Topic = "news";

    private int _eventBytes;

    public static async Task RunAsync(string[] settings)
    {
        using var host = BuildHost(settings);
        await host.StartAsync();
        var service = ActivatorUtilities.CreateInstance<PlatformMember>(host.Services);
        _ = service.CountEventBytesAsync();

        while (Console.ReadLine() is { } line and not "stop")
        {
            try
            {
                Console.WriteLine($"{AnswerPrefix}{await service.AnswerAsync(line.Split(' '))}");
            }
            catch (Exception error)
            {
                Console.WriteLine($"{ErrorPrefix}{error.ToString().ReplaceLineEndings(" ")}");
            }
        }

        await host.StopAsync();
    }

    private static IHost BuildHost(string[] settings)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateApplicationBuilder(settings);
        builder.Logging.ClearProviders();
        builder.Logging.AddConsole(log => log.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Logging.AddSimpleConsole(log =>
        {
            log.SingleLine = true;
            log.TimestampFormat = "HH:mm:ss.fff ";
        });

        builder
            .Services.AddSwim()
            // No entry may expire while the test waits for a removal.
            .AddClusterCache(options => options.MaxStaleTime = 2 * Wait.Deadline)
            .AddClusterJob<CountingJob>(job =>
            {
                job.Schedule = "* * * * * *";
                job.LastRunFile = "last-run";
            })
            .AddQueryHandler("echo", (_, query) => query.Text);

        return builder.Build();
    }

    private async Task CountEventBytesAsync()
    {
        await foreach (var received in cluster.SubscribeAsync(Topic))
        {
            Interlocked.Add(ref _eventBytes, received.Payload.Length);
        }
    }

    private async Task<object?> AnswerAsync(string[] command) =>
        command switch
        {
            ["platform"] => $"{RuntimeInformation.RuntimeIdentifier}, {RuntimeInformation.OSDescription}",
            ["address"] => cluster.Identity.EndPoint,
            ["others"] => cluster.Members.Count,
            ["set-tag", var size] => await DoneAsync(
                cluster.UpdateTagsAsync(new Dictionary<string, string> { [Topic] = Text(size) })
            ),
            ["tag-bytes"] => cluster.Members.Sum(member =>
                cluster.GetMetadata(member.Identity).Tags.GetValueOrDefault(Topic)?.Length
            ),
            ["publish", var size] => await DoneAsync(cluster.PublishAsync(Topic, Text(size))),
            ["event-bytes"] => Volatile.Read(ref _eventBytes),
            ["set-state", var size] => await DoneAsync(cluster.SetStateAsync(Topic, Text(size))),
            ["state-bytes"] => cluster.GetStateText(Topic)?.Length,
            ["query"] => await cluster.QueryAsync("echo", Topic).CountAsync(answer => answer.Text == Topic),
            ["get-or-create", var key, var value] => await cache.GetOrCreateAsync(
                key,
                _ => ValueTask.FromResult(value),
                new HybridCacheEntryOptions
                {
                    Expiration = 2 * Wait.Deadline,
                    LocalCacheExpiration = 2 * Wait.Deadline,
                }
            ),
            ["remove", var key] => await DoneAsync(cache.RemoveAsync(key).AsTask()),
            ["job-runs"] => CountingJob.Runs,
            ["rotate"] => await cluster.Keys.RotateAsync(),
            ["why", var address] => SwimExplanation
                .Of(IPEndPoint.Parse(address), cluster.Evidence, cluster.Hints)
                .Cause,
            ["leave"] => await DoneAsync(cluster.LeaveAsync()),
            _ => throw new ArgumentException($"There is no command '{string.Join(' ', command)}'."),
        };

    private static string Text(string size) => new('x', int.Parse(size, CultureInfo.InvariantCulture));

    private static async Task<string> DoneAsync(Task task)
    {
        await task;
        return "done";
    }

    private sealed class CountingJob : IClusterJob
    {
        private static int _runs;

        public static int Runs => Volatile.Read(ref _runs);

        public Task RunAsync(CancellationToken stop)
        {
            Interlocked.Increment(ref _runs);
            return Task.CompletedTask;
        }
    }
}
