using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Yarp.ReverseProxy.Forwarder;

namespace Swim.Browser.Tests;

/// <summary>The page behind a reverse proxy, which sends requests to other instances or fails them.</summary>
[Collection(nameof(Alone))]
public sealed class ProxyPageTests(Chromium browser) : IClassFixture<Chromium>, IAsyncDisposable
{
    private const string Run = "button[data-action=run]";

    private readonly TestWebHost _proxy = new();
    private readonly HttpMessageInvoker _client = new(new SocketsHttpHandler { UseProxy = false });

    // Decides for each request which dashboard gets it. Without a dashboard, the rule has answered by itself.
    private volatile Func<HttpContext, DashboardServer?> _route = _ => null;

    public async ValueTask DisposeAsync()
    {
        await browser.ClosePagesAsync();
        await _proxy.DisposeAsync();
        _client.Dispose();

        // The browser logs each failed request, and these tests are about failed requests.
        Assert.All(browser.Faults, fault => Assert.Contains("the server responded with a status of", fault));
    }

    [Fact]
    public async Task A_pending_action_gets_its_result_although_polls_reach_another_instance_or_none()
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
            Shop.AddJob(swim, "import", "0 3 1 1 *")
        );
        var finish = new TaskCompletionSource();
        shop.Work["import"] = finish.Task.WaitAsync;
        var (own, other, polls) = (shop.Dashboards[0], shop.Dashboards[1], 0);
        _route = context =>
            !context.Request.Path.StartsWithSegments("/swim/actions")
                ? own
                : Interlocked.Increment(ref polls) switch
                {
                    1 => other,
                    2 => Answer(context, StatusCodes.Status503ServiceUnavailable),
                    _ => own,
                };
        var page = await OpenAsync("#page/jobs");
        page.Dialog += (_, dialog) => dialog.AcceptAsync();

        await page.ClickAsync(Run);
        await page.HasAsync("button[data-action=cancel]", 1);
        await page.HasAsync(".result:has-text('waiting')", 1);
        finish.SetResult();
        await page.HasAsync(".result:has-text('import has succeeded')", 1);
        Assert.InRange(polls, 3, int.MaxValue);

        _route = context =>
            context.Request.Method == "POST" ? Answer(context, StatusCodes.Status504GatewayTimeout) : own;
        await page.ClickAsync(Run);
        await page.HasAsync(
            ".result:has-text('the result is not known, because the server answered 504')",
            1
        );
    }

    [Fact]
    public async Task A_failed_request_is_named_and_controls_are_off_until_the_connection_is_back()
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
            Shop.AddJob(swim, "import", "0 3 1 1 *")
        );
        var own = shop.Dashboards[0];
        _route = context =>
            context.Request.Path == "/swim/pages" ? Answer(context, StatusCodes.Status502BadGateway) : own;
        var page = await OpenAsync("#page/jobs");

        await page.HasAsync(
            "#pages-problem:visible:has-text('could not be read: the server answered 502')",
            1
        );
        await page.HasAsync($"{Run}[aria-disabled=false]", 1);
        await Chromium.KeepAsync(page, "pages-problem");

        _route = context => Answer(context, StatusCodes.Status502BadGateway);
        await ConnectAgainAsync(page);
        await page.HasAsync("#notice:has-text('the server answered 502')", 1);
        await page.HasAsync($"{Run}[aria-disabled=true]", 1);
        await Chromium.KeepAsync(page, "disconnected");

        // A login page answers 200 too.
        _route = context => Answer(context, StatusCodes.Status200OK);
        await ConnectAgainAsync(page);
        await page.HasAsync("#notice:has-text('does not come from the dashboard')", 1);
        await page.HasAsync("#feature-notes:has-text('does not come from the dashboard')", 1);

        await page.Context.SetOfflineAsync(true);
        await ConnectAgainAsync(page);
        await page.ReadsAsync("#feature-notes", "The page could not be read: the dashboard does not answer");

        _route = _ => own;
        await page.Context.SetOfflineAsync(false);
        await ConnectAgainAsync(page);
        await page.HasAsync($"{Run}[aria-disabled=false]", 1);
        await page.HasAsync("#feature-links a[href='#page/jobs']", 1);
        await page.HasAsync("#notice:visible, #pages-problem:visible, #feature-notes *", 0);
    }

    /// <summary>A tab that comes into view opens a new stream and repeats its requests, which spares the test their periods.</summary>
    private static Task<JsonElement?> ConnectAgainAsync(IPage page) =>
        page.EvaluateAsync("document.dispatchEvent(new Event('visibilitychange'))");

    private static DashboardServer? Answer(HttpContext context, int status)
    {
        context.Response.StatusCode = status;
        return null;
    }

    private async Task<IPage> OpenAsync(string fragment)
    {
        _proxy.Builder.Services.AddHttpForwarder();
        var forwarder = _proxy.Services.GetRequiredService<IHttpForwarder>();
        _proxy.App.Run(async context =>
        {
            if (_route(context) is { } dashboard)
            {
                await forwarder.SendAsync(
                    context,
                    dashboard.Page.GetLeftPart(UriPartial.Authority),
                    _client,
                    ForwarderRequestConfig.Empty,
                    HttpTransformer.Empty
                );
            }
        });
        await _proxy.StartedAsync();
        return await browser.OpenAsync($"{_proxy.Url}/swim/{fragment}");
    }
}
