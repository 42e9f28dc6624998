using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Swim.Partitioning.Tests.Hosting;

/// <summary>Projects in Development that have no settings of Swim.</summary>
public sealed class DevelopmentTests
{
    // Work that waited for this time would miss the test's deadline.
    private static readonly TimeSpan SettleTime = TimeSpan.FromHours(1);

    [Fact]
    public async Task R22_5_Projects_run_side_by_side_without_a_warning_and_all_their_work_begins_at_once()
    {
        using var usualPort = HoldUsualPort();
        await using var site = await Create().StartedAsync();
        await using var api = await Create().StartedAsync();

        foreach (var project in new[] { site, api })
        {
            var begun = project.Services.GetRequiredService<Begun>();
            var leader = project.Services.GetRequiredService<IClusterLeader>();
            await Deadline.UntilAsync(
                () => begun.Count == 3 && leader.IsLeader,
                () => $"all work begins, and not only [{string.Join(", ", begun)}]. {project.Log}"
            );

            Assert.Equal(["EachSide", "Leased", "north"], begun.Order(StringComparer.Ordinal));
            Assert.Empty(project.Cluster.Members);
            Assert.DoesNotContain(project.Cluster.Hints, hint => hint.Kind != SwimHintKind.NoSeeds);
        }
    }

    /// <summary>Keeps the members of the test away from a cluster on this machine, which may have that port as its seed.</summary>
    private static UdpClient? HoldUsualPort()
    {
        try
        {
            return new UdpClient(new IPEndPoint(IPAddress.Loopback, 7946));
        }
        catch (SocketException)
        {
            return null;
        }
    }

    private static TestHost Create()
    {
        var host = new TestHost();
        host.Builder.Environment.EnvironmentName = Environments.Development;
        host.Builder.Services.AddSingleton<Begun>()
            .AddSwim()
            .AddClusterJob<Leased>(job => job.SettleTime = SettleTime)
            .AddClusterJob<EachSide>(job => (job.SettleTime, job.RunOnEachSide) = (SettleTime, true))
            .AddClusterLeader("feed", leader => leader.SettleTime = SettleTime)
            .AddKeyedWorkers<Tenant>(
                (_, _) => Task.FromResult<IEnumerable<string>>(["north"]),
                workers => workers.SettleTime = SettleTime
            );
        return host;
    }

    private sealed class Begun : ConcurrentQueue<string>
    {
        public Task RunAsync(string name, CancellationToken stop)
        {
            Enqueue(name);
            return Task.Delay(Timeout.Infinite, stop);
        }
    }

    private sealed class Leased(Begun begun) : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken) =>
            begun.RunAsync(nameof(Leased), cancellationToken);
    }

    private sealed class EachSide(Begun begun) : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken) =>
            begun.RunAsync(nameof(EachSide), cancellationToken);
    }

    private sealed class Tenant(Begun begun) : ISwimKeyedWorker
    {
        public Task RunAsync(SwimKeyedWorkerRun run, CancellationToken cancellationToken) =>
            begun.RunAsync(run.Key, cancellationToken);
    }
}
