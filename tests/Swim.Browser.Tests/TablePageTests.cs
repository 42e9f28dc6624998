using System.Globalization;

namespace Swim.Browser.Tests;

/// <summary>The table of members in a real browser: names, tags, and members that left.</summary>
public sealed class TablePageTests(Chromium browser) : PageTests(browser)
{
    [Fact]
    public async Task A_member_that_left_is_told_from_one_that_is_down()
    {
        var (crashed, left) = (FakeCluster.IdentityOf(1), FakeCluster.IdentityOf(2));
        Cluster.Learn([
            new(crashed, 0, MemberStatus.Down, null),
            new(left, ushort.MaxValue, MemberStatus.Down, null),
        ]);
        var page = await OpenAsync(Cluster);
        await page.ReadsAsync("#count-down", "1");
        await page.ReadsAsync("#count-left", "1");
        await page.ShowsAsync(left.EndPoint.ToString(), "left");

        foreach (var (status, member) in new[] { ("Left", left), ("Down", crashed) })
        {
            await page.GetByLabel(status, new() { Exact = true }).CheckAsync(new() { Force = true });
            await page.HasAsync("#rows tr", 1);
            await page.HasAsync($"#rows tr[data-endpoint='{member.EndPoint}']", 1);
        }
    }

    [Fact]
    public async Task A_normal_stop_of_the_serving_member_is_no_alarm()
    {
        await using var node = SwimNode.Start(new() { BindEndPoint = new(IPAddress.Loopback, 0) });
        var page = await OpenAsync(node);
        await page.IsLiveAsync();

        await node.LeaveAsync(Deadline.Token);

        await page.ReadsAsync("#events li[data-kind=defunct] b", "left");
        await page.HasAsync("#notice.calm:has-text('This member has left')", 1);
        await page.HasAsync("[data-tone=down]:visible", 0);
        await Chromium.KeepAsync(page, "left");
    }

    [Fact]
    public async Task A_thousand_members_are_found_by_their_tags()
    {
        const int Count = 1_000;

        for (var number = 1; number <= Count; number++)
        {
            var member = FakeCluster.IdentityOf(number);
            Cluster.Learn(member, MemberStatus.Alive);
            Cluster.Describe(
                member,
                $"web-{number}",
                ("zone", number % 4 == 0 ? "eu-2" : "eu-1"),
                ("version", number % 10 == 0 ? "2.1" : "2.0"),
                ("host", string.Create(CultureInfo.InvariantCulture, $"rack-{number}"))
            );
        }

        var page = await OpenAsync(Cluster);

        // Those that divide the members into few groups are columns; names go by the numbers in them.
        await page.HasAsync("#heads th.tag", 2);
        Assert.Equal(["version", "zone"], await page.Locator("#heads th.tag").AllInnerTextsAsync());
        await page.ReadsAsync("#rows tr >> nth=9 >> .name", "web-10");

        await page.Locator("#tag").SelectOptionAsync(new[] { "[\"zone\",\"eu-2\"]" });
        await page.ReadsAsync("#shown", "250 of 1,001");
        await page.Locator("#filter").FillAsync("version=2.1 web-1");
        await page.ReadsAsync("#shown", "6 of 1,001");

        await page.GetByText("Columns").ClickAsync();
        await page.GetByLabel("host").CheckAsync();
        await page.HasAsync("#heads th.tag", 3);
        await page.ReadsAsync("#rows tr >> nth=0 >> td.tag >> nth=2", "rack-100");
        await page.ReloadAsync();
        await page.HasAsync("#heads th.tag", 3);
    }
}
