using Swim.Core;

namespace Swim;

/// <summary>The states, events and queued custom broadcasts that one member had at one moment, for the handovers of its host.</summary>
internal sealed class SharedData<TIdentity>(State<TIdentity> state, IIdentityOperations<TIdentity> identities)
{
    /// <summary>The sum of the states and the fresh events (R16.1).</summary>
    public ulong Digest => Table.Digest.Total;

    /// <summary>The states with their removals, and the fresh events whose contents are here.</summary>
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

    /// <summary>The sums of so many equal ranges, which is a power of two up to 256.</summary>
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

    /// <summary>The item about the same thing as this one; null if there is none.</summary>
    public SharedItem<TIdentity>? Find(SharedItem<TIdentity> item)
    {
        if (item.Kind != SharedItemKind.Metadata)
        {
            return ItemTable.find(identities, item, Table) is >= 0 and var position ? Table[position] : null;
        }

        return MetadataOf(item.Owner);
    }

    /// <summary>What the member at this address says of itself; null if that is unknown.</summary>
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
