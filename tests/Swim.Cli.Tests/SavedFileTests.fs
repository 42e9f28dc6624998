/// Files as editors and Windows save them.
module Swim.Cli.Tests.SavedFileTests

open System.IO
open System.Text
open Expecto

let private scenario: string = "nodes 5 # few\nlength 60s\nat 10s split 1,2 | 3\n"

/// What is replaced by what, and the encoding.
let private forms: (string * string * Encoding) list =
    [
        "\n", "\r\n", Encoding.UTF8
        "\n", "\r", Encoding.ASCII
        "\n", " \n\n\t", Encoding.ASCII
        "\n", "\r\n", Encoding.Unicode
        "\n", "\n", Encoding.BigEndianUnicode
    ]

let private formsOfScenarios: (string * string * Encoding) list =
    [
        " ", "\u00A0", Encoding.UTF8
        " ", "\t", Encoding.ASCII
        "few", "f\u00FCnf", Encoding.Latin1
    ]

let tests: Test =
    testList
        "saved files"
        [
            Tool.testInFolder "a scenario is the same however it is saved"
            <| fun folder ->
                let path = folder.File "scenario.txt"

                let read (text: string) (encoding: Encoding) : Tool.Printed =
                    File.WriteAllText(path, text, encoding)
                    Tool.succeed $"simulate --scenario {path} --print"

                let expected = read scenario Encoding.ASCII

                for plain, saved, encoding in forms @ formsOfScenarios do
                    Expect.equal (read (scenario.Replace(plain, saved)) encoding) expected saved

            Tool.testInFolder "a title is refused with its line, and the way to write it"
            <| fun folder ->
                let path = folder.File "scenario.txt"
                File.WriteAllText(path, "\r\nOur outage\r\n" + scenario)
                let error = (Tool.run $"simulate --scenario {path} --print").Error
                Expect.isMatch error "line 2: .*put # before a title" "where, and what"

            Tool.testInFolder "a scenario in UTF-16 without a mark, or as a table, is refused with its cause"
            <| fun folder ->
                let path = folder.File "scenario.txt"

                for text, encoding, error in
                    [
                        scenario, UnicodeEncoding(false, false) :> Encoding, "save it as UTF-8"
                        "time;action\n" + scenario, Encoding.UTF8, "line 1: no line begins with 'time;action'"
                    ] do
                    File.WriteAllText(path, text, encoding)
                    let printed = Tool.run $"simulate --scenario {path} --print"
                    Expect.equal printed.Code 2 "refused"
                    Expect.stringContains printed.Error error "the cause"

            testCase "a number that may mean milliseconds is refused"
            <| fun () ->
                Tool.refuses
                    "simulate --config lan suspect-to-down-after=5000 --print"
                    "--config lan: 'suspect-to-down-after=5000' needs a unit; type 5000ms or 5000s"

            long Tool.testInFolder "an experiment keeps and continues its results however they are saved"
            <| fun folder ->
                let path = folder.File "results.jsonl"

                let command =
                    $"simulate --experiment swim-paper --runs 1 --fraction 0.05 --threads 1 --results {path}"

                Tool.succeed command |> ignore
                let lines = File.ReadAllLines path
                // A run of another experiment, which this one cannot make again.
                let other = lines[0].Replace("{\"case\":\"", "{\"case\":\"other")
                let text = String.concat "\n" [ other; yield! lines[1..]; "" ]

                for plain, saved, encoding in forms do
                    File.WriteAllText(path, text.Replace(plain, saved), encoding)
                    Tool.succeed command |> ignore
                    Expect.containsAll (File.ReadAllLines path) [ other; yield! lines ] "all runs"
        ]
