namespace Swim.Core

open System
open Swim

/// Comparing what members know, and exchanging what differs (R16).
[<RequireQualifiedAccess>]
module internal Syncing =

    /// The bytes of a piece of a sync over a stream, so that a step stays short.
    [<Literal>]
    let private MaxPieceSize = 65_536

    let private set (step: StepContext<'Id>) phase (peer: 'Id voption) channel : uint64 =
        let progress = step.State.Sync

        step.Change().Sync <-
            {
                Phase = phase
                Sequence = progress.Sequence + 1UL
                Peer = peer
                Channel = channel
                IsJoining = progress.IsJoining
                Digest = progress.Digest
                HasLearned = progress.Phase = SyncPhase.Syncing && progress.Digest <> step.Digest
            }

        progress.Sequence + 1UL

    /// R17.2: we know what the others know, so the events of later syncs are not from before our time.
    let private endJoining (step: StepContext<'Id>) : unit =
        if step.State.Sync.IsJoining then
            step.Change().Sync <- { step.State.Sync with IsJoining = false }

    let private rest (step: StepContext<'Id>) : unit =
        set step SyncPhase.Resting ValueNone PacketChannel.Datagram |> ignore

    let private await (step: StepContext<'Id>) (peer: 'Id) (wait: TimeSpan) : unit =
        step.Schedule(SyncDue(set step SyncPhase.Waiting (ValueSome peer) PacketChannel.Stream), wait)

    /// The bytes that a message of a sync has after its header.
    let private roomFor (step: StepContext<'Id>) destination message channel : int =
        let header = Sending.headerTo step destination message

        min MaxPieceSize (Sending.mostFor step destination message.Kind channel)
        - step.Rules.Sizes.HeaderSize &header

    /// The bytes that it has for records after its part.
    let private roomForRecords (step: StepContext<'Id>) destination message channel (ranges: bool[]) : int =
        roomFor step destination message channel
        - SyncPart.SizeOf(0, ranges.Length)
        - Rules.UpdatesOverhead
        - Packet.ItemsOverhead

    let private newPiece
        (step: StepContext<'Id>)
        (destination: 'Id)
        (message: Message<'Id>)
        (channel: PacketChannel)
        (ranges: bool[])
        : SyncPiece<'Id> =
        let room = roomForRecords step destination message channel ranges

        let withheld =
            Sending.mostOf step channel - Sending.mostFor step destination message.Kind channel

        SyncPiece(step, room, room + withheld)

    /// The sums of so many ranges of all that we know, ourselves included (R16.1).
    let private ownSums (step: StepContext<'Id>) count : uint64[] =
        let members = Digest.sums count step.State.Members.Digest
        let items = Digest.sums count step.State.Shared.Items.Digest
        let place = HashIndex.place (step.Identities.AddressHash step.State.Identity)
        let own = int (uint64 place * uint64 count >>> 32)

        Array.init count (fun range ->
            members[range] + items[range] + (if range = own then step.OwnDigest else 0UL))

    /// R16.3: sends our sums, and waits for an answer. If a stranger's question leaves no room for them (R18.4), the sync ends,
    /// because no timer would end it later.
    let private start (step: StepContext<'Id>) (peer: 'Id) channel : unit =
        let room = roomFor step peer Message.syncDigest channel - SyncPart.SizeOf(0, 0)
        let count = Digest.rangesThatFit room

        if count > 0 then
            let sequence = set step SyncPhase.Syncing (ValueSome peer) channel
            step.Change().Sync <- { step.State.Sync with Digest = step.Digest }
            let part = SyncPart.OfSums(ownSums step count)
            Sending.sendSync step Message.syncDigest peer channel part (ResizeArray()) (ResizeArray())
            step.Schedule(SyncDue sequence, step.Rules.Config.ProbePeriod)
        elif step.State.Sync.Phase <> SyncPhase.Resting then
            rest step

    /// No stream leads to the member that we sync with. A stranger gets no datagram as long as a sync needs, so we wait
    /// until it, or another member whose digest differs, may have answered a probe (R18.4).
    let private startByDatagrams (step: StepContext<'Id>) (peer: 'Id) : unit =
        if Strangers.isProven step peer then
            start step peer PacketChannel.Datagram
        else
            await step peer (step.Rules.Config.ProbePeriod + step.Rules.Config.ProbeRtt)

    /// R16.2: a digest that differs may only be news on its way, so a sync begins if they differ for longer than that.
    let hearDigest (step: StepContext<'Id>) (source: 'Id) (digest: uint64) : unit =
        if
            step.Rules.Config.Syncs
            && step.State.Connection = ConnectionState.Active
            && step.Hearsay <> Hearsay.FromStranger
        then
            let progress = step.State.Sync

            if digest = step.Digest then
                endJoining step
                let progress = step.State.Sync

                if progress.Phase <> SyncPhase.Syncing && (progress.Peer.IsSome || progress.HasLearned) then
                    step.Change().Sync <- { progress with Peer = ValueNone; HasLearned = false }
            elif Strangers.isFull step then
                // R18.4: two full tables stay different.
                ()
            elif progress.Phase = SyncPhase.Waiting then
                step.Change().Sync <- { progress with Peer = ValueSome source }
            elif
                progress.Phase = SyncPhase.Resting
                && ItemRoom.overflows step.State.Room step.State.Shared.Items.Usage
            then
                // R17.10: tables that overflow stay different, so a sync brings little.
                await step source SharedKnowledge.Freshness
            elif progress.Phase = SyncPhase.Resting && progress.HasLearned then
                start step source PacketChannel.Stream
            elif progress.Phase = SyncPhase.Resting then
                await step source (Sizing.spreading &step.Rules.Config step.KnownMembers)

    /// R16.2: the time for news to spread, or for an answer, is over. No answer over a stream may mean that none leads to
    /// the other, which a host finds out later than we ask (R16.3).
    let fire (step: StepContext<'Id>) (sequence: uint64) : unit =
        let progress = step.State.Sync

        if sequence = progress.Sequence && progress.Phase <> SyncPhase.Resting then
            match progress.Peer with
            | ValueSome peer when
                step.Rules.Config.Syncs && MemberTable.isActive step.Identities peer step.State.Members
                ->
                if progress.Phase = SyncPhase.Waiting then start step peer PacketChannel.Stream
                elif progress.Channel = PacketChannel.Stream then startByDatagrams step peer
                else rest step
            | _ -> rest step

    /// R16.4. A member that returns was there before the events that it missed (R17.2).
    let join (step: StepContext<'Id>) (peer: 'Id) (returns: bool) : unit =
        if step.Rules.Config.Syncs && step.State.Connection = ConnectionState.Active then
            step.Change().Sync <- { step.State.Sync with IsJoining = not returns }
            start step peer PacketChannel.Stream

    /// R17.7: syncs with a member that the host has chosen, in place of any sync in progress.
    let fetch (step: StepContext<'Id>) (peer: 'Id) : unit =
        if
            step.Rules.Config.Syncs
            && step.State.Connection = ConnectionState.Active
            && MemberTable.isActive step.Identities peer step.State.Members
        then
            start step peer PacketChannel.Stream

    /// R16.3: no stream leads to the member that we sync with.
    let continueByDatagrams (step: StepContext<'Id>) (peer: 'Id) : unit =
        let progress = step.State.Sync

        match progress.Peer with
        | ValueSome other when
            progress.Phase = SyncPhase.Syncing
            && progress.Channel = PacketChannel.Stream
            && step.Identities.SameIdentity(other, peer)
            ->
            startByDatagrams step peer
        | _ -> ()

    /// R16.3: tells what we know in these ranges from `first` on, as much as fits. `suspects` names as Suspect what is Down in our view alone.
    let private sendRecords
        (step: StepContext<'Id>)
        (destination: 'Id)
        channel
        ranges
        (first: uint32)
        (suspects: bool)
        : unit =
        let piece = newPiece step destination Message.syncRecords channel ranges
        let members = step.State.Members
        let items = step.State.Shared.Items

        let addMember position =
            let row = members.Rows[position]
            let record = if suspects then Row.lacked &row else Row.shared &row

            not (Row.isShared &row)
            || piece.TryAdd(ValueSome record, ValueOption.map SyncItems.withShortContent row.Metadata)

        let addItem position =
            items.Rows[position].IsSpent
            || piece.TryAdd(ValueNone, ValueSome(SyncItems.listed step channel ranges items[position]))

        let last = SyncPlaces.gather ranges first UInt32.MaxValue addMember members.Index
        let last = SyncPlaces.gather ranges first last addItem items.Index
        let part = SyncPart.OfRanges(ranges, first, last)

        // What we say of ourselves, as our record is in the header.
        if first = 0u then
            piece.TryAdd(ValueNone, ValueOption.map SyncItems.withShortContent step.State.Shared.Metadata)
            |> ignore

        Sending.sendSync step Message.syncRecords destination channel part piece.Records piece.Items

    /// R16.3: compares the sums of a member with ours. If it lacks only members that are Down in our view alone, it has probably forgotten
    /// them. It gets them as Suspect, because two members would otherwise bring a dead one back to each other without end.
    let private compare (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) : unit =
        let members = step.State.Members
        let theirs = packet.Sync.Sums
        let ours = ownSums step theirs.Length
        let ranges = SyncItems.rangesFor step packet.Channel theirs ours

        let lacksNoOther (range: int) (sum: uint64) : bool =
            theirs[range] = sum
            || theirs[range] + MemberTable.sumOfOurViewAlone ours.Length range members = sum

        let suspects =
            members.OurViewAloneCount > 0
            && RuleEdition.hasSuspectsInSyncs step.State.RuleEdition
            && Array.forall id (Array.mapi lacksNoOther ours)

        sendRecords step packet.Header.Source packet.Channel ranges 0u suspects

    /// What we know at the address of a record that we were told, if that says something else: a record that supersedes
    /// it, or a tombstone. Of what is Down in our view alone that is the incarnation.
    let private correction
        (step: StepContext<'Id>)
        (told: inref<MemberRecord<'Id>>)
        : MemberRecord<'Id> voption =
        let members = step.State.Members
        let position = MemberTable.find step.Identities told.Identity members

        if position >= 0 then
            let row = members.Rows[position]

            let isNoBetter =
                if row.Remarks.IsOurViewAlone then
                    row.Incarnation <= told.Incarnation
                else
                    row.Incarnation = told.Incarnation
                    && MemberRecord.isActiveStatus row.Status = told.IsActive

            if isNoBetter && step.Identities.SameIdentity(row.Identity, told.Identity) then
                ValueNone
            else
                ValueSome(Row.shared &row)
        else
            match Tombstones.tryFind step.Identities told.Identity step.State.Tombstones with
            | ValueSome stone when told.IsActive && Readmission.mayBeReused step stone.Identity ->
                Readmission.doubt step stone.Identity told
            | ValueSome stone when told.IsActive ->
                MemberRecord.down stone.Identity stone.Incarnation
                |> MemberRecord.normal step.DownIsFinal
                |> ValueSome
            | _ -> ValueNone

    // A part that covers no place, so that nothing follows from it.
    let private nothing = [| false |]

    /// R16.3: tells a member what we know better than it told us.
    let private correct (step: StepContext<'Id>) destination channel (told: ArraySegment<MemberRecord<'Id>>) =
        let chosen = ResizeArray()
        let mutable room = roomForRecords step destination Message.syncReply channel nothing

        for index in 0 .. told.Count - 1 do
            let record = told[index]

            match correction step &record |> ValueOption.map (Reunion.soften step) with
            | ValueSome known when step.Rules.Sizes.MemberSize &known <= room ->
                room <- room - step.Rules.Sizes.MemberSize &known
                chosen.Add known
            | _ -> ()

        if chosen.Count > 0 then
            let part = SyncPart.OfRanges(nothing, 0u, 0u)
            Sending.sendSync step Message.syncReply destination channel part chosen (ResizeArray())

    /// Adds what a member lacks that told us all that it knows: an active member that it does not name, and items. A member
    /// that is Down in our view alone is at least suspected. `repeats` says what it told too. False if there is no room.
    let private addLacking
        (step: StepContext<'Id>)
        (source: 'Id)
        (told: ToldInSync<'Id>)
        (repeats: bool)
        (piece: SyncPiece<'Id>)
        position
        =
        let members = step.State.Members
        let row = members.Rows[position]

        if not (Row.isShared &row) || step.Identities.SameAddress(row.Identity, source) then
            true
        else
            let record =
                if not (told.Names row.Identity) then ValueSome(Row.lacked &row)
                elif repeats && not row.Remarks.IsOurViewAlone then ValueSome members[position]
                else ValueNone

            let said =
                if repeats then
                    ValueOption.map SyncItems.withShortContent row.Metadata
                else
                    told.Lacks row.Metadata

            piece.TryAdd(record, said)

    /// R16.3: answers what a member knows with what it lacks, and asks for the rest of the ranges.
    let private reply (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) : unit =
        let source = packet.Header.Source
        let part = packet.Sync
        correct step source packet.Channel packet.Updates

        let piece = newPiece step source Message.syncReply packet.Channel part.Ranges
        let told = ToldInSync(step, packet)
        let items = step.State.Shared.Items

        // R18.4: if we are a stranger to the other, what it tells next is no longer than this. So we repeat what it told.
        let repeats =
            packet.Channel = PacketChannel.Datagram
            && (SyncPart.NextFrom(part.Ranges, uint64 part.Last + 1UL)).IsSome

        let addItem position =
            items.Rows[position].IsSpent
            || (told.Has items[position] && not repeats)
            || piece.TryAdd(ValueNone, ValueSome(SyncItems.withShortContent items[position]))

        let add = addLacking step source told repeats piece
        let last = SyncPlaces.gather part.Ranges part.First part.Last add step.State.Members.Index
        let last = SyncPlaces.gather part.Ranges part.First last addItem items.Index
        let isDone = (SyncPart.NextFrom(part.Ranges, uint64 last + 1UL)).IsNone
        let own = told.Lacks step.State.Shared.Metadata

        if part.First = 0u then
            piece.TryAdd(ValueNone, own) |> ignore

        if isDone then
            endJoining step
            rest step
        else
            let sequence = set step SyncPhase.Syncing (ValueSome source) packet.Channel
            step.Schedule(SyncDue sequence, step.Rules.Config.ProbePeriod)

        if not isDone || not piece.IsEmpty then
            let covered = SyncPart.OfRanges(part.Ranges, part.First, last)
            Sending.sendSync step Message.syncReply source packet.Channel covered piece.Records piece.Items

    /// R16.3: corrects what a member told us, and tells the rest of the ranges.
    let private proceed (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) : unit =
        let source = packet.Header.Source
        let part = packet.Sync
        let isCorrection = not (Array.contains true part.Ranges)

        // A correction covers no range. It is not corrected itself, or two members that disagree would never end.
        if not isCorrection then
            correct step source packet.Channel packet.Updates

        match SyncPart.NextFrom(part.Ranges, uint64 part.Last + 1UL) with
        | ValueSome next -> sendRecords step source packet.Channel part.Ranges next false
        // After a correction more may follow.
        | ValueNone when not isCorrection -> endJoining step
        | ValueNone -> ()

    let private isPeer (step: StepContext<'Id>) (source: 'Id) =
        let progress = step.State.Sync

        progress.Phase = SyncPhase.Syncing
        && match progress.Peer with
           | ValueSome peer -> step.Identities.SameIdentity(peer, source)
           | ValueNone -> false

    /// R16.3: answers a message of a sync, whose updates were applied.
    let answer (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) : unit =
        if
            step.Rules.Config.Syncs
            && step.State.Connection = ConnectionState.Active
            && not (isNull packet.Sync)
        then
            match packet.Header.Kind with
            | MessageKind.SyncDigest when packet.Sync.Sums.Length > 0 -> compare step &packet
            | MessageKind.SyncRecords when packet.Sync.Ranges.Length > 0 && isPeer step packet.Header.Source ->
                reply step &packet
            | MessageKind.SyncReply when packet.Sync.Ranges.Length > 0 -> proceed step &packet
            | _ -> ()
