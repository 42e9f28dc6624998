using System.Collections.Immutable;
using System.Net;

namespace Swim.Host;

/// <summary>The members of a test cluster, and the sides of its split. Members read both without a lock, on their own threads.</summary>
internal sealed class TestClusterMembers
{
    private readonly Lock _lock = new();

    // The encryption keys, by the name that was given to AddSwim, so that two members of one host stay apart.
    private readonly Dictionary<string, SwimKey> _keys = [];
    private volatile ImmutableList<TestMember> _started = [];

    // The side of the split for each member. A member without an entry is on side 0.
    private volatile ImmutableDictionary<IPEndPoint, int> _sides = [];

    public TestTraffic Traffic { get; } = new();

    public TestWaits Waits { get; } = new();

    /// <summary>The nodes that have not ended. Some may have left, and still be handing their data over.</summary>
    public IEnumerable<SwimNode> Nodes =>
        _started.Select(one => one.Node!).Where(node => !node.Completion.IsCompleted);

    public List<TestMember> Running =>
        [.. _started.Where(one => one.Node is { Completion.IsCompleted: false, Snapshot.HasLeft: false })];

    /// <summary>Whether each running member knows exactly the members on its side of the split, with their current metadata.</summary>
    public bool IsFormed =>
        Running.TrueForAll(member =>
            (member.Node!.Snapshot, PeersOf(member)) is var (snapshot, peers)
            && snapshot.Members.Count == peers.Count
            && peers.TrueForAll(peer => Knows(snapshot, peer.Node!))
        );

    public List<TestMember> RunningOf(string name, string clusterName) =>
        Running.FindAll(member => member.Name == name && member.Node!.Options.ClusterName == clusterName);

    /// <inheritdoc cref="ITestHost.AddCatchUp"/>
    public void CatchUp() => Running.ForEach(member => member.CatchUp());

    /// <summary>The key of the members that were added under this name.</summary>
    public SwimKey KeyOf(string name)
    {
        lock (_lock)
        {
            _keys.TryAdd(name, SwimKey.Create());
            return _keys[name];
        }
    }

    /// <summary>Starts a member with the running ones as its seeds. Members start one at a time, so only the first has no seed.</summary>
    public SwimNode Start(TestMember member, SwimNodeOptions options, NodeStarter start)
    {
        lock (_lock)
        {
            var others = RunningOf(member.Name, options.ClusterName);
            var own = options with
            {
                Seeds =
                [
                    .. options.Seeds,
                    .. others.Select(other => SeedAddress.Parse($"{other.Node!.LocalEndPoint}")),
                ],
                IsUnlisted = Traffic.HasEnded,
                Name = options.Name is { } wanted ? FreeName(wanted, others) : null,
            };
            var node = start(own);

            // The system may have given the new member the port of a member that has ended, whose side must not carry over.
            _sides = _sides.Remove(node.LocalEndPoint);
            member.Seeds = [.. others.Where(other => CanMeet(member.Name, node, other.Node!))];
            member.Node = node;
            _started = _started.RemoveAll(one => one.Node!.Completion.IsCompleted).Add(member);
            return node;
        }
    }

    /// <summary>Puts each group on a side of its own, and all other members on one more. No groups end the split.</summary>
    public void Split(IEnumerable<TestMember[]> groups)
    {
        lock (_lock)
        {
            _sides = ImmutableDictionary<IPEndPoint, int>.Empty.SetItems(
                from side in groups.Index()
                from member in side.Item
                select KeyValuePair.Create(member.Node!.LocalEndPoint, side.Index + 1)
            );
        }

        foreach (var node in Nodes)
        {
            node.TestControls.CloseCutConnections();
        }
    }

    /// <param name="one">The endpoint of a member; null for a member that is just starting.</param>
    /// <param name="other">Any endpoint.</param>
    public bool AreSeparated(IPEndPoint? one, IPEndPoint other) =>
        _sides is { IsEmpty: false } sides
        && (one is null ? 0 : sides.GetValueOrDefault(one)) != sides.GetValueOrDefault(other);

    /// <summary>
    /// Whether a member's snapshot has the current metadata of each peer that the member is sure to meet, because one of the two is a seed of the other.
    /// </summary>
    public bool KnowsAllThatItMeets(TestMember member, SwimSnapshot<NodeIdentity> snapshot) =>
        PeersOf(member)
            .Where(peer => member.Seeds.Contains(peer) || peer.Seeds.Contains(member))
            .All(peer => Knows(snapshot, peer.Node!));

    /// <summary>
    /// Returns the wanted name, with a number if the name is taken. All test hosts read the same settings on one machine, so their names would be equal.
    /// </summary>
    private static string FreeName(string wanted, List<TestMember> others) =>
        Enumerable
            .Range(1, others.Count + 1)
            .Select(number => number == 1 ? wanted : $"{wanted}-{number}")
            .First(name => !others.Exists(other => other.Node!.Options.Name == name));

    private static bool Knows(SwimSnapshot<NodeIdentity> observer, SwimNode peer)
    {
        // The peer's offer is checked before its snapshot is read, so that the snapshot includes the offer.
        if (!peer.HasPublishedOffer)
        {
            return false;
        }

        var other = peer.Snapshot;
        other.TryGetMetadata(other.Identity, out var published);
        observer.TryGetMetadata(other.Identity, out var received);
        return observer.TryGetMember(other.Identity, out var record)
            && record.IsActive
            && published.Span.SequenceEqual(received.Span);
    }

    /// <summary>Whether the options of these nodes let them meet. A test may change the isolated options in order to keep its hosts apart.</summary>
    private bool CanMeet(string name, params SwimNode[] nodes) =>
        nodes.All(node =>
            node.Options
                is { Streams: true, Config.Syncs: true, AllowedNetworks.Count: 0, Keys: [var key, ..] }
            && key.Id == KeyOf(name).Id
        );

    private List<TestMember> PeersOf(TestMember member) =>
        RunningOf(member.Name, member.Node!.Options.ClusterName)
            .FindAll(other => other != member && !member.IsSeparatedFrom(other.Node!.LocalEndPoint));
}
