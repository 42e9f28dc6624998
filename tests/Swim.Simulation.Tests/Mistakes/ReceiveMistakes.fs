/// Mistakes in what a member makes of what it receives.
module Swim.Simulation.Tests.ReceiveMistakes

open System
open Swim
open Swim.Core

let private keepsIdentity =
    { new Mistake("R5.3", "a rejoin keeps the identity") with
        override _.Step(rules, state, event) =
            let struct (after, effects) = Protocol.step rules state event

            if event.IsChangeIdentity || rules.Identities.SameIdentity(after.Identity, state.Identity) then
                struct (after, effects)
            else
                struct (after |> Mistake.change (fun copy -> copy.Identity <- state.Identity), effects)
                |> Mistake.collect (function
                    | Send packet -> [ Send { packet with Header.Source = state.Identity } ]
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

let all: Mistake list =
    [ keepsIdentity; ignoresTurnUndead; acceptsEarlierAck; acceptsFormerDestination ]
