/// Agents that speak the protocol of foca.
module Swim.Cli.Tests.WireTests

open Expecto
open Swim.Cli.Tests.SwimProcess

let tests =
    testList
        "wire"
        [
            long
                Tool.testInFolder
                "agents over foca's wire know each other, say why one is down, and can be replayed"
            <| fun folder ->
                let recording = folder.File "first.swimrec"
                use first = new Agent($"--wire foca-bincode --record {recording}")
                use second = new Agent($"--wire foca-bincode --join {first.EndPoint}")
                let members (agent: Agent) = (Tool.succeed $"members --agent {agent.Url}").Output

                eventually "they know each other" (fun () ->
                    [ first; second ] |> List.forall (fun agent -> (members agent).Contains "2 alive"))

                first.Reaches second
                second.Run.Signal "KILL"

                eventually "it is known why the second one is down" (fun () ->
                    (Tool.succeed $"why {second.EndPoint} --agent {first.Url}").Output.Contains
                        $"{second.EndPoint} crashed")

                first.Run.Signal "QUIT"
                Expect.equal (first.Run.Exit()) 0 "it leaves"
                let replayed = Tool.succeed $"replay {recording}"
                Expect.stringContains replayed.Output "every step is as recorded" "no difference"
        ]
