namespace Swim.Browser.Tests;

/// <summary>How tags and names look in the table of members, in a real browser.</summary>
public sealed class TagsOnPageTests(Chromium browser) : PageTests(browser)
{
    // Returns the words of up to 24 characters that the browser has drawn on more than one line.
    private const string BrokenWords = """
        () => {
          const broken = [];
          const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
          while (texts.nextNode())
            for (const word of texts.currentNode.data.matchAll(/(?<!\S)\S{2,24}(?!\S)/g)) {
              const range = new Range();
              range.setStart(texts.currentNode, word.index);
              range.setEnd(texts.currentNode, word.index + word[0].length);
              if (new Set([...range.getClientRects()].map((box) => Math.round(box.top))).size > 1) broken.push(word[0]);
            }
          return broken;
        }
        """;

    private static readonly NodeIdentity Other = new(IPEndPoint.Parse("10.1.0.2:7946"), 1);

    [Theory]
    [InlineData(1280)]
    [InlineData(390)]
    public async Task No_short_word_is_broken_and_the_tags_of_the_library_are_words(int width)
    {
        Describe(
            "stock-1",
            ("app", "stock"),
            ("build", new string('f', 200)),
            ("job.Invoices", "on"),
            ("job.Shop.Billing.MonthlyStatements", "on"),
            ("job.type", "batch"),
            ("cache.stock", "on"),
            ("memory-cache.prices", "on"),
            ("service.stock", "http://10.1.0.2:8080"),
            ("swim:affinity", "a-token")
        );
        var page = await OpenAsync(Cluster);
        await page.SetViewportSizeAsync(width, 800);
        await page.ReadsAsync("#rows tr:last-child td.tag[data-label=app]", "stock");
        await Chromium.KeepAsync(page, $"tags-{width}");

        Assert.Empty(await page.EvaluateAsync<string[]>(BrokenWords));
        Assert.Equal(0, await page.OverflowAsync());
        Assert.Equal(
            [
                "Services: stock",
                "Jobs: Invoices, Shop.Billing.MonthlyStatements",
                "Caches: prices, stock",
                "job.type=batch",
            ],
            await page.Row($"{Other.EndPoint}").Locator(".said span").AllInnerTextsAsync()
        );
        var table = await page.Locator("#members").TextContentAsync();
        Assert.DoesNotContain("=on", table);
        Assert.DoesNotContain("a-token", table);
    }

    [Fact]
    public async Task Direction_overrides_and_escape_codes_are_visible_text()
    {
        Describe("web\u202E-1", ("zo\u2067ne", "\u202Eeu\u001B[2J"));
        var page = await OpenAsync(Cluster);
        await page.ReadsAsync("#rows tr:last-child .name", @"web\u202E-1");
        await page.ReadsAsync("#rows tr:last-child td.tag", @"\u202Eeu\u001B[2J");
        await page.Locator("#rows tr:last-child .name").ClickAsync();
        await page.ReadsAsync("#member-tags dt", @"zo\u2067ne");

        var shown = await page.EvaluateAsync<string>(
            "document.body.textContent + [...document.querySelectorAll('optgroup')].map((group) => group.label)"
        );
        Assert.Equal(-1, shown.AsSpan().IndexOfAny("\u202E\u2067\u001B"));
    }

    [Theory]
    [InlineData("constructor")]
    [InlineData("__proto__")]
    public async Task A_tag_with_the_name_of_a_property_of_objects_is_text(string key)
    {
        Describe("web-1", (key, "a"), ("toString", "b"));
        var page = await OpenAsync(Cluster);

        await page.ClickAsync($"#heads button[data-column='tag:{key}']");

        await page.ListsAsync("web-1", "shop-1");
        Assert.Equal(["a", "b", "", ""], await page.Locator("#rows td.tag").AllTextContentsAsync());
    }

    [Fact]
    public async Task A_search_matches_nothing_hidden_and_escape_closes_the_menu_of_columns()
    {
        var member = FakeCluster.IdentityOf(2, generation: 555);
        Cluster.Learn(member, MemberStatus.Alive);
        Describe("web-1", ("zone", "eu"), ("swim:affinity", "555"));
        var page = await OpenAsync(Cluster);

        await page.FillAsync("#filter", $"{member}");
        await page.ListsAsync($"{member.EndPoint}");
        await page.FillAsync("#filter", "555");
        await page.ReadsAsync("#shown", "0 of 3");

        await page.ClickAsync(".chooser summary");
        await page.PressAsync("#columns input", "Escape");
        await page.HasAsync(".chooser:not([open]) summary:focus", 1);
    }

    private void Describe(string name, params (string Key, string Value)[] tags)
    {
        Cluster.Learn(Other, MemberStatus.Alive);
        Cluster.Describe(Cluster.Identity, "shop-1");
        Cluster.Describe(Other, name, tags);
    }
}
