using Swim.Foca;
using Swim.Partitioning;

namespace Swim.Benchmarks;

/// <summary>What is measured, and at which sizes.</summary>
internal static class Catalog
{
    public static IReadOnlyList<int> Sizes { get; } = [10, 100, 1_000, 10_000, 100_000];

    public static IReadOnlyDictionary<string, Func<int, Workload>> Works { get; } =
        new Dictionary<string, Func<int, Workload>>
        {
            ["ping-ack"] = members => new PingAck(members),
            ["gossip-stale"] = members => new GossipStale(members),
            ["gossip-fresh"] = members => new GossipFresh(members),
            ["announce-feed"] = members => new AnnounceFeed(members),
            ["probe-cycle"] = members => new ProbeCycle(members),
            ["apply-many"] = members => new ApplyMany(members),
            ["snapshot-read"] = members => new SnapshotRead(members),
            ["add-broadcast"] = members => new AddBroadcast(members),
            ["encryption"] = members => new Encryption(members),
            ["signing"] = members => new Signing(members),
            ["wire-swim"] = members => new OnTheWire(members, WireProtocol.Swim(NodeIdentityCodec.Instance)),
            ["wire-foca-postcard"] = Foca(FocaFormat.Postcard),
            ["wire-foca-bincode"] = Foca(FocaFormat.Bincode),
            ["wire-foca-bincode-legacy"] = Foca(FocaFormat.BincodeLegacy),
        };

    /// <summary>What <c>Swim.Partitioning</c> does. Its largest sizes take too long for the list above.</summary>
    public static IReadOnlyDictionary<string, Func<int, Workload>> OwnershipWorks { get; } =
        new Dictionary<string, Func<int, Workload>>
        {
            ["owner-number"] = members => new OwnerOfNumber(members),
            ["owner-loop"] = members => new OwnerByLoop(members),
            ["owner-text"] = members => new OwnerOfText(members),
            ["owners-3"] = members => new ThreeOwners(members, OwnershipStrategy.Rendezvous),
            ["owners-3-ring"] = members => new ThreeOwners(members, OwnershipStrategy.BoundedRing),
            ["first-map"] = members => new FirstMap(members, OwnershipStrategy.Rendezvous),
            ["first-map-ring"] = members => new FirstMap(members, OwnershipStrategy.BoundedRing),
            ["next-map"] = members => new NextMap(members),
        };

    private static Func<int, Workload> Foca(FocaFormat format) =>
        members => new OnTheWire(members, FocaProtocol.ForNodes(format));
}
