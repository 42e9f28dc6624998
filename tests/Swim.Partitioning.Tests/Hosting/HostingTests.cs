using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Swim.Partitioning.Tests.Hosting;

/// <summary>Services divide keys by their tags, and run a job at one of them.</summary>
public sealed class HostingTests
{
    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Members_agree_by_their_tags_and_one_without_them_owns_nothing()
    {
        using var first = await TestService.StartAsync(AddCaches, "role=cache weight=1");
        using var heavy = await TestService.StartAsync(AddCaches, "role=cache weight=3", first);
        using var other = await TestService.StartAsync(AddCaches, "role=web", first);
        TestHost[] all = [first, heavy, other];

        foreach (var host in all)
        {
            await host.Ownership().UntilAsync("two own keys", map => map.Members.Count == 2);
        }

        var fingerprint = first.Ownership().Current.Fingerprint;
        Assert.All(all, host => Assert.Equal(fingerprint, host.Ownership().Current.Fingerprint));
        var keys = all.Select(host =>
            Enumerable.Range(0, 10_000).Count(key => host.Ownership().IsMine((ulong)key))
        );
        Assert.Collection(
            keys,
            count => Assert.InRange(count, 2_300, 2_700),
            count => Assert.InRange(count, 7_300, 7_700),
            count => Assert.Equal(0, count)
        );

        // The weight 0 takes the keys from a member before it stops.
        await heavy.Cluster.UpdateTagsAsync(
            new Dictionary<string, string> { ["role"] = "cache", ["weight"] = "0" },
            Deadline.Token
        );

        foreach (var host in all)
        {
            var map = await host.Ownership().UntilAsync("one owns all", map => map.Members.Count == 1);
            Assert.Equal(first.Cluster.Identity, map.OwnerOf("any"));
        }

        foreach (var host in all)
        {
            await host.StopAsync(Deadline.Token);
        }
    }

    [Fact]
    public async Task The_job_moves_to_the_next_oldest_after_it_ended_at_a_member_that_stops()
    {
        var log = new RunLog();
        using var first = await TestService.StartAsync(builder =>
            AddJob(builder, log, JobService.ShortSettleTime)
        );
        using var second = await TestService.StartAsync(
            builder => AddJob(builder, log, TestHost.JoinerSettleTime),
            "",
            first
        );
        await second.Log.SaysAsync("which holds its lease");
        await Deadline.UntilAsync(
            () => log.Running == first.Cluster.Identity,
            () => $"the oldest runs it, and not {log.Running}"
        );

        await first.StopAsync(Deadline.Token).Within("the first stops");
        await Deadline.UntilAsync(
            () => log.Running == second.Cluster.Identity,
            () => $"the second runs it, and not {log.Running}"
        );
        await second.StopAsync(Deadline.Token).Within("the second stops");
        Assert.Null(log.Running);
        Assert.Equal(0, log.Overlaps);
    }

    [Fact]
    public async Task Options_out_of_bounds_fail_the_start_of_the_host()
    {
        var refused = await Assert.ThrowsAsync<ArgumentException>(() =>
            TestService.StartAsync(builder =>
                builder.Services.AddSwim().AddOwnership(options => options.LoadBound = 0)
            )
        );
        Assert.StartsWith("LoadBound must be", refused.Message);
    }

    [Fact]
    public async Task Clusters_with_names_have_ownerships_of_their_own()
    {
        using var host = await TestService.StartAsync(builder =>
        {
            foreach (var name in new[] { "blue", "green" })
            {
                builder
                    .Services.AddSwim(name)
                    .Configure(TestHost.OnLoopback)
                    .AddOwnership()
                    .AddOwnership(options => options.Strategy = OwnershipStrategy.BoundedRing);
            }
        });
        var blue = host.Services.GetRequiredKeyedService<IOwnership>("blue");
        var green = host.Services.GetRequiredKeyedService<IOwnership>("green");
        await blue.UntilAsync("blue owns keys", map => map.Members.Count == 1);
        await green.UntilAsync("green owns keys", map => map.Members.Count == 1);
        Assert.NotEqual(blue.OwnerOf("any"), green.OwnerOf("any"));
        Assert.Null(host.Services.GetService<IOwnership>());
        Assert.Equal(4, host.Services.GetServices<IHostedService>().Count());
        await host.StopAsync(Deadline.Token);
    }

    private static void AddJob(IHostApplicationBuilder builder, RunLog log, TimeSpan settleTime)
    {
        builder.Services.AddSingleton(log);
        builder
            .Services.AddSwim()
            .Bind(builder.Configuration.GetSection("Swim"))
            .AddClusterJob<LoggedJob>(options => options.SettleTime = settleTime);
    }

    /// <summary>Where the job runs, and how often it began while it ran elsewhere.</summary>
    internal sealed class RunLog
    {
        private readonly ConcurrentDictionary<NodeIdentity, bool> _running = new();

        /// <summary>The member that runs it; null if none does, or several do.</summary>
        public NodeIdentity? Running => _running.ToArray() is [var only] ? only.Key : null;

        public int Overlaps { get; private set; }

        public void Begin(NodeIdentity member)
        {
            Overlaps += _running.Count;
            _running[member] = true;
        }

        public void End(NodeIdentity member) => _running.TryRemove(member, out _);
    }

    internal sealed class LoggedJob(ISwimCluster cluster, RunLog log) : IClusterJob
    {
        public async Task RunAsync(CancellationToken cancellationToken)
        {
            log.Begin(cluster.Identity);
            await Task.Delay(Timeout.Infinite, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            log.End(cluster.Identity);
        }
    }

    private static void AddCaches(IHostApplicationBuilder builder) =>
        builder
            .Services.AddSwim()
            .AddOwnership(options =>
            {
                options.Filter = new() { Tags = new Dictionary<string, string> { ["role"] = "cache" } };
                options.WeightTag = "weight";
                options.ZoneTag = "zone";
            });
}
