/// The protocol with one mistake each, by the rule that it breaks and in words.
module Swim.Simulation.Tests.Mistakes

open Swim
open Swim.Core
open Swim.Simulation.Tests.Mistake

let private known (rules: Rules<'Id>) identity (state: State<'Id>) =
    MemberTable.tryFind rules.Identities identity state.Members

let private isDown (record: MemberRecord<'Id>) = record.Status = MemberStatus.Down

let private keepsIdentity () : Step<'Id> =
    let asBefore (before: State<'Id>) effect =
        match effect with
        | Send packet -> Send { packet with Header.Source = before.Identity }
        | Notify told when told.Kind = SwimEventKind.Rejoined ->
            let former, kept = told.Before, { told.After with Identity = before.Identity }
            Notify(SwimEvent(told.Kind, told.Cause, true, true, &former, &kept))
        | effect -> effect

    ending (fun before after -> after.Identity <- before.Identity)
    |> effecting (fun before _ -> List.map (asBefore before))
    |> onlyIf (fun (_, _, event) -> not event.IsChangeIdentity)

let private ofReceiving () : (string * Step<'Id>) list =
    [
        "R5.3 a rejoin keeps the identity", keepsIdentity ()
        "R5.3 a TurnUndead is ignored",
        on MessageKind.TurnUndead (fun (_, state, _) -> struct (state, Effects.Empty))
        "R7.4 an Ack of an earlier probe counts",
        on
            MessageKind.Ack
            (receiving (fun _ state packet -> { packet with Header.ProbeNumber = state.Probe.Number }))
        "R9.3 a packet for a former identity is accepted",
        receiving (fun rules state packet ->
            if rules.Identities.SameAddress(packet.Header.Destination, state.Identity) then
                { packet with Header.Destination = state.Identity }
            else
                packet)
        "R13.3 a member does not refute its Down",
        receiving (fun _ state packet ->
            let isHeard update = not (isDown update && update.Identity = state.Identity)
            withUpdates (Seq.filter isHeard packet.Updates) packet)
        |> onPacket (fun header -> header.Kind <> MessageKind.TurnUndead)
        "R12.4 a TurnUndead is always answered",
        answering MessageKind.TurnUndead (fun rules state header ->
            header.Destination = state.Identity
            && ValueOption.exists isDown (known rules header.Source state))
        |> on MessageKind.TurnUndead
        "R12.6 a member that left answers a ping",
        on MessageKind.Ping (answering MessageKind.Ack (fun _ state _ -> state.HasLeft))
    ]

let private ofSending () : (string * Step<'Id>) list =
    [
        "R3.1 a Down member is gossiped as Alive",
        sending (fun _ _ packet ->
            let alive record = if isDown record then MemberRecord.alive record.Identity 0us else record
            withUpdates (Seq.map alive packet.Updates) packet)
        "R5.2 a packet carries incarnation 0",
        sending (fun _ _ packet -> { packet with Header.SourceIncarnation = 0us })
        "R8.5 an Ack goes to the wrong member",
        sending (fun _ after packet ->
            match
                State.activeMembers after
                |> Seq.tryFind (fun one -> one.Identity <> packet.Header.Destination)
            with
            | Some other when packet.Header.Kind = MessageKind.Ack ->
                { packet with Header.Destination = other.Identity }
            | _ -> packet)
        "R8.5 a helper does not forward the answer", without (isOf MessageKind.ForwardedAck) real
        "R8.5 a feed has its sender in it",
        sending (fun before _ packet ->
            match packet.Header.Kind, List.ofSeq packet.Updates with
            | MessageKind.Feed, _ :: others ->
                withUpdates (MemberRecord.alive before.Identity before.Incarnation :: others) packet
            | _ -> packet)
        "R8.6 the transmissions of an update are not counted",
        ending (fun before after ->
            if obj.ReferenceEquals(after.Members, before.Members) && after.Token = before.Token then
                after.Updates <- before.Updates)
        "R8.6 a packet is filled beyond its size",
        configured (fun config -> { config with MaxPacketSize = config.MaxPacketSize + 25 })
        "R15.1 the size of the cluster does not limit transmissions",
        configured (fun config -> { config with TransmissionMultiplier = 0 })
    ]

let private ofTimers () : (string * Step<'Id>) list =
    [
        "R7.1 a member probes itself",
        sending (fun before _ packet ->
            if packet.Header.Kind = MessageKind.Ping then
                { packet with Header.Destination = before.Identity }
            else
                packet)
        "R7.2 a failed probe suspects the current incarnation",
        beginning (fun rules state ->
            match
                state.Probe.Target |> ValueOption.bind (fun target -> known rules target.Identity state)
            with
            | ValueSome now when now.Identity = state.Probe.Target.Value.Identity ->
                state.Probe <- { state.Probe with Target = ValueSome now }
            | _ -> ())
        |> onTimer _.IsProbeRandomMember
        "R7.3 no helper is asked",
        without
            (isOf MessageKind.PingReq)
            (ending (fun _ after -> after.Probe <- { after.Probe with Helpers = [] }))
        "R8.4 the timer of periodic gossip is not scheduled again",
        onTimer _.IsPeriodicGossip (without (isTimer _.IsPeriodicGossip) real)
        "R12.2 no probe timer is scheduled after a change of identity",
        real
        |> effecting (fun before after ->
            List.filter (fun effect ->
                before.Identity = after.Identity || not (isTimer _.IsProbeRandomMember effect)))
        "R15.2 the timer that asks Down members is lost", without (isTimer _.IsAskDown) real
        "R13.7 a tombstone does not keep the incarnation",
        function
        | rules, _, TimerFired(RemoveDown(identity, _)) as input ->
            input
            |> ending (fun before after ->
                if after.Members.Count <> before.Members.Count then
                    let record = MemberRecord.down identity 0us
                    after.Tombstones <- Tombstones.add rules.Identities (Owner()) record before.Tombstones)
        | input -> real input
        "R14.2 a suspicion that no member confirmed expires early",
        function
        | rules, state, TimerFired(ChangeSuspectToDown(suspect, incarnation, confirmations, token)) ->
            let expiring (row: Row<'Id>) =
                if isNull row.Suspicion || row.Suspicion.Pending <> confirmations then
                    row
                else
                    Row.withSuspicion (row.Suspicion.Awaiting(0, token)) row

            let last = TimerFired(ChangeSuspectToDown(suspect, incarnation, 0, token))
            real (rules, changed (changeRow rules suspect expiring) state, last)
        | input -> real input
    ]

/// Takes a step as if there were no roll call, witness or reunion.
let private overlooksRollCall (rules: Rules<'Id>, state: State<'Id>, event: Event<'Id>) =
    let having call = changed (fun (copy: State<'Id>) -> copy.RollCall <- call)
    let struct (after, effects) = real (rules, having RollCall.none state, event)
    struct (having state.RollCall after, effects)

/// Takes a step without R14.10 and R14.11.
let private takesFirstEdition (rules: Rules<'Id>, state: State<'Id>, event: Event<'Id>) =
    let having edition = changed (fun (copy: State<'Id>) -> copy.RuleEdition <- edition)
    let struct (after, effects) = real (rules, having RuleEdition.FirstRollCall state, event)
    struct (having state.RuleEdition after, effects)

let private ofHealth () : (string * Step<'Id>) list =
    [
        "R14.1 local health exceeds its bound",
        configured (fun config ->
            { config with
                MaxLocalHealth = config.MaxLocalHealth + sign config.MaxLocalHealth
            })
        "R14.1 a failed probe does not make health worse",
        ending (fun before after ->
            after.Health <- { after.Health with Score = min before.Health.Score after.Health.Score })
        |> onTimer _.IsProbeRandomMember
        "R14.1 poor health does not stretch the probe period",
        fun (rules, state, event) ->
            let usual effect =
                match effect with
                | Schedule(ProbeRandomMember _ as timer, _) -> Schedule(timer, rules.Config.ProbePeriod)
                | effect -> effect

            effecting (fun _ _ -> List.map usual) real (rules, state, event)
        "R14.1 a Nack that arrives twice counts twice",
        function
        | _, state, PacketReceived { Header = { Kind = MessageKind.Nack } as nack } as input when
            nack.ProbeNumber = state.Probe.Number && List.contains nack.Source state.Probe.Nacks
            ->
            ending
                (fun _ after -> after.Probe <- { after.Probe with Nacks = nack.Source :: after.Probe.Nacks })
                input
        | input -> real input
        "R14.1 a helper sends a Nack although the target answered",
        ending (fun before after -> after.Health <- { after.Health with Helped = before.Health.Helped })
        |> on MessageKind.IndirectAck
        "R14.5 one probe that only helpers answered impairs the link",
        beginning (fun rules state ->
            let remarks = Remarks.Of(0uy, LocalHealth.MaxLinkFaults - 1uy, false)

            if state.Probe.Target.IsSome && state.Probe.Answer = ProbeAnswer.Indirect then
                changeRow
                    rules
                    state.Probe.Target.Value.Identity
                    (fun row -> { row with Remarks = remarks })
                    state)
        |> onTimer _.IsProbeRandomMember
        "R14.6 Suspect members are asked to help",
        onTimer _.IsSendIndirectProbe (configured (fun config -> { config with MaxLocalHealth = 0 }))
        "R14.7 an answer does not end the roll call",
        onPacket (fun header -> RollCall.isAnswer header.Kind) overlooksRollCall
        "R14.8 the witness is not asked to help", onTimer _.IsSendIndirectProbe overlooksRollCall
        "R14.10 any packet ends the roll call", onPacket (fun _ -> true) takesFirstEdition
        "R14.11 many silent members need no longer silence",
        onlyIf (fun (_, state, _) -> state.Health.Score = 0) (onTimer _.IsProbeRandomMember takesFirstEdition)
    ]

let private ofSyncs () : (string * Step<'Id>) list =
    [
        "R16.1 a record changes and the digest does not",
        ending (fun before after ->
            let now = after.Members

            if not (obj.ReferenceEquals(now, before.Members)) then
                after.Members <-
                    MemberTable(
                        Owner(),
                        now.Rows,
                        now.Index,
                        now.Cursor,
                        now.ActiveCount,
                        before.Members.Digest
                    ))
        "R16.2 an Ack tells the digest from before the packet",
        sending (fun before _ packet ->
            let old = before.Members.Digest.Total + Digest.ofRecord before.Fingerprint before.Incarnation
            if packet.Digest = 0UL then packet else { packet with Digest = old })
        "R16.2 a member that waits for news has no timer", without (isTimer _.IsSyncDue) real
        "R16.3 a sync names a Down member as active",
        sending (fun _ after packet ->
            match State.allMembers after |> Seq.tryFind isDown with
            | Some down when packet.Header.Kind = MessageKind.SyncRecords ->
                withUpdates
                    [ yield! packet.Updates; MemberRecord.alive down.Identity down.Incarnation ]
                    packet
            | _ -> packet)
        "R16.3 a sync without a stream sends packets as long as with one",
        sending (fun _ _ packet ->
            if Message.isSync packet.Header.Kind then
                { packet with Channel = PacketChannel.Datagram }
            else
                packet)
    ]

/// Those that the checks of single steps must find.
let all<'Id when 'Id: equality> () : (string * Step<'Id>) list =
    ofReceiving () @ ofSending () @ ofTimers () @ ofHealth () @ ofSyncs ()

/// Those that break a promise of the verdict.
let private ofVerdict () : (string * Step<'Id>) list =
    let isEighthAnswer (header: PacketHeader<'Id>) =
        (header.Kind = MessageKind.Ack || header.Kind = MessageKind.ForwardedAck)
        && header.ProbeNumber % 8u = 0u

    [
        "R7.5 a suspicion never expires", without (isTimer _.IsChangeSuspectToDown) real
        "R8.4 no member announces", without (isOf MessageKind.Announce) real
        "R8.5 every eighth ping is not answered", without (isSend isEighthAnswer) real
        "R8.6 the transmissions of the last update are not counted",
        ending (fun before after ->
            if after.Updates.Count < before.Updates.Count then
                after.Updates <- before.Updates)
        "R9 a feed is one too many", on MessageKind.Feed (fun _ -> failwith "unexpected")
    ]

/// Those that only a property of a whole cluster finds.
let private ofPurposes () : (string * Step<'Id>) list =
    [
        "R3.1 an update that was received is not passed on",
        onPacket (fun _ -> true) (ending (fun _ after -> after.Updates <- Backlog.empty ()))
        "R8.5 a Feed lists no member",
        sending (fun _ _ packet ->
            if packet.Header.Kind = MessageKind.Feed then withUpdates [] packet else packet)
    ]

/// The protocol with the mistake of that name, for identities of any kind.
let protocol (name: string) =
    { new IProtocol with
        member _.Runner<'Id when 'Id: equality>() =
            let step: Step<'Id> = (dict (all () @ ofVerdict () @ ofPurposes ()))[name]

            { new StepRunner<'Id>() with
                override _.Step(rules, state, event) = step (rules, state, event)
            }
    }
