/// Reads the command line of host.fsx, and chooses the mistakes to try.
module Swim.Mutants.HostTrials

#load "Mutants.fs"

open System
open Swim.Mutants.Mutants

type Options = { List: string; Traces: bool; Workers: int; Words: string list }

let rec parseOptions (arguments: string list) : Options =
    match arguments with
    | [] ->
        {
            List = $"{__SOURCE_DIRECTORY__}/host.txt"
            Traces = false
            // Many tests wait for a timer or a deadline, so there are more workers than cores.
            Workers = Environment.ProcessorCount + 1
            Words = []
        }
    | "--list" :: file :: rest -> { parseOptions rest with List = file }
    | "--traces" :: rest ->
        { parseOptions rest with
            List = $"{__SOURCE_DIRECTORY__}/traces.txt"
            Traces = true
        }
    | "--workers" :: count :: rest -> { parseOptions rest with Workers = int count }
    | word :: _ when word.StartsWith "--" ->
        failwith $"{word} is no option. Write [--list FILE] [--traces] [--workers N] [WORD...]"
    | word :: rest ->
        let options = parseOptions rest
        { options with Words = word :: options.Words }

let options: Options = parseOptions (List.tail (List.ofArray fsi.CommandLineArgs))

/// A mistake with the number of its switch, the library whose suite must catch it, and the classes or methods to run.
type Trial = { Number: int; Mutant: Mutant; Suite: string; Tests: string list }

let toTrial (index: int) (mutant: Mutant) : Trial =
    let suite, tests =
        match mutant.Rule.Split '/' with
        | [| package; tests |] -> $"Swim.{package}", tests
        | _ -> "Swim.Host", mutant.Rule

    {
        Number = index + 1
        Mutant = mutant
        Suite = suite
        Tests = List.ofArray (tests.Split ',')
    }

let allTrials: Trial list = readList options.List |> List.mapi toTrial

let isChosen (trial: Trial) : bool =
    let head = $"{trial.Mutant.Rule} {trial.Mutant.File}: {trial.Mutant.Name}"
    options.Words.IsEmpty || options.Words |> List.exists head.Contains

let trials: Trial list = allTrials |> List.filter isChosen |> List.sortBy _.Suite
