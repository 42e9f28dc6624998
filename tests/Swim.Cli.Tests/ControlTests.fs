module Swim.Cli.Tests.ControlTests

open System
open System.Net
open System.Net.Http
open System.Text.Json
open Expecto
open Swim.Cli.Tests.SwimProcess

/// Command lines that are refused before any request is sent, and the error of each.
let private refused: (string * string) list =
    [
        "tags set", "swim tags set needs a tag; type swim tags set zone=eu-1"
        "tags set zone", "'zone' is not KEY=VALUE; type swim tags set zone=eu-1"
        "tags zone=eu", "'zone=eu' needs a step; type swim tags set zone=eu"
        "tags delete zone=eu", "swim tags delete takes keys without values; type swim tags delete zone"
        "tags clear", "unknown step 'clear'; type swim tags list, set KEY=VALUE or delete KEY"
        "join", "join needs the address of a member; type swim join 10.0.0.2:7946"
        "join 127.0.0.1:1 --seconds 61", "--seconds must be from 1 to 60, not 61; type --seconds 5"
        "remove", "remove needs the name or address of a member; type swim remove web-3"
        "agent --bind 127.0.0.1:0 --allowed-networks 127.0.0.1/8",
        "--allowed-networks cannot be used: '127.0.0.1/8' does not begin at the first address of its range. Write 127.0.0.0/8 for the range, or 127.0.0.1 for the one address."
        "agent --bind 127.0.0.1:0 --allowed-networks 10.0.0.0/8",
        "--allowed-networks (10.0.0.0/8) does not contain 127.0.0.1, the address of this member. Add its range, or set --bind to an address within them"
    ]

let private failsWith (line: string) (reason: string) : unit =
    let printed = Tool.run line
    Expect.equal printed.Code 1 line
    Expect.stringContains printed.Error reason line

let tests: Test =
    testList
        "tags, join and remove"
        [
            testCase "invalid options are refused in one line that says what to type instead"
            <| fun () ->
                for line, reason in refused do
                    Tool.refuses line reason

            long testCase "an agent joins another, changes its tags, and is removed after its crash"
            <| fun () ->
                use first = new Agent("--allowed-networks 127.0.0.0/8,::1")
                let at = $"--agent {first.Url}"

                let endPoint =
                    use second = new Agent("--name web-2 --tag role=web")
                    let atSecond = $"--agent {second.Url}"
                    failsWith $"join {first.EndPoint} {at}" "is this member itself"
                    (Tool.succeed $"join {second.EndPoint} --seconds 30 {at}").Shows "joined through"

                    Expect.equal
                        (Tool.succeed $"tags set zone=a=b {atSecond}").Lines
                        [ "role=web"; "zone=a=b" ]
                        "set"

                    Expect.equal (Tool.succeed $"tags delete role {atSecond}").Lines [ "zone=a=b" ] "deleted"

                    Expect.equal
                        (Tool.succeed $"tags --json {atSecond}").Lines
                        [ """{"tags":{"zone":"a=b"}}""" ]
                        "listed"

                    eventually "the first has the tag" (fun () ->
                        (Tool.succeed $"members {at}").Output.Contains "zone=a=b")

                    second.EndPoint

                eventually "it is down" (fun () -> (Tool.succeed $"members {at}").Output.Contains "1 down")
                (Tool.succeed $"remove web-2 {at}").Shows $"removed web-2 ({endPoint})"
                first.Run.Until("the removal", _.Contains("member-removed")) |> ignore

                eventually "it is no trouble" (fun () ->
                    (Tool.succeed $"members {at}").Output.Contains "1 left")

                use again = JsonDocument.Parse (Tool.succeed $"remove {endPoint} --json {at}").Output

                Expect.equal
                    (again.RootElement.GetProperty("name").GetString())
                    "web-2"
                    "a second removal is no error"

                failsWith $"remove {first.EndPoint} {at}" "cannot remove itself"
        ]
