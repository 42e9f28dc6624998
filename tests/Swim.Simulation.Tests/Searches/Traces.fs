/// Random traces against a single member. Each step has dice of its own, so a trace with fewer steps still makes sense.
module Swim.Simulation.Tests.Traces

open Hedgehog
open Hedgehog.FSharp
open Swim.Core
open Swim.Core.Tests

let private randomSeed =
    Gen.integral (Range.constant 1 1_000_000_000) |> Gen.map uint64 |> Gen.noShrink

/// The next timer of the probe cycle. Arbitrary events seldom let a probe run its course, which a roll call needs.
let private probeOn (core: CheckedMember) =
    let latest = [ for struct (timer, _) in List.rev core.Timers -> timer ]

    List.tryFind (fun (timer: Timer<TestId>) -> timer.IsSendIndirectProbe) latest
    |> Option.orElse (latest |> List.tryFind _.IsProbeRandomMember)
    |> Option.iter (core.Fire >> ignore)

/// The failure of a trace, if any, with the events that led to it.
let private play (protocol: IProtocol) (seen: int -> unit) (start: uint64, steps: uint64 list) =
    let dice, runner, events = Dice start, protocol.Runner<TestId>(), ResizeArray()

    let core =
        CheckedMember(AnyEvent.rules dice, { Given.me with Renewable = dice.Chance 70 }, start)

    core.Protocol <-
        fun rules state event ->
            events.Add event
            runner.Step(rules, state, &event)

    try
        let isProbing = dice.Chance 50

        if isProbing then
            let others =
                [ for address in 2..9 -> MemberRecord.alive { Given.me with Address = address } 0us ]

            core.Step(ApplyMany(Given.updates others, false)) |> ignore

        for dice in List.map Dice steps do
            if isProbing && dice.Chance 50 then
                probeOn core
            else
                AnyEvent.step dice core |> ignore

        seen steps.Length
        None
    with :? Expecto.AssertException as failure ->
        let story = events |> Seq.map (sprintf "  %0A") |> String.concat "\n"
        Some $"{core.Rules.Config}\n{story}\n{failure.Message}"

/// Searches for a trace that fails. `seen` is called with the number of steps of each that does not.
let search (protocol: IProtocol) (seen: int -> unit) : Search<uint64 * uint64 list> =
    {
        Name = "traces"
        Cases = Gen.zip randomSeed (Gen.list (Range.linear 1 200) randomSeed)
        Print = fun (start, _) -> $"random seed {start}"
        Check = play protocol seen
    }
