using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Core.Leases;
using Swim.Host;
using Swim.LeaseModel;
using Swim.Partitioning;

namespace Swim.Scenarios.JobFaults;

/// <summary>
/// A service with two jobs, and a witness if it is given one. It writes its history, the number of members that it sees and the
/// steps of its leases to standard output, and logs to standard error.
/// </summary>
internal static class JobMember
{
    public const string Command = "job-member";
    public const string SeesPrefix = "sees ";
    public const string StepPrefix = "step ";
    public const string Endless = "endless";
    public const string Scheduled = "scheduled";
    public const string WitnessSetting = "Witness";
    public const int PeriodSeconds = 2;

    public static async Task RunAsync(string[] settings)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
            new() { Args = settings }
        );
        builder.Logging.AddConsole(log => log.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Logging.AddSimpleConsole(log => log.SingleLine = true);
        var swim = builder
            .Services.AddSingleton(new Recorder(builder.Configuration["Process"]!))
            .AddSwim()
            .AddClusterJob<EndlessJob>(job =>
            {
                job.Name = Endless;
                job.LeaseObserver = Traced(Endless);
            })
            .AddClusterJob<ScheduledJob>(job =>
            {
                job.Name = Scheduled;
                job.LeaseObserver = Traced(Scheduled);
                job.Schedule = $"{PeriodSeconds}s";
            });

        if (builder.Configuration[WitnessSetting] is { Length: > 0 } witness)
        {
            swim.AddDatabaseWitness(SqliteFactory.Instance, witness);
        }

        using var host = builder.Build();
        await host.StartAsync();
        _ = ReportMembersAsync(host.Services.GetRequiredService<ISwimCluster>());
        await host.WaitForShutdownAsync();
    }

    private static LeaseObserver<NodeIdentity>? Traced(string job) =>
        Environment.GetEnvironmentVariable("SWIM_TRACES") is { Length: > 0 }
            ? new LeaseRecorder<NodeIdentity>(line => Console.WriteLine($"{StepPrefix}{job} {line}")).Observer
            : null;

    private static async Task ReportMembersAsync(ISwimCluster cluster)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
        var reported = 0;

        while (await timer.WaitForNextTickAsync())
        {
            var count = cluster.Members.Count + 1;

            if (count != reported)
            {
                Console.WriteLine($"{SeesPrefix}{count}");
                reported = count;
            }
        }
    }

    private sealed class Recorder(string member)
    {
        // How long a run continues after its cancellation. A real job does not end at once either, and its successor must wait for the end.
        private static readonly TimeSpan CleanUpTime = TimeSpan.FromMilliseconds(300);

        public async Task WorkAsync(JobRun run, TimeSpan duration, CancellationToken stop)
        {
            Record(EntryKind.Began, run);

            try
            {
                await Task.Delay(duration, stop);
                Record(EntryKind.Succeeded, run);
            }
            catch (OperationCanceledException)
            {
                Record(EntryKind.CancellationSeen, run);
                await Task.Delay(CleanUpTime, CancellationToken.None);
                Record(EntryKind.Cancelled, run);
                throw;
            }
        }

        private void Record(EntryKind what, JobRun run)
        {
            var scheduledAt = run.ScheduledAt?.ToUnixTimeSeconds() ?? 0;
            Console.WriteLine(
                new Entry(Entry.Now, member, what, run.Name, run.HolderNumber, scheduledAt, run.Attempt)
            );
        }
    }

    private sealed class EndlessJob(Recorder recorder, JobRun run) : IClusterJob
    {
        public Task RunAsync(CancellationToken stop) =>
            recorder.WorkAsync(run, Timeout.InfiniteTimeSpan, stop);
    }

    private sealed class ScheduledJob(Recorder recorder, JobRun run) : IClusterJob
    {
        public Task RunAsync(CancellationToken stop) =>
            recorder.WorkAsync(run, TimeSpan.FromSeconds(0.6 * PeriodSeconds), stop);
    }
}
