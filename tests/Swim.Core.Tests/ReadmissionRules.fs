/// R12.15: a member that cannot renew reuses its identity, and returns to all members that have forgotten it.
module Swim.Core.Tests.ReadmissionRules

open System
open Expecto
open Swim
open Swim.Core

let private two, three, four = Given.peer 2, Given.peer 3, Given.peer 4

/// A core that knows member 3, and has forgotten these Down records.
let private forgetting config (records: MemberRecord<TestId> list) =
    let core = Given.knowingWith config (Given.alive 3 :: records)

    for record in records do
        core.Fire(RemoveDown(record.Identity, record.Incarnation)) |> ignore

    Expect.equal core.State.Tombstones.Count records.Length "forgotten"
    core

/// Cores with a tombstone that member 2 cannot refute, one core for each order of records.
let private buried () =
    [
        forgetting Given.final [ Given.down 2 ]
        forgetting Given.notifying [ Given.down 2 ]
        forgetting Given.refutable [ Given.left 2 ]
    ]

let private question = [ two, Message.announce ]

let private askingTests =
    [
        testCase "R12.15 a forgotten member that cannot renew is asked, and only its answer readmits it"
        <| fun () ->
            let rumour record = Given.fromWith [ record ] three Message.gossip

            for core in buried () do
                for word in
                    [ Given.from two Message.gossip; rumour (Given.alive 2); rumour (Given.suspect 2) ] do
                    Expect.equal (Seen.messages (core.Step word)) question $"%A{word}"
                    Expect.equal (Seen.records core) [ Given.alive 3 ] "not yet"

                Expect.isEmpty (core.Step(Given.apply [ MemberRecord.alive two 9us ])) "the caller's records"
                core.Step(Given.from two Message.feed) |> ignore
                Expect.equal (core.RecordAt 2) (Some(Given.alive 2)) "readmitted"
                Expect.contains (List.map fst (Seen.backlog core)) (Given.alive 2) "and the others hear of it"

        testCase "R12.15 its Ping is answered too, so that it suspects no member meanwhile"
        <| fun () ->
            for core in buried () do
                let effects = core.Step(Given.from two (Message.ping 7u))
                Expect.equal (Seen.messages effects) (question @ [ two, Message.ack 7u ]) "both"
                Expect.equal (Seen.records core) [ Given.alive 3 ] "not yet"

        testCase "R12.15 the Ack for its Ping carries gossip, which breaks no check"
        <| fun () ->
            for core in buried () do
                core.Step(Given.apply [ Given.alive 4 ]) |> ignore

                // The last Ack spends the last transmission, which removes the update.
                for left in core.Rules.Config.MaxTransmissions - 1 .. -1 .. 0 do
                    core.Step(Given.from two (Message.ping 7u)) |> ignore

                    Expect.equal
                        (Seen.backlog core)
                        [
                            if left > 0 then
                                Given.alive 4, left
                        ]
                        "one is spent"

        testCase "R12.15 with syncs a stranger's Ping gets only the question"
        <| fun () ->
            let core = forgetting (Given.careful Given.refutable) [ Given.left 2 ]
            Expect.equal (Seen.messages (core.Step(Given.from two (Message.ping 7u)))) question "one answer"

        testCase "R12.15 a packet causes one question about other members"
        <| fun () ->
            let core = forgetting Given.final [ Given.down 2; Given.down 4; Given.down 5 ]
            let rumours = [ Given.down 5; Given.alive 2; Given.alive 2; Given.alive 4 ]
            let effects = core.Step(Given.fromWith rumours three Message.gossip)
            Expect.equal (Seen.messages effects) question "the first that is said to be active"

        testCase "R12.15 a member that answers with its own Down is not asked again"
        <| fun () ->
            for core in buried () do
                Expect.isEmpty (core.Step(Given.fromWith [ Given.left 2 ] two Message.gossip)) "silence"

        testCase "R12.15 a Defunct member neither asks nor answers"
        <| fun () ->
            let core = forgetting Given.notifying [ Given.down 2 ]
            core.Step(Given.from three Message.turnUndead) |> ignore
            Expect.equal core.State.Connection ConnectionState.Defunct "Defunct"
            Expect.isEmpty (core.Step(Given.from two (Message.ping 7u))) "a packet"
            Expect.isEmpty (core.Step(Given.fromWith [ Given.alive 2 ] three Message.gossip)) "gossip"

        testCase "R12.15 a former identity of ours is not asked"
        <| fun () ->
            let former = { Given.me with Generation = 0 }
            let core = forgetting Given.final [ MemberRecord.down former 0us; Given.down 4 ]
            let rumours = [ MemberRecord.alive former 0us; Given.alive 4 ]
            let effects = core.Step(Given.fromWith rumours three Message.gossip)
            Expect.equal (Seen.messages effects) [ four, Message.announce ] "only the other member"

        testCase "R12.15 a member that can renew or refute is told to do that, even after a Feed"
        <| fun () ->
            let renewable = Given.renewablePeer 2

            for config, identity in [ Given.notifying, renewable; Given.refutable, two ] do
                let core = forgetting config [ MemberRecord.down identity 0us ]
                let effects = core.Step(Given.from identity Message.feed)
                Expect.equal (Seen.messages effects) [ identity, Message.turnUndead ] "told"

        testCase "R12.15 is off in the replay of an earlier release"
        <| fun () ->
            let core = forgetting Given.notifying [ Given.down 2 ]
            core.State.RuleEdition <- RuleEdition.NoReadmission
            let effects = core.Step(Given.from two Message.feed)
            Expect.equal (Seen.messages effects) [ two, Message.turnUndead ] "told"
    ]

/// What a sync answers to this record of member 2, which was forgotten as `down`.
let private correction config (down: MemberRecord<TestId>) (told: MemberRecord<TestId>) =
    let core = forgetting (Given.careful config) [ down ]
    let part = SyncPart.OfRanges([| true |], 0u, UInt32.MaxValue)
    let packet = Given.packet three 0us Given.me Message.syncReply [ told ] []

    core.Step(PacketReceived { packet with Extras = PacketExtras.Of(part, ArraySegment.Empty) })
    |> Seen.sent MessageKind.SyncReply
    |> List.collect Seen.updates

let private oldDownTests =
    [
        testCase "R12.15 a sync answers with a record that the member can refute"
        <| fun () ->
            let afterLeave = correction Given.refutable (Given.left 2)
            Expect.equal (afterLeave (Given.alive 2)) [ Given.suspect 2 ] "first a suspicion"
            Expect.equal (afterLeave (Given.suspect 2)) [ Given.down 2 ] "then a Down"
            let older = { two with Generation = 0 }

            Expect.equal
                (afterLeave (MemberRecord.alive older 0us))
                [ MemberRecord.suspect older 0us ]
                "the same for an older identity"

            Expect.equal
                (afterLeave (MemberRecord.suspect two 65535us))
                [ MemberRecord.down two 65534us ]
                "never Left"

            Expect.equal
                (correction Given.final (Given.down 2) (Given.suspect 2))
                [ Given.suspect 2 ]
                "no Down that is final"

        testCase "R12.15 forgetting withdraws the Down that still waits in the backlog"
        <| fun () ->
            let core = Given.coreWith Given.final Given.me
            core.Step(Given.apply [ Given.down 2 ]) |> ignore
            Expect.isNonEmpty (Seen.backlog core) "an Idle member has no one to tell"
            core.Fire(RemoveDown(two, 0us)) |> ignore
            Expect.isEmpty (Seen.backlog core) "withdrawn"
    ]

let private forgetAfter = TimeSpan.FromSeconds 60.0

/// A joined cluster whose members cannot renew.
let private joined (preset: SwimConfig) (size: int) (seed: uint64) =
    let cluster = Cluster(Given.rules { preset with RemoveDownAfter = forgetAfter }, seed)
    let identities = List.map Given.peer [ 1..size ]
    List.iter cluster.Start identities

    for identity in identities do
        let others =
            identities |> List.except [ identity ] |> List.map (fun one -> MemberRecord.alive one 0us)

        cluster.Do(identity.Address, Given.restore others) |> ignore

    cluster.RunSeconds 5.0
    cluster

/// Lets these members leave, and waits until member 1 holds their tombstones.
let private leave (cluster: Cluster) (addresses: int list) =
    for address in addresses do
        cluster.Do(address, LeaveCluster) |> ignore

    cluster.Run(1.3 * forgetAfter)
    Expect.equal cluster[1].State.Tombstones.Count addresses.Length "forgotten"

let private reuse (cluster: Cluster) (addresses: int list) =
    for address in addresses do
        cluster.Do(address, ReuseDownIdentity) |> ignore
        cluster.Do(address, AnnounceTo Given.me) |> ignore

/// Expects agreement while the tombstones would still stand.
let private expectAllBack (cluster: Cluster) (name: string) =
    cluster.Run(0.5 * forgetAfter)
    Expect.equal cluster.TakingPart cluster.Running $"no member is Defunct with {name}"
    cluster.ExpectAgreement $"with {name}"

let private presets =
    [
        "Lan", SwimConfig.Lan()
        "FocaLan", SwimConfig.FocaLan 9
        "Simple", SwimConfig.Simple()
    ]

let private clusterTests =
    [
        testCase "R12.15 a reused identity returns to all members"
        <| fun () ->
            for name, preset in presets do
                for size, leavers in [ 3, [ 2 ]; 9, [ 2 ]; 6, [ 2; 3 ] ] do
                    let cluster = joined preset size (uint64 size)
                    leave cluster leavers
                    reuse cluster leavers
                    expectAllBack cluster $"{name} among {size}"

        testCase "R12.15 a lost question is asked again"
        <| fun () ->
            for name, preset in presets do
                let cluster = joined preset 4 1UL
                leave cluster [ 2 ]
                let asked = Collections.Generic.HashSet<TestId>()

                cluster.Blocks <-
                    fun packet ->
                        packet.Header.Kind = MessageKind.Announce
                        && packet.Header.Destination = two
                        && asked.Add packet.Header.Source

                reuse cluster [ 2 ]
                expectAllBack cluster name

        testCase "R12.15 stale gossip does not bring back a member that is dead, or has left"
        <| fun () ->
            for name, preset in presets do
                for isDead in [ true; false ] do
                    let cluster = joined preset 4 1UL
                    leave cluster [ 2 ]

                    if isDead then
                        cluster.Crash 2

                    let before = cluster.Sent.Length
                    cluster.Do(1, Given.fromWith [ Given.alive 2 ] three Message.gossip) |> ignore
                    cluster.Do(1, Given.from two (Message.ping 7u)) |> ignore
                    cluster.RunSeconds 10.0

                    for address in cluster.TakingPart do
                        Expect.equal cluster[address].State.Tombstones.Count 1 $"it stays out with {name}"

                    let isQuestion (packet: Packet<TestId>) =
                        packet.Header.Kind = MessageKind.Announce && packet.Header.Destination = two

                    let questions = cluster.Sent |> List.skip before |> List.filter isQuestion
                    Expect.equal questions.Length 2 "one question for each stale packet"
    ]

let tests = testList "Readmission" (askingTests @ oldDownTests @ clusterTests)
