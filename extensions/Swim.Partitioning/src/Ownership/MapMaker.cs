using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;

namespace Swim.Partitioning;

/// <summary>Makes the map of each epoch.</summary>
internal sealed class MapMaker(OwnershipOptions options)
{
    private readonly int _loadPercent = (int)(options.LoadBound * 100);
    private ChosenMember[] _members = [];

    /// <summary>The map after this one; null if the same members own keys.</summary>
    /// <param name="current">The last map that this maker made, or the empty one.</param>
    /// <param name="members">The members, in their order.</param>
    /// <param name="self">This member; null if the map has no local member.</param>
    public OwnershipMap? Next(OwnershipMap current, ChosenMember[] members, NodeIdentity? self)
    {
        if (current.Epoch > 0 && members.AsSpan().SequenceEqual(_members))
        {
            return null;
        }

        _members = members;
        var placed = Array.ConvertAll(members, member =>
            PlacedMember.Create(member.PlacedAs, member.Weight, member.Zone)
        );

        return new OwnershipMap(
            current.Epoch + 1,
            Fingerprint(members),
            members,
            Array.FindIndex(members, member => member.Identity == self),
            Place(placed, current.Placement)
        );
    }

    private Placement Place(PlacedMember[] members, Placement before) =>
        options.Strategy == OwnershipStrategy.Rendezvous
            ? RendezvousPlacement.Create(members, before)
            : RingPlacement.Create(members, _loadPercent);

    private ulong Fingerprint(ChosenMember[] members)
    {
        var hash = new XxHash3();
        Span<byte> number = stackalloc byte[4];

        BinaryPrimitives.WriteInt32BigEndian(
            number,
            options.Strategy == OwnershipStrategy.Rendezvous ? 0 : _loadPercent
        );
        hash.Append(number);

        foreach (var member in members)
        {
            hash.Append(member.Id);
            BinaryPrimitives.WriteInt32BigEndian(number, member.Weight);
            hash.Append(number);
            var zone = Encoding.UTF8.GetBytes(member.Zone);
            BinaryPrimitives.WriteInt32BigEndian(number, zone.Length);
            hash.Append(number);
            hash.Append(zone);
            hash.Append(member.Name is null ? [] : member.PlacedAs);
        }

        return hash.GetCurrentHashAsUInt64();
    }
}
