/// Judges the results that suites have written into the folder of SWIM_RESULTS, as tests/Programs.targets describes.
module Swim.Results.Report

open System
open System.IO
open System.Text.RegularExpressions
open System.Xml
open System.Xml.Linq

type Outcome =
    | Passed
    | Skipped
    | Failed of message: string

type Test =
    {
        Suite: string
        Class: string
        /// The name with the arguments of a theory.
        Name: string
        /// The name by which the suite runs this test alone.
        Filter: string
        Seconds: float
        Outcome: Outcome
    }

type Results =
    {
        Tests: Test list
        /// The suites that have exited with an error, each with those of its tests that have failed in that run.
        FailedSuites: (string * Test list) list
        /// The arguments of .ci/run that have asked for a suite or a test, and for which no test has a result.
        Unmatched: string list
    }

let private readTest (suite: string) (element: XElement) : Test option =
    let text (name: string) : string = element.Attribute(XName.Get name).Value

    // xUnit doubles each backslash, and puts one before each quotation mark.
    let unescape (escaped: string) : string = Regex.Replace(escaped, @"\\([\\""])", "$1")
    let isOfXunit = not (isNull (element.Attribute(XName.Get "method")))
    let message = element.Descendants "message" |> Seq.map _.Value |> String.concat "\n"

    let outcome =
        match text "result" with
        | "Pass" -> Some Passed
        | "Skip" -> Some Skipped
        | "NotRun" -> None
        | _ ->
            Some(
                Failed(
                    if isOfXunit then
                        Regex.Replace(message, @"(\\r)?\\n", "\n") |> unescape
                    else
                        message
                )
            )

    outcome
    |> Option.map (fun outcome ->
        {
            Suite = suite
            Class = text "type"
            Name = if isOfXunit then unescape (text "name") else text "name"
            Filter = if isOfXunit then text "type" + "." + text "method" else text "name"
            Seconds = XmlConvert.ToDouble(text "time")
            Outcome = outcome
        })

/// A suite that has crashed leaves no file, or a part of one.
let private readSuite (file: string) : Test list =
    try
        XElement.Load(file).Descendants "test"
        |> Seq.choose (readTest (Path.GetFileNameWithoutExtension file))
        |> List.ofSeq
    with
    | :? XmlException
    | :? FileNotFoundException -> []

let private argumentOf (test: Test) : string = $"{test.Suite}:{test.Filter}"

let read (folder: string) : Results =
    let files (pattern: string) : string list =
        Directory.GetFiles(folder, pattern, SearchOption.AllDirectories)
        |> List.ofArray
        |> List.sort

    let tests = files "*.xml" |> List.collect readSuite

    let isMatched (argument: string) : bool =
        tests |> List.exists (fun test -> argument = test.Suite || argument = argumentOf test)

    {
        Tests = tests
        Unmatched =
            files "requested"
            |> Seq.collect File.ReadLines
            |> Seq.filter (not << isMatched)
            |> List.ofSeq
        FailedSuites =
            [
                for file in files "*.failed" do
                    Path.GetFileNameWithoutExtension file,
                    readSuite (Path.ChangeExtension(file, "xml")) |> List.filter _.Outcome.IsFailed
            ]
    }

/// Returns the names in a list of tests that may skip themselves. It throws if a group of names does not begin with a reason.
let readAllowedSkips (lines: string list) : Set<string> =
    let isName (line: string) : bool = line <> "" && not (line.StartsWith '#')

    for above, line in List.pairwise ("" :: lines) do
        if isName line && above = "" then
            raise (InvalidDataException $"{line} has no reason above it in the list of skipped tests.")

    lines |> List.filter isName |> Set.ofList

let unlistedSkips (allowed: Set<string>) (results: Results) : Test list =
    results.Tests
    |> List.filter (fun test -> test.Outcome.IsSkipped && not (allowed.Contains test.Name))

/// The arguments of .ci/run that repeat the failures. A suite is repeated whole if it names no failed test, or more than a command can show.
let repetition (allowed: Set<string>) (results: Results) : string list =
    List.distinct
        [
            for suite, tests in results.FailedSuites do
                match tests |> List.map argumentOf |> List.distinct with
                | arguments when arguments.IsEmpty || arguments.Length > 10 -> suite
                | arguments -> yield! arguments

            yield! unlistedSkips allowed results |> List.map argumentOf
            yield! results.Unmatched
        ]

let private slowestClasses (results: Results) : string list =
    let classes =
        results.Tests
        |> List.groupBy _.Class
        |> List.map (fun (name, tests) -> name, tests.Length, tests |> List.sumBy _.Seconds)
        |> List.sortByDescending (fun (_, _, seconds) -> seconds)

    [
        "\n== The slowest test classes, by the sum of their tests' times"
        "seconds  tests"
        for name, count, seconds in List.truncate 10 classes do
            $"%7.0f{seconds} %6d{count}  {name}"
    ]

/// A build server may show only the last lines of a run, so each failure is printed again with the beginning of its error.
let private failures (allowed: Set<string>) (results: Results) : string list =
    [
        for suite, tests in results.FailedSuites do
            if tests.IsEmpty then
                $"\n{suite} has crashed, or has failed outside of a test. Its output above says why."

            for test in List.truncate 10 tests do
                $"\n{test.Name} has failed:"

                match test.Outcome with
                | Failed message ->
                    for line in message.Trim().Split '\n' |> Array.truncate 15 do
                        $"    {line[..399]}"
                | _ -> ()

            if tests.Length > 10 then
                $"\n{tests.Length - 10} further tests of {suite} have failed."

        for test in unlistedSkips allowed results do
            $"\n{test.Name} was skipped, and is not in .ci/skipped-tests.txt."

        for argument in results.Unmatched do
            $"\nNo test has run for {argument}. Write the full name of one test, as a failed run prints it."
    ]

let lines (allowed: Set<string>) (results: Results) : string list =
    let count (has: Outcome -> bool) : int = results.Tests |> List.filter (_.Outcome >> has) |> List.length

    [
        yield! slowestClasses results
        yield! failures allowed results
        $"\n{count _.IsPassed} passed, {count _.IsFailed} failed, {count _.IsSkipped} skipped"
    ]
