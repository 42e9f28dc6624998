using System.Text.Json;
using Hangfire;
using Hangfire.PostgreSql;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Quartz;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Benchmarks.Schedulers;

/// <param name="System">The scheduler.</param>
/// <param name="IsConcurrent">Whether the job of Hangfire or Quartz lacks the attribute that forbids overlaps.</param>
/// <param name="Database">The connection string, which Swim does not need.</param>
/// <param name="Seeds">The addresses of the other processes, which only Swim needs.</param>
internal sealed record SchedulerSetup(Scheduler System, bool IsConcurrent, string Database, string[] Seeds);

/// <summary>A process that hosts one scheduler with its default settings, and prints when it has started and when runs begin and end.</summary>
internal static class SchedulerProgram
{
    public const int PeriodSeconds = 5;

    private const string JobName = "work";
    private static readonly TimeSpan WorkTime = TimeSpan.FromSeconds(2);

    public static async Task RunAsync()
    {
        if (CommandLoop.ReadSetup<SchedulerSetup>() is not { } setup)
        {
            return;
        }

        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new());
        Action<IServiceCollection, SchedulerSetup> add = setup.System switch
        {
            Scheduler.Hangfire => AddHangfire,
            Scheduler.Quartz => AddQuartz,
            _ => AddSwim,
        };
        add(builder.Services, setup);

        using var host = builder.Build();
        await host.StartAsync();

        if (setup.System == Scheduler.Hangfire)
        {
            ScheduleInHangfire(host.Services.GetRequiredService<IRecurringJobManager>(), setup);
        }

        Print(NoteKind.Started, $"{host.Services.GetService<ISwimCluster>()?.Snapshot.Identity.EndPoint}");
        new Thread(ExitAtEndOfInput) { IsBackground = true }.Start();
        await host.WaitForShutdownAsync();
    }

    private static void AddSwim(IServiceCollection services, SchedulerSetup setup) =>
        services
            .AddSwim(options =>
            {
                options.Bind = "127.0.0.1:0";
                options.AcknowledgedChecks.Add("no-key");
                options.AcknowledgedChecks.Add("no-seeds");
                Array.ForEach(setup.Seeds, options.Seeds.Add);
            })
            .AddClusterJob<SwimJob>(job => job.Schedule = $"{PeriodSeconds}s");

    private static void AddHangfire(IServiceCollection services, SchedulerSetup setup) =>
        services
            .AddHangfire(hangfire =>
                hangfire.UsePostgreSqlStorage(storage => storage.UseNpgsqlConnection(setup.Database))
            )
            .AddHangfireServer();

    private static void ScheduleInHangfire(IRecurringJobManager jobs, SchedulerSetup setup) =>
        jobs.AddOrUpdate<HangfireJob>(
            JobName,
            setup.IsConcurrent
                ? job => job.RunAsync(CancellationToken.None)
                : job => job.RunAloneAsync(CancellationToken.None),
            $"*/{PeriodSeconds} * * * * *"
        );

    private static void AddQuartz(IServiceCollection services, SchedulerSetup setup) =>
        services
            .AddQuartz(quartz =>
            {
                quartz.UsePersistentStore(store =>
                {
                    store.UsePostgres(setup.Database);
                    store.UseClustering();
                    store.ProvisionSchema();
                });
                quartz.ScheduleJob<QuartzJob>(
                    trigger => trigger.WithIdentity(JobName).WithCronSchedule($"0/{PeriodSeconds} * * * * ?"),
                    job => job.WithIdentity(JobName).DisallowConcurrentExecution(!setup.IsConcurrent)
                );
            })
            .AddQuartzHostedService();

    private static async Task WorkAsync(CancellationToken stop)
    {
        var run = Guid.NewGuid().ToString();
        Print(NoteKind.Began, run);

        try
        {
            await Task.Delay(WorkTime, stop);
        }
        finally
        {
            Print(NoteKind.Ended, run);
        }
    }

    private static void Print(NoteKind kind, string subject) =>
        Console.WriteLine(JsonSerializer.Serialize(new Note(kind, subject, DateTimeOffset.UtcNow)));

    private static void ExitAtEndOfInput()
    {
        Console.In.ReadToEnd();
        Environment.Exit(0);
    }

    internal sealed class SwimJob : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken) => WorkAsync(cancellationToken);
    }

    /// <summary>Hangfire replaces the token of the scheduled expression with its own.</summary>
    internal sealed class HangfireJob
    {
        public Task RunAsync(CancellationToken stop) => WorkAsync(stop);

        // The attribute has no default for how long a run waits for the lock.
        [DisableConcurrentExecution(timeoutInSeconds: PeriodSeconds)]
        public Task RunAloneAsync(CancellationToken stop) => WorkAsync(stop);
    }

    internal sealed class QuartzJob : IJob
    {
        public ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken) =>
            new(WorkAsync(cancellationToken));
    }
}
