using Swim.Core;

namespace Swim.Browser.Tests;

/// <summary>The page says that all is well only about what it has checked, and names the members that it has asked.</summary>
public sealed class AllClearPageTests(Chromium browser) : PageTests(browser)
{
    private static readonly NodeIdentity Peer = FakeCluster.IdentityOf(1);
    private static readonly NodeIdentity Lost = FakeCluster.IdentityOf(2);

    [Fact]
    public async Task A_restarted_member_gives_no_all_clear_for_a_member_that_its_peer_lists_as_down()
    {
        var page = await OpenWithPeerAsync(
            isComplete: true,
            new MemberRecord<NodeIdentity>(Lost, 0, MemberStatus.Down, null)
        );

        await GoAsync(page, "cluster");
        await page.ReadsAsync("#cluster-summary", "Asked 2 of 2 active members. They disagree on 1 member.");
        await page.HasAsync("#links-none:has-text('The 2 members that answered'):has-text('swim doctor')", 1);

        await GoAsync(page, $"member/{Lost.EndPoint}");
        await page.HasAsync("#why:has-text('The observations of api-1 show'):has-text('swim doctor')", 1);
        await page.ReadsAsync("#beliefs-summary", "1 says unknown, 1 says down.");
    }

    [Fact]
    public async Task Members_are_not_said_to_agree_on_what_an_answer_has_left_out()
    {
        var page = await OpenWithPeerAsync(isComplete: false);

        await GoAsync(page, "cluster");
        await page.HasAsync("#cluster-summary:has-text('for which their answers had room')", 1);
    }

    [Fact]
    public async Task A_member_that_no_other_answers_is_not_called_in_sync()
    {
        Cluster.Learn(Peer, MemberStatus.Alive);
        var page = await OpenAsync(Cluster);

        await GoAsync(page, $"member/{Cluster.Identity.EndPoint}");
        await page.ReadsAsync("#member-sync", "No other member answered, so there is nothing to compare.");
    }

    [Fact]
    public async Task A_disconnected_page_keeps_no_verdict_of_the_previous_member()
    {
        var page = await OpenWithPeerAsync(isComplete: true);
        await GoAsync(page, $"member/{Peer.EndPoint}");
        await page.HasAsync("#member-sync:has-text('In sync')", 1);

        await page.Context.SetOfflineAsync(true);
        await page.ClickAsync("#identity");

        await page.HasAsync("#beliefs-summary:has-text('cannot be asked')", 1);
        await page.ReadsAsync("#member-sync", "");
        await page.HasAsync("#links-sound:visible", 0);
    }

    private static Task<JsonElement?> GoAsync(IPage page, string part) =>
        page.EvaluateAsync("part => { location.hash = part; }", part);

    private Task<IPage> OpenWithPeerAsync(bool isComplete, params MemberRecord<NodeIdentity>[] records)
    {
        Cluster.Learn(Peer, MemberStatus.Alive);
        Cluster.Describe(Cluster.Identity, "api-1");
        Cluster.Beliefs =
        [
            new(
                Peer,
                0,
                false,
                [new(Cluster.Identity, 0, MemberStatus.Alive, null), .. records],
                isComplete,
                []
            ),
        ];
        return OpenAsync(Cluster);
    }
}
