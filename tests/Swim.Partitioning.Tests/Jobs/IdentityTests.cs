using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>Which jobs are one job, and so share a lease and a last run.</summary>
public sealed class IdentityTests
{
    private readonly ClusterJobOptions _options = new() { SettleTime = JobService.ShortSettleTime };
    private readonly ClusterJobOptions _joinerOptions = new() { SettleTime = TestHost.JoinerSettleTime };
    private readonly ConcurrentQueue<(string Function, long Number)> _runs = [];

    [Theory]
    [InlineData(null)]
    [InlineData("Cleanup")]
    [Trait("Tier", "Slow")]
    public async Task Two_applications_with_classes_of_one_name_both_run_and_keep_their_own_last_runs(
        string? name
    )
    {
        await using var billing = await JobService.StartAsync(Add<Billing.Cleanup>, null, "Billing");
        await using var shipping = await JobService.StartAsync(Add<Shipping.Cleanup>, billing, "Shipping");

        foreach (var service in new[] { billing, shipping })
        {
            await Deadline.UntilAsync(
                () => MemberJobs.Of(service.Cluster).Runners is [{ KeyName: not "Cleanup" }],
                () => "it has keys of its own"
            );
            await Deadline.UntilAsync(
                () =>
                    ClusterJob.LastRunOf(service.Cluster, "Cleanup") is not null
                    && ClusterJob.RecentRunsOf(service.Cluster, "Cleanup") is [.., var last]
                    && last.Member == service.Cluster.Identity,
                () => $"it has a run of its own. {service.Log}"
            );
        }

        Assert.NotEqual(KeyNameAt(billing), KeyNameAt(shipping));
        Assert.Equal(shipping.Cluster.Identity, (await shipping.RunNowAsync("Cleanup")).Member);

        static string KeyNameAt(JobService service) => MemberJobs.Of(service.Cluster).Runners[0].KeyName;

        void Add<TJob>(ISwimBuilder swim)
            where TJob : class, IClusterJob =>
            swim.AddClusterJob<TJob>(job =>
                (job.Name, job.Schedule, job.SettleTime) = (name, "1s", JobService.ShortSettleTime)
            );
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Functions_without_a_name_are_one_job_whatever_their_methods_are_called()
    {
        await using var first = TestService.StartNode();
        await using var second = TestService.StartNode(first);
        using var stop = new CancellationTokenSource();
        var log = new KeptLog();
        var running = ClusterJob.RunAsync(first, OldNameAsync, _options, null, stop.Token);
        await RunsAsync(1);
        _ = ClusterJob.RunAsync(second, NewNameAsync, _joinerOptions, log.Logger, Deadline.Token);

        await log.SaysAsync("which holds its lease");
        Assert.Single(_runs);
        await stop.CancelAsync();
        await running.Within("the first ends");

        await RunsAsync(2);
        Assert.Equal([nameof(OldNameAsync), nameof(NewNameAsync)], _runs.Select(run => run.Function));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Long")]
    public async Task A_job_that_was_stopped_starts_again_in_its_process(bool hasOtherVoter)
    {
        await using var node = TestService.StartNode();
        await using var other = TestService.StartNode(node);
        using var stop = new CancellationTokenSource();
        using var stopOther = new CancellationTokenSource();
        var running = ClusterJob.RunAsync(node, OldNameAsync, _options, null, stop.Token);
        var runningAtOther = Task.CompletedTask;
        await RunsAsync(1);

        if (hasOtherVoter)
        {
            var log = new KeptLog();
            runningAtOther = ClusterJob.RunAsync(
                other,
                NewNameAsync,
                _joinerOptions,
                log.Logger,
                stopOther.Token
            );
            await log.SaysAsync("which holds its lease");
        }

        await stop.CancelAsync();
        await running.Within("the job ends");
        Assert.Empty(MemberJobs.Of(node).Runners);
        await RunsAsync(hasOtherVoter ? 2 : 1);
        _ = ClusterJob.RunAsync(node, OldNameAsync, _options, null, Deadline.Token);
        await stopOther.CancelAsync();
        await runningAtOther.Within("the job ends at the other member");

        await RunsAsync(hasOtherVoter ? 3 : 2);
        Assert.Equal(nameof(OldNameAsync), _runs.Last().Function);
        Assert.Equal(_runs.Select(run => run.Number).Distinct().Order(), _runs.Select(run => run.Number));
    }

    [Fact]
    public async Task Long_names_that_differ_at_their_ends_keep_their_own_runs()
    {
        await using var node = TestService.StartNode();
        string[] names = [new string('x', 200) + "1", new string('x', 200) + "2"];

        foreach (var name in names)
        {
            _options.Name = name;
            _ = ClusterJob.RunAsync(node, OldNameAsync, _options, null, Deadline.Token);
            await Deadline.UntilAsync(
                () => ClusterJob.RecentRunsOf(node, name) is [var only] && only.Run.Name == name,
                () => "its run is the only one under its name"
            );
        }
    }

    [Fact]
    public async Task A_member_that_has_no_name_left_for_a_lease_waits_with_a_hint()
    {
        await using var node = TestService.StartNode();
        var log = new KeptLog();

        for (var name = 0; name < MessagingOptions.MaxNames; name++)
        {
            _ = node.Messenger.Subscribe($"topic{name}");
        }

        _ = ClusterJob.RunAsync(node, OldNameAsync, _options, log.Logger, Deadline.Token);

        await log.SaysAsync("this member cannot tell the others that it has the job");
        Assert.Contains(node.Hints, hint => hint.Kind == SwimHintKind.JobWaits);
        Assert.Empty(_runs);
    }

    private Task RunsAsync(int count) =>
        Deadline.UntilAsync(
            () => _runs.Count == count,
            () => $"{count} runs, and not [{string.Join(", ", _runs)}]"
        );

    private Task OldNameAsync(CancellationToken token) => RunAsync(nameof(OldNameAsync), token);

    private Task NewNameAsync(CancellationToken token) => RunAsync(nameof(NewNameAsync), token);

    private Task RunAsync(string function, CancellationToken token)
    {
        _runs.Enqueue((function, JobRun.Current!.HolderNumber));
        return JobService.UntilCancelledAsync(token);
    }
}
