/// Quick and long tests of the Expecto suites.
[<AutoOpen>]
module Tier

open System
open Expecto

let private label = "long"

/// Marks what takes long or depends on the speed of the machine: `long testCase "name"`, `long testList "name"`.
let long (make: string -> 'Body -> Test) (name: string) (body: 'Body) : Test =
    testList label [ make name body ]

/// Expecto only counts the skipped tests. This names them as xUnit does, because `.ci/results` compares the names with a list.
let private printSkipped (summary: Impl.TestRunSummary) : unit =
    for test, _ in summary.ignored do
        printfn $"""  Skipped {String.Join('.', test.name)}"""

/// Runs the quick tests, or those that SWIM_TESTS names: `long` or `all`. An argument that selects tests searches all.
let runTier (arguments: string[]) (tests: Test) : int =
    let selects (argument: string) =
        argument = "--run" || argument.StartsWith("--filter", StringComparison.Ordinal)

    let run =
        runTestsWithCLIArgs [ Append_Summary_Handler(SummaryHandler printSkipped) ] arguments

    match Environment.GetEnvironmentVariable "SWIM_TESTS" with
    | _ when Array.exists selects arguments -> run tests
    | "all" -> run tests
    | "long" -> run (Test.filter "." (List.contains label) tests)
    | null
    | ""
    | "quick" -> run (Test.filter "." (List.contains label >> not) tests)
    | other ->
        eprintfn $"SWIM_TESTS must be quick, long or all, not '{other}'."
        2
