using System.Diagnostics;
using System.Globalization;

namespace Swim.Browser.Tests;

/// <summary>Blazor's own client while instances restart. SWIM_RESTARTS=n sets the number of restarts.</summary>
[Collection(nameof(Alone))]
public sealed class BlazorRestartTests(Chromium browser) : IClassFixture<Chromium>
{
    private const int Pages = 3;

    [Fact]
    public async Task R29_8_Blazor_pages_with_affinity_alone_reconnect_through_graceful_restarts()
    {
        var restarts = int.Parse(
            Environment.GetEnvironmentVariable("SWIM_RESTARTS") ?? "3",
            CultureInfo.InvariantCulture
        );
        await using var site = new BlazorSite();
        await site.StartAsync(instances: 3);
        var pages = await Task.WhenAll(Enumerable.Range(0, Pages).Select(_ => browser.OpenAsync(site.Url)));
        await AllAnswerAsync();

        for (var restart = 0; restart < restarts; restart++)
        {
            // A client negotiates once for its WebSocket, and again for polling if that fails.
            await site.RestartAsync(negotiations: 2 * Pages, AllAnswerAsync);
        }

        await AllAnswerAsync();
        await browser.ClosePagesAsync();

        Task AllAnswerAsync() => Task.WhenAll(pages.Select(AnswersAsync));
    }

    /// <summary>Clicks until a circuit has handled a click. The page may reload meanwhile.</summary>
    private static async Task AnswersAsync(IPage page) =>
        await page.WaitForFunctionAsync(
            """
            since => {
              const button = document.getElementById("last-click");
              button?.click();
              return button && BigInt(button.textContent) > BigInt(since);
            }
            """,
            $"{Stopwatch.GetTimestamp()}",
            new() { PollingInterval = 50 }
        );
}
