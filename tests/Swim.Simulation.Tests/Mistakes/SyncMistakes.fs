/// Mistakes with digests and syncs (R16).
module Swim.Simulation.Tests.SyncMistakes

open System
open Swim
open Swim.Core

let private keepsDigest =
    { new Mistake("R16.1", "a record changes and the digest does not") with
        override _.Step(rules, state, event) =
            Protocol.step rules state event
            |> Mistake.ending (fun after ->
                let members = after.Members

                if obj.ReferenceEquals(members, state.Members) then
                    after
                else
                    let stale =
                        MemberTable(
                            Owner(),
                            members.Rows,
                            members.Index,
                            members.Cursor,
                            members.ActiveCount,
                            state.Members.Digest
                        )

                    after |> Mistake.change (fun copy -> copy.Members <- stale))
    }

let private tellsOldDigest =
    { new Mistake("R16.2", "an Ack tells the digest from before the packet") with
        override _.Step(rules, state, event) =
            let own = Digest.ofRecord state.Fingerprint state.Incarnation

            Protocol.step rules state event
            |> Mistake.sending (fun packet ->
                if packet.Digest = 0UL then
                    packet
                else
                    { packet with Digest = state.Members.Digest.Total + own })
    }

let private waitsWithoutTimer =
    { new Mistake("R16.2", "a member that waits for news has no timer") with
        override _.Step(rules, state, event) =
            Protocol.step rules state event |> Mistake.withoutTimers _.IsSyncDue
    }

let private tellsTheDown =
    { new Mistake("R16.3", "a sync names a Down member as active") with
        override _.Step(rules, state, event) =
            let struct (after, effects) = Protocol.step rules state event

            let down =
                State.allMembers after |> Seq.tryFind (fun record -> record.Status = MemberStatus.Down)

            struct (after, effects)
            |> Mistake.sending (fun packet ->
                match down with
                | Some record when packet.Header.Kind = MessageKind.SyncRecords ->
                    let wrong = MemberRecord.alive record.Identity record.Incarnation
                    { packet with Updates = ArraySegment [| yield! packet.Updates; wrong |] }
                | _ -> packet)
    }

let private exceedsDatagram =
    { new Mistake("R16.3", "a sync without a stream sends packets as long as with one") with
        override _.Step(rules, state, event) =
            Protocol.step rules state event
            |> Mistake.sending (fun packet ->
                if Message.isSync packet.Header.Kind then
                    { packet with Channel = PacketChannel.Datagram }
                else
                    packet)
    }

let all: Mistake list =
    [ keepsDigest; tellsOldDigest; waitsWithoutTimer; tellsTheDown; exceedsDatagram ]
