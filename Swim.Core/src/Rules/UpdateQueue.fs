namespace Swim.Core

open Swim

/// The backlogs (R3.1, R8.7): updates and custom broadcasts that wait to be sent.
[<RequireQualifiedAccess>]
module internal UpdateQueue =

    /// The most updates that wait where syncs repair what gossip missed (R16.7).
    [<Literal>]
    let MaxUpdates = 256

    /// R16.7: makes room for another update.
    let private makeRoom (step: StepContext<'Id>) : unit =
        if step.Rules.Config.Syncs && step.State.Updates.Count >= MaxUpdates then
            step.SetUpdates(Backlog.removeMostSent step.Owner step.State.Updates)

    let private isAbout (step: StepContext<'Id>) (identity: inref<'Id>) (slot: int) : bool =
        step.Comparer.HasSameAddress(&step.State.Updates.Entries[slot].Item.Identity, &identity)

    /// The slot of the update about the address of `identity`, or -1.
    let slotOf (step: StepContext<'Id>) (identity: inref<'Id>) : int =
        let hash = step.Comparer.HashOf &identity
        let index = step.State.Updates.Index
        let mutable place = SlotIndex.seek hash (SlotIndex.home hash index) index

        while place >= 0 && not (isAbout step &identity (SlotIndex.slotAt place index)) do
            place <- SlotIndex.seek hash (place + 1) index

        if place < 0 then -1 else SlotIndex.slotAt place index

    /// The slot for an update about this address: that of an earlier one, or else the one behind the last.
    let private slotFor (step: StepContext<'Id>) (identity: inref<'Id>) : int =
        let known = slotOf step &identity

        if known < 0 then
            makeRoom step

        if known < 0 then step.State.Updates.Count else known

    /// R3.1: queues an update with a fresh budget, in place of any about the same address, which most likely
    /// waits at `likely`. Returns its slot.
    let enqueue (step: StepContext<'Id>) (record: inref<MemberRecord<'Id>>) (likely: int) : int =
        let isLikely =
            uint32 likely < uint32 step.State.Updates.Count && isAbout step &record.Identity likely

        let slot = if isLikely then likely else slotFor step &record.Identity

        // The index has the slot under the hash of its first update. A faulty identity may give another hash now, with which the slot is never found.
        let hash =
            if slot < step.State.Updates.Count then
                step.State.Updates.Entries[slot].Hash
            else
                step.Comparer.HashOf &record.Identity

        let size = step.Rules.Sizes.MemberSize &record
        let entry = BacklogEntry(record, hash, size, step.Transmissions, slot)
        step.SetUpdates(Backlog.put step.Owner entry step.State.Updates)
        slot

    /// R3.1, for an update about an address without a row in the table.
    let enqueueUpdate (step: StepContext<'Id>) (record: MemberRecord<'Id>) : unit =
        enqueue step &record -1 |> ignore

    /// Withdraws the update about exactly this identity (R12.5).
    let withdrawUpdate (step: StepContext<'Id>) (identity: 'Id) : unit =
        let slot = slotOf step &identity

        if
            slot >= 0
            && step.Identities.SameIdentity(step.State.Updates.Entries[slot].Item.Identity, identity)
        then
            step.SetUpdates(Backlog.removeAt step.Owner slot step.State.Updates)

    /// R8.7: queues a new item, and removes those that its key invalidates. The cost is linear in the items that
    /// wait, as only the keys know what they invalidate.
    let enqueueBroadcast (step: StepContext<'Id>) (key: BroadcastKey) (payload: Payload) : unit =
        for slot in step.State.Broadcasts.Count - 1 .. -1 .. 0 do
            if key.Invalidates step.State.Broadcasts.Entries[slot].Item.Key then
                step.SetBroadcasts(Backlog.removeAt step.Owner slot step.State.Broadcasts)

        let item = { Key = key; Payload = payload }

        // Broadcasts have no address to hash: a draw spreads them over the index, which finds a slot again.
        step.SetBroadcasts(
            Backlog.add
                step.Owner
                item
                (int (RandomGenerator.next &step.Random))
                payload.Length
                step.Transmissions
                step.State.Broadcasts
        )
