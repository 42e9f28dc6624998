/// Command lines as people type them.
module Swim.Cli.Tests.TypingTests

open System
open Expecto
open Microsoft.AspNetCore.Builder
open Microsoft.Extensions.Logging
open Swim.AspNetCore
open Swim.Cli
open Swim.Cli.Tests.SwimProcess
open Swim.Host

let private withAgent (address: string) (test: unit -> unit) =
    Environment.SetEnvironmentVariable("SWIM_AGENT", address)

    try
        test ()
    finally
        Environment.SetEnvironmentVariable("SWIM_AGENT", null)

let private words =
    [
        testCase "swim alone prints the help"
        <| fun () -> Expect.equal (Tool.runWith "" []).Output (Tool.succeed "--help").Output "the same"

        testCase "names have any case, and durations any unit"
        <| fun () ->
            Expect.equal
                (Tool.succeed
                    "Simulate --Config LAN SuspectToDownAfter=20 probe-period=500ms --seconds=1m30s --print")
                    .Output
                (Tool.succeed
                    "simulate --config lan suspect-to-down-after=20s probe-rtt=250ms probe-period=500ms --seconds 90 --print")
                    .Output
                "the same scenario"

        testCase "the nearest parameter is proposed"
        <| fun () ->
            Tool.refuses
                "simulate --config lan suspect-to-down=20s"
                "--config lan: unknown parameter 'suspect-to-down'; type suspect-to-down-after=20s"
    ]

let private agents =
    [
        long testCase "the agent of the environment says who went, and why, by name"
        <| fun () ->
            use first = new Agent("--name web-1")

            use second =
                new Run(
                    $"agent --bind localhost:0 --config local --name web-2 --no-dashboard --join {first.EndPoint},{first.EndPoint}"
                )

            withAgent (Uri first.Url).Authority
            <| fun () ->
                eventually "the name is known" (fun () -> (Tool.succeed "members").Output.Contains "web-2")
                second.Signal "TERM"
                first.Run.Until("that it left", _.EndsWith("(left the cluster)")) |> ignore
                eventually "it is listed" (fun () -> (Tool.succeed "why --json").Output.Contains "\"left\"")
                Expect.stringEnds (Tool.succeed "why").Output "swim why web-2\n" "what to type"
                Expect.stringContains (Tool.succeed "why WEB-2").Output "web-1 hears that web-2 left" "names"
                Expect.stringContains (Tool.run "why wbe-2").Error "the nearest is web-2" "a typing error"

        long testCase "the dashboard of a service is found at any path"
        <| fun () ->
            let builder =
                WebApplication.CreateSlimBuilder
                    [|
                        "--environment=Development"
                        "--Urls=http://127.0.0.1:0"
                        "--Swim:Bind=127.0.0.1:0"
                        "--Swim:Name=shop"
                    |]

            builder.Logging.ClearProviders() |> ignore
            builder.Services.AddSwim() |> ignore
            use app = builder.Build()
            app.MapSwim "/admin/cluster" |> ignore
            app.MapSwim "/again" |> ignore
            Expect.isTrue (app.StartAsync().Wait Swim.TestKit.Deadline.Generous) "the service starts"

            (Tool.succeed $"members --agent {Uri(Seq.head app.Urls).Port}").Shows "shop"

            Expect.isTrue (app.StopAsync().Wait Swim.TestKit.Deadline.Generous) "the service stops"
    ]

let tests = testList "typing" (words @ agents)
