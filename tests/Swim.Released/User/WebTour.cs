using System.Text.Json;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.OutputCaching;
using Swim.Host;
using Swim.Partitioning;
using ZiggyCreatures.Caching.Fusion;
using static Swim.Released.User.Tour;

namespace Swim.Released.User;

/// <summary>Two web applications use messages, leaders, caches, forwarding and logins.</summary>
internal static class WebTour
{
    public static async Task RunAsync(CancellationToken stop)
    {
        var cluster = new SwimTestCluster();
        await using var first = await WebSite.StartAsync("first", cluster, stop);
        await using var second = await WebSite.StartAsync("second", cluster, stop);
        await cluster.WaitUntilFormedAsync(stop);

        await SendAsync(first, second, stop);
        await LeadAsync(first, second, stop);
        await RunJobNowAsync(second, stop);
        await RemoveFromKeyedCacheAsync(first, second, stop);
        await RemoveFromFusionCacheAsync(first, second, stop);
        await EvictResponseAsync(first, second, stop);
        await ForwardAsync(first, second, stop);
        await ControlAsync(first, second, stop);

        var secret = first.Get<IDataProtectionProvider>().CreateProtector("tour").Protect("secret");
        var reader = second.Get<IDataProtectionProvider>().CreateProtector("tour");
        Say("a text that another instance protected", reader.Unprotect(secret));

        var page = await second.Http.GetStringAsync("/swim/pages/greetings", stop);
        Say("a page of the program's own", page.Contains("hello from the tour", StringComparison.Ordinal));
    }

    private static async Task SendAsync(WebSite first, WebSite second, CancellationToken stop)
    {
        var sender = first.Get<ISwimMessenger>();
        using var news = second.Get<ISwimMessenger>().Subscribe("news");
        await news.WaitUntilReadyAsync(stop);
        await UntilAsync(() => sender.GetReceivers("news").Count == 1, stop);
        await sender.PublishAsync("news", "to all", stop);
        await sender.SendAsync(second.Cluster.Identity, "news", "to one", stop);
        var texts = news.Where(message => !message.IsMark).Select(message => message.Text);
        Say("messages", string.Join(", ", await texts.Take(2).ToListAsync(stop)));

        var target = MessageTarget.Named("second");
        Say("a reply", await sender.CallAsync(target, "shout", "hello", TimeSpan.FromSeconds(30), stop));

        try
        {
            await sender.SendAsync(target, "unknown", "hello", stop);
        }
        catch (SwimMessageException exception)
        {
            Say("a message without a receiver", exception.Error);
        }
    }

    private static async Task LeadAsync(WebSite first, WebSite second, CancellationToken stop)
    {
        IClusterLeader[] candidates = [first.Get<IClusterLeader>(), second.Get<IClusterLeader>()];
        await UntilAsync(() => candidates.Any(candidate => candidate.IsLeader), stop);
        var leader = candidates.Single(candidate => candidate.IsLeader);
        using var leadership = await leader.WaitForLeadershipAsync(stop);
        Say("the leader has a number", leadership.Number > 0);
        Say("its leadership has ended", leadership.Ended.IsCancellationRequested);
    }

    private static async Task RunJobNowAsync(WebSite site, CancellationToken stop)
    {
        var record = await ClusterJob.RunNowAsync(site.Cluster, "export", stop);
        Say("an extra run", $"{record.Run.Name} {record.Outcome} {record.Run.IsRequested} {record.Error}");
        await UntilAsync(
            () => ClusterJob.RecentRunsOf(site.Cluster, "export").Any(run => run.Outcome == record.Outcome),
            stop
        );
    }

    private static async Task RemoveFromKeyedCacheAsync(WebSite first, WebSite second, CancellationToken stop)
    {
        await second.Rates.FillAsync("EUR", 1, cancellationToken: stop);
        await first.Rates.RemoveAsync("EUR", stop);
        var rate = await second.Rates.GetOrCreateAsync(
            "EUR",
            _ => new ValueTask<int>(2),
            cancellationToken: stop
        );
        Say("a rate after a removal that waited for all instances", rate);
    }

    private static async Task RemoveFromFusionCacheAsync(
        WebSite first,
        WebSite second,
        CancellationToken stop
    )
    {
        var reader = second.Get<IFusionCache>();
        var local = new FusionCacheEntryOptions(TimeSpan.FromHours(1)) { SkipBackplaneNotifications = true };
        await reader.SetAsync("stock", 1, local, token: stop);
        await first.Get<IFusionCache>().RemoveAsync("stock", token: stop);
        await UntilAsync(() => !reader.TryGet<int>("stock", token: stop).HasValue, stop);
        Say("a removed entry of FusionCache", reader.GetOrDefault("stock", 0, token: stop));
    }

    private static async Task EvictResponseAsync(WebSite first, WebSite second, CancellationToken stop)
    {
        var reader = second.Get<IOutputCacheStore>();
        await reader.SetAsync("page", [1], ["news"], TimeSpan.FromHours(1), stop);
        await first.Get<IOutputCacheStore>().EvictByTagAsync("news", stop);
        Say("an evicted response is gone", await reader.GetAsync("page", stop) is null);
    }

    private static async Task ForwardAsync(WebSite first, WebSite second, CancellationToken stop)
    {
        IOwnership[] views = [first.Get<IOwnership>(), second.Get<IOwnership>()];
        await UntilAsync(() => views.All(view => view.Current.Members.Count == 2), stop);
        var keys = Enumerable.Range(0, 1000).Select(number => $"cart{number}");
        var key = keys.First(key => views[1].IsMine(KeyHash.Of(key)));
        Say("a request runs at", await first.Http.GetStringAsync($"/carts/{key}", stop));

        var owner = views[0].TargetFor(KeyHash.Of(key));
        var messenger = first.Get<ISwimMessenger>();
        Say("a call to the owner", await messenger.CallAsync(owner, "shout", "owner", null, stop));
    }

    private static async Task ControlAsync(WebSite first, WebSite second, CancellationToken stop)
    {
        var control = first.Get<ISwimControl>();
        var tags = await control.ChangeTagsAsync(
            new Dictionary<string, string> { ["canary"] = "on" },
            [],
            stop
        );
        Say("a changed tag", tags["canary"]);

        var seed = SeedAddress.Parse($"{second.Cluster.LocalEndPoint}");
        var joined = await control.JoinAsync([seed], TimeSpan.FromSeconds(30), stop);
        Say("a join through", joined.Single().Members.Single() == second.Cluster.Identity);
        Say("a running member is removed", first.Cluster.Snapshot.IsRemoved(second.Cluster.Identity));

        var identity = new NodeIdentity(new(System.Net.IPAddress.Loopback, 7946), 7);
        var json = new JsonSerializerOptions { Converters = { new NodeIdentityJsonConverter() } };
        Say("an identity in JSON", JsonSerializer.Serialize(identity, json));
    }

    private static async Task UntilAsync(Func<bool> holds, CancellationToken stop)
    {
        using var glance = new PeriodicTimer(TimeSpan.FromMilliseconds(5));

        while (!holds())
        {
            await glance.WaitForNextTickAsync(stop);
        }
    }
}
