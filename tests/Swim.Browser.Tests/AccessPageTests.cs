using Microsoft.AspNetCore.Builder;

namespace Swim.Browser.Tests;

/// <summary>The page outside Development: with a token, with a policy, and from the link that an agent prints.</summary>
[Collection(nameof(Alone))]
public sealed class AccessPageTests(Chromium browser) : IClassFixture<Chromium>, IAsyncDisposable
{
    private const string Prompt = "#token-dialog[open]";
    private const string Outdated = "does not accept the token that this tab had";

    private static readonly SwimDashboardOptions WithToken = new()
    {
        AllowControl = true,
        ControlToken = GuardedSite.Token,
    };

    public async ValueTask DisposeAsync()
    {
        await browser.ClosePagesAsync();

        // The browser logs each refused request, and these tests are about refusals.
        Assert.All(browser.Faults, fault =>
            Assert.Matches("the server responded with a status of 40[13]", fault)
        );
    }

    [Fact]
    public async Task The_page_asks_for_the_token_until_it_is_right_and_keeps_it_for_the_tab()
    {
        await using var site = new GuardedSite();
        site.App.MapSwim("/swim", WithToken);
        await site.ServeAsync();
        var page = await browser.OpenAsync($"{site.Url}/swim");
        await page.HasAsync(Prompt, 1);
        await page.ReadsAsync("#token-error", "");
        await page.HasAsync("#rows tr", 0);

        await EnterAsync(page, "not the right token");
        await page.ReadsAsync($"{Prompt} #token-error", "That token is wrong.");
        await Chromium.KeepAsync(page, "token-prompt", isWhole: false);
        await EnterAsync(page, "ключ");
        await EnterAsync(page, GuardedSite.Token);

        await page.IsLiveAsync();
        await using var other = await TestHost.StartMemberAsync(site.Cluster);
        await page.ShowsAsync($"{other.Cluster.Identity.EndPoint}", "alive");
        await site.Cluster.SetStateAsync("flags/checkout", "enabled-for-all", Deadline.Token);
        await page.GotoAsync($"{site.Url}/swim/#page/state");
        await page.ReloadAsync();
        await page.ClickAsync("#feature-reveal");
        await page.HasAsync("#feature-tables td:has-text('enabled-for-all')", 1);
        await page.HasAsync(Prompt, 0);
    }

    [Fact]
    public async Task A_user_of_the_policy_reads_at_once_and_is_asked_for_the_token_only_by_a_control()
    {
        await using var site = new GuardedSite();
        site.App.MapSwim("/swim", WithToken).RequireAuthorization(GuardedSite.Operators);
        await site.ServeAsync();
        await site.Cluster.SetStateAsync("flags/checkout", "enabled-for-all", Deadline.Token);
        var page = await browser.OpenAsync($"{site.Url}/login/operator");

        await page.GotoAsync($"{site.Url}/swim/#page/state");
        await page.IsLiveAsync();
        await page.HasAsync("#feature-tables td:has-text('flags/checkout')", 1);
        await page.HasAsync(Prompt, 0);

        await page.ClickAsync("#feature-reveal");
        await page.ClickAsync("#token-no");
        await page.HasAsync("#feature-page >> text=this needs the control token", 1);
        await page.ClickAsync("#feature-reveal");
        await EnterAsync(page, GuardedSite.Token);
        await page.HasAsync("#feature-tables td:has-text('enabled-for-all')", 1);
    }

    [Fact]
    public async Task A_wrong_token_is_sent_once_and_asked_for_again_and_a_key_with_its_id_is_accepted()
    {
        await using var site = new GuardedSite();
        site.App.MapSwim("/swim", WithToken).RequireAuthorization(GuardedSite.Operators);
        await site.ServeAsync();
        await site.Cluster.SetStateAsync("flags/checkout", "enabled-for-all", Deadline.Token);
        var page = await browser.OpenAsync($"{site.Url}/login/operator");
        await page.GotoAsync($"{site.Url}/swim/#page/state");
        var wrongTokens = 0;
        page.Request += (_, request) =>
            wrongTokens +=
                request is { Method: "POST" }
                && request.Headers.GetValueOrDefault("authorization") == "Bearer wrong"
                    ? 1
                    : 0;

        await page.ClickAsync("#feature-reveal");
        await EnterAsync(page, "wrong");
        await page.ReadsAsync($"{Prompt} #token-error", "That token is wrong.");
        await page.Keyboard.PressAsync("Escape");
        await page.ReadsAsync("#feature-notes", "The page could not be read: this needs the control token");
        await page.HasAsync("#feature-reveal:focus", 1);

        await page.Keyboard.PressAsync("Enter");
        await EnterAsync(page, "ключ");
        await page.ReadsAsync($"{Prompt} #token-error", "That token is wrong.");
        await page.Keyboard.TypeAsync($"{GuardedSite.Token} # 1a2b3c4d\n");
        await page.HasAsync("#feature-tables td:has-text('enabled-for-all')", 1);
        Assert.Equal(1, wrongTokens);
        Assert.Contains(
            "is wrong",
            (
                await site.SendAsync(
                    "POST /swim/pages/state",
                    await site.LogInAsync("operator"),
                    "Authorization: Bearer wrong"
                )
            ).Body
        );
    }

    [Fact]
    public async Task The_link_of_an_agent_opens_the_page_and_leaves_no_token_in_the_address()
    {
        await using var agent = AgentProcess.Start("--bind", "127.0.0.1:0", "--dashboard", "0");
        var printed = await agent.UntilAsync("it serves its dashboard", entry => entry.Name == "dashboard");
        var (url, link) = (printed.Line.Text("url")!, printed.ReadLink());

        var page = await browser.OpenAsync(link);
        await page.IsLiveAsync();
        await page.ShowsAsync(printed.EndPoint, "alive");
        Assert.Equal(url, page.Url);

        // In a tab that has the token of an earlier start, the new link changes only the fragment.
        var asking = await browser.OpenAsync($"{url}#token=0123456789abcdef");
        await asking.HasAsync($"{Prompt} #token-error:has-text('{Outdated}')", 1);
        await asking.EvaluateAsync("link => { location.href = link; }", link);
        await asking.IsLiveAsync();
        await asking.HasAsync(Prompt, 0);
        Assert.Equal(url, asking.Url);
    }

    [Fact]
    public async Task After_a_restart_with_a_new_token_the_dialog_says_so_and_accepts_a_pasted_link()
    {
        const string NewToken = "fedcba9876543210-token";
        await using var site = new GuardedSite();
        site.App.MapSwim("/swim", WithToken);
        await site.ServeAsync();
        var url = site.Url;
        var page = await browser.OpenAsync($"{url}/swim");
        await EnterAsync(page, GuardedSite.Token);
        await page.IsLiveAsync();

        await site.DisposeAsync();
        await using var restarted = new GuardedSite();
        restarted.App.Urls.Add(url);
        restarted.App.MapSwim("/swim", WithToken with { ControlToken = NewToken });
        await restarted.ServeAsync();

        await page.HasAsync($"{Prompt} #token-error:has-text('{Outdated}')", 1);
        await Chromium.KeepAsync(page, "token-outdated", isWhole: false);
        await EnterAsync(page, $"{url}/swim/#token={NewToken}");
        await page.IsLiveAsync();
    }

    private static async Task EnterAsync(IPage page, string token)
    {
        await page.FillAsync("#token", token);
        await page.PressAsync("#token", "Enter");
    }
}
