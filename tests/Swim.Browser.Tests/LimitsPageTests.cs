using Microsoft.Extensions.DependencyInjection;

namespace Swim.Browser.Tests;

/// <summary>The page of rate limits in a real browser and in the tool. Its screenshots are test output.</summary>
public sealed class LimitsPageTests(Chromium browser) : PageTests(browser)
{
    [Fact]
    public async Task The_page_says_since_when_it_counts_and_explains_its_columns()
    {
        await using var first = await StartAsync("web-1", seed: null);
        await using var second = await StartAsync("web-2", first);
        await Acquaintance.WaitAsync([first.Cluster, second.Cluster]);
        await Task.WhenAll(UseLimitsAsync(first), UseLimitsAsync(second));
        await using var server = await DashboardServer.StartAsync(first.Cluster, new());
        await server.UntilAsync("pages/limits", json =>
            json.Items("tables").SelectMany(table => table.Items("rows")).Count(HasStart) == 6
        );

        var page = await Browser.OpenAsync($"{server.Page}", height: 600);
        await page.ClickAsync("#feature-links a:has-text('Rate limits')");
        await page.HasAsync(".explanations dd", 4);
        await Chromium.KeepAsync(page, "limits");
        await page.SetViewportSizeAsync(390, 1200);
        await Chromium.KeepAsync(page, "limits-phone");
        Assert.Equal(0, await page.OverflowAsync());
        await Browser.ClosePagesAsync();

        var (_, output) = await server.SwimAsync("page", "limits");
        Assert.Contains("COUNTING SINCE: The start of the member", output);

        static bool HasStart(System.Text.Json.JsonElement row) =>
            row.GetProperty("since").TryGetDateTimeOffset(out _);
    }

    private static Task<TestHost> StartAsync(string name, TestHost? seed) =>
        TestHost
            .Create(
                swim => swim.Configure(options => options.Name = name).AddClusterRateLimits(),
                seed?.Cluster
            )
            .StartedAsync();

    private static async Task UseLimitsAsync(TestHost host)
    {
        var minute = TimeSpan.FromMinutes(1);

        for (var i = 0; i < 20; i++)
        {
            using var login = host
                .Services.GetSwimRateLimit("login")
                .CreateFixedWindowLimiter(i % 4, new() { PermitLimit = 5, Window = minute });
            using var partner = host
                .Services.GetSwimRateLimit("partner")
                .CreateTokenBucketLimiter(
                    new()
                    {
                        TokenLimit = 50,
                        TokensPerPeriod = 20,
                        ReplenishmentPeriod = minute,
                    }
                );
            await login.AcquireAsync(1, Deadline.Token);
            await partner.AcquireAsync(1, Deadline.Token);
        }
    }
}
