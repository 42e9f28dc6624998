namespace Swim.Core

/// The pile of the entries with equally many transmissions left and of equal size; the one that was added last is
/// on top. Some of them wait no more, as they were replaced, removed or sent since; they are skipped when they
/// reach the top.
[<Struct>]
type internal Bucket<'Item> = { Key: int; mutable Top: BacklogEntry<'Item> }

/// The items that wait to be disseminated (R3.1, R8.6): a dense table of entries, an index by hash, and buckets
/// by (transmissions left, size) in the order of sending. Adding, replacing and sending cost the same at any
/// length. The step that made a backlog may change it in place.
[<Sealed>]
type internal Backlog<'Item>
    (
        owner: Owner,
        entries: Vector<BacklogEntry<'Item>>,
        index: SlotIndex,
        buckets: Bucket<'Item>[],
        piled: int
    ) =

    let mutable entries = entries

    member _.Owner = owner

    member _.Entries: byref<Vector<BacklogEntry<'Item>>> = &entries
    member val Index = index with get, set
    member val Buckets = buckets with get, set

    /// The number of entries in the piles, including those that wait no more.
    member val Piled = piled with get, set

    member backlog.Copy(next: Owner) : Backlog<'Item> =
        Backlog(next, backlog.Entries, backlog.Index, Arrays.copy backlog.Buckets, backlog.Piled)

    /// The number of entries that wait.
    member backlog.Count = backlog.Entries.Count

[<RequireQualifiedAccess>]
module internal Backlog =

    let empty<'Item> () : Backlog<'Item> = Backlog(Owner(), Vector.empty (), SlotIndex.empty (), [||], 0)

    /// The backlog itself if this step made it, otherwise a copy that this step owns.
    let inline own (owner: Owner) (backlog: Backlog<'Item>) : Backlog<'Item> =
        if obj.ReferenceEquals(backlog.Owner, owner) then
            backlog
        else
            backlog.Copy owner

    /// The key of the bucket for a number of transmissions left and a size.
    let keyOf transmissionsLeft size = (transmissionsLeft <<< 16) ||| size

    let transmissionsOf key = key >>> 16

    let sizeOf key = key &&& 0xFFFF

    /// The index of the first bucket whose key is not above `key`. Buckets are in descending order of their keys.
    let private locate key (buckets: Bucket<'Item>[]) : int =
        let mutable low = 0
        let mutable high = buckets.Length

        while low < high do
            let middle = (low + high) / 2

            if buckets[middle].Key > key then low <- middle + 1 else high <- middle

        low

    /// The index of the bucket with this key, which is added if there is none.
    let private bucketOf (key: int) (owned: Backlog<'Item>) : int =
        let at = locate key owned.Buckets

        if at = owned.Buckets.Length || owned.Buckets[at].Key <> key then
            owned.Buckets <- Array.insertAt at { Key = key; Top = null } owned.Buckets

        at

    let private pile (owned: Backlog<'Item>) (entry: BacklogEntry<'Item>) : unit =
        let key = keyOf entry.TransmissionsLeft entry.Size
        // Most entries are fresh, and belong on the first pile.
        let at =
            if owned.Buckets.Length > 0 && owned.Buckets[0].Key = key then
                0
            else
                bucketOf key owned

        let bucket = &owned.Buckets[at]
        entry.Below <- bucket.Top
        bucket.Top <- entry
        owned.Piled <- owned.Piled + 1

    /// The slot of an entry, or -1 if it waits no more.
    let slotOf (entry: BacklogEntry<'Item>) (backlog: Backlog<'Item>) : int =
        let slot = entry.Slot

        if slot < backlog.Count && obj.ReferenceEquals(backlog.Entries[slot], entry) then
            slot
        else
            backlog.Index
            |> SlotIndex.findWhere entry.Hash (fun slot -> obj.ReferenceEquals(backlog.Entries[slot], entry))

    /// Returns the most transmissions that any entry has left, or 0 if no entry waits.
    let mostTransmissions (backlog: Backlog<'Item>) : int =
        let rec waits (entry: BacklogEntry<'Item>) : bool =
            not (isNull entry) && (slotOf entry backlog >= 0 || waits entry.Below)

        match Array.tryFind (fun (bucket: Bucket<'Item>) -> waits bucket.Top) backlog.Buckets with
        | Some bucket -> transmissionsOf bucket.Key
        | None -> 0

    /// Creates the entry that takes the place of this one.
    let private successor
        (entry: BacklogEntry<'Item>)
        (transmissionsLeft: int)
        (slot: int)
        : BacklogEntry<'Item> =
        BacklogEntry(entry.Item, entry.Hash, entry.Size, transmissionsLeft, slot)

    /// Takes the entry from the top of a pile. Returns its slot, or -1 if it waited no more.
    let private unpile (at: int) (owned: Backlog<'Item>) : int =
        let top = owned.Buckets[at].Top
        owned.Buckets[at].Top <- top.Below
        owned.Piled <- owned.Piled - 1
        slotOf top owned

    let private setEntry
        (owner: Owner)
        (slot: int)
        (entry: BacklogEntry<'Item>)
        (owned: Backlog<'Item>)
        : unit =
        let place = &Vector.edit owner slot &owned.Entries
        place <- entry

    let private rebuildPiles (owner: Owner) (owned: Backlog<'Item>) : unit =
        owned.Buckets <- [||]
        owned.Piled <- 0

        for slot in 0 .. owned.Count - 1 do
            // Earlier backlogs have the entry in their piles.
            let entry = owned.Entries[slot]
            let again = successor entry entry.TransmissionsLeft slot
            setEntry owner slot again owned
            pile owned again

    /// Rebuilds the piles when most of their entries wait no more, so that a change costs the same on average and
    /// the piles stay as small as the table.
    let private tidy owner (owned: Backlog<'Item>) : Backlog<'Item> =
        if owned.Piled > 2 * owned.Count + 32 then
            rebuildPiles owner owned

        owned

    let private drop owner slot (owned: Backlog<'Item>) : unit =
        let last = owned.Count - 1
        owned.Index <- SlotIndex.remove owner owned.Entries[slot].Hash slot last owned.Index

        if slot <> last then
            let moved = owned.Entries[last]
            setEntry owner slot moved owned
            owned.Index <- SlotIndex.move owner moved.Hash last slot owned.Index

        owned.Entries <- Vector.pop owner owned.Entries

    /// Removes the entry at `slot`. The last entry of the table takes its place.
    let removeAt owner slot (backlog: Backlog<'Item>) : Backlog<'Item> =
        let owned = own owner backlog
        drop owner slot owned
        tidy owner owned

    let private append (owner: Owner) (entry: BacklogEntry<'Item>) (owned: Backlog<'Item>) : unit =
        owned.Index <- SlotIndex.add owner entry.Hash entry.Slot owned.Index
        owned.Entries <- Vector.push owner entry owned.Entries

    /// Puts a new entry at its slot: in the place of one with the same hash, or behind the last.
    let put (owner: Owner) (entry: BacklogEntry<'Item>) (backlog: Backlog<'Item>) : Backlog<'Item> =
        let owned = own owner backlog

        if entry.Slot < owned.Count then
            setEntry owner entry.Slot entry owned
        else
            append owner entry owned

        pile owned entry
        tidy owner owned

    /// Adds an entry with a fresh budget.
    let add owner (item: 'Item) hash size transmissions (backlog: Backlog<'Item>) : Backlog<'Item> =
        put owner (BacklogEntry(item, hash, size, transmissions, backlog.Count)) backlog

    /// Puts another item, with the same hash and a fresh budget, in the place of the one at `slot`.
    let replaceAt owner slot (item: 'Item) size transmissions (backlog: Backlog<'Item>) : Backlog<'Item> =
        put owner (BacklogEntry(item, backlog.Entries[slot].Hash, size, transmissions, slot)) backlog

    /// Charges the entry at `slot` one transmission. If it has any left, it is added to `spent`.
    let private charge owner slot (spent: ResizeArray<BacklogEntry<'Item>>) (owned: Backlog<'Item>) : unit =
        let entry = owned.Entries[slot]

        if entry.TransmissionsLeft <= 1 then
            drop owner slot owned
        else
            let next = successor entry (entry.TransmissionsLeft - 1) slot
            setEntry owner slot next owned
            spent.Add next

    let private withoutEmpty (buckets: Bucket<'Item>[]) =
        let mutable at = 0

        while at < buckets.Length && not (isNull buckets[at].Top) do
            at <- at + 1

        if at < buckets.Length then
            Array.filter (fun bucket -> not (isNull bucket.Top)) buckets
        else
            buckets

    /// Removes the entry that was sent most often, if there is any.
    let removeMostSent owner (backlog: Backlog<'Item>) : Backlog<'Item> =
        let owned = own owner backlog
        let mutable at = owned.Buckets.Length - 1

        while at >= 0 do
            if isNull owned.Buckets[at].Top then
                at <- at - 1
            else
                let slot = unpile at owned

                if slot >= 0 then
                    drop owner slot owned
                    at <- -1

        owned.Buckets <- withoutEmpty owned.Buckets
        tidy owner owned

    /// R8.6: takes what fits into `room` bytes, each entry with `overhead` bytes of its own, and
    /// charges one transmission for each. `leading` is a slot that goes first, or -1. The chosen
    /// items are added to `chosen`; the bytes that they take are returned with the new backlog.
    let fill
        owner
        room
        overhead
        leading
        (chosen: ResizeArray<'Item>)
        (backlog: Backlog<'Item>)
        : struct (Backlog<'Item> * int) =
        if backlog.Count = 0 then
            struct (backlog, 0)
        else
            let owned = own owner backlog
            let mutable left = room

            // An entry that is taken returns to the piles at the end, so that no packet carries it twice.
            let taken = ResizeArray<BacklogEntry<'Item>>()

            if leading >= 0 && owned.Entries[leading].Size + overhead <= left then
                left <- left - owned.Entries[leading].Size - overhead
                chosen.Add owned.Entries[leading].Item
                charge owner leading taken owned

            let mutable at = 0

            while at < owned.Buckets.Length do
                let top = owned.Buckets[at].Top
                let size = sizeOf owned.Buckets[at].Key

                if isNull top then
                    at <- at + 1
                elif size + overhead <= left then
                    let slot = unpile at owned

                    if slot >= 0 then
                        left <- left - size - overhead
                        chosen.Add top.Item
                        charge owner slot taken owned
                else
                    // Skips the entries that are too large: to the largest that fits with as many
                    // transmissions left, or to fewer transmissions.
                    at <-
                        locate
                            (keyOf (transmissionsOf owned.Buckets[at].Key) (max 0 (left - overhead)))
                            owned.Buckets

            owned.Buckets <- withoutEmpty owned.Buckets

            for entry in taken do
                pile owned entry

            struct (tidy owner owned, room - left)
