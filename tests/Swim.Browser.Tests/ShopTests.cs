namespace Swim.Browser.Tests;

/// <summary>The shop sample in a real browser: three processes behind a round-robin proxy, which share no directory of keys.</summary>
[Collection(nameof(Alone))]
public sealed class ShopTests(Chromium browser) : IClassFixture<Chromium>
{
    [Fact]
    public async Task Logins_forms_chat_and_prices_work_at_all_instances_and_outlast_their_replacement()
    {
        await using var cluster = new SampleProcess("ShopCluster", "--Urls=http://127.0.0.1:0");
        var url = (await cluster.LineAsync("The shop is open at")).Split(' ')[^1];
        var dashboard = (await cluster.LineAsync("Its dashboard is at")).Split(' ')[^1];
        await AssertDashboardNeedsTheTokenAsync(url, dashboard.Split("#token=")[1]);
        string[] first = ["shop-1", "shop-2", "shop-3"];
        var ann = await ShopPage.LogInAsync(browser, url, "Ann");
        var bob = await ShopPage.LogInAsync(browser, url, "Bob");

        await AssertAllCacheThePriceAsync(ann, first, "32.00");
        var renderer = await ann.GetInstanceAsync();
        Assert.NotEqual(renderer, await ann.SavePriceAsync("27.50"));
        await AssertAllCacheThePriceAsync(ann, first, "27.50");
        Assert.Equal(400, await ann.PostPriceWithoutTokenAsync());

        await AssertChatCrossesInstancesAsync(ann, bob, first, "Are the <b>fins</b> any good?");
        await bob.WaitForPresentAsync("Ann, Bob");
        await Chromium.KeepAsync(bob.Page, "shop");

        // Neither page is reloaded meanwhile, so the chat must reconnect by itself.
        for (var oldest = 1; oldest <= 3; oldest++)
        {
            await cluster.TypeAsync("");
            await cluster.LineAsync($"shop-{oldest} has stopped");
            string[] running = [.. Enumerable.Range(oldest + 1, 3).Select(number => $"shop-{number}")];
            await AssertChatReachesAsync(ann, bob, running, $"Hello after replacement {oldest}");
            await AssertChatReachesAsync(bob, ann, running, $"Welcome after replacement {oldest}");
        }

        string[] last = ["shop-4", "shop-5", "shop-6"];
        await bob.WaitForDealAsync(last);

        // This form was rendered by an instance that no longer exists.
        Assert.Contains(await bob.GetInstanceAsync(), first);
        Assert.Contains(await bob.SavePriceAsync("25.00"), last);
        await AssertAllCacheThePriceAsync(ann, last, "25.00");
        await AssertChatCrossesInstancesAsync(ann, bob, last, "I will take them.");
        Assert.Empty(browser.Faults);

        // The two logins may be in the same minute.
        Assert.InRange(await bob.CountAllowedLoginsAsync(attempts: 12), 3, 8);

        await browser.ClosePagesAsync();
        await cluster.TypeAsync("quit");
        await cluster.EndsAsync();
    }

    private static async Task AssertDashboardNeedsTheTokenAsync(string url, string token)
    {
        using var client = new HttpClient();
        using var refused = await client.GetAsync($"{url}/swim/members", Deadline.Token);
        Assert.Equal(403, (int)refused.StatusCode);

        client.DefaultRequestHeaders.Authorization = new("Bearer", token);
        Assert.Contains("proxy", await client.GetStringAsync($"{url}/swim/members", Deadline.Token));
    }

    /// <summary>Reloads until each instance has shown the same cached list twice. Every page must show the login and the price.</summary>
    private static async Task AssertAllCacheThePriceAsync(ShopPage page, string[] instances, string price)
    {
        var deadline = Deadline.Token;
        var seen = new HashSet<(string Instance, string CachedSince)>();
        var uncached = instances.ToHashSet();

        while (uncached.Count > 0)
        {
            Assert.False(
                deadline.IsCancellationRequested,
                $"No cached page from {string.Join(", ", uncached)}."
            );
            await page.ReloadAsync();
            Assert.Equal(page.Name, await page.GetUserAsync());
            Assert.Equal(price, await page.GetPriceAsync());
            var instance = await page.GetInstanceAsync();

            if (!seen.Add((instance, await page.GetCachedSinceAsync())))
            {
                uncached.Remove(instance);
            }
        }
    }

    private static async Task AssertChatCrossesInstancesAsync(
        ShopPage sender,
        ShopPage receiver,
        string[] instances,
        string text
    )
    {
        var deadline = Deadline.Token;

        while (
            await sender.WaitForConnectionAsync(instances) == await receiver.WaitForConnectionAsync(instances)
        )
        {
            Assert.False(
                deadline.IsCancellationRequested,
                "The proxy sends all connections to one instance."
            );
            await sender.ReloadAsync();
        }

        await AssertChatReachesAsync(sender, receiver, instances, text);
    }

    private static async Task AssertChatReachesAsync(
        ShopPage sender,
        ShopPage receiver,
        string[] instances,
        string text
    )
    {
        var instance = await sender.WaitForConnectionAsync(instances);
        await receiver.WaitForConnectionAsync(instances);
        await sender.SayAsync(text);
        await receiver.WaitForMessageAsync($"{sender.Name}: {text} (through {instance})");
    }
}
