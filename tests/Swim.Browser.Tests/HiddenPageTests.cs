namespace Swim.Browser.Tests;

/// <summary>A browser has six connections to a server, for all of its tabs.</summary>
[Collection(nameof(Alone))]
public sealed class HiddenPageTests(Chromium browser) : IClassFixture<Chromium>
{
    // A browser without windows hides no tab by itself.
    private const string Script = """
        const streams = [];
        const send = window.fetch;
        window.fetch = (path, request) => {
          if (path === "stream") streams.push(request.signal);
          return send(path, request);
        };
        window.streamsIfHidden = (value) => {
          Object.defineProperty(document, "hidden", { value, configurable: true });
          document.dispatchEvent(new Event("visibilitychange"));
          return streams.filter((signal) => !signal.aborted).length;
        };
        """;

    [Fact]
    public async Task A_hidden_page_holds_no_stream_and_catches_up_when_it_is_shown()
    {
        await using var scene = await Scene.StartAsync(2);
        var page = await browser.OpenAsync(scene.Url);
        await page.AddInitScriptAsync(Script);
        await page.ReloadAsync();
        await page.IsLiveAsync();

        Assert.Equal(0, await page.EvaluateAsync<int>("streamsIfHidden(true)"));
        await scene.JoinAsync(2);
        Assert.Equal(1, await page.EvaluateAsync<int>("streamsIfHidden(false)"));
        await page.ReadsAsync("#count-alive", "3");
    }
}
