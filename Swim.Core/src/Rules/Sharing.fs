namespace Swim.Core

open System
open Swim

/// What members say to all others: metadata, states and events (R17).
[<RequireQualifiedAccess>]
module internal Sharing =

    /// The bytes of the largest content that a sync carries; a longer one is asked for.
    [<Literal>]
    let private MaxInSync = 1024

    /// The slot of what waits to be passed on about the same thing, or -1.
    let private slotOf (step: StepContext<'Id>) (item: SharedItem<'Id>) : int =
        let queue = step.State.Shared.Queue

        queue.Index
        |> SlotIndex.findWhere (ItemTable.hashOf step.Identities item) (fun slot ->
            ItemTable.isSameThing step.Identities queue.Entries[slot].Item item)

    /// Queues an item in place of an older one about the same thing. One that no datagram has room for becomes a notice.
    let private enqueue (step: StepContext<'Id>) (item: SharedItem<'Id>) : unit =
        let most = Sending.mostOf step PacketChannel.Datagram
        let room = Answering.roomIn step most step.State.Identity Message.items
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

    /// Sends what is queued to `count` active members.
    let gossip (step: StepContext<'Id>) count : unit =
        if step.State.Shared.Queue.Count > 0 then
            for destination in Choosing.active step count ValueNone false do
                let most = Sending.mostOf step PacketChannel.Datagram
                let room = Answering.roomIn step most destination Message.items
                let chosen = ResizeArray<SharedItem<'Id>>()

                let struct (queue, _) = Backlog.fill step.Owner room 0 -1 chosen step.State.Shared.Queue

                step.SetShared { step.State.Shared with Queue = queue }

                if chosen.Count > 0 then
                    Sending.sendItems step Message.items destination PacketChannel.Datagram chosen

    let private deliver (step: StepContext<'Id>) (item: SharedItem<'Id>) : unit = step.Emit(Deliver item)

    /// R17.2: takes a state or an event into the table.
    let private keep (step: StepContext<'Id>) (item: SharedItem<'Id>) : unit =
        let shared = step.State.Shared
        let position = ItemTable.find step.Identities item shared.Items

        let items =
            ItemTable.put step.Identities step.Owner position { Item = item; IsSpent = false } shared.Items

        step.SetShared { shared with Items = items; Clock = max shared.Clock item.Version }

        if item.Kind = SharedItemKind.Event then
            step.Schedule(ForgetEvent(item.Owner, item.Version), SharedKnowledge.Freshness)

    /// R17.1: takes what a member says of itself into its row.
    let private keepMetadata (step: StepContext<'Id>) position (item: SharedItem<'Id>) : unit =
        let row = step.State.Members.Rows[position] |> Row.withMetadata (ValueSome item)

        step.SetMembers(
            MemberTable.replace step.Comparer step.Owner &step.Random position &row step.State.Members
        )

    /// R17.1: from now on this is what we say of ourselves.
    let private describe (step: StepContext<'Id>) (version: uint64) (content: Payload) : SharedItem<'Id> =
        let item =
            SharedItem(SharedItemKind.Metadata, "", step.State.Identity, version, content.Length, content)

        step.SetShared { step.State.Shared with Metadata = ValueSome item }
        enqueue step item
        item

    /// R17.2: whether the table has room for a state or an event.
    let private hasRoom (step: StepContext<'Id>) (item: SharedItem<'Id>) : bool =
        ItemTable.hasRoom step.Identities item step.State.Shared.Items

    /// R17: says something to all members, and begins with a few. `owner` is that of a state or an event, and `time` is
    /// the lowest version that it may get (R17.6).
    let share
        (step: StepContext<'Id>)
        (owner: 'Id)
        (time: uint64)
        kind
        (key: string)
        (content: Payload)
        : unit =
        let shared = step.State.Shared

        let said =
            if kind = SharedItemKind.Metadata then
                let version =
                    match shared.Metadata with
                    | ValueSome before -> before.Version + 1UL
                    | ValueNone -> 1UL

                ValueSome(describe step version content)
            else
                let version = max (shared.Clock + 1UL) (min time SharedKnowledge.MaxVersion)
                let item = SharedItem(kind, key, owner, version, content.Length, content)

                if hasRoom step item then
                    keep step item
                    enqueue step item
                    ValueSome item
                else
                    ValueNone

        match said with
        | ValueSome item ->
            deliver step item

            if not step.State.HasLeft then
                gossip step step.Rules.Config.IndirectProbes
        | ValueNone -> step.Report SwimError.NoRoom

    /// R17.1: our identity changed, so what we say of ourselves is said anew.
    let renew (step: StepContext<'Id>) : unit =
        match step.State.Shared.Metadata with
        | ValueSome metadata -> describe step (metadata.Version + 1UL) metadata.Content |> ignore
        | ValueNone -> ()

    /// R17.2: whether an event was forgotten, or is older than one of the same member that was.
    let private wasForgotten (step: StepContext<'Id>) (event: SharedItem<'Id>) : bool =
        let items = step.State.Shared.Items
        let trace = ItemTable.trace event
        let position = ItemTable.find step.Identities trace items
        position >= 0 && not (ItemTable.isNewer step.Identities items[position] trace)

    /// R17.2: whether a version can follow one that we know. Without a bound forged items could lead to the highest version
    /// there is, and end all later ones.
    let private isPlausible (known: uint64) (version: uint64) : bool =
        let highest = max known SharedKnowledge.MaxVersion
        version <= highest || version - highest <= SharedKnowledge.MaxVersionStep

    /// R17.1: others may have this as what we say of ourselves. If we never said it, and what we say does not replace it, we
    /// say ours again, above it; but not while that waits to be passed on already, so that no sender can have us say it faster.
    let private refute (step: StepContext<'Id>) (told: SharedItem<'Id>) : unit =
        let struct (version, content) =
            match step.State.Shared.Metadata with
            | ValueSome own -> struct (own.Version, own.Content)
            | ValueNone -> struct (0UL, ReadOnlyMemory.Empty)

        let isOurs =
            told.Length = content.Length
            && (told.IsNotice || told.Content.Span.SequenceEqual content.Span)

        if
            (told.Version > version || (told.Version = version && not isOurs))
            && isPlausible version told.Version
            && slotOf step told < 0
        then
            describe step (told.Version + 1UL) content |> ignore

    /// Where a new item belongs: the position of its member, or -1; none if the item is not new, or is of no use here.
    let private placeOf (step: StepContext<'Id>) (item: SharedItem<'Id>) : int voption =
        if item.Kind = SharedItemKind.Metadata then
            let members = step.State.Members
            let position = MemberTable.find step.Identities item.Owner members

            if
                position >= 0
                && step.Identities.SameIdentity(members[position].Identity, item.Owner)
                && (match members.Rows[position].Metadata with
                    | ValueSome known ->
                        item.Version > known.Version && isPlausible known.Version item.Version
                    | ValueNone -> isPlausible 0UL item.Version)
            then
                ValueSome position
            else
                ValueNone
        elif not (isPlausible step.State.Shared.Clock item.Version) then
            ValueNone
        else
            let items = step.State.Shared.Items
            let position = ItemTable.find step.Identities item items

            if position < 0 then
                if item.Kind = SharedItemKind.Event && wasForgotten step item then
                    ValueNone
                else
                    ValueSome -1
            elif
                item.Kind = SharedItemKind.State && ItemTable.isNewer step.Identities items[position] item
            then
                ValueSome -1
            else
                ValueNone

    /// Whether this is an answer to a fresh event of ours (R17.3).
    let private isAsked (step: StepContext<'Id>) (answer: SharedItem<'Id>) : bool =
        let event =
            SharedItem(
                SharedItemKind.Event,
                answer.Key,
                step.State.Identity,
                answer.Version,
                0,
                ReadOnlyMemory.Empty
            )

        let items = step.State.Shared.Items
        let position = ItemTable.find step.Identities event items
        position >= 0 && not items.Rows[position].IsSpent

    /// R17: takes items that a member told us, and asks for the contents that are missing. `isJoining` tells whether they
    /// are what happened before we were there: old events are not told to the user.
    let accept
        (step: StepContext<'Id>)
        (source: 'Id)
        disseminates
        isJoining
        (items: ArraySegment<SharedItem<'Id>>)
        =
        let missing = ResizeArray()
        let mutable isFull = false

        for index in 0 .. items.Count - 1 do
            let item = items[index]

            if item.Kind = SharedItemKind.Answer then
                // A stream is opened for nothing else.
                if not item.IsNotice then
                    deliver step item
                elif isAsked step item then
                    missing.Add item
            elif item.Kind = SharedItemKind.Metadata && step.IsOurs item.Owner then
                refute step item
            else
                match placeOf step item with
                | ValueSome _ when item.Kind <> SharedItemKind.Metadata && not (hasRoom step item) ->
                    isFull <- true
                | ValueSome _ when item.IsNotice && not (isJoining && item.Kind = SharedItemKind.Event) ->
                    missing.Add item
                | ValueSome position ->
                    if item.Kind = SharedItemKind.Metadata then
                        keepMetadata step position item
                    else
                        keep step item

                    if disseminates then
                        enqueue step item

                    if not (isJoining && item.Kind = SharedItemKind.Event) then
                        deliver step item
                | ValueNone -> ()

        if isFull then
            step.Report SwimError.NoRoom

        if missing.Count > 0 then
            Answering.sendAll step Message.itemRequest source PacketChannel.Stream missing

    /// R17.2, R17.4: what is spent is not passed on.
    let private withdraw (step: StepContext<'Id>) (event: SharedItem<'Id>) : unit =
        let queue = step.State.Shared.Queue
        let slot = slotOf step event

        if slot >= 0 then
            step.SetShared { step.State.Shared with Queue = Backlog.removeAt step.Owner slot queue }

    /// R17.2: removes what is at a position of the table, and leaves a trace of it if it is the latest of its member.
    let private bury (step: StepContext<'Id>) position : unit =
        let shared = step.State.Shared
        let trace = ItemTable.trace shared.Items[position]
        let items = ItemTable.remove step.Identities step.Owner position shared.Items
        let known = ItemTable.find step.Identities trace items

        if known < 0 || ItemTable.isNewer step.Identities items[known] trace then
            let row = { Item = trace; IsSpent = true }
            step.SetShared { shared with Items = ItemTable.put step.Identities step.Owner known row items }
            step.Schedule(ForgetEvent(trace.Owner, trace.Version), step.Rules.Config.RemoveDownAfter)
        else
            step.SetShared { shared with Items = items }

    /// R17.2: an event is not fresh any more: it is remembered for as long again, and then as the latest of its member, so
    /// that it is not told twice.
    let forgetEvent (step: StepContext<'Id>) (owner: 'Id) (version: uint64) : unit =
        let event = SharedItem(SharedItemKind.Event, "", owner, version, 0, ReadOnlyMemory.Empty)
        Answering.release step event
        let shared = step.State.Shared
        let position = ItemTable.find step.Identities event shared.Items

        if position < 0 then
            let trace = ItemTable.find step.Identities (ItemTable.trace event) shared.Items

            // The trace of a later event has a timer of its own.
            if trace >= 0 && shared.Items[trace].Version = version then
                let items = ItemTable.remove step.Identities step.Owner trace shared.Items
                step.SetShared { shared with Items = items }
        elif shared.Items.Rows[position].IsSpent then
            bury step position
        else
            let spent = { Item = shared.Items[position].Notice; IsSpent = true }
            let items = ItemTable.put step.Identities step.Owner position spent shared.Items
            step.SetShared { shared with Items = items }
            withdraw step event
            step.Schedule(ForgetEvent(owner, version), SharedKnowledge.Freshness)

    /// R17.9: takes the metadata of another member from the host.
    let restateMetadata (step: StepContext<'Id>) (told: SharedItem<'Id>) : unit =
        let content = told.Content

        let item =
            SharedItem(SharedItemKind.Metadata, "", told.Owner, told.Version, content.Length, content)

        match placeOf step item with
        | ValueSome position when not (step.IsOurs item.Owner) ->
            keepMetadata step position item
            deliver step item
        | _ -> ()

    /// R17.4, R17.6, R17.8: changes a state as the host asks. The request does nothing if a later value has replaced the one that it names.
    let change (step: StepContext<'Id>) (change: StateChange) (state: SharedItem<'Id>) : unit =
        let content = state.Content

        let kind =
            match change with
            | StateChange.SayEvent
            | StateChange.RestateEvent -> SharedItemKind.Event
            | _ -> SharedItemKind.State

        let item = SharedItem(kind, state.Key, state.Owner, state.Version, content.Length, content)

        let shared = step.State.Shared
        let position = ItemTable.find step.Identities item shared.Items
        let isCurrent = position >= 0 && shared.Items[position].Version = item.Version

        match change with
        | StateChange.Say when step.State.HasLeft -> step.Report SwimError.NotConnected
        | StateChange.Say
        | StateChange.SayEvent -> share step item.Owner 0UL item.Kind item.Key content
        | StateChange.SayAt -> share step item.Owner item.Version item.Kind item.Key content
        | StateChange.Restate
        | StateChange.RestateEvent when (placeOf step item).IsSome && hasRoom step item ->
            keep step item
            enqueue step item
            deliver step item
        // R17.7: a member that has joined after this event gets its content only to pass it on.
        | StateChange.RestateEvent when
            isCurrent
            && shared.Items[position].IsNotice
            && not shared.Items.Rows[position].IsSpent
            && hasRoom step item
            ->
            let row = { Item = item; IsSpent = false }
            let items = ItemTable.put step.Identities step.Owner position row shared.Items
            step.SetShared { shared with Items = items }
            enqueue step item
        | StateChange.Spend when isCurrent && shared.Items[position].Length = 0 ->
            let spent = { Item = shared.Items[position]; IsSpent = true }
            let items = ItemTable.put step.Identities step.Owner position spent shared.Items
            step.SetShared { shared with Items = items }
            withdraw step item
        | StateChange.Drop when isCurrent && shared.Items.Rows[position].IsSpent ->
            let items = ItemTable.remove step.Identities step.Owner position shared.Items
            step.SetShared { shared with Items = items }
        | _ -> ()

    /// What a packet of a sync says of an item: its content too if that is short.
    let forSync (item: SharedItem<'Id>) : SharedItem<'Id> =
        if item.Length <= MaxInSync then item else item.Notice
