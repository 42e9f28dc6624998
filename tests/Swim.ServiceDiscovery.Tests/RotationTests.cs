using System.Diagnostics;

namespace Swim.ServiceDiscovery.Tests;

/// <summary>Processes that answer under load while one of them is stopped or killed.</summary>
[Trait("Tier", "Long")]
public sealed class RotationTests
{
    [Fact]
    public async Task No_request_fails_because_a_server_stops()
    {
        await using var shop = await Shop.StartAsync(servers: 2);
        var stopped = shop.Servers[0];

        await using var named = shop.CallByName();
        await using var proxied = shop.CallThroughYarp();
        await Task.WhenAll(named.MoreAsync(200), proxied.MoreAsync(200));
        Assert.Equal([2, 2], [named.Answers.Count, proxied.Answers.Count]);

        // It is left out while it still answers, so no request can come too late.
        await stopped.TerminateAsync();
        await shop.FindsAsync([.. shop.Servers.Skip(1)]);
        await shop.PassesToAsync([.. shop.Servers.Skip(1)]);
        Assert.Contains("process", await shop.AskAsync(stopped));
        await stopped.EndsAsync();
        await Task.WhenAll(named.MoreAsync(200), proxied.MoreAsync(200));
        Write($"stopped: {named}; {proxied}");
        Assert.Empty(named.Failures);
        Assert.Empty(proxied.Failures);
    }

    [Fact]
    public async Task A_killed_server_is_left_out_before_it_is_Down_and_retries_reach_another()
    {
        await using var shop = await Shop.StartAsync(servers: 2);
        var killed = shop.Servers[0];
        SampleProcess[] others = [.. shop.Servers.Skip(1)];

        await using (var named = shop.CallByName())
        await using (var retrying = shop.CallWithRetries())
        await using (var proxied = shop.CallThroughYarp())
        {
            await Task.WhenAll(named.MoreAsync(200), retrying.MoreAsync(200), proxied.MoreAsync(200));
            var isDown = DownAsync(shop.Cluster);
            var watch = Stopwatch.StartNew();
            await killed.KillAsync();
            await shop.FindsAsync(others);
            var found = watch.Elapsed;
            await shop.PassesToAsync(others);
            var passed = watch.Elapsed;
            await isDown.Within("it is Down");
            Write(
                $"killed: left out by name after {found}, by YARP after {passed}; Down after {watch.Elapsed}"
            );
            await retrying.MoreAsync(200);
            Write($"killed: {named}; {retrying}; {proxied}");
            Assert.Empty(retrying.Failures);
        }

        await using (var named = shop.CallByName())
        await using (var proxied = shop.CallThroughYarp())
        {
            await Task.WhenAll(named.MoreAsync(200), proxied.MoreAsync(200));
            Assert.Empty(named.Failures);
            Assert.Empty(proxied.Failures);
        }
    }

    private static async Task DownAsync(ISwimCluster cluster)
    {
        await foreach (var watched in cluster.WatchAsync(Deadline.Token))
        {
            if (watched.Event?.Kind == SwimEventKind.MemberDown)
            {
                return;
            }
        }
    }

    private static void Write(string text) => TestContext.Current.TestOutputHelper?.WriteLine(text);
}
