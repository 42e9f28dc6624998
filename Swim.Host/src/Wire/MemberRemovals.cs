using System.Globalization;

namespace Swim.Host;

/// <summary>An operator's statement that the process of this identity is gone. A higher incarnation disproves it (R23.1).</summary>
internal readonly record struct MemberRemoval(NodeIdentity Identity, ushort Incarnation)
{
    public bool Covers(in MemberRecord<NodeIdentity> record) =>
        record.Identity == Identity && record.Incarnation <= Incarnation;
}

/// <summary>
/// The removals of members, as they are kept in reserved states (R23.1).
/// <para>
/// The address of a member chooses one of 256 keys, and each key holds the latest 32 removals. So the removals take bounded room in
/// the table of states, and each value fits into a datagram.
/// </para>
/// </summary>
internal static class MemberRemovals
{
    public const int MaxPerKey = 32;

    private const string Prefix = SharedItem.ReservedPrefix + "removed-members:";

    private static readonly string[] Keys =
    [
        .. Enumerable
            .Range(0, 256)
            .Select(number => Prefix + number.ToString("x2", CultureInfo.InvariantCulture)),
    ];

    public static bool IsKey(string key) => key.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The key for an address: the sum of the bytes of its IP address and its port.</summary>
    public static string KeyOf(NodeIdentity address)
    {
        var sum = address.Port + (address.Port >> 8);

        for (var bits = address.AddressBits; bits != 0; bits >>= 8)
        {
            sum += (byte)bits;
        }

        return Keys[(byte)sum];
    }

    /// <summary>The removals under a key, the oldest first.</summary>
    public static List<MemberRemoval> Read(SwimSnapshot<NodeIdentity> snapshot, string key)
    {
        List<MemberRemoval> removals = [];
        snapshot.TryGetState(key, out var value);
        var reader = new FieldReader(value.Span);

        while (!reader.Rest.IsEmpty && !reader.HasFailed && removals.Count < MaxPerKey)
        {
            var address = reader.ReadNumber<UInt128>();
            var port = reader.ReadNumber<ushort>();
            var generation = reader.ReadNumber<ulong>();
            var incarnation = reader.ReadNumber<ushort>();

            if (!reader.HasFailed && NodeIdentity.TryCreate(address, port, generation, out var identity))
            {
                removals.Add(new MemberRemoval(identity, incarnation));
            }
        }

        return removals;
    }

    public static ReadOnlyMemory<byte> Encode(IEnumerable<MemberRemoval> removals)
    {
        var writer = new ContentWriter();

        foreach (var (identity, incarnation) in removals.TakeLast(MaxPerKey))
        {
            writer.WriteNumber(identity.AddressBits);
            writer.WriteNumber((ushort)identity.Port);
            writer.WriteNumber(identity.Generation);
            writer.WriteNumber(incarnation);
        }

        return writer.Written;
    }

    /// <summary>Whether a removal names the identity of this record, at its incarnation or a higher one.</summary>
    public static bool Cover(SwimSnapshot<NodeIdentity> snapshot, MemberRecord<NodeIdentity> record) =>
        Read(snapshot, KeyOf(record.Identity)).Exists(removal => removal.Covers(record));

    /// <summary>
    /// Whether leases and caches need not wait for a process, because the process was removed (R25.3). A process that is no longer a member is also covered
    /// by the removal of a later process at its address, because a key keeps only one removal for each address.
    /// </summary>
    public static bool CoverProcess(SwimSnapshot<NodeIdentity> snapshot, NodeIdentity process) =>
        snapshot.StandingOf(process) switch
        {
            Standing.Active or Standing.Silent => false,
            Standing.Removed => true,
            _ => HasRemoval(snapshot, process, since: process.Generation),
        };

    /// <summary>
    /// Whether the last known process at an address was removed. Without a record for the address, as after a restart, any removal at the address counts.
    /// </summary>
    public static bool IsRemovedAt(SwimSnapshot<NodeIdentity> snapshot, NodeIdentity address) =>
        snapshot.TryGetMember(address, out var record)
            ? snapshot.IsRemoved(record.Identity)
            : HasRemoval(snapshot, address, since: 0);

    private static bool HasRemoval(SwimSnapshot<NodeIdentity> snapshot, NodeIdentity address, ulong since) =>
        Read(snapshot, KeyOf(address))
            .Exists(one => one.Identity.HasSameAddress(address) && one.Identity.Generation >= since);
}
