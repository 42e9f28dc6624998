using Microsoft.Extensions.Caching.Hybrid;
using Swim.Partitioning;

namespace Swim.AspNetCore.Tests;

/// <summary>The tool as a process, against a member that has none of the features that the others use.</summary>
[Trait("Tier", "Long")]
public sealed class FeatureToolTests
{
    [Fact]
    public async Task The_tool_shows_and_runs_jobs_at_a_member_that_has_none()
    {
        await using var shop = await Shop.StartAsync();
        var agent = shop.Dashboards[^1];
        shop.Work["import"] = _ =>
            throw new IOException($"The supplier answered {Shop.Hostile} and nothing else.");
        await agent.UntilAsync("pages/jobs", page =>
            page.HasRow("jobs", "import", "failing") && page.HasRow("leaders", "scheduler", "leading")
        );

        var text = await TextAsync(agent, "jobs");
        Assert.StartsWith("FAILURE: The job import has failed at web-", text);
        Assert.Contains(@"\u001B[31m\u202Eevil", text);

        var json = await JsonAsync(agent, "jobs");
        Assert.Equal(["import", "nightly-report", "sync"], json.GetProperty("jobs").Names());
        Assert.Equal(["scheduler"], json.GetProperty("leaders").Names());
        Assert.Equal("every 1s", json.Items("jobs")[0].Text("schedule"));
        Assert.Contains(Shop.Hostile, json.Items("jobs")[0].Text("lastError"));
        Assert.Equal(1, json.Items("jobs")[1].GetProperty("nextRunAt").GetDateTimeOffset().DayOfYear);

        var run = await JsonAsync(agent, "jobs", "--run", "nightly-report");
        Assert.Equal(("succeeded", "request"), (run.Text("outcome"), run.Text("trigger")));
        Assert.Equal(1, (await agent.SwimAsync("jobs", "--run", "import")).Code);
        (await agent.PostAsync("pages/jobs/run?argument=scheduler")).AssertError(
            HttpStatusCode.BadRequest,
            "is a leader"
        );
    }

    [Fact]
    public async Task The_tool_prints_a_few_of_many_jobs_as_text_and_all_as_JSON()
    {
        await using var shop = await Shop.StartAsync(instances: 1, AddJobs);
        var agent = shop.Dashboards[^1];
        await agent.UntilAsync("pages/jobs", page => page.Rows("jobs").Count == 320);

        Assert.Equal(320, (await JsonAsync(agent, "jobs")).Items("jobs").Count);
        Assert.Contains("310 more are not listed.", await TextAsync(agent, "jobs"));

        static void AddJobs(ISwimBuilder swim)
        {
            for (var number = 0; number < 320; number++)
            {
                Shop.AddJob(swim, $"tenant-{number}", "0 3 1 1 *");
            }
        }
    }

    [Fact]
    public async Task The_tool_cancels_a_run_at_a_member_that_has_no_job_and_only_with_control()
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
            Shop.AddJob(swim, "report", "0 3 1 1 *")
        );
        var agent = shop.Dashboards[^1];
        shop.Work["report"] = stop => Task.Delay(Timeout.Infinite, stop);
        var running = ClusterJob.RunNowAsync(shop.Get<ISwimCluster>(0), "report", Deadline.Token);
        var page = await agent.UntilAsync("pages/jobs", one => one.HasRow("jobs", "report", "running"));
        Assert.Equal("report", page.Rows("jobs")[0].Text("cancel"));
        await using var readOnly = await DashboardServer.StartAsync(shop.Bare);
        (await readOnly.PostAsync("pages/jobs/cancel?argument=report")).AssertError(
            HttpStatusCode.Forbidden,
            "AllowControl"
        );

        Assert.StartsWith(
            "The job report was cancelled at web-1.",
            await TextAsync(agent, "jobs", "--cancel", "report")
        );

        Assert.Equal(JobOutcome.Cancelled, (await running).Outcome);
        var (code, output) = await agent.SwimAsync("jobs", "--cancel", "report");
        Assert.Equal(1, code);
        Assert.Matches(@"no\s+run\s+in\s+progress", output);
        Assert.Contains(
            "exclude each other",
            (await agent.SwimAsync("jobs", "--cancel", "a", "--run", "a")).Output
        );
    }

    [Fact]
    public async Task The_tool_shows_caches_services_and_owners_at_a_member_that_has_none()
    {
        await using var shop = await Shop.StartAsync();
        var agent = shop.Dashboards[^1];
        await agent.UntilAsync("pages/caches", page =>
            page.Rows("instances").Count(row => row.Text("status") == "ok") == 2
        );
        await shop.Get<HybridCache>(0).RemoveAsync("secret-key-2", Deadline.Token);
        await shop.ClearCacheAsync(1);
        await agent.UntilAsync("pages/caches", page =>
            page.HasRow("caches", "prices", "cleared")
            && page.Rows("caches")[0].GetProperty("maxDelaySeconds").ValueKind == JsonValueKind.Number
        );
        await agent.UntilAsync("pages/ownership", page =>
            page.Rows("shares").Count == 2 && page.Rows("otherMaps").Count == 0
        );

        Assert.StartsWith("warning: The cache prices was cleared at web-2", await TextAsync(agent, "caches"));
        var caches = await JsonAsync(agent, "caches");
        Assert.Equal(1, caches.Items("caches")[0].GetProperty("removals").GetInt32());
        Assert.DoesNotContain("secret-key", $"{caches}");

        Assert.Matches(
            @"stock +web-2 +ready +http://127.0.0.1:8080",
            await TextAsync(agent, "services", "stock")
        );

        var owners = await JsonAsync(agent, "owners", "user-42");
        var owner = shop.Get<IOwnership>(0).OwnerOf("user-42")!.Value;
        Assert.Equal($"{owner.EndPoint}", owners.Items("keys")[0].GetProperty("owner").Text("endpoint"));
        Assert.Equal(1, owners.Items("shares").Sum(row => row.GetProperty("share").GetDouble()), 6);
    }

    [Fact]
    public async Task Without_jobs_scripts_get_empty_lists_and_values_stay_text()
    {
        await using var shop = await Shop.StartAsync(instances: 0);
        var agent = shop.Dashboards[0];
        await shop.Bare.SetStateAsync("motd", Shop.Hostile, Deadline.Token);

        Assert.Empty((await JsonAsync(agent, "jobs")).Items("jobs"));
        Assert.Contains(Shop.HostileShown, await TextAsync(agent, "page", "state", "--reveal"));
    }

    /// <summary>Runs a command, and checks that it fits into 80 columns and that a terminal would obey nothing in it.</summary>
    private static async Task<string> TextAsync(DashboardServer server, params string[] words)
    {
        var (code, output) = await server.SwimAsync(words);
        TestContext.Current.TestOutputHelper!.WriteLine(output);
        Assert.True(code == 0, output);
        Assert.All(output.ReplaceLineEndings("\n").Split('\n'), line =>
            Assert.Matches("^[ -~]{0,80}$", line)
        );
        return output;
    }

    private static async Task<JsonElement> JsonAsync(DashboardServer server, params string[] words)
    {
        var (code, output) = await server.SwimAsync([.. words, "--json"]);
        Assert.True(code == 0, output);
        Assert.Matches("^[ -~]*$", output.TrimEnd());
        return JsonElement.Parse(output);
    }
}
