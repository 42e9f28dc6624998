/// Mistakes in what a member makes of what it receives.
module Swim.Simulation.Tests.ReceiveMistakes

open System
open Swim
open Swim.Core

let private ignoresSuspicion =
    { new Mistake("R2.2", "a suspicion needs a higher incarnation") with
        override _.Step(rules, state, event) =
            let isLost (update: MemberRecord<'Id>) =
                match Mistake.known rules update.Identity state with
                | ValueSome known ->
                    update.Status = MemberStatus.Suspect && update.Incarnation = known.Incarnation
                | ValueNone -> false

            match event with
            | PacketReceived packet ->
                let updates = packet.Updates |> Seq.filter (isLost >> not) |> Array.ofSeq
                Protocol.step rules state (PacketReceived { packet with Updates = ArraySegment updates })
            | _ -> Protocol.step rules state event
    }

let private doesNotRefute =
    { new Mistake("R5.2", "a refutation does not bump the incarnation") with
        override _.Step(rules, state, event) =
            let isOurs identity = rules.Identities.SameIdentity(identity, state.Identity)

            Protocol.step rules state event
            |> Mistake.ending (fun after ->
                if isOurs after.Identity then
                    after |> Mistake.change (fun copy -> copy.Incarnation <- state.Incarnation)
                else
                    after)
            |> Mistake.sending (fun packet ->
                if isOurs packet.Header.Source then
                    { packet with
                        Header = { packet.Header with SourceIncarnation = state.Incarnation }
                    }
                else
                    packet)
    }

let private keepsIdentity =
    { new Mistake("R5.3", "a rejoin keeps the identity") with
        override _.Step(rules, state, event) =
            let struct (after, effects) = Protocol.step rules state event

            if event.IsChangeIdentity || rules.Identities.SameIdentity(after.Identity, state.Identity) then
                struct (after, effects)
            else
                struct (after |> Mistake.change (fun copy -> copy.Identity <- state.Identity), effects)
                |> Mistake.collect (function
                    | Send packet ->
                        [ Send { packet with Header = { packet.Header with Source = state.Identity } } ]
                    | Notify told when told.Kind = SwimEventKind.Rejoined ->
                        let before = told.Before
                        let kept = { told.After with Identity = state.Identity }
                        [ Notify(SwimEvent(told.Kind, told.Cause, true, true, &before, &kept)) ]
                    | effect -> [ effect ])
    }

let ignoresTurnUndead =
    { new Mistake("R5.3", "a TurnUndead is ignored") with
        override _.Step(rules, state, event) =
            match event with
            | PacketReceived packet when packet.Header.Kind = MessageKind.TurnUndead ->
                struct (state, Effects.Empty)
            | _ -> Protocol.step rules state event
    }

let private acceptsFormerDestination =
    { new Mistake("R9.3", "a packet for a former identity is accepted") with
        override _.Step(rules, state, event) =
            match event with
            | PacketReceived packet when
                rules.Identities.SameAddress(packet.Header.Destination, state.Identity)
                ->
                let header = { packet.Header with Destination = state.Identity }
                Protocol.step rules state (PacketReceived { packet with Header = header })
            | _ -> Protocol.step rules state event
    }

let private acceptsEarlierAck =
    { new Mistake("R7.4", "an Ack of an earlier probe counts") with
        override _.Step(rules, state, event) =
            match event with
            | PacketReceived packet when packet.Header.Kind = MessageKind.Ack ->
                let header = { packet.Header with ProbeNumber = state.Probe.Number }
                Protocol.step rules state (PacketReceived { packet with Header = header })
            | _ -> Protocol.step rules state event
    }

let private ignoresTombstones =
    { new Mistake("R12.7", "a tombstone is ignored") with
        override _.Step(rules, state, event) =
            // The tombstones are hidden during the step, and put back afterwards.
            match event with
            | PacketReceived _ ->
                let hidden = state |> Mistake.change (fun copy -> copy.Tombstones <- Tombstones.empty ())

                Protocol.step rules hidden event
                |> Mistake.ending (fun after ->
                    let isUnchanged =
                        obj.ReferenceEquals(after.Tombstones, hidden.Tombstones)
                        && after.Members.Count = state.Members.Count

                    if isUnchanged then
                        after |> Mistake.change (fun copy -> copy.Tombstones <- state.Tombstones)
                    else
                        after)
            | _ -> Protocol.step rules state event
    }

let all: Mistake list =
    [
        ignoresSuspicion
        doesNotRefute
        keepsIdentity
        ignoresTurnUndead
        acceptsEarlierAck
        acceptsFormerDestination
        ignoresTombstones
    ]
