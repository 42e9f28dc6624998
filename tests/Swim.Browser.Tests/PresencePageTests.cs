using Microsoft.Extensions.DependencyInjection;
using Swim.Web;

namespace Swim.Browser.Tests;

/// <summary>The page of presence in a real browser and in the tool. Its screenshots are test output.</summary>
public sealed class PresencePageTests(Chromium browser) : PageTests(browser)
{
    [Fact]
    public async Task The_page_says_once_how_many_users_are_online_and_explains_its_columns()
    {
        await using var first = await StartAsync("web-1", "ann", seed: null);
        await using var second = await StartAsync("web-2", "bob", first);
        await using var third = await StartAsync("web-3", "eve", first);
        await using var server = await DashboardServer.StartAsync(
            first.Cluster,
            new() { AllowControl = true }
        );
        await server.UntilAsync("pages/presence", json =>
            json.Items("tables")
                .SelectMany(table => table.Items("rows"))
                .Count(row => row.GetProperty("users").GetInt32() == 3) == 3
        );

        var page = await Browser.OpenAsync($"{server.Page}", height: 600);
        await page.ClickAsync("#feature-links a:has-text('Presence')");
        await page.ReadsAsync("#feature-summary", "shop has 3 users online.");
        await page.HasAsync(".explanations dd", 6);
        await page.ClickAsync("#feature-reveal");
        await page.HasAsync(".explanations dd", 8);
        await Chromium.KeepAsync(page, "presence");
        await page.SetViewportSizeAsync(390, 1200);
        await Chromium.KeepAsync(page, "presence-phone");
        Assert.Equal(0, await page.OverflowAsync());
        await Browser.ClosePagesAsync();

        var (_, output) = await server.SwimAsync("page", "presence");
        Assert.Contains("USERS IN THE CLUSTER: The users who are online at any instance", output);
    }

    private static async Task<TestHost> StartAsync(string name, string user, TestHost? seed)
    {
        var host = await TestHost
            .Create(
                swim =>
                    swim.Configure(options => options.Name = name)
                        .AddClusterPresence(options => options.Name = "shop"),
                seed?.Cluster
            )
            .StartedAsync();
        host.Services.GetRequiredService<ISwimPresence>().Track(user, $"{user}@example.org").Join("lobby");
        return host;
    }
}
