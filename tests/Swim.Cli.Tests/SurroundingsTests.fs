/// The agent among other programs: ports, signals and the environment.
module Swim.Cli.Tests.SurroundingsTests

open System
open System.IO
open System.Net
open System.Net.Sockets
open System.Text.Json.Nodes
open Expecto
open Swim.Cli.Tests.SwimProcess

let private urlOf (agent: Run) : string =
    agent.Until("its dashboard", _.Contains(" dashboard ")).Split ' ' |> Array.item 2

let private all: Test list =
    [
        testCase "an agent runs while the port of its dashboard is taken, and serves it when it is free"
        <| fun () ->
            use reserved = closedPort ()
            let port = nonNull reserved.LocalEndPoint :?> IPEndPoint
            use taker = new TcpListener(port)
            taker.Start()
            use agent = new Run($"agent --bind 127.0.0.1:0 --dashboard {port}")

            let complaints () =
                agent.Errors |> List.filter _.Contains($"the dashboard cannot listen on {port}")

            eventually "it says so" (complaints >> List.isEmpty >> not)
            taker.Stop()
            Tool.succeed $"leave --agent {urlOf agent}" |> ignore
            Expect.equal (agent.Exit()) 0 "it ends"

            Expect.stringContains
                (List.exactlyOne (complaints ()))
                "type --dashboard 127.0.0.1:0"
                "what to type"

        testCase "the first client of the dashboard sees what happened before"
        <| fun () ->
            use agent = new Agent("--stats 1 --log-level information")
            let hasServer () = agent.Run.Errors |> List.exists _.Contains("Microsoft.Hosting")
            use other = new Agent($"--join {agent.EndPoint}")
            let seconds () = agent.Run.Lines |> List.filter _.Contains(" statistics ") |> List.length
            agent.Run.Until("the join", _.Contains(other.Identity)) |> ignore
            let joinedAt = seconds ()
            eventually "three seconds have passed" (fun () -> seconds () >= joinedAt + 3)
            eventually "the server starts without a client" hasServer
            use client = agent.Connect()
            let counters = JsonNode.Parse(client.GetStringAsync("counters").Result) |> nonNull
            Expect.isGreaterThan (counters.AsArray().Count) 1 "the counters of earlier seconds"
            Expect.stringContains (client.GetStringAsync("events").Result) other.Identity "the earlier join"
            Expect.isMatch agent.Run.Errors.Head @"^\S+Z info: Swim\S*\[\d+\] \S" "an entry in one line"

        Tool.testInFolder "SIGHUP makes an agent read its keys again"
        <| fun folder ->
            let first, second = (Tool.succeed "keygen").Output, (Tool.succeed "keygen").Output
            let path, next = folder.File "swim.keys", folder.File "next"
            File.WriteAllText(path, first + first)
            use agent = new Agent($"--keys {path}")

            // With the same length and time, so that watching the file shows no change.
            File.WriteAllText(next, first + second)
            File.SetLastWriteTimeUtc(next, File.GetLastWriteTimeUtc path)
            File.Move(next, path, true)
            agent.Run.Signal "HUP"
            let id = second.Trim().Split ' ' |> Array.last

            eventually "it has the key" (fun () ->
                (Tool.succeed $"keys --agent {agent.Url}").Output.Contains id)

        testCase "the output of keygen is a token, and does not go to a proxy for an agent of this machine"
        <| fun () ->
            let printed = (Tool.succeed "keygen").Output
            use agent = new Agent("", token = printed)
            use proxy = closedPort ()

            use leave =
                new Run(
                    $"leave --agent {agent.Url}",
                    token = printed.Split(' ').[0] + "\r",
                    shell =
                        $"unset no_proxy NO_PROXY; export http_proxy=http://{proxy.LocalEndPoint}; exec \"$@\""
                )

            Expect.equal (leave.Exit(), leave.Errors) (0, []) "it reaches the agent"

        testCase "an agent names what it does not read as a service would"
        <| fun () ->
            use agent =
                new Run(
                    "agent --bind 127.0.0.1:0 --dashboard 0 --tag zone=eu,role=web",
                    shell = "export Swim__Keys=hidden; exec \"$@\""
                )

            urlOf agent |> ignore
            agent.Signal "TERM"
            Expect.equal (agent.Exit()) 0 "it ran"
            let said = String.concat "\n" agent.Errors
            Expect.stringContains said "Swim__Keys" "the variable"
            Expect.isFalse (said.Contains "hidden") "without its value"
            Expect.stringContains said "type --tag zone=eu role=web" "the tags"
    ]

let tests: Test = long testList "surroundings" all
