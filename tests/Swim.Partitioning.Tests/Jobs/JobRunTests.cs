using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>What a run is told, when it is due, and when it is cancelled.</summary>
public sealed class JobRunTests
{
    [Fact]
    public async Task A_run_is_injected_and_current_and_its_attempts_have_one_time()
    {
        using var folder = new Folder();
        File.WriteAllText(folder["report"], "ran 2001-01-01T00:00:00Z");
        var current = new List<JobRun?>();
        await using var service = await JobService.WithReportAsync(
            job => job.LastRunFile = folder["report"],
            work: async _ =>
            {
                await Task.Yield();
                current.Add(JobRun.Current);
                ArgumentOutOfRangeException.ThrowIfEqual(current.Count, 1);
            }
        );

        await service.Log.SaysAsync("The job Report is done");

        var runs = service.Runs.ToArray();
        Assert.Equal(runs, current);
        Assert.Equal([runs[0], runs[0] with { Attempt = 2 }], runs);
        Assert.True(
            runs[0] is { Name: "Report", Attempt: 1, IsCatchUp: true, IsRequested: false, HolderNumber: > 0 },
            $"{runs[0]}"
        );
        var next = JobSchedule.Parse(JobService.NotSoon).NextAfter(DateTimeOffset.UtcNow, TimeZoneInfo.Utc);
        Assert.Equal(next.AddYears(-1), runs[0].ScheduledAt);
    }

    [Fact]
    public async Task There_is_no_run_outside_of_a_job()
    {
        await using var service = await JobService.WithReportAsync();
        await service.RunNowAsync();
        using var scope = service.Services.CreateScope();

        Assert.Null(JobRun.Current);
        var refusal = Assert.Throws<InvalidOperationException>(scope.ServiceProvider.GetService<JobRun>);
        Assert.Contains("only in the scope of a job's run", refusal.Message);
    }

    [Fact]
    public async Task A_run_is_cancelled_at_its_time_limit()
    {
        var limit = TimeSpan.FromMilliseconds(100);
        await using var service = await JobService.WithReportAsync(
            job => job.TimeLimit = limit,
            work: JobService.UntilCancelledAsync
        );

        var record = await service.RunNowAsync();

        Assert.Equal(JobOutcome.TimedOut, record.Outcome);
        Assert.Contains("TimeLimit", record.Error);
        Assert.InRange(record.Duration!.Value, limit, Deadline.Generous);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_an_unchanged_schedule_makes_up_for_the_times_since_the_run_in_its_file(
        bool isChanged
    )
    {
        using var folder = new Folder();
        var path = folder["report"];
        File.WriteAllText(path, "ran 2001-01-01T00:00:00Z");

        await using (var earlier = await StartAsync(JobService.NotSoon))
        {
            await earlier.Log.SaysAsync("The job Report is done");
        }

        // As if no member had run for years.
        File.WriteAllLines(path, ["ran 2001-01-01T00:00:00Z", File.ReadAllLines(path)[1]]);
        await using var later = await StartAsync(isChanged ? $"3{JobService.NotSoon}" : JobService.NotSoon);

        await later.Log.SaysAsync("The job Report is next due");
        Assert.Equal(isChanged ? 0 : 1, later.Runs.Count);

        Task<JobService> StartAsync(string schedule) =>
            JobService.WithReportAsync(job => (job.Schedule, job.LastRunFile) = (schedule, path));
    }

    [Theory]
    [InlineData("LeaseTime", "00:00:04", "00:00:03.999")]
    [InlineData("LeaseTime", "1.00:00:00", "1.00:00:00.001")]
    [InlineData("MaxPartitionTime", "00:00:00", "-00:00:00.002")]
    [InlineData("MaxPartitionTime", "-00:00:00.001", "-00:00:01")]
    [InlineData("MaxPartitionTime", "1.00:00:00", "1.00:00:00.001")]
    [InlineData("TimeLimit", "00:00:00.001", "00:00:00")]
    [InlineData("TimeLimit", "30.00:00:00", "30.00:00:00.001")]
    [InlineData("HandOverAfterFailures", "1", "0")]
    [Trait("Tier", "Slow")]
    public async Task A_job_runs_at_the_bound_of_an_option_and_is_refused_beyond_it(
        string option,
        string bound,
        string beyond
    )
    {
        await using var service = await JobService.WithReportAsync(job => Set(job, bound));
        Assert.NotNull((await service.RunNowAsync()).Duration);

        var refusal = Assert.Throws<ArgumentException>(() =>
            new ServiceCollection().AddSwim().AddClusterJob<Report>(job => Set(job, beyond))
        );
        Assert.StartsWith($"{option} must be", refusal.Message);

        void Set(ClusterJobOptions job, string value) =>
            new ConfigurationBuilder().AddInMemoryCollection([new(option, value)]).Build().Bind(job);
    }
}
