/// What `swim simulate --experiment completeness` shows, held at sizes that run in seconds.
module Swim.Simulation.Tests.CompletenessTests

open System
open Expecto
open Swim
open Swim.Simulation

/// The outcomes of up to so many runs of this kind, such as `one/calm/n100`.
let private outcomes (kind: string) (runs: int) : Outcome[] =
    let cases =
        Completeness.cases 1UL 20
        |> Array.filter _.Key.StartsWith($"completeness/{kind}/", StringComparison.Ordinal)
        |> Array.truncate runs

    Expect.isNonEmpty cases kind
    CaseRunner.cases { CaseRunner.options with Threads = 2 } cases |> Array.map snd

let private one (durations: TimeSpan[]) =
    Expect.wantSome (Array.tryExactlyOne durations) "one member joined, and it came to that"

let private joining =
    [
        long
            testCase
            "R16.4 a member that joins 999 others knows all of them within a second of its first answer"
        <| fun () ->
            for outcome in outcomes "one/calm/n1000" 1 do
                Expect.isLessThan (one outcome.KnowsAll) (TimeSpan.FromSeconds 1.0) "knows all"
                Expect.isLessThan (one outcome.KnownToAll) (TimeSpan.FromSeconds 3.0) "known to all"

        long
            testCase
            "R16.4 a member that joins knows all even if 30% of all packets are lost, or half of the gossip"
        <| fun () ->
            for trouble in [ "loss"; "gossip-loss" ] do
                for outcome in outcomes $"one/{trouble}/n100" 1 do
                    Expect.isLessThan (one outcome.KnowsAll) (TimeSpan.FromSeconds 3.0) trouble
                    Expect.hasLength outcome.KnownToAll 1 $"{trouble}: known to all"

        long testCase "R16.4 100 members that start at once know each other within a minute, whatever is lost"
        <| fun () ->
            for trouble in [ "calm"; "loss"; "gossip-loss" ] do
                for outcome in outcomes $"all/{trouble}/n100" 1 do
                    Expect.hasLength outcome.Joined 1 trouble
    ]

let private syncing =
    [
        testCase
            "R16.2 a quiet cluster makes no syncs, and digests are at most 15% of what it sends without them"
        <| fun () ->
            for outcome in outcomes "quiet/n100" 1 do
                Expect.equal outcome.Syncs.Count 0L "no syncs"
                let without = outcome.Traffic.Bytes - outcome.Syncs.DigestBytes
                Expect.isLessThan (float outcome.Traffic.Bytes) (1.15 * float without) "bytes"

        testCase
            "R16.6 if all gossip is lost, members agree after at most two syncs for each two that differed"
        <| fun () ->
            for outcome in outcomes "syncs-alone/n16" 5 do
                Expect.isTrue outcome.AgreesAtEnd "all digests are equal"
                Expect.isGreaterThan outcome.LongestDifference TimeSpan.Zero "and they differed"
                Expect.isLessThanOrEqual outcome.Syncs.Count (2L * 16L * 15L / 2L) "syncs"

        testCase "R16.3 members without streams sync by datagrams"
        <| fun () ->
            let text =
                "nodes 16\nlength 60s\nbegin joined\nat 0s streams off\nat 0s lose-gossip 100%\n\
                 at 1s share 2,5,9 state color 50"

            match ScenarioText.read text with
            | Error fault -> failtest $"{fault}"
            | Ok scenario ->
                let result = Measure.run (Measure.options IdentityScheme.node) scenario 1UL
                Expect.isTrue result.Agreement.AgreesAtEnd "all digests are equal"
                Expect.isGreaterThan result.Syncs.Count 0L "by syncs"
    ]

let private sharing =
    [
        testCase
            "R17.2 each of 16 members is told once of each of 200 events, if 0, 5 or 20% of all packets are lost"
        <| fun () ->
            for loss in [ 0; 50_000; 200_000 ] do
                for outcome in outcomes $"events/{loss}/n16" 1 do
                    Expect.equal
                        outcome.Events
                        { Shared = 200; ToldToAll = 200; ToldAgain = 0 }
                        (ValueText.percent loss)

        long testCase "R17.2 a member that joins has all of 1,000 states with its first sync"
        <| fun () ->
            for outcome in outcomes "state/n16" 5 do
                Expect.isLessThan (one outcome.KnowsAll) (TimeSpan.FromSeconds 1.0) "how soon"
                Expect.equal outcome.Syncs.Count 1L "one sync until then"
    ]

let tests = testList "Completeness" (joining @ syncing @ sharing)
