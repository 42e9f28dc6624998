namespace Swim.Core

open System.Runtime.CompilerServices
open Swim

/// What is remembered of a member beside its record, in one byte, as the rows of a large table should be small.
[<Struct; IsReadOnly; NoComparison>]
type internal Remarks =
    {
        /// Three bits for the health, two for the faults, one for the view, one for the answer; the highest is 0.
        Bits: byte
    }

    /// The local health that the member last told us (R14.3).
    member remarks.Health = remarks.Bits &&& 7uy

    /// How many probes in a row were answered through helpers only, at most `LocalHealth.MaxLinkFaults` (R14.5).
    member remarks.LinkFaults = (remarks.Bits >>> 3) &&& 3uy

    /// Whether the member is Down in our view alone: no other member confirmed it, and none was told (R14.2).
    member remarks.IsOurViewAlone = remarks.Bits &&& 32uy <> 0uy

    /// Whether the member ever answered a probe of ours, so that it is more than a name (R18.4).
    member remarks.HasAnswered = remarks.Bits &&& 64uy <> 0uy

    /// The same, of a member that answered a probe.
    member remarks.WithAnswer: Remarks = { Bits = remarks.Bits ||| 64uy }

    /// The same, with another health.
    member remarks.WithHealth(health: byte) : Remarks = { Bits = (remarks.Bits &&& ~~~7uy) ||| health }

    /// The same, with another number of faults.
    member remarks.WithLinkFaults(faults: byte) : Remarks =
        { Bits = (remarks.Bits &&& ~~~24uy) ||| (faults <<< 3) }

    /// The same, where others agree with our view.
    member remarks.Agreed: Remarks = { Bits = remarks.Bits &&& ~~~32uy }

    /// The same, of a member that is Down now.
    member remarks.Ended(isOurViewAlone: bool) : Remarks =
        { Bits = (remarks.Bits &&& 64uy) ||| (if isOurViewAlone then 32uy else 0uy) }

    /// Nothing remembered.
    static member None: Remarks = { Bits = 0uy }

    static member Of(health: byte, linkFaults: byte, isOurViewAlone: bool) : Remarks =
        {
            Bits = health ||| (linkFaults <<< 3) ||| (if isOurViewAlone then 32uy else 0uy)
        }

/// What only few rows have.
[<Sealed; AllowNullLiteral>]
type internal RowExtra<'Id>(suspicion: Suspicion<'Id>, metadata: SharedItem<'Id> voption) =
    member _.Suspicion = suspicion
    member _.Metadata = metadata

    /// What the metadata adds to the digest, by the fingerprint of its member.
    member _.DigestWith(fingerprint: uint64) : uint64 =
        if metadata.IsNone then 0UL else ItemTable.digestWith fingerprint metadata.Value

/// A record, and what is remembered beside it.
[<Struct; IsReadOnly; NoEquality; NoComparison>]
type internal Row<'Id> =
    {
        // First, as a struct in a struct: behind the identity it would take eight bytes.
        Remarks: Remarks
        Identity: 'Id
        /// The last slot of the update about this address in the backlog, or -1. It saves a search.
        Slot: int
        Incarnation: uint16
        Status: MemberStatus
        /// Null if there is neither a suspicion nor metadata.
        Extra: RowExtra<'Id>
    }

    /// The suspicion of a Suspect member, otherwise null (R14.2).
    member row.Suspicion: Suspicion<'Id> = if isNull row.Extra then null else row.Extra.Suspicion

    /// What the member says of itself (R17.1), if anything is known.
    member row.Metadata: SharedItem<'Id> voption =
        if isNull row.Extra then ValueNone else row.Extra.Metadata

    member row.Health = row.Remarks.Health
    member row.LinkFaults = row.Remarks.LinkFaults

[<RequireQualifiedAccess>]
module internal Row =

    let private extra (suspicion: Suspicion<'Id>) (metadata: SharedItem<'Id> voption) : RowExtra<'Id> =
        if isNull suspicion && metadata.IsNone then
            null
        else
            RowExtra(suspicion, metadata)

    /// An extra with this suspicion, or none, and with the metadata of `earlier`, which may be null.
    let extraWith (suspicion: Suspicion<'Id>) (earlier: RowExtra<'Id>) : RowExtra<'Id> =
        if isNull earlier then extra suspicion ValueNone
        elif obj.ReferenceEquals(suspicion, earlier.Suspicion) then earlier
        else extra suspicion earlier.Metadata

    /// The same row with this suspicion, or none.
    let withSuspicion (suspicion: Suspicion<'Id>) (row: Row<'Id>) : Row<'Id> =
        { row with Extra = extraWith suspicion row.Extra }

    /// The same row with this metadata, or none.
    let withMetadata (metadata: SharedItem<'Id> voption) (row: Row<'Id>) : Row<'Id> =
        { row with Extra = extra row.Suspicion metadata }

    /// Creates a row from a record and all that is remembered beside it.
    let make
        (record: inref<MemberRecord<'Id>>)
        (slot: int)
        (remarks: Remarks)
        (extra: RowExtra<'Id>)
        : Row<'Id> =
        {
            Identity = record.Identity
            Slot = slot
            Incarnation = record.Incarnation
            Status = record.Status
            Remarks = remarks
            Extra = extra
        }

    /// The row of a member that becomes known.
    let create (record: MemberRecord<'Id>) slot (suspicion: Suspicion<'Id>) : Row<'Id> =
        make &record slot Remarks.None (extra suspicion ValueNone)

    /// Whether the members agree on a row but for what is on its way (R16.1): it is active, or it is Down in our view
    /// alone, and active in theirs.
    let isSharedAs (status: MemberStatus) (remarks: Remarks) : bool =
        MemberRecord.isActiveStatus status || remarks.IsOurViewAlone

    /// The same of this row.
    let isShared (row: inref<Row<'Id>>) : bool = isSharedAs row.Status row.Remarks

    let record (row: inref<Row<'Id>>) : MemberRecord<'Id> =
        {
            Identity = row.Identity
            Incarnation = row.Incarnation
            Status = row.Status
            Accuser = if isNull row.Suspicion then null else row.Suspicion.First
        }

    /// The record as it is for the others: what is Down in our view alone is active there.
    let shared (row: inref<Row<'Id>>) : MemberRecord<'Id> =
        if row.Remarks.IsOurViewAlone then
            MemberRecord.alive row.Identity row.Incarnation
        else
            record &row

    /// R16.3: the record for a member that lacks it. What is Down in our view alone is Suspect, so that a failed probe there confirms it.
    let lacked (row: inref<Row<'Id>>) : MemberRecord<'Id> =
        if row.Remarks.IsOurViewAlone then
            MemberRecord.suspect row.Identity row.Incarnation
        else
            record &row

/// A row as it is kept, without references: nothing in the rows of a large table has to be visited when garbage is
/// collected.
[<Struct; NoEquality; NoComparison>]
type internal Cell<'Id> =
    {
        // In the order in which the fields fill words.
        mutable Remarks: Remarks
        mutable Status: MemberStatus
        mutable Incarnation: uint16
        mutable Slot: int
        /// Where the extra is, or -1.
        mutable Extra: int
        /// The hash of the address and the fingerprint of the identity, which every change of the digest needs (R16.1).
        mutable Hash: int
        mutable Fingerprint: uint64
        mutable Identity: 'Id
    }

/// The rows of a table, a persistent sequence.
[<Struct; NoEquality; NoComparison>]
type internal MemberRows<'Id> =
    {
        mutable Cells: Vector<Cell<'Id>>
        /// What the extras of rows are. Unused places are null.
        mutable Extras: Vector<RowExtra<'Id>>
        /// The unused places of the extras.
        mutable Unused: int list
    }

    /// The number of rows.
    member rows.Count = rows.Cells.Count

    /// The identity at a position, without a copy of the row.
    member rows.IdentityAt(position: int) : 'Id = rows.Cells.Reference(position).Identity

    /// The extra of a row, or null.
    member rows.ExtraOf(cell: inref<Cell<'Id>>) : RowExtra<'Id> =
        if cell.Extra < 0 then null else rows.Extras[cell.Extra]

    /// Who raised the suspicion of a row, or null.
    member rows.AccuserOf(cell: inref<Cell<'Id>>) : Accuser<'Id> =
        let extra = rows.ExtraOf &cell
        if isNull extra || isNull extra.Suspicion then null else extra.Suspicion.First

    /// What a row adds to the digest.
    member rows.DigestOf(cell: inref<Cell<'Id>>) : uint64 =
        if not (Row.isSharedAs cell.Status cell.Remarks) then
            0UL
        else
            let record = Digest.ofRecord cell.Fingerprint cell.Incarnation
            let extra = rows.ExtraOf &cell
            if isNull extra then record else record + extra.DigestWith cell.Fingerprint

    /// The record of a row.
    member inline rows.RecordOf(cell: inref<Cell<'Id>>) : MemberRecord<'Id> =
        let accuser = rows.AccuserOf &cell

        {
            Identity = cell.Identity
            Incarnation = cell.Incarnation
            Status = cell.Status
            Accuser = accuser
        }

    /// The record at a position, without a copy of the row.
    member inline rows.RecordAt(position: int) : MemberRecord<'Id> =
        rows.RecordOf(&rows.Cells.Reference position)

    /// The row at a position, from 0 to `Count` - 1.
    member rows.Item
        with get (position: int): Row<'Id> =
            let cell = &rows.Cells.Reference position

            {
                Remarks = cell.Remarks
                Identity = cell.Identity
                Slot = cell.Slot
                Incarnation = cell.Incarnation
                Status = cell.Status
                Extra = rows.ExtraOf &cell
            }

/// Changes of `MemberRows`.
[<RequireQualifiedAccess>]
module internal MemberRows =

    let empty<'Id> () : MemberRows<'Id> = { Cells = Vector.empty (); Extras = Vector.empty (); Unused = [] }

    /// Puts an extra in the place of the one at `at`, or of none. Returns where it is, or -1.
    let private keep (owner: Owner) (at: int) (extra: RowExtra<'Id>) (rows: byref<MemberRows<'Id>>) : int =
        if at >= 0 && isNull extra then
            rows.Extras <- Vector.set owner at null rows.Extras
            rows.Unused <- at :: rows.Unused
            -1
        elif isNull extra || (at >= 0 && obj.ReferenceEquals(extra, rows.Extras[at])) then
            at
        elif at >= 0 then
            rows.Extras <- Vector.set owner at extra rows.Extras
            at
        else
            match rows.Unused with
            | place :: rest ->
                rows.Extras <- Vector.set owner place extra rows.Extras
                rows.Unused <- rest
                place
            | [] ->
                rows.Extras <- Vector.push owner extra rows.Extras
                rows.Extras.Count - 1

    /// Gives a row that the step may change this extra, or none.
    let setExtra
        (owner: Owner)
        (cell: byref<Cell<'Id>>)
        (extra: RowExtra<'Id>)
        (rows: byref<MemberRows<'Id>>)
        : unit =
        // Most rows have no extra, before and after.
        if cell.Extra >= 0 || not (isNull extra) then
            cell.Extra <- keep owner cell.Extra extra &rows

    let push
        (comparer: IdentityComparer<'Id>)
        (owner: Owner)
        (row: inref<Row<'Id>>)
        (rows: byref<MemberRows<'Id>>)
        : unit =
        let cell: Cell<'Id> =
            {
                Remarks = row.Remarks
                Status = row.Status
                Incarnation = row.Incarnation
                Slot = row.Slot
                Extra = keep owner -1 row.Extra &rows
                Hash = comparer.HashOf &row.Identity
                Fingerprint = comparer.FingerprintOf &row.Identity
                Identity = row.Identity
            }

        rows.Cells <- Vector.push owner cell rows.Cells

    /// Takes the last row away.
    let pop (owner: Owner) (rows: byref<MemberRows<'Id>>) : unit =
        keep owner (rows.Cells.Reference(rows.Count - 1).Extra) null &rows |> ignore
        rows.Cells <- Vector.pop owner rows.Cells

    let swap (owner: Owner) (left: int) (right: int) (rows: byref<MemberRows<'Id>>) : unit =
        let first = &Vector.edit owner left &rows.Cells
        let second = &Vector.edit owner right &rows.Cells
        let cell = first
        first <- second
        second <- cell

    let ofArray (comparer: IdentityComparer<'Id>) (owner: Owner) (all: Row<'Id>[]) : MemberRows<'Id> =
        let mutable rows = empty ()

        for at in 0 .. all.Length - 1 do
            push comparer owner &all[at] &rows

        rows
