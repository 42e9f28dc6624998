using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using Swim.Host;
using Swim.TestKit;

namespace Swim.Benchmarks.Cluster;

/// <summary>Runs Swim's members for a <see cref="Fleet"/>. <c>tests/Swim.Peers/fleet/main.go</c> answers the same commands with memberlist.</summary>
internal sealed class FleetProgram(bool hasStreams, bool detectsCrashesFast)
{
    private readonly SwimKey _key = SwimKey.Create();
    private readonly Dictionary<int, SwimNode> _running = [];
    private readonly ConcurrentDictionary<int, bool> _gone = [];
    private SwimNode? _tagged;
    private int _falseDowns;

    /// <summary>Answers each line of its input with a number. A line has a verb, and the ports of the members that it is for.</summary>
    public void Run()
    {
        while (
            Console.ReadLine()?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var verb, .. var words]
        )
        {
            var ports = Array.ConvertAll(words, word => int.Parse(word, CultureInfo.InvariantCulture));
            Console.WriteLine(CarryOut(verb, ports));
        }
    }

    private static IPEndPoint EndPointOf(int port) =>
        new(new IPAddress([127, 1, (byte)(port / 200), (byte)((port % 200) + 1)]), port);

    private static Dictionary<string, string> TagsOf(string version) =>
        new()
        {
            ["version"] = version,
            ["role"] = "storage",
            ["zone"] = "eu-central-1a",
            ["id"] = $"{Guid.NewGuid()}",
            ["build"] = $"{Guid.NewGuid()}",
        };

    private static async Task LeaveAsync(SwimNode node)
    {
        await node.LeaveAsync();
        await node.DisposeAsync();
    }

    private long CarryOut(string verb, int[] ports)
    {
        switch (verb)
        {
            case "start":
                Start(ports[0]);
                return 0;
            case "leave":
                Array.ForEach(Array.ConvertAll(ports, Take), node => _ = LeaveAsync(node));
                return 0;
            case "crash":
                Task.WaitAll(Array.ConvertAll(ports, port => Take(port).DisposeAsync().AsTask()));
                return 0;
            case "tag":
                _tagged = _running[ports[0]];
                _ = _tagged.UpdateTagsAsync(TagsOf("2"));
                return 0;
            case "incomplete":
                return _running.Values.Count(node => !IsComplete(node.Snapshot));
            case "untagged":
                return _running.Values.Count(node =>
                    node.GetMetadata(_tagged!.Identity).Tags.GetValueOrDefault("version") != "2"
                );
            case "downs":
                return _falseDowns;
            case "heap":
                return ManagedHeap.MeasureLiveBytes();
            default:
                throw new BenchmarkException($"There is no command {verb}.");
        }
    }

    /// <summary>
    /// Whether a snapshot lists all other running members, and has the tags of the last 20. Tags are checked because Swim gossips them separately.
    /// </summary>
    private bool IsComplete(SwimSnapshot<NodeIdentity> snapshot) =>
        snapshot.Members.Count == _running.Count - 1
        && snapshot.Members.TakeLast(20).All(other => snapshot.TryGetMetadata(other.Identity, out _));

    private void Start(int port)
    {
        var seeds = Enumerable.Range(Fleet.FirstPort, Fleet.Seeds);
        _running[port] = SwimNode.Start(
            new()
            {
                BindEndPoint = EndPointOf(port),
                Seeds = [.. seeds.Select(seed => SeedAddress.Parse($"{EndPointOf(seed)}"))],
                Name = $"node-{port}",
                Tags = TagsOf("1"),
                Keys = [_key],
                Streams = hasStreams,
                FastCrashDetection = detectsCrashesFast,
                LeaveOnDispose = false,
            }
        );

        if (seeds.Contains(port))
        {
            _ = CountFalseDownsAsync(_running[port]);
        }
    }

    private SwimNode Take(int port)
    {
        _gone[port] = true;
        _running.Remove(port, out var node);
        return node!;
    }

    private async Task CountFalseDownsAsync(SwimNode seed)
    {
        await foreach (var change in seed.WatchAsync())
        {
            if (
                change.Event is { Kind: SwimEventKind.MemberDown } down
                && !_gone.ContainsKey(down.Identity.EndPoint.Port)
            )
            {
                Interlocked.Increment(ref _falseDowns);
            }
        }
    }
}
