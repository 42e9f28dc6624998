namespace Swim.Core

open Swim

/// Checks of the bounds against strangers (R18.4).
[<RequireQualifiedAccess>]
module internal StrangerChecks =

    /// R18.4: no more members become known than the table has room for, and few by strangers.
    let strangersAreBounded (seen: Observation<'Id>) =
        seen.After.Members.Count <= max seen.Before.Members.Count seen.Rules.Config.MaxMembers
        && max seen.After.Introductions seen.After.Recommendations <= State.MaxIntroductions

    /// R18.4: only a member that is Down, or that never answered a probe, is displaced by a new one.
    let theProvenStay (seen: Observation<'Id>) =
        Observation.forAll 0 seen.Effects.Count (fun index ->
            match seen.Effects[index] with
            | Notify event when event.Cause = ChangeCause.Displacement ->
                let members = seen.Before.Members
                let position = MemberTable.findActive seen.Rules.Identities event.Identity members

                position < 0
                || not event.Before.IsActive
                || not (members.Rows[position].Remarks.HasAnswered)
            | _ -> true)

    /// Whether this state shows that exactly this member has answered a probe of ours.
    let private hasAnsweredIn (seen: Observation<'Id>) (state: State<'Id>) (identity: 'Id) : bool =
        let members = state.Members
        let position = MemberTable.find seen.Rules.Identities identity members

        let isRemarked =
            position >= 0
            && Observation.same seen members[position].Identity identity
            && members.Rows[position].Remarks.HasAnswered

        let answersNow =
            match state.Probe.Target with
            | ValueSome target -> state.Probe.Answered && Observation.same seen target.Identity identity
            | ValueNone -> false

        answersNow || isRemarked

    /// Whether exactly this member ever answered a probe of ours. The step may have replaced it.
    let private hasAnswered (seen: Observation<'Id>) (identity: 'Id) =
        hasAnsweredIn seen seen.Before identity || hasAnsweredIn seen seen.After identity

    /// Whether the sender of this packet answered a probe, if only by this packet.
    let private isProven (seen: Observation<'Id>) (header: PacketHeader<'Id>) =
        let answersProbe =
            match seen.Before.Probe.Target with
            | ValueSome target ->
                header.Kind = MessageKind.Ack
                && header.ProbeNumber = seen.Before.Probe.Number
                && Observation.same seen target.Identity header.Source
            | ValueNone -> false

        answersProbe || hasAnswered seen header.Source

    /// Whether a stranger sent this datagram.
    let private isByStranger (seen: Observation<'Id>) (packet: Packet<'Id>) =
        seen.Rules.Config.Syncs
        && packet.Channel = PacketChannel.Datagram
        && not (isProven seen packet.Header)

    /// Whether the packet is no more than its header.
    let private isBare (packet: Packet<'Id>) =
        packet.Updates.Count + packet.Broadcasts.Count = 0
        && packet.Digest = 0UL
        && isNull packet.Extras

    /// Whether the packet answers a stranger by no more than its header.
    let isBareAnswer (seen: Observation<'Id>) (answer: Packet<'Id>) : bool =
        match seen.Event with
        | PacketReceived packet -> isByStranger seen packet && isBare answer
        | _ -> false

    /// The bytes of the datagrams that the step sends to the address of this member, under whichever identity.
    let private sentToAddressOf (seen: Observation<'Id>) (identity: 'Id) : int =
        seen.Effects
        |> Seq.sumBy (fun effect ->
            match effect with
            | Send packet when
                packet.Channel = PacketChannel.Datagram
                && seen.Rules.Identities.SameAddress(packet.Header.Destination, identity)
                ->
                Packet.size seen.Rules packet
            | _ -> 0)

    /// Whether this packet of a stranger leaves no room for an answer with the record at its address. The incarnations count, because
    /// each one above 0 may be signed (R18.5).
    let hasNoRoomForRecord (seen: Observation<'Id>) (packet: Packet<'Id>) : bool =
        let source = packet.Header.Source

        let record =
            match
                MemberTable.tryFind seen.Rules.Identities source seen.After.Members,
                Tombstones.tryFind seen.Rules.Identities source seen.After.Tombstones
            with
            | ValueSome known, _ -> { known with Accuser = null }
            | _, ValueSome stone -> MemberRecord.down stone.Identity stone.Incarnation
            | _ -> MemberRecord.down source 0us

        let header =
            { packet.Header with
                Kind = MessageKind.TurnUndead
                Source = seen.After.Identity
                SourceIncarnation = seen.After.Incarnation
                Destination = source
            }

        isByStranger seen packet
        && Packet.size seen.Rules packet - sentToAddressOf seen source <
            seen.Rules.Sizes.HeaderSize &header
            + Rules.UpdatesOverhead
            + seen.Rules.Sizes.MemberSize &record

    /// Whether the step may have sent this packet to a stranger that another member names. A new token ends the probe, and so
    /// makes a stranger again of a member that had answered only that probe.
    let mayBeOnlyNamed (seen: Observation<'Id>) (packet: Packet<'Id>) : bool =
        seen.Rules.Config.Syncs
        && Message.isForNamed packet.Header.Kind
        && not (hasAnsweredIn seen seen.After packet.Header.Destination)

    /// Whether this member is a stranger that gets no more than a header, as another one names it.
    let private isOnlyNamed (seen: Observation<'Id>) (packet: Packet<'Id>) : bool =
        seen.Rules.Config.Syncs
        && Message.isForNamed packet.Header.Kind
        && not (hasAnswered seen packet.Header.Destination)

    /// R18.4: the datagrams that a stranger gets for one of its own are in all no longer than it, and those for a stranger that
    /// another member names carry nothing; but an answer has at least its header.
    let answersAreShort (seen: Observation<'Id>) =
        let mutable bytes = 0
        let mutable isGood = true

        for effect in seen.Effects do
            match effect with
            | Send packet when packet.Channel = PacketChannel.Datagram && not (isBare packet) ->
                isGood <- isGood && not (isOnlyNamed seen packet)

                match seen.Event with
                | PacketReceived asked when
                    seen.Rules.Identities.SameAddress(packet.Header.Destination, asked.Header.Source)
                    ->
                    // One record for another, and nothing beside it: they may be signed, or not.
                    let isExchange =
                        bytes = 0
                        && asked.Updates.Count > 0
                        && packet.Updates.Count = 1
                        && (packet.Header.Kind = MessageKind.TurnUndead || seen.Before.HasLeft)

                    if not isExchange then
                        bytes <- bytes + Packet.size seen.Rules packet
                | _ -> ()
            | _ -> ()

        isGood
        && match seen.Event with
           | PacketReceived asked when seen.Before.PendingReply.IsNone && isByStranger seen asked ->
               bytes <= Packet.size seen.Rules asked
           | _ -> true
