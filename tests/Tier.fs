/// Quick and long tests of the Expecto suites.
[<AutoOpen>]
module Tier

open System
open System.Text.RegularExpressions
open System.Xml
open System.Xml.Linq
open Expecto

let private label = "long"

/// Marks what takes long or depends on the speed of the machine: `long testCase "name"`, `long testList "name"`.
let long (make: string -> 'Body -> Test) (name: string) (body: 'Body) : Test =
    testList label [ make name body ]

/// Expecto only counts the skipped tests, so this names them.
let private printSkipped (summary: Impl.TestRunSummary) : unit =
    for test, _ in summary.ignored do
        printfn $"""  Skipped {String.Join('.', test.name)}"""

let private resultElement (test: FlatTest, summary: Impl.TestSummary) : XElement =
    let result, message =
        match summary.result with
        | Impl.Passed -> "Pass", ""
        | Impl.Ignored reason -> "Skip", reason
        | Impl.Failed reason -> "Fail", reason
        | Impl.Error error -> "Fail", string error

    // The first list below the suite stands for the class. A dot before a digit is part of a rule's number.
    let name = String.Join('.', test.name)
    let list = Regex.Match(name, @"^Swim\.\w+(\.(long\.)?.+?(?=\.\D))?").Value

    XElement(
        "test",
        XAttribute("name", name),
        XAttribute("type", list),
        XAttribute("time", summary.duration.TotalSeconds),
        XAttribute("result", result),
        // XML cannot hold the escape sequences of a terminal.
        XElement("message", String.filter XmlConvert.IsXmlChar message)
    )

/// Writes the results into the folder that SWIM_RESULTS names. They have xUnit's format, so that `.ci/run` reads only one.
let private saveResults (summary: Impl.TestRunSummary) : unit =
    match Environment.GetEnvironmentVariable "SWIM_RESULTS" with
    | null
    | "" -> ()
    | folder ->
        XElement("assembly", List.map resultElement summary.results)
            .Save($"{folder}/{AppDomain.CurrentDomain.FriendlyName}.xml")

/// Runs the tests of both tiers.
let runAll (arguments: string[]) (tests: Test) : int =
    let handlers =
        [ printSkipped; saveResults ] |> List.map (SummaryHandler >> Append_Summary_Handler)

    runTestsWithCLIArgs handlers arguments tests

/// Runs the quick tests, or those that SWIM_TESTS names: `long` or `all`. An argument that selects tests searches all.
let runTier (arguments: string[]) (tests: Test) : int =
    let selects (argument: string) =
        argument = "--run" || argument.StartsWith("--filter", StringComparison.Ordinal)

    let run = runAll arguments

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
