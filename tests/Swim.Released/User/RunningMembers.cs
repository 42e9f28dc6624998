using System.Net;
using System.Text;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Released.User;

/// <summary>Two members on sockets that use all that members share, with providers of a user's own.</summary>
internal static class RunningMembers
{
    public static async Task RunAsync(CancellationToken stop)
    {
        var news = new News();
        var keys = new Keys(SwimKey.Create());

        await using var first = SwimNode.Start(Options("first", keys), news);
        await using var second = SwimNode.Start(
            Options("second", keys) with
            {
                SeedProviders = [new Seeds(first.LocalEndPoint)],
            },
            new News()
        );

        await Task.WhenAll(first.WaitUntilActiveAsync(stop), second.WaitUntilActiveAsync(stop));
        Tour.Say("both are", $"{first.ConnectionState} and {second.ConnectionState}");
        await ShareAsync(first, second, news, stop);
        await DivideAsync(first, second, stop);

        var rotated = await first.Keys.RotateAsync(cancellationToken: stop);
        Tour.Say("the new key is listed", first.Keys.Uses.Any(use => use.Id == rotated));
        Tour.Say("evidence", first.Evidence.All(seen => seen.Observer == first.Identity));
        Tour.Say("hints", first.Hints.Count(hint => hint.IsOwn));

        // On a busy machine, a probe of a healthy member can be late.
        var cause = SwimExplanation.Of(second.LocalEndPoint, first.Evidence).Cause;
        var isLate = cause is SwimCause.SlowAnswers or SwimCause.Suspected or SwimCause.StarvedAccuser;
        Tour.Say("explained", isLate ? default : cause);
        await first.SetConfigAsync(SwimConfig.Local() with { IndirectProbes = 2 }, stop);

        await second.LeaveAsync(stop);
        await UntilAsync(first, snapshot => snapshot.Members.Count == 0, stop);
        var left = first.Snapshot.MembershipState.Single();
        Tour.Say("the other left", $"{left.Status} {left.HasLeft}");

        // The first is a seed, and a seed that answers late gets an empty datagram, which it cannot read.
        Tour.Say("all that arrived could be read", Counted(second.Statistics));
    }

    private static SwimNodeOptions Options(string name, ISwimKeyProvider keys) =>
        new()
        {
            BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
            Config = SwimConfig.Local(),
            ClusterName = "tour",
            Name = name,
            Tags = new Dictionary<string, string> { ["zone"] = "eu-1" },
            KeyProvider = keys,
            Encryption = SwimEncryption.Required,
            Signing = SwimSigning.Optional,
            QueryHandlers = new Dictionary<string, QueryHandler>
            {
                ["name"] = (query, _) => new(Encoding.UTF8.GetBytes($"{name} answers {query.Name}")),
            },
        };

    private static bool Counted(SwimNodeStatistics statistics) =>
        statistics.PacketsSent > 0
        && statistics.Messages.Any(count => count.PacketsReceived > 0)
        && statistics.PacketsRefused.GetValueOrDefault(SwimError.Decode) == 0;

    private static async Task ShareAsync(SwimNode first, SwimNode second, News news, CancellationToken stop)
    {
        await UntilAsync(first, snapshot => snapshot.GetMetadata(second.Identity).Name == "second", stop);
        Tour.Say("its zone", first.GetMetadata(second.Identity).Tags["zone"]);

        var heard = first.SubscribeAsync("deploy", stop);
        await second.PublishAsync("deploy", "v2"u8.ToArray(), stop);
        var occurred = await heard.FirstAsync(stop);
        Tour.Say(
            "an event",
            $"{occurred.Name} {Encoding.UTF8.GetString(occurred.Payload.Span)} {occurred.Missed}"
        );

        await second.SetStateAsync("feature", "on"u8.ToArray(), stop);
        await PollAsync(() => first.TryGetState("feature", out _), stop);

        await foreach (
            var answer in first.QueryAsync(
                "name",
                filter: new MemberFilter { Names = ["second"] },
                cancellationToken: stop
            )
        )
        {
            Tour.Say("an answer", Encoding.UTF8.GetString(answer.Payload.Span));
        }

        await foreach (
            var beliefs in first.AskBeliefsAsync([second.Identity], TimeSpan.FromSeconds(30), stop)
        )
        {
            Tour.Say(
                "what the other believes",
                $"{beliefs.Records.Count} record, complete: {beliefs.IsComplete}"
            );
        }

        await second.BroadcastAsync("hello"u8.ToArray(), stop);
        Tour.Say("a broadcast", await news.First.WaitAsync(stop));
    }

    private static async Task DivideAsync(SwimNode first, SwimNode second, CancellationToken stop)
    {
        var options = new OwnershipOptions { Strategy = OwnershipStrategy.BoundedRing, ZoneTag = "zone" };
        await using var ownership = ClusterOwnership.Start(first, options);
        await using var other = ClusterOwnership.Start(second, options);
        await ownership.WatchAsync(stop).FirstAsync(change => change.After.Members.Count == 2, stop);
        Tour.Say("owners of a key", ownership.OwnersOf(KeyHash.Of("user:42"), 3).Count);
        Tour.Say("it has an owner", ownership.OwnerOf(KeyHash.Of("user:42")) is not null);
        KeyHash[] hashes = ["größe", 42UL, new Guid("00112233-4455-6677-8899-aabbccddeeff"), "bytes"u8];
        Tour.Say("hashes of keys", string.Join(" ", hashes.Select(hash => hash.Value)));
    }

    private static async Task UntilAsync(
        SwimNode node,
        Func<SwimSnapshot<NodeIdentity>, bool> holds,
        CancellationToken stop
    ) => await node.WatchAsync(stop).FirstAsync(watched => holds(watched.Snapshot), stop);

    /// <summary>No event tells of a state.</summary>
    private static async Task PollAsync(Func<bool> holds, CancellationToken stop)
    {
        using var glance = new PeriodicTimer(TimeSpan.FromMilliseconds(5));

        while (!holds())
        {
            await glance.WaitForNextTickAsync(stop);
        }
    }

    private sealed class Seeds(IPEndPoint endPoint) : ISeedProvider
    {
        public event EventHandler? SeedsChanged
        {
            add { }
            remove { }
        }

        public ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken) =>
            new([SeedAddress.Parse(endPoint.ToString())]);
    }

    private sealed class Keys(SwimKey key) : ISwimKeyProvider
    {
        public event EventHandler? KeysChanged
        {
            add { }
            remove { }
        }

        public IReadOnlyList<SwimKey> GetKeys() => [key];

        public void SaveKeys(IReadOnlyList<SwimKey> keys) { }
    }

    private sealed class News : IBroadcastHandler<NodeIdentity, Topic>
    {
        private readonly TaskCompletionSource<string> _first = new(
            TaskCreationOptions.RunContinuationsAsynchronously
        );

        public Task<string> First => _first.Task;

        public BroadcastVerdict Receive(
            ReadOnlySpan<byte> data,
            bool isLocal,
            NodeIdentity sender,
            out Topic key
        )
        {
            key = new Topic(Encoding.UTF8.GetString(data));
            return _first.TrySetResult(key.Name) ? BroadcastVerdict.Fresh : BroadcastVerdict.Stale;
        }
    }

    private readonly record struct Topic(string Name) : IInvalidates<Topic>
    {
        public bool Invalidates(Topic other) => Name == other.Name;
    }
}
