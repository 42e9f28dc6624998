namespace Swim.Core

open System.Runtime.CompilerServices
open Swim

/// The members that are known: one record per address (R1.2), in one sequence of three parts,
///
///     0 .. Cursor-1            active, already probed in this pass
///     Cursor .. ActiveCount-1  active, not yet probed in this pass
///     ActiveCount .. Count-1   Down
///
/// so that choosing the next member to probe, drawing uniformly among the active or the Down members, and
/// changing a record cost the same at any size. The order within a part has no meaning: the next member to probe
/// is drawn from the second part, which makes a shuffle one draw at a time (R7.1).
[<Sealed>]
type MemberTable<'Id>
    internal
    (owner: Owner, rows: MemberRows<'Id>, index: IndexNode, cursor: int, activeCount: int, digest: Digest) =

    /// The step that made the table may change it in place.
    member internal _.Owner = owner

    member val internal Rows = rows with get, set
    member val internal Index = index with get, set

    /// The digest of the records (R16.1).
    member val Digest = digest with get, internal set

    /// The number of active members that were probed in the current pass.
    member val Cursor = cursor with get, internal set

    /// The number of active members.
    member val ActiveCount = activeCount with get, internal set

    /// The number of members that are Down in our view alone (R14.2).
    member val internal OurViewAloneCount = 0 with get, set

    /// The number of records, Down ones included.
    member table.Count = table.Rows.Count

    /// The record at a position. The active ones come first.
    member table.Item
        with get (position: int): MemberRecord<'Id> = table.Rows.RecordAt position

/// Reads and changes of a `MemberTable`. The changes keep R2.4 and R7.1.
[<RequireQualifiedAccess>]
module MemberTable =

    /// A table without records.
    let empty<'Id> () : MemberTable<'Id> =
        MemberTable(Owner(), MemberRows.empty (), HashIndex.empty (), 0, 0, Digest.empty)

    /// The position of the record with the address of `identity`, or -1.
    let find (identities: IIdentityOperations<'Id>) (identity: 'Id) (table: MemberTable<'Id>) : int =
        let rows = table.Rows

        table.Index
        |> HashIndex.findWhere (identities.AddressHash identity) (fun position ->
            identities.SameAddress(rows.IdentityAt position, identity))

    /// The record with the address of `identity`, if any.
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

    /// Whether exactly this identity is known and active.
    let isActive identities (identity: 'Id) (table: MemberTable<'Id>) : bool =
        findActive identities identity table >= 0

    /// The table itself if this step made it, else a copy that this step owns.
    let private own (owner: Owner) (table: MemberTable<'Id>) : MemberTable<'Id> =
        if obj.ReferenceEquals(table.Owner, owner) then
            table
        else
            MemberTable(
                owner,
                table.Rows,
                table.Index,
                table.Cursor,
                table.ActiveCount,
                table.Digest,
                OurViewAloneCount = table.OurViewAloneCount
            )

    /// R16.1: adds a difference to the sum of the range of this address.
    let private count
        (identities: IIdentityOperations<'Id>)
        owner
        identity
        difference
        (owned: MemberTable<'Id>)
        =
        if difference <> 0UL then
            let place = HashIndex.place (identities.AddressHash identity)
            owned.Digest <- Digest.add owner place difference owned.Digest

    let private countView (change: int) (remarks: Remarks) (owned: MemberTable<'Id>) : unit =
        if remarks.IsOurViewAlone then
            owned.OurViewAloneCount <- owned.OurViewAloneCount + change

    let private swap
        (identities: IIdentityOperations<'Id>)
        owner
        left
        right
        (owned: MemberTable<'Id>)
        : unit =
        if left <> right then
            let first = owned.Rows.IdentityAt left
            let second = owned.Rows.IdentityAt right
            owned.Rows <- MemberRows.swap owner left right owned.Rows

            owned.Index <-
                owned.Index
                |> HashIndex.move owner (identities.AddressHash first) left right
                |> HashIndex.move owner (identities.AddressHash second) right left

    /// Moves the record at the first Down position to the active part, at a random position of the probe order
    /// (R2.4): among those already probed in this pass, or among the others.
    let private admit identities owner (random: byref<RandomGenerator>) (owned: MemberTable<'Id>) : unit =
        let last = owned.ActiveCount
        let drawn = RandomGenerator.below &random (last + 1)

        if drawn < owned.Cursor then
            swap identities owner owned.Cursor last owned
            owned.Cursor <- owned.Cursor + 1

        owned.ActiveCount <- last + 1

    let private expel identities owner position (owned: MemberTable<'Id>) : unit =
        let last = owned.ActiveCount - 1

        if position < owned.Cursor then
            let probed = owned.Cursor - 1
            swap identities owner position probed owned
            swap identities owner probed last owned
            owned.Cursor <- probed
        else
            swap identities owner position last owned

        owned.ActiveCount <- last

    /// R2.4: adds a row whose address is not in the table.
    let internal insert
        (identities: IIdentityOperations<'Id>)
        owner
        (random: byref<RandomGenerator>)
        (row: Row<'Id>)
        (table: MemberTable<'Id>)
        : MemberTable<'Id> =
        let owned = own owner table
        let position = owned.Count
        owned.Index <- HashIndex.add owner (identities.AddressHash row.Identity) position owned.Index
        count identities owner row.Identity (Row.digest identities &row) owned
        owned.Rows <- MemberRows.push owner row owned.Rows

        if MemberRecord.isActiveStatus row.Status then
            swap identities owner owned.ActiveCount position owned
            admit identities owner &random owned

        owned

    /// Puts `row` in the place of the one at `position`, which has the same address; `isSame` tells whether the identity
    /// stays.
    // A caller that had all this in it would clear its frame of almost 2 kB for each update.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    let internal replace
        identities
        owner
        (random: byref<RandomGenerator>)
        position
        isSame
        (row: inref<Row<'Id>>)
        (table: MemberTable<'Id>)
        : MemberTable<'Id> =
        let isActive = MemberRecord.isActiveStatus row.Status
        let wasActive = position < table.ActiveCount
        let owned = own owner table

        count
            identities
            owner
            row.Identity
            (MemberRows.digestGrowth identities position isSame &row owned.Rows)
            owned

        if not wasActive then
            countView -1 (owned.Rows.Cells.Reference position).Remarks owned

        countView 1 row.Remarks owned
        owned.Rows <- MemberRows.set owner position &row owned.Rows

        if wasActive && not isActive then
            expel identities owner position owned
        elif isActive && not wasActive then
            swap identities owner owned.ActiveCount position owned
            admit identities owner &random owned

        owned

    /// Changes what is remembered of the member at `position` beside its record.
    let internal setRow owner position (row: inref<Row<'Id>>) (table: MemberTable<'Id>) : MemberTable<'Id> =
        let owned = own owner table
        owned.Rows <- MemberRows.set owner position &row owned.Rows
        owned

    /// Forgets the record at `position`.
    let internal remove (identities: IIdentityOperations<'Id>) owner position (table: MemberTable<'Id>) =
        let owned = own owner table
        let removed = owned.Rows[position]
        let hash = identities.AddressHash removed.Identity
        count identities owner removed.Identity (0UL - Row.digest identities &removed) owned
        countView -1 removed.Remarks owned
        let mutable position = position

        if position < owned.ActiveCount then
            expel identities owner position owned
            position <- owned.ActiveCount

        let last = owned.Count - 1
        swap identities owner position last owned
        owned.Rows <- MemberRows.pop owner owned.Rows
        owned.Index <- HashIndex.remove owner hash last owned.Index
        owned

    /// R7.1: the position of the next member to probe, drawn from those not yet probed in this pass. If all were
    /// probed, a new pass begins. The table must have an active member.
    let internal next
        identities
        owner
        (random: byref<RandomGenerator>)
        (table: MemberTable<'Id>)
        : struct (MemberTable<'Id> * int) =
        let cursor = if table.Cursor >= table.ActiveCount then 0 else table.Cursor
        let drawn = cursor + RandomGenerator.below &random (table.ActiveCount - cursor)
        let owned = own owner table
        swap identities owner cursor drawn owned
        owned.Cursor <- cursor + 1
        struct (owned, cursor)
