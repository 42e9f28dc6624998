using System.Net.Http.Json;
using System.Net.Sockets;

namespace Swim.Browser.Tests;

/// <summary>The page of <c>swim agent</c> in a real browser, with members that are processes.</summary>
[Collection(nameof(Alone))]
public sealed class BrowserTests(Chromium browser) : IClassFixture<Chromium>, IAsyncDisposable
{
    private readonly List<AgentProcess> _agents = [];

    public async ValueTask DisposeAsync()
    {
        await browser.ClosePagesAsync();

        foreach (var agent in _agents)
        {
            await agent.DisposeAsync();
        }
    }

    /// <summary>The whole story, on two pages at a time, and none of it with a reload.</summary>
    [Fact]
    public async Task Members_that_join_are_killed_and_leave_are_shown_live()
    {
        const string Patient = "suspect-to-down-after=1h";
        var first = await StartAsync(null, Patient, "--name", "web-1", "--tag", "zone=eu-1");
        var second = await StartAsync(first, Patient, "--name", "web-2", "--tag", "zone=eu-2");
        IPage[] pages = [await browser.OpenAsync(first.Url), await browser.OpenAsync(second.Url)];

        foreach (var page in pages)
        {
            await page.ShowsAsync(first.EndPoint, "alive");
            await page.ShowsAsync(second.EndPoint, "alive");
            await page.IsLiveAsync();
            await page.MarkAsync();
        }

        var looks = await OpenLooksAsync(first);
        var third = await StartAsync(first, Patient, "--name", "db-1", "--tag", "zone=eu-1");

        foreach (var page in pages)
        {
            await page.ShowsAsync(third.EndPoint, "alive");
            await page.TellsAsync("member-up", third.EndPoint);
            await page.ReadsAsync("#count-alive", "3");
        }

        await IsReachedAsync(first, third);

        // It hangs first, because a crash is known before any probe is lost.
        await third.Process.SignalAsync("STOP");
        await Task.WhenAll(looks.Select(look => look.Page.HasAsync("#probes .lost >> nth=0", 1)));
        await third.Process.SignalAsync("KILL");

        foreach (var page in pages)
        {
            await page.ShowsAsync(third.EndPoint, "down");
            await page.TellsAsync("member-down", third.EndPoint);
            await page.ReadsAsync("#count-down", "1");
        }

        await KeepPicturesAsync(looks, third.EndPoint);
        await second.Process.SignalAsync("TERM");
        await pages[0].ShowsAsync(second.EndPoint, "left");
        await pages[0].TellsAsync("member-down", second.EndPoint);
        Assert.True(await pages[0].IsMarkedAsync(), "the page was loaded again");
        await pages[1].ReadsAsync("#link", "disconnected");
        Assert.True(await pages[1].IsMarkedAsync(), "the page was loaded again");
        Assert.Empty(browser.Faults);
    }

    /// <summary>By the keyboard alone: to the button, into the dialog, out of it, and in again.</summary>
    [Fact]
    public async Task A_member_can_be_made_to_leave_from_its_page()
    {
        var first = await StartAsync();
        var second = await StartAsync(first);
        var page = await browser.OpenAsync(second.Url);
        var other = await browser.OpenAsync(first.Url);
        await other.ShowsAsync(second.EndPoint, "alive");
        await page.IsLiveAsync();

        await page.Locator("#identity").PressAsync("Enter");
        await page.HasAsync("#member-title:focus", 1);
        await page.GetByText("Details").PressAsync("Enter");
        await page.HasAsync("#leave:visible", 1);
        await page.Locator("#leave").FocusAsync();
        await page.Keyboard.PressAsync("Enter");
        await page.HasAsync("#leave-dialog[open]", 1);
        await page.ReadsAsync("#leave-who", second.EndPoint);
        await page.Keyboard.PressAsync("Escape");
        await page.HasAsync("#leave-dialog[open]", 0);

        // It begins on the harmless choice.
        await page.Keyboard.PressAsync("Enter");
        await page.HasAsync("#leave-no:focus", 1);
        await page.Keyboard.PressAsync("Tab");
        await page.Keyboard.PressAsync("Enter");

        await other.ShowsAsync(second.EndPoint, "left");
        Assert.Equal(0, await second.Process.ExitAsync());
        Assert.Equal("left", second.Process.Events[^1].Name);
        await page.ReadsAsync("#link", "disconnected");
        Assert.Contains("This member has left the cluster.", await page.Locator("#notice").InnerTextAsync());
        Assert.Empty(browser.Faults);
    }

    [Fact]
    public async Task The_page_says_that_it_lost_its_server_and_finds_it_again()
    {
        var place = new IPEndPoint(IPAddress.Loopback, FreePort());

        // The dashboard is open, because the second agent has another token.
        string[] options = ["--dashboard", $"{place}", "--acknowledge", "open-dashboard"];
        var first = await StartAsync(null, options);
        var page = await browser.OpenAsync(first.Url);
        await page.IsLiveAsync();
        await page.MarkAsync();

        await first.Process.SignalAsync("KILL");
        await page.ReadsAsync("#link", "disconnected");
        Assert.Contains("Not connected since", await page.Locator("#notice").InnerTextAsync());

        var again = await StartAsync(null, options);
        await page.IsLiveAsync();
        await page.ReadsAsync("#identity", again.EndPoint);
        await page.HasAsync("#notice:visible", 0);
        await page.HasAsync("#rows tr", 1);
        Assert.True(await page.IsMarkedAsync(), "the page was loaded again");
        Assert.Empty(browser.Faults);
    }

    /// <summary>The page as it is seen by different people.</summary>
    private async Task<(string Name, IPage Page)[]> OpenLooksAsync(RunningAgent agent) =>
        [
            ("light", await browser.OpenAsync(agent.Url)),
            ("dark", await browser.OpenAsync(agent.Url, isDark: true)),
            ("phone", await browser.OpenAsync(agent.Url, width: 375)),
            ("phone-dark", await browser.OpenAsync(agent.Url, width: 360, isDark: true)),
        ];

    /// <summary>For people to look at; what a machine can tell is that nothing sticks out.</summary>
    private static async Task KeepPicturesAsync((string Name, IPage Page)[] looks, string crashed)
    {
        foreach (var (name, page) in looks)
        {
            await page.HasAsync("#rows .status[data-status=down]", 1);
            await page.HasAsync("#rates polyline", 2);
            await KeepAsync(page, name);

            await page.GotoAsync($"{page.Url}#member/{crashed}");
            await page.HasAsync("#why-steps li >> nth=0", 1);
            await page.HasAsync("#member-beliefs li", 2);
            await KeepAsync(page, $"{name}-member");

            await page.GotoAsync(new Uri(new Uri(page.Url), "#cluster").ToString());
            await page.HasAsync("#observers tr", 2);
            await KeepAsync(page, $"{name}-cluster");
            await page.Context.CloseAsync();
        }
    }

    /// <summary>A member that dies before it answered a probe looks like one that no other can reach.</summary>
    private static async Task IsReachedAsync(RunningAgent observer, RunningAgent member)
    {
        using var client = new HttpClient { BaseAddress = new Uri(observer.Url) };
        client.DefaultRequestHeaders.Authorization = new("Bearer", observer.Url.Split("#token=")[1]);
        await Deadline.UntilAsync(
            () =>
                client
                    .GetFromJsonAsync<JsonElement>("probes", Deadline.Token)
                    .GetAwaiter()
                    .GetResult()
                    .EnumerateArray()
                    .Any(probe =>
                        probe.Text("target")!.StartsWith($"{member.EndPoint}#")
                        && probe.GetProperty("roundTripMilliseconds").ValueKind == JsonValueKind.Number
                    ),
            () => "it answers a probe"
        );
    }

    private static async Task KeepAsync(IPage page, string name)
    {
        await Chromium.KeepAsync(page, name);
        Assert.Equal((name, 0), (name, await page.OverflowAsync()));
    }

    private async Task<RunningAgent> StartAsync(RunningAgent? seed = null, params string[] more)
    {
        string[] join = seed is null ? [] : ["--join", seed.EndPoint];
        var process = AgentProcess.Start(["--bind", "127.0.0.1:0", "--config", "local", .. more, .. join]);
        _agents.Add(process);
        var listening = await process.UntilAsync("it serves its dashboard", entry =>
            entry.Name == "dashboard"
        );
        return new RunningAgent(process, listening.EndPoint, listening.ReadLink());
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private sealed record RunningAgent(AgentProcess Process, string EndPoint, string Url);
}
