/// Mistakes where a Down can be refuted (R13).
module Swim.Simulation.Tests.RefutationMistakes

open System
open Swim
open Swim.Core

let private doesNotRefuteDown =
    { new Mistake("R13.3", "a member does not refute its Down") with
        override _.Step(rules, state, event) =
            let isOurDown (update: MemberRecord<'Id>) =
                update.Status = MemberStatus.Down
                && rules.Identities.SameIdentity(update.Identity, state.Identity)

            match event with
            | PacketReceived packet when packet.Header.Kind <> MessageKind.TurnUndead ->
                let updates = packet.Updates |> Seq.filter (isOurDown >> not) |> Array.ofSeq
                Protocol.step rules state (PacketReceived { packet with Updates = ArraySegment updates })
            | _ -> Protocol.step rules state event
    }

let private forgetsIncarnation =
    { new Mistake("R13.7", "a tombstone does not keep the incarnation") with
        override _.Step(rules, state, event) =
            let step = Protocol.step rules state event

            match event with
            | TimerFired(RemoveDown(identity, _)) ->
                step
                |> Mistake.ending (fun after ->
                    if after.Members.Count = state.Members.Count then
                        after
                    else
                        let stones =
                            state.Tombstones
                            |> Tombstones.add rules.Identities (Owner()) (MemberRecord.down identity 0us)

                        after |> Mistake.change (fun copy -> copy.Tombstones <- stones))
            | _ -> step
    }

let all: Mistake list = [ doesNotRefuteDown; forgetsIncarnation ]
