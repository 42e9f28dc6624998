using Swim.Core;

namespace Swim.Browser.Tests;

/// <summary>The layout with the long names and tags that members have in Kubernetes.</summary>
public sealed class LongTextPageTests(Chromium browser) : PageTests(browser)
{
    private const string Name = "checkoutserviceproductioneuwest1canary7d9f8b6c5dx2";

    // Returns the texts that reach beyond their card or banner, or beyond the window.
    private const string HiddenTexts = """
        () => {
          const hidden = [];
          const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
          while (texts.nextNode()) {
            const parent = texts.currentNode.parentElement;
            if (!parent.checkVisibility() || parent.closest(".unseen, .skip, th.marked, svg")) continue;
            const range = new Range();
            range.selectNode(texts.currentNode);
            const limit = parent.closest(".sideways, .scroll, .card, .banner, dialog, html").getBoundingClientRect().right;
            if (range.getBoundingClientRect().right > limit + 1) hidden.push(texts.currentNode.data);
          }
          return hidden;
        }
        """;

    [Theory]
    [InlineData(1280)]
    [InlineData(390)]
    public async Task No_text_about_members_leaves_its_card(int width)
    {
        var (peer, lost) = (FakeCluster.IdentityOf(1), FakeCluster.IdentityOf(2));

        foreach (var (number, member) in new[] { Cluster.Identity, peer, lost }.Index())
        {
            if (member != Cluster.Identity)
            {
                Cluster.Learn(member, MemberStatus.Alive);
            }

            Cluster.Describe(
                member,
                $"{Name[..^1]}{number}",
                ("failure-domain.beta.kubernetes.io/region", "ap-southeast-2"),
                ("failure-domain.beta.kubernetes.io/zone", "ap-southeast-2a"),
                ("statefulset.kubernetes.io/pod-name", $"{Name}-{number}")
            );
        }

        Cluster.Beliefs =
        [
            new(
                peer,
                0,
                false,
                [new(Cluster.Identity, 0, MemberStatus.Alive, null), new(lost, 0, MemberStatus.Alive, null)],
                true,
                [lost]
            ),
        ];
        var page = await OpenAsync(Cluster, new() { AllowControl = true });
        await page.SetViewportSizeAsync(width, 800);
        await page.IsLiveAsync();
        Cluster.Publish(lost, MemberStatus.Down);

        await page.ShowsAsync($"{lost.EndPoint}", "down");
        await AssertFitsAsync(page, $"overview-{width}");
        await page.ClickAsync(".chooser summary");
        await AssertFitsAsync(page, $"columns-{width}");
        await page.ClickAsync("#trouble-down a");
        await page.HasAsync("#member-links li", 1);
        await page.HasAsync("#why:has-text('checkout')", 1);
        await AssertFitsAsync(page, $"member-{width}");
        await page.ClickAsync(".views a[href='#cluster']");
        await page.HasAsync("#differences tr", 1);
        await AssertFitsAsync(page, $"cluster-{width}");
    }

    [Theory]
    [InlineData(1280)]
    [InlineData(390)]
    public async Task No_text_about_a_job_leaves_its_card(int width)
    {
        await using var shop = await Shop.StartAsync(instances: 1, swim =>
            Shop.AddJob(swim.Configure(options => options.Name = Name), Name, "0 3 1 1 *")
        );
        shop.Work[Name] = _ =>
            throw new IOException($"Cannot read\nhttps://example.com/{new string('a', 300)}");
        await shop.Dashboards[0].UntilAsync("pages/jobs", one => one.Rows("jobs").Count == 1);
        var page = await Browser.OpenAsync($"{shop.Dashboards[0].Page}#page/jobs", width);
        page.Dialog += (_, dialog) => dialog.AcceptAsync();

        await page.ClickAsync("button[data-action=run]");
        await page.ClickAsync("button[data-action=trace]");
        await page.HasAsync("#feature-page pre", 1);

        await AssertFitsAsync(page, $"jobs-{width}");
    }

    private static async Task AssertFitsAsync(IPage page, string name)
    {
        await Chromium.KeepAsync(page, $"long-{name}");
        Assert.Empty(await page.EvaluateAsync<string[]>(HiddenTexts));
        Assert.Equal(0, await page.OverflowAsync());
    }
}
