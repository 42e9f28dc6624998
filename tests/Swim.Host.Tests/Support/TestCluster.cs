namespace Swim.Host.Tests.Support;

/// <summary>
/// Nodes on this machine that are stopped when the test ends, however it ends. A loop that failed fails the
/// test, and so does a node that cannot be stopped.
/// </summary>
internal sealed class TestCluster : IAsyncDisposable
{
    private readonly List<SwimNode> _nodes = [];

    /// <summary>On a free port of loopback. Probes are quick, but neither they nor a roll call declare a member down.</summary>
    public static SwimNodeOptions Options { get; } =
        new()
        {
            BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
            AcknowledgedChecks = ["no-key"],
            Config = Patient,
            LeaveTimeout = Deadline.Generous,
            JoinRetryMin = TimeSpan.FromMilliseconds(100),
            JoinRetryMax = TimeSpan.FromSeconds(1),
        };

    /// <summary>Declares a member down within about a second: on a busy machine also one that runs.</summary>
    public static SwimNodeOptions Hasty { get; } = Options with { Config = SwimConfig.Local() };

    /// <summary>With a clock that stands still: only the test makes anything happen.</summary>
    public static SwimNodeOptions Frozen => Options with { TimeProvider = new SteppedClock() };

    /// <summary>A node waits for most of its leave timeout if it has data that no peer confirms.</summary>
    public static TimeSpan UnconfirmedLeave => TimeSpan.FromSeconds(2);

    public TestLog Log { get; } = new();

    /// <summary>Starts a node that joins through others.</summary>
    public SwimNode Start(params SwimNode[] seeds) => Start(Options, seeds);

    public SwimNode Start(SwimNodeOptions options, params SwimNode[] seeds) =>
        Add(SwimNode.Start(Prepare(options, seeds)));

    public SwimNode Start<TKey>(
        SwimNodeOptions options,
        IBroadcastHandler<NodeIdentity, TKey> handler,
        params SwimNode[] seeds
    )
        where TKey : IInvalidates<TKey> => Add(SwimNode.Start(Prepare(options, seeds), handler));

    /// <summary>A cluster of that many members, where each knows all others and their metadata.</summary>
    public async Task<SwimNode[]> FormAsync(int size, SwimNodeOptions? options = null)
    {
        var first = Start(options ?? Options);
        SwimNode[] nodes =
        [
            first,
            .. Enumerable.Range(1, size - 1).Select(_ => Start(options ?? Options, first)),
        ];
        await Task.WhenAll(nodes.Select(node => node.SeesAsync(nodes.Except([node]))));
        await Acquaintance.WaitAsync(nodes);
        return nodes;
    }

    public async ValueTask DisposeAsync()
    {
        // Only shown when the test fails.
        foreach (var node in _nodes)
        {
            var refused = string.Join(", ", node.Statistics.PacketsRefused);

            TestContext.Current.TestOutputHelper?.WriteLine(
                $"{node.Identity}: {node.ConnectionState}, {node.Statistics}, [{refused}]"
            );
        }

        foreach (var entry in Log.Entries())
        {
            TestContext.Current.TestOutputHelper?.WriteLine(entry.ToString());
        }

        foreach (var node in _nodes)
        {
            await node.DisposeAsync().Within($"{node.Identity} is disposed");
        }

        foreach (var node in _nodes)
        {
            await node.Completion.Within($"{node.Identity} ends");
        }
    }

    private SwimNodeOptions Prepare(SwimNodeOptions options, SwimNode[] seeds) =>
        options with
        {
            // Without the queue, so that an entry is there when its event is.
            Logger = Log,
            Seeds =
            [
                .. options.Seeds,
                .. seeds.Select(seed => SeedAddress.Parse(seed.Identity.EndPoint.ToString())),
            ],
        };

    private SwimNode Add(SwimNode node)
    {
        _nodes.Add(node);
        return node;
    }
}
