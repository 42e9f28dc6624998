namespace Swim.Browser.Tests;

/// <summary>Names and tags on the page, in a real browser.</summary>
public sealed class NamesOnPageTests(Chromium browser) : PageTests(browser)
{
    [Fact]
    public async Task A_member_shows_its_name_and_tags_and_is_found_by_them()
    {
        await using var first = Start("web-1", "eu");
        await using var second = Start("db-1", "us", SeedAddress.Parse(first.LocalEndPoint.ToString()));
        await using var server = await DashboardServer.StartAsync(first);
        var page = await Browser.OpenAsync(server.Page.ToString());
        var row = $"#rows tr[data-endpoint='{second.LocalEndPoint}']";
        await page.ReadsAsync($"{row} .name", "db-1");
        await page.ReadsAsync($"{row} .at", second.LocalEndPoint.ToString());
        await page.ReadsAsync($"{row} td.tag", "us");

        foreach (var text in new[] { "DB-1", "zone=us" })
        {
            await page.Locator("#filter").FillAsync(text);
            await page.HasAsync("#rows tr", 1);
            await page.HasAsync(row, 1);
        }

        var tags = new Dictionary<string, string> { ["zone"] = "asia" };
        await second.UpdateTagsAsync(tags, Deadline.Token);
        await page.Locator("#filter").FillAsync("zone=asia");
        await page.ReadsAsync($"{row} td.tag", "asia");
    }

    private static SwimNode Start(string name, string zone, params SeedAddress[] seeds) =>
        SwimNode.Start(
            new SwimNodeOptions
            {
                BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
                Config = SwimConfig.Local(),
                Seeds = seeds,
                Name = name,
                Tags = new Dictionary<string, string> { ["zone"] = zone },
            }
        );
}
