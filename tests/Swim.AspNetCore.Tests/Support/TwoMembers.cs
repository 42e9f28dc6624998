namespace Swim.AspNetCore.Tests;

/// <summary>Tests with two members on real sockets that know each other.</summary>
/// <param name="configure">What the members have beside an address and a configuration.</param>
public abstract class TwoMembers(Func<SwimNodeOptions, SwimNodeOptions>? configure = null) : IAsyncLifetime
{
    private readonly List<SwimNode> _nodes = [];

    /// <summary>The two, and those that the test started.</summary>
    protected IReadOnlyList<SwimNode> Nodes => _nodes;

    /// <summary>The configuration of the members that start from now on. No probe fails, however busy the machine is.</summary>
    protected SwimConfig Config { get; set; } =
        SwimConfig.Local() with
        {
            ProbePeriod = 2 * Deadline.Generous,
            ProbeRtt = Deadline.Generous,
        };

    public async ValueTask InitializeAsync()
    {
        Start();
        Start(_nodes[0]);
        await _nodes[0].WaitUntilActiveAsync(Deadline.Token).Within("the first knows the second");
        await _nodes[1].WaitUntilActiveAsync(Deadline.Token).Within("the second knows the first");
        await Acquaintance.WaitAsync(_nodes);
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);

        foreach (var node in _nodes)
        {
            await node.DisposeAsync();
        }
    }

    /// <summary>Starts one more member, which ends with the test.</summary>
    protected SwimNode Start(params SwimNode[] seeds)
    {
        var options = new SwimNodeOptions
        {
            BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
            Config = Config,
            Seeds = [.. seeds.Select(seed => SeedAddress.Parse(seed.Identity.EndPoint.ToString()))],
        };
        var node = SwimNode.Start(configure?.Invoke(options) ?? options);
        _nodes.Add(node);
        return node;
    }
}
