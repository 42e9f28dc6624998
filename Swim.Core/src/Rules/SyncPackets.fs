namespace Swim.Core

open Swim

/// What the packets of a sync say of items.
[<RequireQualifiedAccess>]
module internal SyncItems =

    /// The bytes of the largest content that a sync carries; a longer one is asked for.
    [<Literal>]
    let private MaxInSync = 1024

    /// A notice would save less than the request for such a content takes.
    [<Literal>]
    let private MaxUnasked = 32

    /// Contents that take fewer bytes together are not worth a further round trip.
    [<Literal>]
    let private SmallTable = 65_536L

    /// The item with its content if that is short, and otherwise its notice.
    let withShortContent (item: SharedItem<'Id>) : SharedItem<'Id> =
        if item.Length <= MaxInSync then item else item.Notice

    /// R16.12: whether keys and versions are compared before contents travel. Only a stream can bring the contents afterwards.
    let private comparesFirst (step: StepContext<'Id>) (channel: PacketChannel) : bool =
        let usage = step.State.Shared.Items.Usage

        channel = PacketChannel.Stream
        && usage.States.Length + usage.Events.Length > SmallTable
        && RuleEdition.hasIndependentKeys step.State.RuleEdition

    /// R16.12: the ranges to tell a member that has these sums. If it has nothing in most of our ranges, it would ask for nearly
    /// all contents. It then gets one range, which its replies repeat, and which stands for everything with its contents.
    let rangesFor
        (step: StepContext<'Id>)
        (channel: PacketChannel)
        (theirs: uint64[])
        (ours: uint64[])
        : bool[] =
        let lacking (their: uint64) (our: uint64) : int =
            if our = 0UL then 0
            elif their = 0UL then 1
            else -1

        if comparesFirst step channel && Array.sum (Array.map2 lacking theirs ours) > 0 then
            [| true |]
        else
            Array.map2 (<>) theirs ours

    /// R16.12: what a `SyncRecords` about these ranges says of an item, which its receiver probably has already.
    let listed
        (step: StepContext<'Id>)
        (channel: PacketChannel)
        (ranges: bool[])
        (item: SharedItem<'Id>)
        : SharedItem<'Id> =
        if item.Length > MaxUnasked && ranges.Length > 1 && comparesFirst step channel then
            item.Notice
        else
            withShortContent item

/// The order in which a sync visits what a member knows.
[<RequireQualifiedAccess>]
module internal SyncPlaces =

    /// Visits what an index has in these ranges, in the order of the places from `first` to `last`, while `take` has room
    /// for it. Returns the last place that is covered.
    let gather
        (ranges: bool[])
        (first: uint32)
        (last: uint32)
        (take: int -> bool)
        (index: IndexNode)
        : uint32 =
        let mutable covered = last
        let mutable next = SyncPart.NextFrom(ranges, uint64 first)

        let visit ending place position =
            if place > ending then
                false
            elif take position then
                true
            else
                // A place that is too much for a packet is passed, so that the sync comes to an end.
                covered <- if place > first then place - 1u else first
                next <- ValueNone
                false

        while next.IsSome && next.Value <= last do
            let start = next.Value
            let ending = min last (SyncPart.EndOf(ranges, start))
            next <- SyncPart.NextFrom(ranges, uint64 ending + 1UL)
            HashIndex.visitFrom start (visit ending) index

        covered

/// What fits into one packet of a sync. A stranger may get less `room` than the `fullRoom` of such a packet (R18.4).
[<Sealed>]
type internal SyncPiece<'Id when 'Id: equality>(step: StepContext<'Id>, room: int, fullRoom: int) =
    let mutable left = room

    member val Records = ResizeArray<MemberRecord<'Id>>()
    member val Items = ResizeArray<SharedItem<'Id>>()

    member piece.IsEmpty = piece.Records.Count + piece.Items.Count = 0

    /// Adds a record, an item, or both; false if they do not fit. Of what fits into no packet the record goes alone, and an
    /// item is left out, so that the rest is not lost with it.
    member piece.TryAdd(record: MemberRecord<'Id> voption, item: SharedItem<'Id> voption) : bool =
        let recordSize =
            match record with
            | ValueSome record -> step.Rules.Sizes.MemberSize &record
            | ValueNone -> 0

        // R17.11: an event keeps its age if a later packet can have room for both.
        let item = ValueOption.map (Packet.fitting step.Rules fullRoom) item

        let itemSize =
            match item with
            | ValueSome item -> Packet.itemSize step.Rules item
            | ValueNone -> 0

        let size = recordSize + itemSize

        if size <= left then
            left <- left - size
            ValueOption.iter piece.Records.Add record

            ValueOption.iter piece.Items.Add item
            true
        elif piece.IsEmpty && record.IsSome && recordSize <= left then
            left <- left - recordSize
            piece.Records.Add record.Value
            true
        else
            piece.IsEmpty

/// What a member told us, to find it again: its records by address, its items by what they are about.
[<Sealed>]
type internal ToldInSync<'Id when 'Id: equality>(step: StepContext<'Id>, packet: Packet<'Id>) =
    let records = packet.Updates
    let items = packet.Items
    let mutable recordIndex = HashIndex.empty ()
    let mutable itemIndex = HashIndex.empty ()

    do
        for slot in 0 .. records.Count - 1 do
            let hash = step.Identities.AddressHash records[slot].Identity
            recordIndex <- HashIndex.add step.Owner hash slot recordIndex

        for slot in 0 .. items.Count - 1 do
            itemIndex <-
                HashIndex.add step.Owner (ItemTable.hashOf step.Identities items[slot]) slot itemIndex

    member _.Names(identity: 'Id) : bool =
        recordIndex
        |> HashIndex.findWhere (step.Identities.AddressHash identity) (fun slot ->
            step.Identities.SameAddress(records[slot].Identity, identity))
        >= 0

    /// Whether this item, or a newer one about the same thing, was told.
    member _.Has(item: SharedItem<'Id>) : bool =
        let slot =
            itemIndex
            |> HashIndex.findWhere (ItemTable.hashOf step.Identities item) (fun slot ->
                ItemTable.isSameThing step.Identities items[slot] item)

        slot >= 0 && not (ItemTable.isNewer step.Identities items[slot] item)

    /// What to say of this item: nothing if it was told.
    member told.Lacks(item: SharedItem<'Id> voption) : SharedItem<'Id> voption =
        match item with
        | ValueSome item when not (told.Has item) -> ValueSome(SyncItems.withShortContent item)
        | _ -> ValueNone
