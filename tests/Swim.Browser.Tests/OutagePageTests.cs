using Microsoft.Extensions.DependencyInjection;

namespace Swim.Browser.Tests;

/// <summary>The dashboards of real members during a partition, and after a crash that the serving member has missed.</summary>
public sealed class OutagePageTests(Chromium browser) : PageTests(browser), IAsyncDisposable
{
    private readonly SwimTestCluster _network = new();
    private readonly List<IAsyncDisposable> _owned = [];

    async ValueTask IAsyncDisposable.DisposeAsync()
    {
        await Browser.ClosePagesAsync();
        await Task.WhenAll(_owned.Select(each => each.DisposeAsync().AsTask()));
        await DisposeAsync();
    }

    [Fact]
    public async Task Each_side_of_a_partition_names_the_other_and_a_later_member_shows_and_removes_an_earlier_crash()
    {
        TestHost[] hosts = [await StartAsync("web-1"), await StartAsync("web-2"), await StartAsync("web-3")];
        await _network.WaitUntilFormedAsync(Deadline.Token);
        var (peer, lost) = (hosts[0], hosts[2]);
        var (majority, minority) = (await OpenAsync(peer), await OpenAsync(lost));

        _network.Split([lost.Services]);
        await majority.ReadsAsync("#trouble-down:visible", "1 member stopped answering: web-3");
        await minority.HasAsync(".trouble .banner:visible:has-text('web-1'):has-text('web-2') >> nth=0", 1);
        await minority.ReadsAsync("#count-alive", "1");
        await minority.IsLiveAsync();
        await Chromium.KeepAsync(minority, "partition-minority");

        _network.Heal();

        foreach (var page in new[] { majority, minority })
        {
            await page.ReadsAsync("#count-alive", "3");
            await page.HasAsync("#trouble-down:visible, #trouble-suspect:visible", 0);
            Assert.NotEqual("none seen", await page.InnerTextAsync("#last-trouble"));
        }

        // The refutation has raised the incarnation, which a removal must name.
        var identity = lost.Cluster.Identity;
        Assert.NotEqual(0, lost.Cluster.Snapshot.Incarnation);
        await minority.Context.CloseAsync();
        await _network.CrashAsync(lost.Services, Deadline.Token);
        await Deadline.UntilAsync(
            () => hosts[..2].All(host => host.Cluster.Snapshot is { Members.Count: 1, UpdatesBacklog: 0 }),
            () => "the gossip about the crash has ended"
        );

        await RemoveAtNewMemberAsync(identity);
        await majority.ShowsAsync($"{identity.EndPoint}", "removed");
    }

    private async Task RemoveAtNewMemberAsync(NodeIdentity lost)
    {
        var host = await StartAsync("web-4");
        await _network.WaitUntilFormedAsync(Deadline.Token);
        var page = await OpenAsync(host);

        await page.ReadsAsync("#trouble-down:visible", $"1 member stopped answering: {lost.EndPoint}");
        await page.ReadsAsync("#tile-down.lit b", "1");
        await page.ReadsAsync("#last-trouble", "time unknown");
        await page.HasAsync("#watched:has-text('This member started')", 1);
        Assert.Equal(Standing.Unknown, host.Cluster.Snapshot.StandingOf(lost));
        await Chromium.KeepAsync(page, "missed-crash");

        await page.ClickAsync("#trouble-down a");
        await page.HasAsync("#beliefs-summary:has-text('2 say down')", 1);
        await Chromium.KeepAsync(page, "missed-crash-member");
        await page.ClickAsync("#remove");
        await page.ClickAsync("#remove-yes");
        await page.ReadsAsync("#member-status", "removed");

        // The tool names the member by its address.
        await using var server = await DashboardServer.StartAsync(
            host.Cluster,
            new() { AllowControl = true }
        );
        Assert.Contains($"{lost}", (await server.PostAsync($"remove?member={lost.EndPoint}")).Body);

        await page.ClickAsync(".views a[href='#cluster']");
        await page.HasAsync("#cluster-summary:has-text('They agree on all members')", 1);
        await page.HasAsync("#trouble-down:visible", 0);
    }

    private async Task<TestHost> StartAsync(string name)
    {
        var host = TestHost.Create(services =>
        {
            services.AddSwim();
            services.IsolateSwim(_network, options =>
                (options.Name, options.Preset) = (name, SwimPreset.Local)
            );
        });
        _owned.Add(await host.StartedAsync());
        return host;
    }

    private async Task<IPage> OpenAsync(TestHost host)
    {
        var server = await DashboardServer.StartAsync(host.Cluster, new() { AllowControl = true });
        _owned.Add(server);
        var page = await Browser.OpenAsync($"{server.Page}");
        await page.IsLiveAsync();
        return page;
    }
}
