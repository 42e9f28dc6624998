namespace Swim.Host.Tests;

/// <summary>
/// R16: hundreds of members with the configuration of a local network. The bounds are six times those for an idle machine
/// of two cores and optimized code.
/// </summary>
[Collection(nameof(Alone))]
[Trait("Tier", "Long")]
public sealed class ManyMembersTests : IAsyncDisposable
{
    private readonly List<SwimNode> _nodes = [];
    private const int Slower = 6;

    private static readonly SwimNodeOptions Options = new()
    {
        BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
        LeaveOnDispose = false,
    };

    [Theory]
    [InlineData(true, 10)]
    [InlineData(false, 15)]
    public async Task Four_hundred_members_soon_know_each_other(bool hasStreams, int seconds)
    {
        var options = Options with { Streams = hasStreams };
        var started = Stopwatch.StartNew();
        var nodes = Start(400, options);
        await UntilCompleteAsync(nodes, TimeSpan.FromSeconds(seconds) * Slower);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"complete after {started.Elapsed.TotalSeconds:F1} s"
        );

        nodes = Start(1, options);
        await UntilCompleteAsync(nodes, TimeSpan.FromSeconds(2) * Slower);

        // Five periods in which any member could lose another.
        using var period = new PeriodicTimer(Options.Config.ProbePeriod);

        for (var check = 0; check < 5; check++)
        {
            await period.WaitForNextTickAsync(Deadline.Token);
            Assert.All(nodes, node => Assert.Equal(nodes.Count - 1, node.Members.Count));
        }
    }

    /// <summary>R17.1: what one member says is read at all others, however long it is.</summary>
    [Fact]
    public async Task Sixty_four_kibibytes_of_tags_soon_reach_two_hundred_members()
    {
        var nodes = Start(200, Options);
        await UntilCompleteAsync(nodes, TimeSpan.FromSeconds(10) * Slower);
        var text = new string('x', SharedItem.MaxLength - MemberTraits.MaxSize - 26);
        var changed = Stopwatch.StartNew();

        await nodes[7].UpdateTagsAsync(Metadata.Tags(("k", text)), Deadline.Token);

        await Deadline.UntilAsync(
            () => nodes.All(node => node.GetMetadata(nodes[7].Identity).Tags.GetValueOrDefault("k") == text),
            () =>
                $"{nodes.Count(node => node.GetMetadata(nodes[7].Identity).Tags.Count == 0)} of {nodes.Count} lack it",
            TimeSpan.FromSeconds(3) * Slower
        );
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"read by all after {changed.Elapsed.TotalSeconds:F1} s"
        );
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().Within($"{node.Identity} is disposed")));

    private List<SwimNode> Start(int count, SwimNodeOptions options)
    {
        for (; count > 0; count--)
        {
            _nodes.Add(
                SwimNode.Start(
                    options with
                    {
                        Seeds =
                        [
                            .. _nodes.Take(1).Select(first => SeedAddress.Parse($"{first.LocalEndPoint}")),
                        ],
                    }
                )
            );
        }

        return _nodes;
    }

    private static Task UntilCompleteAsync(IReadOnlyCollection<SwimNode> nodes, TimeSpan atMost) =>
        Deadline.UntilAsync(
            () => nodes.All(node => node.Members.Count == nodes.Count - 1),
            () =>
                $"{nodes.Count(node => node.Members.Count != nodes.Count - 1)} of {nodes.Count} do not know all",
            atMost
        );
}
