/// Reads the command line of host.fsx, and chooses the mutants to try.
module Swim.Mutants.HostTrials

#load "Mutants.fs"

open System
open System.Diagnostics
open System.IO
open System.Text.RegularExpressions
open Swim.Mutants.Mutants

type Options =
    {
        Lists: string list
        Traces: bool
        Workers: int
        Recent: int option
        Words: string list
    }

/// The lists of all suites, in their folders and in those of their features.
let listsOfSuites: string list =
    [
        for suite in Directory.GetDirectories($"{__SOURCE_DIRECTORY__}/..", "*.Tests") |> Array.sort do
            for folder in Array.append [| suite |] (Directory.GetDirectories suite |> Array.sort) do
                yield! Directory.GetFiles(folder, "mutants.txt")
    ]

let rec parseOptions (arguments: string list) : Options =
    match arguments with
    | [] ->
        {
            Lists = listsOfSuites
            Traces = false
            // Many tests wait for a timer or a deadline, so there are more workers than cores.
            Workers = Environment.ProcessorCount + 1
            Recent = None
            Words = []
        }
    | "--list" :: file :: rest -> { parseOptions rest with Lists = [ file ] }
    | "--traces" :: rest ->
        { parseOptions rest with
            Lists = [ $"{__SOURCE_DIRECTORY__}/traces.txt" ]
            Traces = true
        }
    | "--workers" :: count :: rest -> { parseOptions rest with Workers = int count }
    | "--recent" :: count :: rest -> { parseOptions rest with Recent = Some(int count) }
    | word :: _ when word.StartsWith "--" ->
        failwith $"{word} is no option. Write [--list FILE] [--traces] [--workers N] [--recent N] [WORD...]"
    | word :: rest ->
        let options = parseOptions rest
        { options with Words = word :: options.Words }

let options: Options = parseOptions (List.tail (List.ofArray fsi.CommandLineArgs))

/// A mutant with the number of its switch, the library whose suite must catch it, and the classes or methods to run.
type Trial = { Number: int; Mutant: Mutant; Suite: string; Tests: string list }

let suiteOf (list: string) : string =
    match Regex.Match(list, @"(Swim\.[\w.]+)\.Tests[/\\]") with
    | found when found.Success -> found.Groups[1].Value
    | _ -> "Swim.Host"

let toTrial (index: int) (list: string, mutant: Mutant) : Trial =
    let suite, tests =
        match mutant.Rule.Split '/' with
        | [| package; tests |] -> $"Swim.{package}", tests
        | _ -> suiteOf list, mutant.Rule

    {
        Number = index + 1
        Mutant = mutant
        Suite = suite
        Tests = List.ofArray (tests.Split ',')
    }

let allTrials: Trial list =
    options.Lists
    |> List.collect (fun list -> readList list |> List.map (fun mutant -> list, mutant))
    |> List.mapi toTrial

let isChosen (trial: Trial) : bool =
    let head = $"{trial.Mutant.Rule} {trial.Mutant.File}: {trial.Mutant.Name}"
    options.Words.IsEmpty || options.Words |> List.exists head.Contains

/// The names of the source files that the last 200 commits have changed, the latest first.
let recentFiles () : string list =
    let log = [ "log"; "-200"; "--name-only"; "--format="; "--"; "*.cs"; "*.fs"; ":!tests" ]
    let git = Process.RunAndCaptureText("git", [ "-C"; $"{__SOURCE_DIRECTORY__}/../.." ] @ log)

    git.StandardOutput.Split('\n', StringSplitOptions.RemoveEmptyEntries)
    |> Seq.map Path.GetFileNameWithoutExtension
    |> Seq.distinct
    |> List.ofSeq

/// Takes mutants of the most recently changed files. A file gives at most three, and those are its newest, so that the sample covers several files.
let sample (count: int) (candidates: Trial list) : Trial list =
    let ofFile (file: string) : Trial list =
        candidates
        |> List.filter (fun trial -> trial.Mutant.File = file)
        |> List.rev
        |> List.truncate 3

    recentFiles () |> List.collect ofFile |> List.truncate count

let trials: Trial list =
    let chosen = List.filter isChosen allTrials
    Option.foldBack sample options.Recent chosen |> List.sortBy _.Suite
