using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using Swim.Host;
using Swim.TestKit;

namespace Swim.Benchmarks.Cluster;

/// <summary>Runs Swim's members for a <see cref="Fleet"/>. <c>tests/Swim.Peers/fleet/main.go</c> answers the same commands with memberlist.</summary>
internal sealed class FleetProgram(SwimKey key, bool hasStreams)
{
    private const string Subject = "news";

    private readonly Dictionary<int, SwimNode> _running = [];
    private readonly ConcurrentDictionary<int, bool> _gone = [];
    private Expectation? _expectation;
    private int _version = 1;
    private int _falseDowns;

    /// <summary>Answers each line of its input with a number. A line has a verb, and the ports of the members that it is for, or the size of the cluster.</summary>
    public void Run()
    {
        while (
            Console.ReadLine()?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var verb, .. var words]
        )
        {
            var numbers = Array.ConvertAll(words, word => int.Parse(word, CultureInfo.InvariantCulture));
            Console.WriteLine(CarryOut(verb, numbers));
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

    /// <summary>
    /// Whether a snapshot lists all other members of a cluster of this size, and has the tags of the last 20. Tags are checked because Swim gossips them separately.
    /// </summary>
    private static bool IsComplete(SwimSnapshot<NodeIdentity> snapshot, int size) =>
        snapshot.Members.Count == size - 1
        && snapshot.Members.TakeLast(20).All(other => snapshot.TryGetMetadata(other.Identity, out _));

    private long CarryOut(string verb, int[] numbers)
    {
        switch (verb)
        {
            case "start":
                Start(numbers[0]);
                return 0;
            case "leave":
                Array.ForEach(Array.ConvertAll(numbers, Remove), node => _ = LeaveAsync(node));
                return 0;
            case "tag":
                _ = _running[numbers[0]].UpdateTagsAsync(TagsOf($"{++_version}"));
                return 0;
            case "value":
                _ = _running[numbers[0]].SetStateAsync(Subject, BitConverter.GetBytes(_version));
                return 0;
            case "event":
                _ = _running[numbers[0]].PublishAsync(Subject, BitConverter.GetBytes(_version));
                return 0;
            case "query":
                _expectation = Expectation.OfAnswers(_running[numbers[0]], _running.Count);
                return 0;
            case "expect-tag" or "expect-value" or "expect-event" or "expect-join" or "expect-down":
                _expectation = Expect(verb, numbers);
                return 0;
            case "known":
                return _expectation!.WaitForLastMember();
            case "incomplete":
                return _running.Values.Count(node => !IsComplete(node.Snapshot, numbers[0]));
            case "repair":
                // Swim's members find out by themselves that their tables differ.
                return 0;
            case "downs":
                return _falseDowns;
            case "heap":
                return ManagedHeap.MeasureLiveBytes();
            default:
                throw new BenchmarkException($"There is no command {verb}.");
        }
    }

    /// <summary>Lets all other members watch for news from or about the members with these ports.</summary>
    private Expectation Expect(string verb, int[] ports)
    {
        var others = _running.Where(one => !ports.Contains(one.Key)).Select(one => one.Value);

        switch (verb)
        {
            case "expect-tag":
                return Expectation.OfMembers(others, ports, SwimEventKind.MetadataChanged);
            case "expect-value":
                return Expectation.OfValue(others, Subject, BitConverter.GetBytes(++_version));
            case "expect-event":
                return Expectation.OfEvent(others, Subject);
            case "expect-join":
                return Expectation.OfJoin(others, ports);
            default:
                Array.ForEach(ports, port => _gone[port] = true);
                return Expectation.OfMembers(others, ports, SwimEventKind.MemberDown);
        }
    }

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
                Keys = [key],
                Streams = hasStreams,
            }
        );

        if (seeds.Contains(port))
        {
            _ = CountFalseDownsAsync(_running[port]);
        }
    }

    private SwimNode Remove(int port)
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
