using static Microsoft.Playwright.Assertions;

namespace Swim.Browser.Tests;

/// <summary>The page of a member that has crashed, with real members.</summary>
public sealed class CrashPageTests(Chromium browser) : PageTests(browser)
{
    [Fact]
    public async Task A_member_that_has_only_heard_of_a_crash_says_that_the_process_has_exited()
    {
        var options = new SwimNodeOptions
        {
            BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
            Config = Nodes.Patient with { IndirectProbes = 1 },
            LeaveOnDispose = false,
        };
        List<SwimNode> all = [.. Enumerable.Range(0, 6).Select(_ => SwimNode.Start(options))];

        try
        {
            await Task.WhenAll(
                all[1..]
                    .Select(node =>
                        node.JoinAsync(
                            [SeedAddress.Parse($"{all[0].LocalEndPoint}")],
                            cancellationToken: Deadline.Token
                        )
                    )
            );
            await Acquaintance.WaitAsync(all);
            var (crashed, others) = (all[^1].LocalEndPoint, all[..^1]);
            await all[^1].DisposeAsync();
            await Task.WhenAll(others.Select(node => node.SeesAsync(others.Count - 1)));
            var observer = others.MinBy(node =>
                node.Evidence.Count(piece =>
                    piece.Kind is EvidenceKind.OwnClosedPortReport or EvidenceKind.ProbeFailed
                )
            )!;

            var page = await OpenAsync(observer);
            await page.GotoAsync($"{page.Url}#member/{Uri.EscapeDataString($"{crashed}")}");

            await Expect(page.Locator("#why"))
                .ToContainTextAsync("the process has exited", new() { Timeout = 30_000 });
            await Browser.ClosePagesAsync();
        }
        finally
        {
            await Task.WhenAll(all.Select(node => node.DisposeAsync().AsTask()));
        }
    }
}
