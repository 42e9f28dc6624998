using Microsoft.Extensions.DependencyInjection;
using Swim.Caching;
using Swim.Partitioning;
using Swim.ServiceDiscovery;

namespace Swim.AspNetCore.Tests;

/// <summary>What the pages of jobs, caches, services and ownership call a trouble.</summary>
public sealed class FeaturePageTests
{
    private const string Yearly = "0 3 1 1 *";

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_run_that_takes_far_longer_than_usual_is_a_trouble_long_before_it_is_overdue()
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
            Shop.AddJob(swim, "report", Yearly)
        );
        var agent = shop.Dashboards[^1];
        await agent.UntilAsync("pages/jobs", page => page.HasRow("jobs", "report", "new"));
        Assert.Contains(
            "has succeeded at web-1",
            (await agent.PostAsync("pages/jobs/run?argument=report")).Body
        );

        // The shared history may still show that run as running.
        await shop.Dashboards[0].UntilAsync("pages/jobs", page => page.HasRow("jobs", "report", "ok"));
        shop.Work["report"] = stop => Task.Delay(Timeout.Infinite, stop);
        _ = ClusterJob.RunNowAsync(shop.Bare, "report", Deadline.Token);
        await shop.Dashboards[0].UntilAsync("pages/jobs", page => page.HasRow("jobs", "report", "running"));

        var later = await ReadLaterAsync(shop, "jobs", TimeSpan.FromHours(1));
        Assert.StartsWith(
            "The job report has been running at web-1 for 60 min.",
            Assert.Single(later.Troubles).Text
        );
    }

    [Fact]
    public async Task A_job_that_no_member_may_take_says_why_and_a_leader_is_no_job()
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
            swim.AddClusterLeader("scheduler", leader => leader.MinimumMembers = 5)
        );

        var page = await shop.Dashboards[^1]
            .UntilAsync("pages/jobs", one => one.HasRow("leaders", "scheduler", "blocked"));

        Assert.Empty(page.Rows("jobs"));
        Assert.StartsWith(
            "No member can become the leader scheduler: it needs 5",
            page.Items("troubles")[0].Text("text")
        );
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_clearing_is_a_trouble_for_five_minutes_and_the_last_ten_are_listed()
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
            swim.AddClusterCache(cache => cache.Name = "prices").Services.AddHybridCache()
        );
        var agent = shop.Dashboards[^1];

        // A clearing of an empty memory does not count, so each poll fills and clears it once more.
        await agent.UntilAsync(
            "pages/caches",
            page => page.Rows("caches").Exists(row => row.GetProperty("clearings").GetInt32() > 10),
            beforeEach: () => shop.ClearCacheAsync(0)
        );

        Assert.Equal(10, (await agent.GetAsync("pages/caches")).Rows("clearings").Count);
        Assert.Single((await ReadLaterAsync(shop, "caches", TimeSpan.FromMinutes(4))).Troubles);
        Assert.Empty((await ReadLaterAsync(shop, "caches", TimeSpan.FromMinutes(6))).Troubles);
    }

    [Fact]
    public async Task A_service_is_a_trouble_only_without_a_ready_instance()
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
            swim.AnnounceService("stock", "http://*:80")
        );
        await shop.Dashboards[^1]
            .UntilAsync("pages/services", page => page.HasRow("services", "stock", "ready"));
        var cluster = new FakeCluster();
        cluster.GetPages().Add(shop.Get<ISwimCluster>(0).GetPages().Find("services")!);
        Add(10, "stock");
        Add(2, "stock", ("not-ready", "database"));
        Add(3, "billing");
        Add(4, "stock");
        Add(5, "mail", ("draining", "true"));
        Add(1, "stock");
        cluster.Learn(FakeCluster.IdentityOf(3), MemberStatus.Down);
        await using var server = await DashboardServer.StartAsync(cluster);

        var page = await server.GetAsync("pages/services");

        Assert.Equal(
            ["unavailable", "draining", "degraded"],
            page.Rows("services").Select(row => row.Text("status"))
        );
        Assert.Equal(["web-1", "web-4", "web-10"], page.Rows("services")[2].GetProperty("servedBy").Names());
        Assert.Equal(
            "The service billing has no ready instance: web-3 is down.",
            Assert.Single(page.Items("troubles")).Text("text")
        );

        cluster.Remove(FakeCluster.IdentityOf(3));
        Assert.Empty((await server.GetAsync("pages/services")).Items("troubles"));

        void Add(int number, string service, params (string, string)[] tags)
        {
            cluster.Learn(FakeCluster.IdentityOf(number), MemberStatus.Alive);
            cluster.Describe(
                FakeCluster.IdentityOf(number),
                $"web-{number}",
                [($"service.{service}", "http://*:80"), .. tags]
            );
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Members_with_different_options_of_ownership_are_a_trouble()
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim => swim.AddOwnership());
        await using var other = ClusterOwnership.Start(
            shop.Bare,
            new() { Strategy = OwnershipStrategy.BoundedRing }
        );

        // Until the instance has joined, its dashboard shows the page of the agent.
        var page = await shop.Dashboards[0]
            .UntilAsync("pages/ownership", one =>
                one.Rows("shares").Count == 2
                && one.Items("troubles").Count == 1
                && one.GetProperty("readAt").Text("name") == "web-1"
            );

        Assert.StartsWith("web-1 disagrees with agent about", page.Items("troubles")[0].Text("text"));
        Assert.Equal(1, page.Rows("shares").Sum(row => row.GetProperty("share").GetDouble()), 6);
    }

    [Fact]
    public async Task The_message_counts_of_a_service_reach_the_page_of_another_member()
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
            swim.AddMessageHandler("orders", (_, _, _) => default)
        );
        await shop.Get<ISwimMessenger>(0).PublishAsync("orders", "tea", Deadline.Token);

        await shop.Dashboards[^1]
            .UntilAsync("pages/messages", page =>
                page.Rows("topics") is [var row]
                && $"{row.GetProperty("sent")} {row.GetProperty("received")}" == "1 1"
            );
    }

    /// <summary>Reads a page of the first instance as if some time had passed, in which nothing has happened.</summary>
    private static async Task<PageContent> ReadLaterAsync(Shop shop, string name, TimeSpan time)
    {
        var cluster = shop.Get<ISwimCluster>(0);
        var page = cluster.GetPages().Find(name)!;
        var report = new PageReport(
            PageMember.Of(cluster.Snapshot, cluster.Identity),
            JsonElement.Parse(page.Report()!.ToJsonString())
        );
        return (
            await page.ReadAsync(
                new(cluster.Snapshot, DateTimeOffset.UtcNow + time, [report]),
                Deadline.Token
            )
        )!;
    }
}
