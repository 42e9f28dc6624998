using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Swim.Partitioning;

namespace Swim.AspNetCore.Tests;

/// <summary>The dashboard and the tool show each error of a job once, and its stack trace only to those who may control.</summary>
[Trait("Tier", "Long")]
public sealed class JobErrorTests
{
    [Fact]
    public async Task Each_error_is_shown_once_and_its_trace_only_with_control()
    {
        await using var shop = await Shop.StartAsync(instances: 2, swim =>
            Shop.AddJob(swim, "report", "0 3 1 1 *")
        );
        var agent = shop.Dashboards[^1];

        foreach (var message in new[] { "Full.", "Full.", Shop.Hostile, Shop.Hostile, Shop.Hostile })
        {
            shop.Work["report"] = _ => PrintInvoices(message);
            await ClusterJob.RunNowAsync(shop.Get<ISwimCluster>(0), "report", Deadline.Token);
        }

        foreach (var dashboard in shop.Dashboards)
        {
            var page = await dashboard.UntilAsync("pages/jobs", one =>
                one.Rows("runs").Count(run => run.Text("outcome") == "failed") == 5
            );
            Assert.Equal(
                [null, null, null, "IOException: Full.", null],
                page.Rows("runs").Select(run => run.GetProperty("otherError").GetString())
            );
            Assert.DoesNotContain(nameof(PrintInvoices), $"{page}");
            Assert.Contains(
                nameof(PrintInvoices),
                (await dashboard.PostAsync("pages/jobs/trace?argument=report")).Body
            );
        }

        var (code, output) = await agent.SwimAsync("jobs", "--trace", "report");
        TestContext.Current.TestOutputHelper!.WriteLine(output);
        Assert.Equal(0, code);
        Assert.Matches(
            "(?s)have 2 errors.*3 runs, the last at web-.*PrintInvoices.*2 runs, .*Full.*PrintInvoices",
            output
        );
        Assert.Contains(Shop.HostileShown, output);
        Assert.All(shop.Bare.Snapshot.Data.Items, state =>
            Assert.DoesNotContain(nameof(PrintInvoices), Encoding.UTF8.GetString(state.Content.Span))
        );

        await using var readOnly = await DashboardServer.StartAsync(shop.Get<ISwimCluster>(0));

        foreach (var action in new[] { "trace", "own-traces" })
        {
            (await readOnly.PostAsync($"pages/jobs/{action}?argument=report")).AssertError(
                HttpStatusCode.Forbidden,
                "AllowControl"
            );
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Another_service_neither_reads_the_errors_of_private_pages_nor_runs_their_jobs(
        bool hasOwnJob
    )
    {
        await using var shop = await Shop.StartAsync(instances: 2, swim =>
            Shop.AddJob(
                swim.Configure(options => (options.InstanceOf, options.PrivatePages) = ("shop", true)),
                "report",
                "0 3 1 1 *"
            )
        );
        await using var other = new TestHost();
        other.Builder.Services.AddSingleton(shop.Work);
        var member = other.AddMember(shop.Bare);

        if (hasOwnJob)
        {
            Shop.AddJob(member, "own", "0 3 1 1 *");
        }

        await other.StartAsync(Deadline.Token);
        await using var foreign = await DashboardServer.StartAsync(
            other.Cluster,
            new() { AllowControl = true }
        );
        var runs = 0;
        shop.Work["report"] = _ => PrintInvoices($"Secret {++runs}.");

        await ClusterJob.RunNowAsync(shop.Get<ISwimCluster>(0), "report", Deadline.Token);
        await Deadline.UntilAsync(
            () =>
                other.Cluster.Snapshot.Data.Items.Any(state =>
                    Encoding.UTF8.GetString(state.Content.Span).Contains("IOException")
                ),
            () => "the run is shared"
        );

        foreach (var own in shop.Dashboards.Take(2))
        {
            await own.UntilAsync("pages/jobs", page => page.HasRow("jobs", "report", "failing"));
            Assert.Contains("Secret 1.", (await own.PostAsync("pages/jobs/trace?argument=report")).Body);
        }

        Assert.DoesNotContain("Secret", $"{await foreign.GetAsync("pages/jobs")}");
        Assert.DoesNotContain("Secret", (await foreign.PostAsync("pages/jobs/trace?argument=report")).Body);
        await foreign.PostAsync("pages/jobs/run?argument=report");
        Assert.Equal(1, runs);
    }

    private static Task PrintInvoices(string message) => throw new IOException(message);
}
