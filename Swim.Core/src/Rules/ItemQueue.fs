namespace Swim.Core

open Swim

/// The shared items that wait to be passed on by gossip (R17.2).
[<RequireQualifiedAccess>]
module internal ItemQueue =

    /// Returns the slot of the queued item that `item` would replace, or -1.
    let slotOf (step: StepContext<'Id>) (item: SharedItem<'Id>) : int =
        let queue = step.State.Shared.Queue

        queue.Index
        |> SlotIndex.findWhere (ItemTable.hashOf step.Identities item) (fun slot ->
            ItemTable.isSameThing step.Identities queue.Entries[slot].Item item)

    /// Queues an item in place of an older version. An item that is too large for a datagram is queued as a notice, which has no content.
    let enqueue (step: StepContext<'Id>) (item: SharedItem<'Id>) : unit =
        let most = Sending.mostOf step PacketChannel.Datagram
        let room = Answering.roomIn step most step.State.Identity Message.items
        let needsAge = item.CarriesAge && item.Age.Carriage = AgeCarriage.Required
        let item = if needsAge then item else Packet.fitting step.Rules room item
        let item = if Answering.sizeOf step item <= room then item else item.Notice
        let size = Answering.sizeOf step item
        let queue = step.State.Shared.Queue
        let slot = slotOf step item

        if size <= room then
            let queue =
                if slot >= 0 then
                    Backlog.replaceAt step.Owner slot item size step.Transmissions queue
                else
                    let hash = ItemTable.hashOf step.Identities item
                    Backlog.add step.Owner item hash size step.Transmissions queue

            step.SetShared { step.State.Shared with Queue = queue }

    /// Sends what is queued to one member, if any of it fits.
    let gossipWith (step: StepContext<'Id>) (destination: 'Id) : unit =
        let most = Sending.mostOf step PacketChannel.Datagram
        let room = Answering.roomIn step most destination Message.items
        let chosen = ResizeArray<SharedItem<'Id>>()

        let struct (queue, _) = Backlog.fill step.Owner room 0 -1 chosen step.State.Shared.Queue

        step.SetShared { step.State.Shared with Queue = queue }

        if chosen.Count > 0 then
            Sending.sendItems step Message.items destination PacketChannel.Datagram chosen

    /// Sends what is queued to `count` active members.
    let gossip (step: StepContext<'Id>) (count: int) : unit =
        if step.State.Shared.Queue.Count > 0 then
            for destination in Choosing.active step count ValueNone false do
                gossipWith step destination

    /// R17.2, R17.4: removes an item from the queue, because a spent item is no longer gossiped.
    let withdraw (step: StepContext<'Id>) (event: SharedItem<'Id>) : unit =
        let queue = step.State.Shared.Queue
        let slot = slotOf step event

        if slot >= 0 then
            step.SetShared { step.State.Shared with Queue = Backlog.removeAt step.Owner slot queue }
