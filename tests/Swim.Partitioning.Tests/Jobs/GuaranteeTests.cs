using System.Collections.Concurrent;
using System.Net;
using System.Reflection;
using MemberFilter = Swim.Host.MemberFilter;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>R22.1, R22.10: a job keeps its guarantee, or says that it cannot, however a program starts and ends it.</summary>
public sealed class GuaranteeTests : IAsyncDisposable
{
    private readonly List<SwimNode> _nodes = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly KeptLog _log = new();

    // The jobs that have begun a run, with their members.
    private readonly ConcurrentQueue<(string Job, ISwimCluster At)> _runs = [];

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        _stop.Dispose();
    }

    [Fact]
    public async Task A_job_that_is_given_a_wrapper_of_its_member_takes_the_lease()
    {
        var node = Start();
        var wrapper = DispatchProxy.Create<ISwimCluster, Wrapper>();
        ((Wrapper)wrapper).Inner = node;
        _ = Run(wrapper, "report", Named("report"), _stop.Token);

        await RunsAsync("report");
        await AnnouncesLeaseAsync(node);
    }

    [Fact]
    public async Task A_job_at_a_member_without_streams_takes_the_lease()
    {
        var node = Start(streams: false);
        _ = Run(node, "report", Named("report"), _stop.Token);

        await RunsAsync("report");
        await AnnouncesLeaseAsync(node);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_job_that_its_member_cannot_announce_waits_with_a_hint()
    {
        var node = Start();

        foreach (var number in Enumerable.Range(0, MessagingOptions.MaxNames))
        {
            node.Messenger.Subscribe($"name {number}");
            node.Messenger.AddCapability($"name {number}");
        }

        await Deadline.UntilAsync(
            () => node.GetMetadata(node.Identity).Capabilities.Count > 0,
            () => "the offer is published"
        );
        _ = Run(node, "report", Named("report"), _stop.Token);

        await Deadline.UntilAsync(
            () =>
                node.Hints.Any(hint =>
                    hint.Kind == SwimHintKind.JobWaits && hint.Text.Contains("one too many")
                ),
            () => $"a hint names the limit. {_log}"
        );
        Assert.Empty(_runs);
    }

    [Fact]
    public async Task One_job_with_several_filters_runs_for_each_that_chooses_the_member()
    {
        var node = Start();

        foreach (var (job, names) in new[] { ("other zone", "b"), ("own zone", "a"), ("both zones", "a b") })
        {
            _ = Run(node, job, Named("report", names.Split(' ')), _stop.Token);
        }

        await RunsAsync("own zone");
        await RunsAsync("both zones");
        await AnnouncesLeaseAsync(node, JobIdentity.Named("report").For(Named("report", "a").Filter));
        Assert.DoesNotContain(_runs, run => run.Job == "other zone");
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_job_that_starts_again_with_another_filter_follows_that_one()
    {
        var node = Start();
        using var first = new CancellationTokenSource();
        _ = Run(node, "other zone", Named("report", "b"), first.Token);
        await _log.SaysAsync("chooses no member");
        await first.CancelAsync();
        _ = Run(node, "own zone", Named("report", "a"), _stop.Token);

        // The lease's name must not include the filter, because members that never had the first job would then use another name.
        await RunsAsync("own zone");
        await AnnouncesLeaseAsync(node);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_node_that_is_disposed_hands_over_a_job_that_ends_at_once()
    {
        // Without a release the successor would wait for this long.
        var (node, other) = await VotersAsync(TimeSpan.FromHours(1));
        _ = ClusterJob.RunNowAsync(node, "report", _stop.Token);
        await RunsAsync("first");
        await _log.SaysAsync("which holds its lease");
        await node.DisposeAsync();

        await RunsAsync("second");
        Assert.Equal([node, other], _runs.Select(run => run.At));
    }

    private static Task AnnouncesLeaseAsync(SwimNode node, JobIdentity? job = null)
    {
        job ??= JobIdentity.Named("report");
        return Deadline.UntilAsync(
            () =>
                node.GetMetadata(node.Identity) is var own
                && job.MayRunAt(own)
                && !job.RunsWithoutLeaseAt(own),
            () => "the lease is announced"
        );
    }

    private static ClusterJobOptions Named(string name, params string[] members) =>
        new()
        {
            Name = name,
            SettleTime = JobService.ShortSettleTime,
            Filter = new MemberFilter { Names = members },
        };

    private SwimNode Start(string name = "a", SwimNode? seed = null, bool streams = true)
    {
        var node = SwimNode.Start(
            new()
            {
                BindEndPoint = new(IPAddress.Loopback, 0),
                Name = name,
                Streams = streams,
                Seeds = seed is null ? [] : [SeedAddress.Parse($"{seed.LocalEndPoint}")],
                Config = SwimConfig.Local() with { SuspectToDownAfter = Deadline.Longest },
                LeaveTimeout = Deadline.Generous,
            }
        );
        _nodes.Add(node);
        return node;
    }

    private async Task<(SwimNode First, SwimNode Second)> VotersAsync(TimeSpan settleTime)
    {
        var first = Start();
        var second = Start("b", seed: first);
        var options = new ClusterJobOptions { Name = "report", SettleTime = settleTime };
        _ = Run(first, "first", options, _stop.Token);
        _ = Run(second, "second", options, _stop.Token);
        await Acquaintance.WaitAsync([first, second], MemberJobs.AreAt);
        return (first, second);
    }

    private Task Run(ISwimCluster cluster, string job, ClusterJobOptions options, CancellationToken stop) =>
        ClusterJob.RunAsync(
            cluster,
            token =>
            {
                _runs.Enqueue((job, cluster));
                return JobService.UntilCancelledAsync(token);
            },
            options,
            _log.Logger,
            stop
        );

    private Task RunsAsync(string job) =>
        Deadline.UntilAsync(() => _runs.Any(run => run.Job == job), () => $"{job} runs. {_log}");

    /// <summary>A program's own <see cref="ISwimCluster"/>, which forwards each call to a member.</summary>
    public class Wrapper : DispatchProxy
    {
        public ISwimCluster Inner { get; set; } = null!;

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod!.Invoke(Inner, BindingFlags.DoNotWrapExceptions, null, args, null);
    }
}
