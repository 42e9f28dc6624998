/// The demo is the first command of the README.
module Swim.Cli.Tests.DemoTests

open System.Text.RegularExpressions
open Expecto

let tests: Test =
    long testCase "the demo completes, and prints each event as a sentence about a node"
    <| fun () ->
        let events =
            (Tool.succeed "demo").Lines
            |> List.map (fun line -> Regex.Match(line, @"^ *\d+\.\d\d s    (.*)"))
            |> List.filter _.Success
            |> List.map _.Groups[1].Value

        Expect.contains events "node 1 sees node 2 down" "the crash"
        Expect.all events (fun text -> Regex.IsMatch(text, @"^node \d [a-z]+ ")) "no raw name of an event"
