using System.Net;

namespace Swim.Host.Tests.Support;

/// <summary>A cluster whose packets all pass a relay, so that a test can lose them by sender and receiver.</summary>
internal sealed class RelayedCluster : IAsyncDisposable
{
    private readonly TestCluster _cluster = new();
    private readonly List<Relay> _relays = [];
    private readonly List<SwimNode> _nodes = [];

    /// <summary>Whether to test the preset of local networks, which takes longer: set SWIM_PRESET=lan.</summary>
    public static bool IsLan { get; } = Environment.GetEnvironmentVariable("SWIM_PRESET") == "lan";

    /// <summary>
    /// Twice as slow as the quick configuration, so that a loaded machine does not look like a faulty network.
    /// </summary>
    public static SwimNodeOptions Options { get; } =
        TestCluster.Options with
        {
            Config = IsLan
                ? SwimConfig.Lan()
                : SwimConfig.Local() with
                {
                    ProbePeriod = TimeSpan.FromMilliseconds(400),
                    ProbeRtt = TimeSpan.FromMilliseconds(160),
                    SuspectToDownAfter = TimeSpan.FromMilliseconds(1600),
                },
        };

    public IReadOnlyList<SwimNode> Nodes => _nodes;

    public TestLog Log => _cluster.Log;

    /// <summary>Starts that many nodes, and waits until each knows all others.</summary>
    public async Task FormAsync(int size)
    {
        for (var index = 0; index < size; index++)
        {
            var relay = new Relay(randomSeed: index);
            _relays.Add(relay);
            _nodes.Add(
                _cluster.Start(Options with { AdvertiseEndPoint = relay.EndPoint }, [.. _nodes.Take(1)])
            );
            relay.PassOnTo(_nodes[index].LocalEndPoint);
        }

        await WholeAsync();
    }

    /// <summary>Waits until each node knows all others.</summary>
    public async Task WholeAsync()
    {
        foreach (var node in _nodes)
        {
            await node.SeesAsync(_nodes.Where(other => other != node));
        }
    }

    /// <summary>
    /// Loses packets from now on: <paramref name="loss"/> returns how many of those from one node to another, from 0 to
    /// 1. Nodes are numbered from 0.
    /// </summary>
    public void Lose(Func<int, int, double> loss)
    {
        var numbers = new Dictionary<IPEndPoint, int>();

        foreach (var node in _nodes)
        {
            numbers.Add(node.LocalEndPoint, numbers.Count);
        }

        for (var index = 0; index < _relays.Count; index++)
        {
            var receiver = index;
            _relays[index].LossFrom = sender => loss(numbers[sender], receiver);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();

        foreach (var relay in _relays)
        {
            await relay.DisposeAsync();
        }
    }
}
