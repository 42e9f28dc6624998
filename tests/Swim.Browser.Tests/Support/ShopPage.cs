using System.Text.RegularExpressions;

namespace Swim.Browser.Tests.Support;

/// <summary>The page of the shop sample, in a browser window with its own cookies.</summary>
internal sealed record ShopPage(IPage Page, string Name)
{
    private const string Product = "Fins";

    public static async Task<ShopPage> LogInAsync(Chromium browser, string url, string name)
    {
        var shop = new ShopPage(await browser.OpenAsync(url, width: 1000, height: 600), name);
        await shop.Page.GetByLabel("Name").FillAsync(name);
        await shop.SubmitAsync("Log in", "logged you in");
        return shop;
    }

    /// <summary>Returns the instance that rendered the page.</summary>
    public Task<string> GetInstanceAsync() => Page.InnerTextAsync("#instance");

    /// <summary>Returns the name of the user, or null if the page shows no login.</summary>
    public async Task<string?> GetUserAsync() =>
        (await Page.Locator("#user").AllInnerTextsAsync()).SingleOrDefault();

    public Task<string> GetPriceAsync() => Page.InnerTextAsync($"#price-{Product}");

    public Task<string> GetCachedSinceAsync() => Page.InnerTextAsync("#cached");

    public async Task ReloadAsync() => Assert.Equal(200, (await Page.ReloadAsync())!.Status);

    /// <summary>Submits the price form, and returns the instance that accepted it.</summary>
    public async Task<string> SavePriceAsync(string price)
    {
        await Page.GetByLabel("Product").SelectOptionAsync(Product);
        await Page.GetByLabel("New price").FillAsync(price);
        var instance = await SubmitAsync("Save", "saved the price");
        Assert.Equal(price, await GetPriceAsync());
        return instance;
    }

    /// <summary>Posts the price form with the user's cookies but no antiforgery token, and returns the status.</summary>
    public async Task<int> PostPriceWithoutTokenAsync()
    {
        var form = Page.APIRequest.CreateFormData().Set("product", Product).Set("price", "1");
        var response = await Page.APIRequest.PostAsync($"{Page.Url}?handler=Price", new() { Form = form });
        return response.Status;
    }

    /// <summary>Posts to the login form, and returns how often the rate limit has let that pass.</summary>
    public async Task<int> CountAllowedLoginsAsync(int attempts)
    {
        var posts = Enumerable
            .Range(0, attempts)
            .Select(_ => Page.APIRequest.PostAsync($"{Page.Url}?handler=LogIn"));
        return (await Task.WhenAll(posts)).Count(response => response.Status != 429);
    }

    /// <summary>Waits until the chat is connected to one of these instances, and returns that one.</summary>
    public Task<string> WaitForConnectionAsync(string[] instances) =>
        WaitForInstanceAsync("#connection", instances);

    /// <summary>Waits until the job has run at one of these instances.</summary>
    public Task WaitForDealAsync(string[] instances) => WaitForInstanceAsync("#deal", instances);

    public Task WaitForPresentAsync(string users) =>
        Page.Locator("#present", new() { HasText = users }).WaitForAsync();

    public async Task SayAsync(string text)
    {
        await Page.GetByLabel("Message").FillAsync(text);
        await Page.ClickAsync("#send");
    }

    public Task WaitForMessageAsync(string text) =>
        Page.Locator("#messages li", new() { HasText = text }).WaitForAsync();

    private async Task<string> SubmitAsync(string button, string notice)
    {
        await Page.GetByRole(AriaRole.Button, new() { Name = button }).ClickAsync();
        var shown = await Page.Locator("#notice", new() { HasText = notice }).InnerTextAsync();

        // WaitForLoadStateAsync can miss a load that ends just as it begins to wait, so this asks the page.
        await Page.WaitForFunctionAsync("() => document.readyState === 'complete'");
        return shown.Split(' ')[0];
    }

    private async Task<string> WaitForInstanceAsync(string selector, string[] instances)
    {
        var any = new Regex(string.Join('|', instances));
        var shown = await Page.Locator(selector, new() { HasTextRegex = any }).InnerTextAsync();
        return any.Match(shown).Value;
    }
}
