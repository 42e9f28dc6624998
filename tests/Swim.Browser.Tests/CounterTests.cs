using Microsoft.Extensions.Logging.Abstractions;

namespace Swim.Browser.Tests;

/// <summary>Message rates from the beginning, and counters that are alarms only while they move.</summary>
public sealed class CounterTests(Chromium browser) : PageTests(browser)
{
    [Fact]
    public async Task A_page_that_is_opened_late_draws_the_time_before_at_once()
    {
        await using var server = await DashboardServer.StartAsync(
            Cluster,
            new() { RefreshPeriod = TimeSpan.FromMinutes(1) }
        );

        await Deadline.UntilAsync(
            () => server.GetAsync("counters").GetAwaiter().GetResult().GetArrayLength() >= 3,
            () => "it counted for a while"
        );

        // No update comes for a minute, so all is from the snapshot.
        var page = await Browser.OpenAsync(server.Page.ToString());
        await page.HasAsync("#rates polyline", 2);
        var points = await page.Locator("#rates polyline").First.GetAttributeAsync("points");
        Assert.InRange(points!.Split(' ').Length, 3, 100);
    }

    [Fact]
    public async Task A_burst_of_messages_sets_the_scale_only_while_it_lasts()
    {
        await using var scene = await Scene.StartAsync(members: 5);
        await scene.RunAsync(seconds: 2, packets: 400);
        await scene.RunAsync(seconds: 8, packets: 9);
        var page = await Browser.OpenAsync(scene.Url);
        await page.ReadsAsync("#rates text >> nth=2", "10/s");
        await page.ReadsAsync("#rates-peak:visible", "peak of 400/s is off the scale");

        await scene.RunAsync(seconds: 1, packets: 900);
        await page.ReloadAsync();
        await page.ReadsAsync("#rates text >> nth=2", "1000/s");
        await page.HasAsync("#rates-peak:visible", 0);
    }

    [Fact]
    public async Task A_long_refresh_period_is_no_loss_of_the_connection()
    {
        await using var scene = await Scene.StartAsync(members: 1);
        var page = await Browser.OpenAsync(scene.Url);
        await page.Clock.InstallAsync();
        await page.AddInitScriptAsync(
            """
            const send = window.fetch;
            window.fetch = (path, request) => {
              if (path === "stream") request.signal.onabort = () => (window.gaveUp = true);
              return send(path, request);
            };
            """
        );
        await page.ReloadAsync();
        await page.IsLiveAsync();

        await page.Clock.FastForwardAsync("00:30");
        Assert.False(await page.EvaluateAsync<bool>("window.gaveUp === true"), "it gave up within a period");
        await page.Clock.FastForwardAsync("04:00");
        Assert.True(await page.EvaluateAsync<bool>("window.gaveUp === true"), "it waits without end");
    }

    [Fact]
    public async Task Only_counters_that_move_are_alarms()
    {
        Cluster.Statistics = Figures(failed: 7, forged: 0);
        Cluster.Learn(FakeCluster.IdentityOf(1), MemberStatus.Alive);
        var page = await OpenAsync(Cluster);
        await page.HasAsync("#rates polyline", 2);
        await page.HasAsync("#alarms:visible", 0);

        Cluster.Statistics = Figures(failed: 7, forged: 3);
        await page.HasAsync("#alarm-list li:visible", 1);
        await page.ReadsAsync("#alarm-list li b", "3");
        Assert.StartsWith("3 packets refused: forged", await page.Locator("#alarm-list li").InnerTextAsync());

        Cluster.Publish(FakeCluster.IdentityOf(1), MemberStatus.Suspect);
        await page.HasAsync("#alarm-list li[data-alarm=suspicions]", 1);
    }

    [Fact]
    public async Task A_browser_gets_each_second_once_and_only_the_last_minutes_are_kept()
    {
        var history = new CounterHistory(capacity: 3);

        for (var second = 1; second <= 5; second++)
        {
            history.Add(
                new CounterView(
                    DateTime.UnixEpoch.AddSeconds(second),
                    second,
                    0,
                    new Dictionary<string, long>()
                )
            );
        }

        Assert.Equal([3, 4, 5], history.ReadAfter(0).Select(counters => counters.PacketsSent));
        Assert.Equal([5], history.ReadAfter(4).Select(counters => counters.PacketsSent));
        Assert.Empty(history.ReadAfter(history.Last));

        var monitor = new DashboardMonitor(Cluster, new(), TimeProvider.System, NullLogger.Instance);
        using var stop = new CancellationTokenSource();
        var following = Task.WhenAll(monitor.FollowAsync(stop.Token), monitor.CountAsync(stop.Token));
        await monitor.Ready.Within("the members are known");
        await Deadline.UntilAsync(() => monitor.ReadAll().View.Counters.Count > 0, () => "it counts");
        var (all, position) = monitor.ReadAll();
        await Deadline.UntilAsync(
            () => monitor.ReadAfter(position)!.Value.View.Counters.Count > 0,
            () => "another second passes"
        );
        var next = monitor.ReadAfter(position)!.Value.View.Counters;
        Assert.DoesNotContain(next, counters => all.Counters.Contains(counters));
        await stop.CancelAsync();
        await following.Within("it ends");
    }

    private static SwimNodeStatistics Figures(long failed, long forged)
    {
        var refused = new Dictionary<SwimError, long> { [SwimError.Forged] = forged };
        return new(0, 0, 0, 0, 0, 0, 0, refused, 0, 0, 0, 0, failed, []);
    }
}
