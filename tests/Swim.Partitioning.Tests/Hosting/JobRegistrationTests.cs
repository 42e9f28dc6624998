using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Partitioning.Tests.Hosting;

/// <summary>What holds for all jobs of a member: their defaults, and their number.</summary>
public sealed class JobRegistrationTests
{
    private readonly ISwimBuilder _swim = new ServiceCollection().AddSwim();

    [Fact]
    public void Defaults_come_before_the_callback_of_each_job_and_can_be_bound_from_configuration()
    {
        var settings = TestHost.Configuration(("SpreadOverMembers", "true"));
        ClusterJobOptions? seen = null;

        _swim
            .AddClusterLeader("mail")
            .ConfigureClusterJobDefaults(settings.Bind)
            .ConfigureClusterJobDefaults(job => job.MinimumMembers = 2)
            .AddClusterJob<Report>(job => seen = job);

        Assert.Equal((true, 2), (seen!.SpreadOverMembers, seen.MinimumMembers));
    }

    [Fact]
    public void Defaults_that_come_too_late_are_refused()
    {
        _swim.AddClusterJob<Report>();

        var failure = Assert.Throws<InvalidOperationException>(() =>
            _swim.ConfigureClusterJobDefaults(_ => { })
        );

        Assert.Contains("before the first AddClusterJob", failure.Message);
    }

    [Fact]
    public void A_job_or_a_leader_beyond_the_limit_is_refused()
    {
        foreach (var number in Enumerable.Range(0, JobLimit.MaxJobs))
        {
            _swim.AddClusterJob<Report>(job => (job.Name, job.Schedule) = ($"tenant-{number}", "1h"));
        }

        var failure = Assert.Throws<InvalidOperationException>(() => _swim.AddClusterJob<Report>());

        Assert.Contains("at most 15,000 jobs", failure.Message);
        Assert.Throws<InvalidOperationException>(() => _swim.AddClusterLeader("mail"));
    }

    [Fact]
    public async Task A_job_without_a_host_counts_until_it_has_ended()
    {
        await using var service = await JobService.WithReportAsync();
        using var stop = new CancellationTokenSource();

        foreach (var _ in Enumerable.Range(0, JobLimit.MaxJobs - 2))
        {
            JobLimit.Of(service.Cluster.GetContext()).AddPermanent();
        }

        var last = Run(stop.Token);
        Assert.Throws<InvalidOperationException>(() =>
        {
            _ = Run(stop.Token);
        });

        await stop.CancelAsync();
        await last.Within("the job ends");
        await Run(stop.Token).Within("another job has room");

        Task Run(CancellationToken token) =>
            ClusterJob.RunAsync(service.Cluster, JobService.UntilCancelledAsync, cancellationToken: token);
    }
}
