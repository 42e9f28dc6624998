using Swim.Core;

namespace Swim;

/// <summary>
/// A snapshot of a member's states, events and queued custom broadcasts, from which its host hands data over to other members. An event is fresh while
/// members still sync it. A notice is an item without its content.
/// </summary>
internal sealed class SharedData<TIdentity>(State<TIdentity> state, IIdentityOperations<TIdentity> identities)
{
    /// <summary>The checksum of the states and the fresh events (R16.1).</summary>
    public ulong Digest => Table.Digest.Total;

    /// <summary>The states, including removed keys, and the fresh events whose content this member has.</summary>
    public IEnumerable<SharedItem<TIdentity>> Items =>
        Enumerable
            .Range(0, Table.Count)
            .Select(position => Table.Rows[position])
            .Where(row => !row.IsSpent && !row.Item.IsNotice)
            .Select(row => row.Item);

    /// <summary>The events that this member is still passing on by gossip.</summary>
    public IEnumerable<SharedItem<TIdentity>> SpreadingEvents =>
        Enumerable
            .Range(0, state.Shared.Queue.Count)
            .Select(slot => Find(state.Shared.Queue.Entries[slot].Item))
            .Where(item => item is { Kind: SharedItemKind.Event, IsNotice: false })!;

    public IEnumerable<ReadOnlyMemory<byte>> Broadcasts =>
        Enumerable
            .Range(0, state.Broadcasts.Count)
            .Select(slot => state.Broadcasts.Entries[slot].Item.Payload);

    private ItemTable<TIdentity> Table => state.Shared.Items;

    /// <summary>Returns one checksum for each of the given number of equal hash ranges. That number is a power of two up to 256.</summary>
    public ulong[] Checksums(int ranges) => DigestModule.sums(ranges, Table.Digest);

    public int RangeOf(SharedItem<TIdentity> item, int ranges) =>
        (int)(((ulong)HashIndex.place(ItemTable.hashOf(identities, item)) * (ulong)ranges) >> 32);

    /// <summary>Whether the member has neither this item nor a newer one about the same thing.</summary>
    public bool Lacks(SharedItem<TIdentity> item) =>
        Find(item) is not { } known || ItemTable.isNewer(identities, known, item);

    /// <summary>Whether this is a fresh event that the member knows without its content, because it has joined after the event.</summary>
    public bool LacksContent(SharedItem<TIdentity> item) =>
        item.Kind == SharedItemKind.Event
        && ItemTable.find(identities, item, Table) is >= 0 and var position
        && Table.Rows[position] is { IsSpent: false, Item.IsNotice: true };

    /// <summary>R17.10: whether the member would drop this state or event of another member for lack of room.</summary>
    public bool Drops(SharedItem<TIdentity> item) =>
        (Lacks(item) || LacksContent(item))
        && !ItemTable.hasRoom(identities, state.Room, RoomClaim.Granted, item, Table);

    /// <summary>Returns the member's own copy of an item, in whichever version the member has; null if it has none.</summary>
    public SharedItem<TIdentity>? Find(SharedItem<TIdentity> item)
    {
        if (item.Kind != SharedItemKind.Metadata)
        {
            return ItemTable.find(identities, item, Table) is >= 0 and var position ? Table[position] : null;
        }

        return MetadataOf(item.Owner);
    }

    /// <summary>Returns the metadata of the member at this address; null if the metadata is unknown.</summary>
    public SharedItem<TIdentity>? MetadataOf(TIdentity owner)
    {
        if (identities.SameIdentity(owner, state.Identity))
        {
            return state.Shared.Metadata is { IsSome: true } own ? own.Value : null;
        }

        var row = MemberTable.find(identities, owner, state.Members);
        return row >= 0 && state.Members.Rows[row].Metadata is { IsSome: true } metadata
            ? metadata.Value
            : null;
    }
}
