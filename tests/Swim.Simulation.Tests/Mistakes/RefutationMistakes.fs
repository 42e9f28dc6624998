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

/// The same operations, but a renewal does not look at the rival.
let private renewingByOne (identities: IIdentityOperations<'Id>) =
    { new IIdentityOperations<'Id> with
        member _.SameIdentity(left, right) = identities.SameIdentity(left, right)
        member _.SameAddress(left, right) = identities.SameAddress(left, right)
        member _.AddressHash identity = identities.AddressHash identity
        member _.Fingerprint identity = identities.Fingerprint identity
        member _.Renew identity = identities.Renew identity
        member _.RenewAbove(identity, _) = identities.Renew identity

        member _.WinsAddressConflict(identity, other) = identities.WinsAddressConflict(identity, other)
    }

let private renewsByOne =
    { new Mistake("R13.5", "a renewal does not rise above the rival") with
        override _.Step(rules, state, event) =
            Protocol.step { rules with Identities = renewingByOne rules.Identities } state event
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

let all: Mistake list = [ doesNotRefuteDown; renewsByOne; forgetsIncarnation ]
