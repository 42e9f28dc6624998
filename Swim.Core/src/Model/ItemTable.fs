namespace Swim.Core

open System
open System.Runtime.CompilerServices
open Swim

/// A state or an event as the table keeps it.
[<Struct; IsReadOnly; NoEquality; NoComparison>]
type internal ItemRow<'Id> =
    {
        Item: SharedItem<'Id>
        /// Whether it is an event that is not fresh any more, or a removal that all have (R17.4): it is remembered only
        /// so that it is not told twice.
        IsSpent: bool
    }

/// The states and events that are known (R17.2), one for each key or event.
[<Sealed>]
type internal ItemTable<'Id>(rows: Vector<ItemRow<'Id>>, index: IndexNode, digest: Digest, usage: TableUsage)
    =

    member _.Rows = rows
    member _.Index = index

    member _.Usage = usage

    /// The digest of the states and the fresh events (R16.1).
    member _.Digest = digest

    /// The number of states and events.
    member _.Count = rows.Count

    /// The item at a position.
    member _.Item
        with get (position: int): SharedItem<'Id> = rows[position].Item

/// Reads and changes of an `ItemTable`.
[<RequireQualifiedAccess>]
module internal ItemTable =

    /// A table without items.
    let empty<'Id> () : ItemTable<'Id> =
        ItemTable(Vector.empty (), HashIndex.empty (), Digest.empty, ItemRoom.nothing)

    /// Whether two items are about one thing: a state of one key, metadata of one member, or the same event.
    let isSameThing (identities: IIdentityOperations<'Id>) (left: SharedItem<'Id>) (right: SharedItem<'Id>) =
        left.Kind = right.Kind
        && (match left.Kind with
            | SharedItemKind.State -> String.Equals(left.Key, right.Key, StringComparison.Ordinal)
            | SharedItemKind.Metadata -> identities.SameAddress(left.Owner, right.Owner)
            | _ -> left.Version = right.Version && identities.SameIdentity(left.Owner, right.Owner))

    /// Whether `item` is newer than `known`, both about one thing. Of two that were said at the same time the one with the
    /// higher fingerprint is, so that all members choose the same. Versions of metadata begin anew with a process, so
    /// that of a newer identity is newer.
    let isNewer
        (identities: IIdentityOperations<'Id>)
        (known: SharedItem<'Id>)
        (item: SharedItem<'Id>)
        : bool =
        if
            item.Kind = SharedItemKind.Metadata
            && not (identities.SameIdentity(item.Owner, known.Owner))
        then
            identities.WinsAddressConflict(item.Owner, known.Owner)
        else
            item.Version > known.Version
            || (item.Version = known.Version
                && identities.Fingerprint item.Owner > identities.Fingerprint known.Owner)

    /// What remains of the events of a member that are forgotten: the latest of them, in the form of metadata, which the
    /// table has no other use for. So there is one for each address.
    let trace (event: SharedItem<'Id>) : SharedItem<'Id> =
        SharedItem(SharedItemKind.Metadata, "", event.Owner, event.Version, 0, ReadOnlyMemory.Empty)

    /// The same number for a key on every machine (FNV-1a).
    let private hashOfKey (key: string) : int =
        let mutable hash = 0x811C9DC5u

        for letter in key do
            hash <- (hash ^^^ uint32 letter) * 0x01000193u

        int hash

    /// What an item is filed under.
    let hashOf (identities: IIdentityOperations<'Id>) (item: SharedItem<'Id>) : int =
        match item.Kind with
        | SharedItemKind.State -> hashOfKey item.Key
        | SharedItemKind.Metadata -> identities.AddressHash item.Owner
        | _ -> identities.AddressHash item.Owner ^^^ int item.Version

    /// What an item adds to a digest, if its owner has this fingerprint.
    let digestWith (fingerprint: uint64) (item: SharedItem<'Id>) : uint64 =
        Digest.ofItem fingerprint item.Version (uint64 (hashOfKey item.Key))

    /// What an item adds to a digest.
    let digestOf (identities: IIdentityOperations<'Id>) (item: SharedItem<'Id>) : uint64 =
        digestWith (identities.Fingerprint item.Owner) item

    /// The position of the item about the same thing, or -1.
    let find identities (item: SharedItem<'Id>) (table: ItemTable<'Id>) : int =
        table.Index
        |> HashIndex.findWhere (hashOf identities item) (fun position ->
            isSameThing identities table[position] item)

    let private count identities (row: ItemRow<'Id>) =
        if row.IsSpent then 0UL else digestOf identities row.Item

    let private place identities (item: SharedItem<'Id>) = HashIndex.place (hashOf identities item)

    /// R17.10: whether there is room for an item with its content.
    let hasRoom identities room claim (item: SharedItem<'Id>) (table: ItemTable<'Id>) : bool =
        let position = find identities item table
        let known = if position < 0 then ValueNone else ValueSome table[position]
        ItemRoom.admits room claim known item table.Usage

    /// Puts an item at `position`, where one about the same thing is, or at the end.
    let put identities owner position (row: ItemRow<'Id>) (table: ItemTable<'Id>) : ItemTable<'Id> =
        let added = count identities row
        let usage = ItemRoom.including row.Item table.Usage

        if position < 0 then
            let index = HashIndex.add owner (hashOf identities row.Item) table.Count table.Index
            let digest = Digest.add owner (place identities row.Item) added table.Digest
            ItemTable(Vector.push owner row table.Rows, index, digest, usage)
        else
            let difference = added - count identities table.Rows[position]
            let digest = Digest.add owner (place identities row.Item) difference table.Digest
            // The former item is read first, because a step changes its own nodes in place.
            let usage = ItemRoom.excluding table[position] usage
            ItemTable(Vector.set owner position row table.Rows, table.Index, digest, usage)

    /// Removes the item at `position`. The last one takes its place.
    let remove identities owner position (table: ItemTable<'Id>) : ItemTable<'Id> =
        let removed = table.Rows[position]
        let last = table.Count - 1

        let digest =
            Digest.add owner (place identities removed.Item) (0UL - count identities removed) table.Digest

        let index = HashIndex.remove owner (hashOf identities removed.Item) position table.Index

        let usage = ItemRoom.excluding removed.Item table.Usage

        if position = last then
            ItemTable(Vector.pop owner table.Rows, index, digest, usage)
        else
            let moved = table.Rows[last]
            let index = HashIndex.move owner (hashOf identities moved.Item) last position index
            let rows = table.Rows |> Vector.set owner position moved |> Vector.pop owner
            ItemTable(rows, index, digest, usage)
