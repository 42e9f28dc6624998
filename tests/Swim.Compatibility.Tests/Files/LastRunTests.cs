using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Partitioning;

namespace Swim.Compatibility.Tests.Files;

/// <summary>The file in which a release saved the last run of a scheduled job, and in later releases the schedule too.</summary>
public sealed class LastRunTests : IDisposable
{
    // The schedule of the job in MakeFiles.cs.
    private const string SavedSchedule = "1s";

    private readonly Folder _folder = new();
    private readonly ConcurrentQueue<JobRun> _runs = [];

    public static TheoryData<string> Versions => [.. Releases.From(Releases.V459)];

    /// <summary>The file of release 459 has no schedule.</summary>
    public static TheoryData<string> VersionsWithSchedule => [.. Releases.From(Releases.V698)];

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_job_continues_from_the_run_that_the_release_saved(string version)
    {
        var saved = Copy(version);
        using var host = await StartAsync(saved, "0 3 * * *", settleTime: TimeSpan.FromHours(1));

        var cluster = host.Services.GetRequiredService<ISwimCluster>();
        await Deadline.UntilAsync(
            () => ClusterJob.LastRunOf(cluster, nameof(Report)) is not null,
            () => "the last run is known"
        );
        Assert.Equal(saved, ClusterJob.LastRunOf(cluster, nameof(Report)));
        await host.StopAsync(Deadline.Token).Within("it stops");
    }

    [Theory]
    [MemberData(nameof(VersionsWithSchedule))]
    public async Task A_job_makes_up_for_missed_times_of_the_schedule_that_the_release_saved(string version)
    {
        var saved = Copy(version);
        using var host = await StartAsync(saved.AddDays(1), SavedSchedule, TimeSpan.FromMilliseconds(1));

        await Deadline.UntilAsync(() => !_runs.IsEmpty, () => "the job runs");
        Assert.True(_runs.First().IsCatchUp);
        await host.StopAsync(Deadline.Token).Within("it stops");
    }

    [Theory]
    [MemberData(nameof(VersionsWithSchedule))]
    public async Task A_job_makes_up_for_nothing_if_the_release_saved_another_schedule(string version)
    {
        var saved = Copy(version);
        using var host = await StartAsync(saved.AddDays(1), "1h", TimeSpan.FromMilliseconds(1));

        // The job has the turn for the first extra run, so a run that was due would begin before the second.
        var cluster = host.Services.GetRequiredService<ISwimCluster>();
        await ClusterJob.RunNowAsync(cluster, nameof(Report), Deadline.Token);
        await ClusterJob.RunNowAsync(cluster, nameof(Report), Deadline.Token);
        Assert.Equal([true, true], _runs.Select(run => run.IsRequested));
        await host.StopAsync(Deadline.Token).Within("it stops");
    }

    public void Dispose() => _folder.Dispose();

    /// <summary>Copies the file of a release, because the job writes to the file. Returns the time of the saved run.</summary>
    private DateTimeOffset Copy(string version)
    {
        File.Copy(ReleasedFiles.PathOf(version, "last-run"), _folder["last-run"]);
        return ReleasedFiles.LastRunOf(version);
    }

    private async Task<IHost> StartAsync(DateTimeOffset now, string schedule, TimeSpan settleTime)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
            new() { Args = ReleasedFiles.Alone }
        );
        builder.Services.AddSingleton<TimeProvider>(new FixedDate(now));
        builder.Services.AddSingleton(_runs);
        builder
            .Services.AddSwim()
            .AddClusterJob<Report>(options =>
            {
                options.Schedule = schedule;
                options.SettleTime = settleTime;
                options.LastRunFile = _folder["last-run"];
            });
        var host = builder.Build();
        await host.StartAsync(Deadline.Token).Within("it starts");
        return host;
    }

    /// <summary>
    /// The time of day stands still, and timers run. A job ignores a run in the future, so the test must not depend on the date of the
    /// machine.
    /// </summary>
    private sealed class FixedDate(DateTimeOffset now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }

    private sealed class Report(JobRun run, ConcurrentQueue<JobRun> runs) : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken)
        {
            runs.Enqueue(run);
            return Task.CompletedTask;
        }
    }
}
