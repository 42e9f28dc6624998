/// Breaks the core in small ways and expects the replay to notice each.
module Swim.Mutants.Main

open Expecto
open Swim
open Swim.Core
open Swim.Conformance

/// Steps of a model, each as the function that takes it in the core and says what differs.
let private stepsOf compare steps =
    // Shuffled: steps of one kind stand together, and a mutant would wait for all the tables before its own.
    [ for step in steps -> fun () -> compare step ]
    |> List.randomShuffleWith (System.Random 1)

let private steps = lazy (Tables.names |> List.collect Tables.read |> stepsOf Replay.compare)
let private confirmedSteps = lazy (ConfirmedTable.read () |> stepsOf ConfirmedReplay.compare)
let private crashSteps = lazy (CrashReplay.read () |> stepsOf CrashReplay.compare)

/// The first of the steps in which the core, with this mutant switched on, differs from the model.
let private caughtBy (number: int) (steps: (unit -> string list) list) =
    Mutant.current <- number

    try
        steps
        |> Seq.indexed
        |> Seq.tryPick (fun (index, compare) ->
            match compare () with
            | [] -> None
            | difference :: _ -> Some(index + 1, difference))
    finally
        Mutant.current <- 0

let private mutants = Mutants.read System.AppContext.BaseDirectory

let private mutantTest (number: int, mutant: Mutants.Mutant) =
    testCase $"{mutant.Rule} {mutant.Name}"
    <| fun () ->
        // R14 and R15 have tables of their own.
        let isConfirmed = mutant.Rule.StartsWith "R14" || mutant.Rule.StartsWith "R15"

        let steps =
            if mutant.Rule = "R14.12" || mutant.Rule = "R14.13" then crashSteps
            elif isConfirmed then confirmedSteps
            else steps

        match caughtBy number steps.Value with
        | Some(step, difference) ->
            printfn "%-6s %-60s caught by step %d: %s" mutant.Rule mutant.Name step difference
        | None ->
            failtest $"no step of the model tells the core from one in which {mutant.Name} ({mutant.File}.fs)"

let private all =
    // The switch is one for the whole process.
    testSequenced
    <| testList
        "Swim.Mutants"
        [
            yield
                testCase "without a mutant the copy is the core"
                <| fun () ->
                    Expect.isNone (caughtBy 0 steps.Value) "every step is as in the model"
                    Expect.isNone (caughtBy 0 confirmedSteps.Value) "and those of confirmed suspicions"
                    Expect.isNone (caughtBy 0 crashSteps.Value) "and those of closed ports"

            for index, mutant in List.indexed mutants do
                yield mutantTest (index + 1, mutant)
        ]

[<EntryPoint>]
let main arguments = runAll arguments all
