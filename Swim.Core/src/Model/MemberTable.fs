namespace Swim.Core

open Swim

// R1.2: the records are kept in one sequence of three parts,
//
//     0 .. Cursor-1            active, already probed in this pass
//     Cursor .. ActiveCount-1  active, not yet probed in this pass
//     ActiveCount .. Count-1   Down
//
// so that choosing the next member to probe, drawing uniformly among the active or the Down members, and
// changing a record cost the same at any size. The order within a part has no meaning: the next member to
// probe is drawn from the second part, which makes a shuffle one draw at a time (R7.1).
/// The membership table: the records of all other members that the local member knows, one for each address.
[<Sealed>]
type MemberTable<'Id>
    internal
    (owner: Owner, rows: MemberRows<'Id>, index: IndexNode, cursor: int, activeCount: int, digest: Digest) =

    let mutable rows = rows

    /// The step that made the table may change it in place.
    member internal _.Owner = owner

    member internal _.Rows: byref<MemberRows<'Id>> = &rows
    member val internal Index = index with get, set

    // R16.1
    /// The checksums of the table's records, which two members compare to find out whether their tables
    /// differ.
    member val internal Digest: Digest = digest with get, set

    /// The number of active members that were already probed in the current pass through the table.
    member val Cursor = cursor with get, internal set

    /// The number of members in the table that are Alive or Suspect.
    member val ActiveCount = activeCount with get, internal set

    /// The number of members that are Down in our view alone (R14.2).
    member val internal OurViewAloneCount = 0 with get, set

    member internal table.Copy(next: Owner) : MemberTable<'Id> =
        MemberTable(
            next,
            rows,
            table.Index,
            table.Cursor,
            table.ActiveCount,
            table.Digest,
            OurViewAloneCount = table.OurViewAloneCount
        )

    /// The number of records in the table, including those of Down members.
    member table.Count = table.Rows.Count

    /// The member record at a position from 0 to `Count` - 1. The active members come before the Down ones.
    member table.Item
        with get (position: int): MemberRecord<'Id> = table.Rows.RecordAt position

// R2.4, R7.1
/// Functions that create a `MemberTable` and look up members in it.
[<RequireQualifiedAccess>]
module MemberTable =

    /// Creates a membership table without records.
    let empty<'Id> () : MemberTable<'Id> =
        MemberTable(Owner(), MemberRows.empty (), HashIndex.empty (), 0, 0, Digest.empty)

    /// Returns the position of the record that has the same address as `identity`, or -1 if the table has
    /// none.
    let find (identities: IIdentityOperations<'Id>) (identity: 'Id) (table: MemberTable<'Id>) : int =
        table.Index
        |> HashIndex.findWhere (identities.AddressHash identity) (fun position ->
            identities.SameAddress(table.Rows.IdentityAt position, identity))

    /// Returns the record that has the same address as `identity`, or `ValueNone` if the table has none.
    let tryFind identities (identity: 'Id) (table: MemberTable<'Id>) : MemberRecord<'Id> voption =
        let position = find identities identity table

        if position < 0 then ValueNone else ValueSome table[position]

    /// The position of exactly this identity if it is active, or -1.
    let internal findActive (identities: IIdentityOperations<'Id>) identity (table: MemberTable<'Id>) : int =
        let position = find identities identity table

        if
            position >= 0
            && position < table.ActiveCount
            && identities.SameIdentity(table.Rows.IdentityAt position, identity)
        then
            position
        else
            -1

    /// Whether the table has exactly this identity, and not only its address, as Alive or Suspect.
    let isActive identities (identity: 'Id) (table: MemberTable<'Id>) : bool =
        findActive identities identity table >= 0

    /// The table itself if this step made it, else a copy that this step owns.
    let inline internal own (owner: Owner) (table: MemberTable<'Id>) : MemberTable<'Id> =
        if obj.ReferenceEquals(table.Owner, owner) then table else table.Copy owner

    /// R16.1: adds a difference to the sum of the range of this address.
    let private count (owner: Owner) (hash: int) (difference: uint64) (owned: MemberTable<'Id>) : unit =
        owned.Digest <- Digest.add owner (HashIndex.place hash) difference owned.Digest

    let private countView (change: int) (remarks: Remarks) (owned: MemberTable<'Id>) : unit =
        if remarks.IsOurViewAlone then
            owned.OurViewAloneCount <- owned.OurViewAloneCount + change

    let private swap owner left right (owned: MemberTable<'Id>) : unit =
        if left <> right then
            let first = owned.Rows.Cells.Reference(left).Hash
            let second = owned.Rows.Cells.Reference(right).Hash
            MemberRows.swap owner left right &owned.Rows

            owned.Index <-
                owned.Index
                |> HashIndex.move owner first left right
                |> HashIndex.move owner second right left

    /// Moves the record at the first Down position to the active part, at a random position of the probe order
    /// (R2.4): among those already probed in this pass, or among the others.
    let private admit owner (random: byref<RandomGenerator>) (owned: MemberTable<'Id>) : unit =
        let last = owned.ActiveCount
        let drawn = RandomGenerator.below &random (last + 1)

        if drawn < owned.Cursor then
            swap owner owned.Cursor last owned
            owned.Cursor <- owned.Cursor + 1

        owned.ActiveCount <- last + 1

    let private expel owner position (owned: MemberTable<'Id>) : unit =
        let last = owned.ActiveCount - 1

        if position < owned.Cursor then
            let probed = owned.Cursor - 1
            swap owner position probed owned
            swap owner probed last owned
            owned.Cursor <- probed
        else
            swap owner position last owned

        owned.ActiveCount <- last

    /// Moves an active row to the Down ones, or a Down one to the active ones.
    let private changeSides
        (owner: Owner)
        (random: byref<RandomGenerator>)
        (position: int)
        (owned: MemberTable<'Id>)
        : unit =
        if position < owned.ActiveCount then
            expel owner position owned
        else
            swap owner owned.ActiveCount position owned
            admit owner &random owned

    /// R2.4: adds a row whose address is not in the table.
    let internal insert
        (comparer: IdentityComparer<'Id>)
        owner
        (random: byref<RandomGenerator>)
        (row: Row<'Id>)
        (table: MemberTable<'Id>)
        : MemberTable<'Id> =
        let owned = own owner table
        let position = owned.Count
        MemberRows.push comparer owner &row &owned.Rows
        let cell = &owned.Rows.Cells.Reference position
        owned.Index <- HashIndex.add owner cell.Hash position owned.Index
        count owner cell.Hash (owned.Rows.DigestOf &cell) owned

        if MemberRecord.isActiveStatus row.Status then
            changeSides owner &random position owned

        owned

    /// Replaces the row at `position` by one with the same address. The digest and the probe order follow the change.
    let internal replace
        (comparer: IdentityComparer<'Id>)
        (owner: Owner)
        (random: byref<RandomGenerator>)
        (position: int)
        (row: inref<Row<'Id>>)
        (table: MemberTable<'Id>)
        : MemberTable<'Id> =
        let wasActive = position < table.ActiveCount
        let owned = own owner table
        let cell = &Vector.edit owner position &owned.Rows.Cells
        let digestBefore = owned.Rows.DigestOf &cell
        MemberRows.setExtra owner &cell row.Extra &owned.Rows

        if not wasActive then
            countView -1 cell.Remarks owned

        countView 1 row.Remarks owned
        cell.Remarks <- row.Remarks
        cell.Status <- row.Status
        cell.Incarnation <- row.Incarnation
        cell.Slot <- row.Slot

        if not (comparer.IsSame(&cell.Identity, &row.Identity)) then
            cell.Identity <- row.Identity
            cell.Fingerprint <- comparer.FingerprintOf &row.Identity

        count owner cell.Hash (owned.Rows.DigestOf &cell - digestBefore) owned

        if wasActive <> MemberRecord.isActiveStatus row.Status then
            changeSides owner &random position owned

        owned

    /// Changes what is remembered of the member at `position` beside its record.
    let internal setRow owner position (row: inref<Row<'Id>>) (table: MemberTable<'Id>) : MemberTable<'Id> =
        let owned = own owner table
        let cell = &Vector.edit owner position &owned.Rows.Cells
        MemberRows.setExtra owner &cell row.Extra &owned.Rows
        cell.Remarks <- row.Remarks
        cell.Slot <- row.Slot
        owned

    /// Forgets the record at `position`.
    let internal remove owner position (table: MemberTable<'Id>) =
        let owned = own owner table
        let removed = owned.Rows.Cells[position]
        count owner removed.Hash (0UL - owned.Rows.DigestOf &removed) owned
        countView -1 removed.Remarks owned
        let mutable position = position

        if position < owned.ActiveCount then
            expel owner position owned
            position <- owned.ActiveCount

        let last = owned.Count - 1
        swap owner position last owned
        MemberRows.pop owner &owned.Rows
        owned.Index <- HashIndex.remove owner removed.Hash last owned.Index
        owned

    /// R7.1: the position of the next member to probe, drawn from those not yet probed in this pass. If all were
    /// probed, a new pass begins. The table must have an active member.
    let internal next
        owner
        (random: byref<RandomGenerator>)
        (table: MemberTable<'Id>)
        : struct (MemberTable<'Id> * int) =
        let cursor = if table.Cursor >= table.ActiveCount then 0 else table.Cursor
        let drawn = cursor + RandomGenerator.below &random (table.ActiveCount - cursor)
        let owned = own owner table
        swap owner cursor drawn owned
        owned.Cursor <- cursor + 1
        struct (owned, cursor)

    /// R16.1: what the members that are Down in our view alone add to the sum of one of `count` equal ranges.
    let internal sumOfOurViewAlone (count: int) (range: int) (table: MemberTable<'Id>) : uint64 =
        let width = (1UL <<< 32) / uint64 count
        let first = uint64 range * width
        let sum = ref 0UL

        let add (place: uint32) (position: int) : bool =
            let cell = &table.Rows.Cells.Reference position
            let isInRange = uint64 place < first + width

            if isInRange && cell.Remarks.IsOurViewAlone then
                sum.Value <- sum.Value + table.Rows.DigestOf &cell

            isInRange

        HashIndex.visitFrom (uint32 first) add table.Index
        sum.Value
