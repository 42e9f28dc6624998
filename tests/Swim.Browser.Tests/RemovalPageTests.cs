namespace Swim.Browser.Tests;

/// <summary>The removal of a lost member from its page.</summary>
public sealed class RemovalPageTests(Chromium browser) : PageTests(browser)
{
    [Fact]
    public async Task A_lost_member_is_removed_by_keyboard_after_a_warning_and_is_then_shown_as_removed()
    {
        var options = new SwimNodeOptions
        {
            BindEndPoint = new(IPAddress.Loopback, 0),
            Config = SwimConfig.Local(),
            LeaveOnDispose = false,
        };
        await using var survivor = SwimNode.Start(options);
        var lost = SwimNode.Start(
            options with
            {
                Name = "web-2",
                Seeds = [SeedAddress.Parse($"{survivor.LocalEndPoint}")],
            }
        );
        var address = $"{lost.LocalEndPoint}";
        await using var server = await DashboardServer.StartAsync(survivor, new() { AllowControl = true });
        var page = await Browser.OpenAsync($"{server.Page}#member/{address}");

        await using (lost)
        {
            await page.ReadsAsync("#member-title", "web-2");
            await page.HasAsync("#remove:visible", 0);
        }

        await page.HasAsync("#remove:visible", 1);
        await page.PressAsync("#remove", "Enter");
        await page.HasAsync(
            "#remove-dialog[open]:has-text('web-2'):has-text('Make sure that the process is no longer running')",
            1
        );
        await page.HasAsync("#remove-no:focus", 1);
        await Chromium.KeepAsync(page, "remove", isWhole: false);
        await page.Keyboard.PressAsync("Tab");
        await page.Keyboard.PressAsync("Enter");

        await page.ReadsAsync("#member-status", "removed");
        await page.HasAsync("#member-page :focus", 1);
        await page.ClickAsync(".back a");
        await page.ShowsAsync(address, "removed");
        Assert.Matches("web-2 .* removed ", (await server.SwimAsync("why")).Output);
        Assert.Contains("\"status\":\"left\"", (await server.SwimAsync("why", "--json")).Output);
    }

    [Fact]
    public async Task A_read_only_page_names_the_command_that_removes_a_member()
    {
        var lost = FakeCluster.IdentityOf(1);
        Cluster.Learn(lost, MemberStatus.Alive);
        Cluster.Learn(lost, MemberStatus.Down);
        var page = await OpenAsync(Cluster);

        await page.ClickAsync("#trouble-down a");

        await page.ReadsAsync("#remove-command:visible", $"swim remove {lost.EndPoint}");
        await page.HasAsync("#remove:visible", 0);
    }
}
