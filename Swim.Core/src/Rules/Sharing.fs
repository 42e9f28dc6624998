namespace Swim.Core

open System
open Swim

/// What members say to all others: metadata, states and events (R17).
[<RequireQualifiedAccess>]
module internal Sharing =

    /// Tells the user of a new item. R17.11: an event from before our start is only passed on.
    let private deliver (step: StepContext<'Id>) (item: SharedItem<'Id>) : unit =
        if item.Kind <> SharedItemKind.Event || isNull item.Age || not item.Age.PrecedesStart then
            step.Emit(Deliver item)

    /// R17.2: takes a state or an event into the table. R17.11: passing an event on does not renew it.
    let private keep (step: StepContext<'Id>) (item: SharedItem<'Id>) : unit =
        let shared = step.State.Shared
        let position = ItemTable.find step.Identities item shared.Items

        let items =
            ItemTable.put step.Identities step.Owner position { Item = item; IsSpent = false } shared.Items

        step.SetShared { shared with Items = items; Clock = max shared.Clock item.Version }

        if item.Kind = SharedItemKind.Event then
            let fresh =
                if isNull item.Age then
                    SharedKnowledge.Freshness
                else
                    item.Age.Remaining SharedKnowledge.Freshness

            step.Schedule(ForgetEvent(item.Owner, item.Version), fresh)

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
        ItemQueue.enqueue step item
        item

    /// R17.6: the version of a state that a host writes at `time`. It counts from that key alone, so a wrong clock stays with its keys.
    let private versionAt (step: StepContext<'Id>) (state: SharedItem<'Id>) (time: uint64) : uint64 =
        let shared = step.State.Shared
        let position = ItemTable.find step.Identities state shared.Items

        let known =
            if not (RuleEdition.hasIndependentKeys step.State.RuleEdition) then shared.Clock
            elif position >= 0 then shared.Items[position].Version
            else 0UL

        max (known + 1UL) (min time SharedKnowledge.MaxVersion)

    /// Tells our user what we have said, and begins to spread it with a few members.
    let private announce (step: StepContext<'Id>) (item: SharedItem<'Id>) : unit =
        deliver step item

        if not step.State.HasLeft then
            ItemQueue.gossip step step.Rules.Config.IndirectProbes

    /// R17.2: says a state or an event to all members, with this version.
    let private say
        (step: StepContext<'Id>)
        (claim: RoomClaim)
        (draft: SharedItem<'Id>)
        (version: uint64)
        : unit =
        let item =
            SharedItem(
                draft.Kind,
                draft.Key,
                draft.Owner,
                version,
                draft.Length,
                draft.Content,
                Age = draft.Age
            )

        if step.HasRoom(claim, item) then
            keep step item
            ItemQueue.enqueue step item
            announce step item
        else
            step.Report SwimError.NoRoom

    /// R17.2: says a state or an event with the next Lamport time.
    let private sayNext (step: StepContext<'Id>) (draft: SharedItem<'Id>) : unit =
        say step RoomClaim.Own draft (step.State.Shared.Clock + 1UL)

    /// R17: says something to all members.
    let share (step: StepContext<'Id>) (kind: SharedItemKind) (key: string) (content: Payload) : unit =
        if kind = SharedItemKind.Metadata then
            let version =
                match step.State.Shared.Metadata with
                | ValueSome before -> before.Version + 1UL
                | ValueNone -> 1UL

            announce step (describe step version content)
        else
            sayNext step (SharedItem(kind, key, step.State.Identity, 0UL, content.Length, content))

    /// R17.1: our identity changed, so what we say of ourselves is said anew.
    let renew (step: StepContext<'Id>) : unit =
        match step.State.Shared.Metadata with
        | ValueSome metadata -> describe step (metadata.Version + 1UL) metadata.Content |> ignore
        | ValueNone -> ()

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
            && ItemQueue.slotOf step told < 0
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
                if item.Kind = SharedItemKind.Event && ForgettingEvents.wasForgotten step item then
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

    /// The most items in a packet that are certainly news, whatever their size.
    [<Literal>]
    let private MaxNews = 16

    /// R16.12: whether these items have come from a sync or a handover. Gossip would need minutes for them, and would repeat what most members have.
    let private isBulk (step: StepContext<'Id>) (items: ArraySegment<SharedItem<'Id>>) : bool =
        items.Count > MaxNews
        && RuleEdition.hasQuietBulk step.State.RuleEdition
        && Seq.sumBy (fun (item: SharedItem<'Id>) -> item.Content.Length) items >
            step.Rules.Config.MaxPacketSize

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
        let isBulk = isBulk step items
        let mutable isFull = false

        for index in 0 .. items.Count - 1 do
            // R17.11: an event that came without its age is passed on with the time since its arrival.
            let item = items[index].Carrying true

            // A sync can overtake the gossip about an event, so its age decides whether the event belongs to the past.
            let isPast =
                isJoining
                && item.Kind = SharedItemKind.Event
                && not (items[index].CarriesAge && item.Age.IsNews)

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
                | ValueSome _ when
                    item.Kind <> SharedItemKind.Metadata && not (step.HasRoom(RoomClaim.Granted, item))
                    ->
                    isFull <- true
                | ValueSome _ when item.IsNotice && not isPast -> missing.Add item
                | ValueSome position ->
                    if item.Kind = SharedItemKind.Metadata then
                        keepMetadata step position item
                    else
                        keep step item

                    if disseminates && not (isBulk && item.Kind = SharedItemKind.State) then
                        ItemQueue.enqueue step item

                    if not isPast then
                        deliver step item
                | ValueNone -> ()

        if isFull then
            step.Report SwimError.NoRoom

        if missing.Count > 0 then
            Answering.sendAll step Message.itemRequest source PacketChannel.Stream missing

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

        let age = if kind = SharedItemKind.Event then state.Age else null

        let told =
            SharedItem(kind, state.Key, state.Owner, state.Version, content.Length, content, Age = age)

        let item = told.Carrying true
        let shared = step.State.Shared
        let position = ItemTable.find step.Identities item shared.Items
        let isCurrent = position >= 0 && shared.Items[position].Version = item.Version

        match change with
        | StateChange.Say when step.State.HasLeft -> step.Report SwimError.NotConnected
        | StateChange.Say
        | StateChange.SayEvent -> sayNext step item
        | StateChange.SayAt -> say step RoomClaim.Own item (versionAt step item item.Version)
        | StateChange.SayPastLimit -> say step RoomClaim.Granted item (versionAt step item item.Version)
        | StateChange.Restate
        | StateChange.RestateEvent when (placeOf step item).IsSome && step.HasRoom(RoomClaim.Granted, item) ->
            keep step item
            ItemQueue.enqueue step item
            deliver step item
        // R17.7: a member that has joined after this event gets its content only to pass it on.
        | StateChange.RestateEvent when
            isCurrent
            && shared.Items[position].IsNotice
            && not shared.Items.Rows[position].IsSpent
            && step.HasRoom(RoomClaim.Granted, item)
            ->
            let row = { Item = item; IsSpent = false }
            let items = ItemTable.put step.Identities step.Owner position row shared.Items
            step.SetShared { shared with Items = items }
            ItemQueue.enqueue step item
        | StateChange.Spend when isCurrent && shared.Items[position].Length = 0 ->
            let spent = { Item = shared.Items[position]; IsSpent = true }
            let items = ItemTable.put step.Identities step.Owner position spent shared.Items
            step.SetShared { shared with Items = items }
            ItemQueue.withdraw step item
        | StateChange.Drop when isCurrent && shared.Items.Rows[position].IsSpent ->
            let items = ItemTable.remove step.Identities step.Owner position shared.Items
            step.SetShared { shared with Items = items }
        | _ -> ()
