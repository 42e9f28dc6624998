using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Time.Testing;

namespace Swim.Partitioning.Tests.Hosting;

/// <summary>The health check of jobs says the same at all instances.</summary>
public sealed class JobsHealthTests
{
    [Fact]
    [Trait("Tier", "Long")]
    public async Task All_instances_are_degraded_from_a_failed_run_until_one_succeeds()
    {
        await using var first = await JobService.WithReportAsync(work: _ => throw new IOException("Full."));
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(first)).Status);
        await first.RunNowAsync();
        await using var second = await JobService.WithReportAsync(seed: first);
        JobService[] all = [first, second];

        foreach (var service in all)
        {
            await service.LearnsOfAsync(JobOutcome.Failed);
            await second.KnowsJobsOfAsync(first);
            await first.KnowsJobsOfAsync(second);
            var health = await CheckAsync(service);
            Assert.Equal(HealthStatus.Degraded, health.Status);
            Assert.Equal(
                $"The last run of the job Report has failed at {first.Cluster.LocalEndPoint}. IOException: Full.",
                health.Description
            );
        }

        first.Work = _ => Task.CompletedTask;
        await first.RunNowAsync();

        foreach (var service in all)
        {
            await service.LearnsOfAsync(JobOutcome.Succeeded);
            var health = await CheckAsync(service);
            Assert.Equal((HealthStatus.Healthy, "1 job"), (health.Status, health.Description));
            Assert.StartsWith($"Succeeded at {first.Cluster.LocalEndPoint}", $"{health.Data["Report"]}");
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_run_that_outlasts_its_next_time_degrades_its_service()
    {
        await using var service = await JobService.WithReportAsync(work: JobService.UntilCancelledAsync);
        var running = service.RunNowAsync();
        await service.LearnsOfAsync(JobOutcome.Running);
        var inOneYear = new JobsHealthCheck(
            service.Cluster.GetContext(),
            new FakeTimeProvider(DateTime.UtcNow.AddYears(1))
        );
        var context = new HealthCheckContext
        {
            Registration = new("jobs", inOneYear, HealthStatus.Degraded, null),
        };

        var later = await inOneYear.CheckHealthAsync(context, Deadline.Token);

        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(service)).Status);
        Assert.Equal(HealthStatus.Degraded, later.Status);
        Assert.EndsWith("beyond its next time.", later.Description);
        await service.StopAsync();
        await running;
    }

    [Fact]
    public async Task A_job_that_can_run_nowhere_degrades_its_service()
    {
        await using var service = await JobService.WithReportAsync(job => job.MinimumMembers = 2);
        await Deadline.UntilAsync(
            () => service.Cluster.Hints.Any(hint => hint.Kind == SwimHintKind.JobWaits),
            () => "the job waits"
        );

        var health = await CheckAsync(service);

        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Contains("it needs 2 members", health.Description);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_member_whose_address_can_reach_no_seed_runs_no_job_and_says_why()
    {
        Needs.Addresses("::1");
        using var seed = new UdpClient(new IPEndPoint(IPAddress.IPv6Loopback, 0));
        await using var service = await JobService.StartAsync(swim =>
            swim.AddClusterJob<Report>(job => job.SettleTime = JobService.ShortSettleTime)
                .Configure(options =>
                {
                    options.Seeds.Add($"{seed.Client.LocalEndPoint}");
                    options.AloneAfter = TimeSpan.FromMilliseconds(300);
                })
        );
        await service.Cluster.WaitWhileJoiningAsync(Deadline.Token).Within("it acts alone");
        await service.Log.SaysAsync("it may be running at the seeds. The seeds have IPv6 addresses");

        var reply = await service.AskAsync(runs: true);

        Assert.Contains("Set Bind", reply.Refusal);
        Assert.Empty(service.Runs);
    }

    private static async Task<HealthReportEntry> CheckAsync(JobService service)
    {
        var checks = service.Services.GetRequiredService<HealthCheckService>();
        return (await checks.CheckHealthAsync(Deadline.Token)).Entries["swim-jobs"];
    }
}
