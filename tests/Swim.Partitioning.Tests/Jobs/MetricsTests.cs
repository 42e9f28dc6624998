namespace Swim.Partitioning.Tests.Jobs;

/// <summary>What a job does shows in its metrics, as <c>docs/telemetry.md</c> says.</summary>
public sealed class MetricsTests
{
    [Fact]
    public async Task Runs_and_holders_are_counted_as_the_table_says()
    {
        await using var holder = await JobService.WithReportAsync();
        var meters = holder.Measure("swim.job.");
        var succeeded = await holder.RunNowAsync();
        holder.Work = _ => throw new IOException();
        var failed = await holder.RunNowAsync();
        await using var other = await JobService.WithReportAsync(seed: holder);
        var otherMeters = other.Measure("swim.job.");
        await holder.KnowsJobsOfAsync(other);

        Assert.Equal([1], meters.Observe("swim.job.holders"));
        Assert.Equal([0], otherMeters.Observe("swim.job.holders"));
        Assert.Equal(
            ["1 succeeded", "1 failed"],
            meters.Of("swim.job.runs").Select(one => $"{one.Value} {one.Tags["swim.job.outcome"]}")
        );
        Assert.Equal(
            [succeeded.Duration!.Value.TotalSeconds, failed.Duration!.Value.TotalSeconds],
            meters.Of("swim.job.run.duration").Select(one => one.Value)
        );
        Assert.Equal([0], otherMeters.Observe("swim.job.waiting"));
        Assert.Empty(otherMeters.Of("swim.job.runs"));
        Assert.All(meters.All.Concat(otherMeters.All), one =>
            Assert.Equal("Report", one.Tags["swim.job.name"])
        );
        meters.AssertAsDocumented("docs/telemetry.md");

        await holder.StopAsync();
        Assert.Empty(meters.Observe("swim.job.holders"));
    }
}
