using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging.Abstractions;

namespace Swim.AspNetCore.Tests;

/// <summary>R20.16: a member whose dashboard has ended is unhealthy.</summary>
public sealed class MonitorFailureTests
{
    [Fact]
    public async Task A_monitor_that_has_failed_is_named_in_the_health_check()
    {
        using var host = await Swim
            .TestKit.TestHost.Create((ISwimBuilder swim) => swim.Services.AddHealthChecks().AddSwim())
            .StartedAsync();
        var monitor = new DashboardMonitor(host.Cluster, new(), new BrokenClock(), NullLogger.Instance);

        await monitor.FollowAsync(Deadline.Token).Within("it ends");

        var health = await host.HealthAsync();
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.Equal("failed: dashboard", health.Description);
    }

    [Fact]
    public async Task A_monitor_that_begins_before_its_member_counts_when_that_has_started()
    {
        using var host = Swim.TestKit.TestHost.Create((ISwimBuilder _) => { });
        var monitor = new DashboardMonitor(host.Cluster, new(), TimeProvider.System, NullLogger.Instance);
        using var stop = new CancellationTokenSource();
        var running = Task.WhenAll(monitor.FollowAsync(stop.Token), monitor.CountAsync(stop.Token));

        await host.StartAsync(Deadline.Token);

        await Deadline.UntilAsync(() => monitor.ReadCounters().Count > 0, () => "it counts");
        await stop.CancelAsync();
        await running.Within("it ends");
    }

    private sealed class BrokenClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => throw new InvalidOperationException("a fault");
    }
}
