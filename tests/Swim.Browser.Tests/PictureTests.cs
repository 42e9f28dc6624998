namespace Swim.Browser.Tests;

/// <summary>Screenshots for people to look at. What a machine can tell is that they have content, and that nothing sticks out.</summary>
public sealed class PictureTests(Chromium browser) : PageTests(browser)
{
    private const int MaxPictureBytes = 150_000;

    [Fact]
    public async Task The_pictures_of_the_readme_show_a_crash_and_are_small()
    {
        await using var scene = await Scene.StartAsync(members: 1);

        for (var number = 1; number <= 5; number++)
        {
            await scene.JoinAsync(number);
            await scene.RunAsync(seconds: 2);
        }

        await scene.BecomeAsync(MemberStatus.Suspect, [5]);
        await scene.RunAsync(seconds: 1);
        await scene.BecomeAsync(MemberStatus.Alive, [5], incarnation: 1);
        await scene.RunAsync(seconds: 15);
        await scene.CrashAsync(3);
        await scene.RunAsync(seconds: 60);

        var page = await Browser.OpenAsync(scene.Url, width: 1400, height: 600, scale: 0.8f);
        await page.ReadsAsync("#trouble-down", "1 member stopped answering: web-3");
        await page.HasAsync("#probes .lost, #rates polyline", 3);
        Assert.InRange((await Chromium.KeepAsync(page, "dashboard-light")).Length, 1, MaxPictureBytes);
        await page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Dark });
        Assert.InRange((await Chromium.KeepAsync(page, "dashboard-dark")).Length, 1, MaxPictureBytes);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(300)]
    public async Task The_page_fits_a_desk_and_a_phone_with_none_two_and_most_members_down(int members)
    {
        await using var scene = await Scene.StartAsync(members);
        await scene.RunAsync(seconds: 10);
        var page = await Browser.OpenAsync(scene.Url);
        await KeepLooksAsync(page, $"{members}-members-none-down", down: 0);

        await scene.CrashAsync(members - 2, members - 1);
        await page.ReloadAsync();
        await KeepLooksAsync(page, $"{members}-members-two-down", down: 2);

        var most = members * 4 / 5;
        await scene.CrashAsync([.. Enumerable.Range(members - most, most - 2)]);
        await page.ReloadAsync();
        await KeepLooksAsync(page, $"{members}-members-most-down", most);
    }

    private static async Task KeepLooksAsync(IPage page, string name, int down)
    {
        await page.ReadsAsync("#count-down", $"{down}");
        await KeepAsync("light", 1280, 800, ColorScheme.Light);
        await KeepAsync("dark", 1280, 800, ColorScheme.Dark);
        await KeepAsync("phone", 390, 1200, ColorScheme.Light);

        async Task KeepAsync(string look, int width, int height, ColorScheme scheme)
        {
            await page.SetViewportSizeAsync(width, height);
            await page.EmulateMediaAsync(new() { ColorScheme = scheme });

            // The plots are drawn for the new width in the next frame.
            await page.EvaluateAsync("new Promise(requestAnimationFrame)");
            await Chromium.KeepAsync(page, $"{name}-{look}", isWhole: false);
            Assert.Equal((name, look, 0), (name, look, await page.OverflowAsync()));
        }
    }
}
