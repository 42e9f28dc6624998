using Microsoft.AspNetCore.Builder;

namespace Swim.Browser.Tests;

/// <summary>
/// The site of the manual works in a real browser. These tests are explicit, because they need the output of <c>docs/build</c>.
/// <c>.ci/run site</c> runs them after that script.
/// </summary>
[Trait("Needs", "Site")]
public sealed class SiteTests(Chromium chromium) : IClassFixture<Chromium>
{
    [Theory(Explicit = true)]
    [InlineData("invalidation", "caching")]
    [InlineData("quorum", "witness")]
    [InlineData("split brain", "partitions")]
    [InlineData("leader election", "jobs")]
    [InlineData("distributed lock", "locks")]
    [InlineData("consistent hashing", "ownership")]
    [InlineData("heartbeat", "how-it-works")]
    [InlineData("backpressure", "messages")]
    [InlineData("graceful shutdown", "health")]
    public async Task The_first_result_for_a_usual_term_is_its_guide(string term, string guide)
    {
        await using var site = await ServeAsync();
        var page = await chromium.OpenAsync($"{site.Url}/index.html");

        await page.Locator("#search-query:enabled").FillAsync(term);
        var first = await page.Locator("#search-results .item-title a").First.GetAttributeAsync("href");

        Assert.StartsWith($"docs/{guide}.html", first);
        await chromium.ClosePagesAsync();
    }

    [Theory(Explicit = true)]
    [InlineData("how-it-works", 3)]
    [InlineData("caching", 1)]
    [InlineData("jobs", 1)]
    [InlineData("forwarding", 1)]
    public async Task The_diagrams_of_a_guide_are_drawn(string guide, int count)
    {
        await using var site = await ServeAsync();
        var page = await chromium.OpenAsync($"{site.Url}/docs/{guide}.html");

        // Mermaid also draws a picture for a syntax error, but gives that picture another role.
        var diagrams = page.Locator(".mermaid svg[aria-roledescription]:not([aria-roledescription=error])");
        await diagrams.Nth(count - 1).WaitForAsync();

        await Chromium.KeepAsync(page, $"site-{guide}", isWhole: false);
        await chromium.ClosePagesAsync();
    }

    private static Task<TestWebHost> ServeAsync()
    {
        var folder = RepositoryFiles.PathOf("artifacts", "site");
        Assert.True(Directory.Exists(folder), "There is no site. Make it with docs/build.");

        var site = new TestWebHost(new WebApplicationOptions { WebRootPath = folder });
        site.App.UseStaticFiles();
        return site.StartedAsync();
    }
}
