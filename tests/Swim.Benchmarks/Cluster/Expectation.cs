using Swim.Host;

namespace Swim.Benchmarks.Cluster;

/// <summary>Notes when the members of a <see cref="FleetProgram"/> learn one piece of news, through the sequences that an application would read.</summary>
internal sealed class Expectation
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(45);

    private readonly Task<long[]> _learnedAt;

    /// <param name="members">The members that must learn the news.</param>
    /// <param name="learn">Waits for the news at one member, and returns whether the news has arrived.</param>
    private Expectation(IEnumerable<SwimNode> members, Func<SwimNode, ValueTask<bool>> learn) =>
        _learnedAt = Task.WhenAll(members.Select(async member => await learn(member) ? Now : 0));

    /// <summary>The microseconds since 1970. Programs in C# and in Go can both read that clock.</summary>
    public static long Now => (DateTime.UtcNow - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    /// <summary>Expects an event of this kind about each member with one of these ports.</summary>
    public static Expectation OfMembers(IEnumerable<SwimNode> members, int[] ports, SwimEventKind kind) =>
        OfChanges(members, ports, (change, _) => change.Kind == kind);

    /// <summary>Expects new members with their tags, because memberlist reports both together.</summary>
    public static Expectation OfJoin(IEnumerable<SwimNode> members, int[] ports) =>
        OfChanges(members, ports, (change, snapshot) =>
            snapshot.TryGetMember(change.Identity, out _) && snapshot.TryGetMetadata(change.Identity, out _)
        );

    public static Expectation OfValue(IEnumerable<SwimNode> members, string key, byte[] value) =>
        new(members, member =>
            member.WatchSharedKeyAsync(key).AnyAsync(one => one.Value.Span.SequenceEqual(value))
        );

    public static Expectation OfEvent(IEnumerable<SwimNode> members, string name) =>
        new(members, member => member.SubscribeAsync(name).AnyAsync());

    /// <summary>Sends a query at once, and expects this many answers.</summary>
    public static Expectation OfAnswers(SwimNode asker, int count) =>
        new([asker], member => member.QueryAsync("ping").Skip(count - 1).AnyAsync());

    /// <summary>Returns the value of <see cref="Now"/> at which the last member learned the news, or 0 if a member has not within 45 seconds.</summary>
    public long WaitForLastMember() =>
        _learnedAt.Wait(Limit) && !_learnedAt.Result.Contains(0) ? _learnedAt.Result.Max() : 0;

    private static Expectation OfChanges(
        IEnumerable<SwimNode> members,
        int[] ports,
        Func<SwimEvent<NodeIdentity>, SwimSnapshot<NodeIdentity>, bool> isNews
    ) => new(members, async member =>
        {
            HashSet<int> awaited = [.. ports];

            await foreach (var (seen, snapshot) in member.WatchAsync())
            {
                if (seen is { } change && isNews(change, snapshot))
                {
                    awaited.Remove(change.Identity.EndPoint.Port);
                }

                if (awaited.Count == 0)
                {
                    return true;
                }
            }

            return false;
        });
}
