using System.Text.Json;
using System.Text.RegularExpressions;
using Swim.Web.Presence;
using Swim.Web.Tests.SignalR;

namespace Swim.Web.Tests.Presence;

/// <summary>The lists, the limits, the registration, the metrics and the dashboard page of presence.</summary>
public sealed class PresenceApiTests : HubFarm
{
    [Fact]
    public async Task A_list_continues_after_a_user_who_may_have_left()
    {
        var presence = (await StartSiteAsync()).Presence;
        Array.ForEach(["d", "B", "a", "c", "e"], user => presence.Track(user).Join("room"));

        Assert.Equal("B a", await PageAsync(null));
        Assert.Equal("c d", await PageAsync("a"));
        Assert.Equal("d e", await PageAsync("cc"));
        Assert.Equal("e", await PageAsync("d"));
        Assert.Equal("", await PageAsync("e"));
        Assert.Empty(await presence.ListAsync("other", cancellationToken: Deadline.Token));

        async Task<string> PageAsync(string? after) =>
            string.Join(
                ' ',
                (await presence.ListAsync("room", after, 2, Deadline.Token)).Select(user => user.UserId)
            );
    }

    [Fact]
    public async Task R28_8_An_argument_beyond_its_limit_is_named()
    {
        var presence = (await StartSiteAsync(options => options.MaxEntries = 1002)).Presence;
        using var handle = presence.Track(new string('é', 128), new string('d', 1024));

        Refused("userId must be 1 to 256 bytes long in UTF-8, but is 258", () =>
            presence.Track(new string('é', 129))
        );
        Refused("userId must not contain half", () => presence.Track("\ud800"));
        Refused("group must be 1 to 256 bytes", () => handle.Join(""));
        Refused("group must be 1 to 256 bytes", () => presence.WatchAsync("", Deadline.Token));
        Refused("data must be at most 1,024 bytes", () => handle.SetData(new string('d', 1025)));
        await Assert.ThrowsAsync<ArgumentException>("limit", async () =>
            await presence.ListAsync(null, null, 1001, Deadline.Token)
        );

        Enumerable.Range(0, 1000).ToList().ForEach(number => handle.Join($"{number}"));
        handle.Join("7", "moved");
        Assert.Contains(
            "1,000 groups",
            Assert.Throws<InvalidOperationException>(() => handle.Join("more")).Message
        );
        using var last = presence.Track("bob");
        Assert.Contains("MaxEntries", Assert.Throws<InvalidOperationException>(() => last.Join("7")).Message);
        handle.Leave("8");
        last.Join("7");

        static void Refused(string message, Action call) =>
            Assert.StartsWith(message, Assert.Throws<ArgumentException>(call).Message);
    }

    [Fact]
    public void Applications_have_their_own_messages_unless_they_share_a_name()
    {
        Assert.Equal("swim:presence.shop", new SwimPresenceOptions().TopicOf("shop"));
        Assert.Equal("swim:presence.chat", new SwimPresenceOptions { Name = "chat" }.TopicOf("shop"));
        Assert.Matches(
            "^swim:presence.[0-9a-f]{16}$",
            new SwimPresenceOptions().TopicOf(new string('x', 51))
        );
    }

    [Fact]
    public void Presence_on_a_second_cluster_is_refused()
    {
        var services = new ServiceCollection();
        services.AddSwim().AddClusterPresence();

        Assert.Throws<InvalidOperationException>(() => services.AddSwim("other").AddClusterPresence());
    }

    [Fact]
    public async Task The_guide_lists_every_metric_with_its_unit()
    {
        var site = await StartSiteAsync();
        var rows = Regex.Matches(
            RepositoryFiles.Section("docs/telemetry.md", "Presence"),
            @"^\| `(swim\.[\w.]+)` \| [\w -]+ \| `(.+?)`",
            RegexOptions.Multiline
        );

        Assert.Equal(
            site.Meters.Instruments.Select(instrument => $"{instrument.Name} {instrument.Unit}").Order(),
            rows.Select(row => $"{row.Groups[1]} {row.Groups[2]}").Order()
        );
    }

    [Fact]
    public async Task The_page_shows_users_only_to_a_reader_who_may_control_and_bears_any_report()
    {
        var site = await StartSiteAsync();
        Array.ForEach(["ann", "anna", "bob"], user => site.Presence.Track(user, "<b>secret</b>"));
        var page = site.Services.GetRequiredService<PresencePage>();
        var member = new PageMember(site.Cluster.LocalEndPoint, "web");
        string[] reports =
        [
            page.Report().ToJsonString(),
            "[]",
            """{"name":1,"users":"x","entries":1.5,"untracked":2}""",
        ];
        var request = new PageRequest(
            site.Cluster.Snapshot,
            default,
            [.. reports.Select(json => new PageReport(member, JsonElement.Parse(json)))]
        )
        {
            LookUp = "ann",
        };

        var open = (await page.ReadAsync(request, Deadline.Token))!;
        var revealed = (await page.ReadAsync(request with { MayControl = true }, Deadline.Token))!;

        Assert.Equal([3, null], Assert.Single(open.Tables).Rows.Select(row => (long?)row["users"]));
        Assert.Contains("missed 2", Assert.Single(open.Troubles).Text);
        Assert.DoesNotMatch("ann|secret", reports[0]);
        Assert.Equal(["ann", "anna"], revealed.Tables[1].Rows.Select(row => (string?)row["user"]));
    }

    private Task<PresenceSite> StartSiteAsync(Action<SwimPresenceOptions>? configure = null) =>
        Own(new PresenceSite(null, configure)).StartedAsync();
}
