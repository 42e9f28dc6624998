namespace Swim.Core

open System
open Swim

/// The contents of shared items for those that ask: members that lack them (R17.2), and owners of events (R17.3).
[<RequireQualifiedAccess>]
module internal Answering =

    /// The bytes of an item in a packet.
    let sizeOf (step: StepContext<'Id>) (item: SharedItem<'Id>) : int = Packet.itemSize step.Rules item

    /// The bytes that a message has for items.
    let roomIn (step: StepContext<'Id>) (most: int) destination message : int =
        let header = Sending.headerTo step destination message
        most - step.Rules.Sizes.HeaderSize &header - Packet.ItemsOverhead

    /// Sends items in as many packets as they need.
    let sendAll
        (step: StepContext<'Id>)
        (message: Message<'Id>)
        destination
        channel
        (items: ResizeArray<SharedItem<'Id>>)
        : unit =
        let mutable first = 0

        while first < items.Count do
            let most =
                roomIn step (Sending.mostFor step destination message.Kind channel) destination message

            let mutable room = most - sizeOf step items[first]
            let mutable next = first + 1

            while next < items.Count && sizeOf step items[next] <= room do
                room <- room - sizeOf step items[next]
                next <- next + 1

            // What is too long for a datagram goes over a stream.
            let channel = if sizeOf step items[first] > most then PacketChannel.Stream else channel

            Sending.sendItems step message destination channel (items.GetRange(first, next - first))
            first <- next

    /// What we know of the thing that an item is about.
    let private known (step: StepContext<'Id>) (item: SharedItem<'Id>) : SharedItem<'Id> voption =
        if item.Kind = SharedItemKind.Metadata then
            if step.IsOurs item.Owner then
                step.State.Shared.Metadata
            else
                let position = MemberTable.find step.Identities item.Owner step.State.Members
                if position < 0 then ValueNone else step.State.Members.Rows[position].Metadata
        else
            let items = step.State.Shared.Items
            let position = ItemTable.find step.Identities item items
            if position < 0 then ValueNone else ValueSome items[position]

    /// An answer to an event of this member.
    let private answerTo (event: SharedItem<'Id>) (owner: 'Id) (content: Payload) : SharedItem<'Id> =
        SharedItem(SharedItemKind.Answer, event.Key, owner, event.Version, content.Length, content)

    /// R17.3: the answer that waits for the member that asked, as if it had said it: so there is one for each event.
    let private waitingFor (step: StepContext<'Id>) (asking: 'Id) (asked: SharedItem<'Id>) =
        known step (answerTo asked asking ReadOnlyMemory.Empty)
        |> ValueOption.map (fun waiting -> answerTo waiting step.State.Identity waiting.Content)

    /// R17.2: answers a request for contents. Only a stream shows that the member that asks is where it says.
    let answerRequest (step: StepContext<'Id>) (source: 'Id) (asked: ArraySegment<SharedItem<'Id>>) : unit =
        if step.Channel = PacketChannel.Stream then
            let found = ResizeArray()

            for index in 0 .. asked.Count - 1 do
                let item = asked[index]

                let answer =
                    if item.Kind = SharedItemKind.Answer then
                        waitingFor step source item
                    else
                        known step item

                match answer with
                | ValueSome item when not item.IsNotice -> found.Add item
                | _ -> ()

            sendAll step Message.items source PacketChannel.Stream found

    /// R17.3, R18.4: tells a stranger that there is an answer, which waits until it is asked for over a stream, for as long as
    /// the event is fresh.
    let private offer (step: StepContext<'Id>) (asked: SharedItem<'Id>) (content: Payload) : unit =
        let shared = step.State.Shared
        let event = ItemTable.find step.Identities asked shared.Items

        let isFresh =
            event >= 0 && asked.Kind = SharedItemKind.Event && not shared.Items.Rows[event].IsSpent

        let answer = answerTo asked asked.Owner content
        let position = ItemTable.find step.Identities answer shared.Items

        if not (step.HasRoom(RoomClaim.Granted, answer)) then
            step.Report SwimError.NoRoom
        elif isFresh then
            let row = { Item = answer; IsSpent = true }
            let items = ItemTable.put step.Identities step.Owner position row shared.Items
            step.SetShared { shared with Items = items }
            let notice = (answerTo asked step.State.Identity content).Notice
            Sending.sendItems step Message.items asked.Owner PacketChannel.Datagram (ResizeArray [ notice ])

    /// R17.3: answers an event, to its owner alone.
    let answerEvent (step: StepContext<'Id>) (asked: SharedItem<'Id>) (content: Payload) : unit =
        let answer = answerTo asked step.State.Identity content

        // One that we gave up asks no more.
        if step.IsOurs asked.Owner then
            step.Emit(Deliver answer)
        elif not (step.IsAtOurAddress asked.Owner) then
            let header = Sending.headerTo step asked.Owner Message.items
            // The event came from any member. There is room for an answer as long as it, and always for a notice.
            let longer = max (sizeOf step (asked.Carrying false)) (sizeOf step answer.Notice)
            let size = step.Rules.Sizes.HeaderSize &header + Packet.ItemsOverhead + longer
            let question = { header with Source = asked.Owner; Destination = step.State.Identity }
            let isStranger = Strangers.hearAgain step &question size
            let most = Sending.mostFor step asked.Owner MessageKind.Items PacketChannel.Datagram

            if isStranger && sizeOf step answer > roomIn step most asked.Owner Message.items then
                offer step asked content
            else
                sendAll step Message.items asked.Owner PacketChannel.Datagram (ResizeArray [ answer ])

    /// R17.3: the answer to an event waits no more.
    let release (step: StepContext<'Id>) (event: SharedItem<'Id>) : unit =
        let shared = step.State.Shared
        let answer = answerTo event event.Owner ReadOnlyMemory.Empty
        let position = ItemTable.find step.Identities answer shared.Items

        if position >= 0 then
            let items = ItemTable.remove step.Identities step.Owner position shared.Items
            step.SetShared { shared with Items = items }
