/// `swim why` names the cause of troubles whose cause is known.
module Swim.Cli.Tests.WhyTests

open System.IO
open System.Text.Json
open System.Xml.Linq
open Expecto
open Swim.Cli.Tests.SwimProcess
open Swim.TestKit

module Evidence = Swim.Cli.Why.Evidence

/// What happens to member 3 of five, the cause that is named for it, and words that say so.
let private troubles =
    [
        "at 5s crash 3", "crashed", "10.0.0.1:3 crashed"
        "at 5s leave 3", "left", "10.0.0.1:3 announced that it was leaving"
        "at 5s restart 3", "restarted", "10.0.0.1:3 crashed or was killed, and started again"
        "at 5s leave 3\nat 8s restart 3", "restarted", "10.0.0.1:3 restarted normally"
        "at 5s leave 3\nat 8s restart 3\nat 20s restart 3", "restarted", "10.0.0.1:3 crashed or was killed"
        "at 5s freeze 3 for 20s", "paused", "10.0.0.1:3 was paused"
        "at 5s split 1,2 | 3,4,5\nat 25s heal", "partition", "The network was split"
        "at 5s split 3 | 1,2,4,5\nat 25s heal", "partition", "10.0.0.1:3 was cut off"
        "at 5s crash 1\nat 5s crash 2\nat 5s crash 4\nat 5s crash 5", "silence", "or all others are gone"
        "at 5s cut 1 -> 3\nat 5s cut 3 -> 1",
        "lost-link",
        "The network between 10.0.0.1:3 and 10.0.0.1:1 loses their packets"
        "at 8s deafen 1 by 100%\nat 11s heal",
        "starved-accuser",
        "10.0.0.1:1 accused 10.0.0.1:3 falsely: packets between it and the others were lost"
        "at 8s deafen 1 by 100%\nat 10s slow-timers 1 by 2s\nat 11s heal",
        "starved-accuser",
        "10.0.0.1:1 accused 10.0.0.1:3 falsely: its own process ran late"
        "at 5s restart-behind 3", "clock-behind", "with a clock that was behind"
        "at 0s deafen 3 by 100%", "wrong-address", "no member ever reached it at that address"
    ]

/// Records what happens within that time, and returns the file.
let private recordFor (length: string) (folder: Tool.Folder) (name: string) (happens: string) : string =
    let scenario = folder.File $"{name}.txt"
    let trace = folder.File $"{name}.swimrec"
    File.WriteAllText(scenario, $"nodes 5\nconfig lan\nbegin joined\nlength {length}\n{happens}\n")

    Tool.succeed $"simulate --scenario {scenario} --runs 1 --random-seed 7 --trace {trace}"
    |> ignore

    trace

let private record = recordFor "40s"

let private json (line: string) = JsonDocument.Parse(line).RootElement.Clone()
let private text (name: string) (element: JsonElement) = string (element.GetProperty(name).GetString())

let tests =
    testList
        "why"
        [
            for happens, cause, words in troubles do
                Tool.testInFolder $"""the cause of "{happens.Replace("\n", "; ")}" is {cause}"""
                <| fun folder ->
                    let trace = record folder cause happens
                    let explained = json (Tool.succeed $"why 10.0.0.1:3 --recording {trace} --json").Output
                    Expect.equal (text "cause" explained) cause (text "summary" explained)
                    Expect.stringContains (text "summary" explained) words "in words"

                    let page = RepositoryFiles.Read("samples", "SimulatedFaults", "README.md")

                    if List.contains cause [ "crashed"; "left"; "paused" ] || happens = "at 5s restart 3" then
                        Expect.stringContains page $"| `{happens}` | {words}" "The manual has its row"

                    if cause = "lost-link" then
                        let printed = Tool.succeed $"why 10.0.0.1:3 --recording {trace}"

                        for shown in [ happens; words; List.last printed.Lines ] do
                            Expect.stringContains page shown "The manual shows what the tool says"

                    Expect.isGreaterThan
                        (explained.GetProperty("steps").GetArrayLength())
                        0
                        "who noticed what"

            for earlier in [ "restart-behind 3"; "restart 3"; "cut 1 -> 3\nat 9s heal" ] do
                long
                    Tool.testInFolder
                    $"""a crash is not explained by "{earlier.Split('\n')[0]}" ten minutes before"""
                <| fun folder ->
                    let trace = recordFor "640s" folder "twice" $"at 5s {earlier}\nat 600s crash 3"
                    let printed = (Tool.succeed $"why 10.0.0.1:3 --recording {trace}").Output
                    Expect.stringStarts printed "10.0.0.1:3 crashed" "what happened last"
                    Expect.stringContains printed "stopped answering all others at 00:10:0" "and when"

            for earlier in [ "leave 3\nat 8s restart 3"; "restart 3" ] do
                Tool.testInFolder $"""a pause does not begin with "{earlier.Split('\n')[0]}" before it"""
                <| fun folder ->
                    let trace = recordFor "70s" folder "later" $"at 5s {earlier}\nat 30s freeze 3 for 20s"
                    let printed = (Tool.succeed $"why 10.0.0.1:3 --recording {trace}").Output
                    Expect.stringStarts printed "10.0.0.1:3 was paused" "what happened last"
                    Expect.stringContains printed "did not answer from 00:00:3" "and when"

            Tool.testInFolder "the steps say who noticed what, why it took as long, and are drawn"
            <| fun folder ->
                let trace = record folder "crash" "at 5s crash 3"
                let plot = folder.File "why.svg"
                let printed = Tool.succeed $"why 10.0.0.1:3 --recording {trace} --plot {plot}"

                for words in
                    [
                        "got no answer from 10.0.0.1:3; an indirect probe by "
                        "suspects 10.0.0.1:3 (and so do 3 others)"
                        "suspects 10.0.0.1:3 too"
                        "declares 10.0.0.1:3 down after 4.0 s without a refutation, the shortest timeout, because enough others agreed"
                    ] do
                    Expect.stringContains printed.Output words "a step"

                let marks =
                    XDocument.Load(plot).Descendants(XName.Get("circle", "http://www.w3.org/2000/svg"))

                Expect.equal (Seq.length marks) (printed.Lines.Length - 2) "a mark for each step"

                if not (System.OperatingSystem.IsWindows()) then
                    Expect.equal
                        (System.IO.File.GetUnixFileMode plot)
                        (System.IO.UnixFileMode.UserRead ||| System.IO.UnixFileMode.UserWrite)
                        "the picture names members, so it is private"

            Tool.testInFolder "all that is noticed of a known member tells that it had answered before"
            <| fun folder ->
                let noticed =
                    Evidence.ofRecording (record folder "late" "at 20s crash 3")
                    |> List.filter (fun piece ->
                        piece.Member.Port = 3 && piece.Kind <> Swim.EvidenceKind.Joined)

                Expect.exists noticed (fun piece -> piece.Kind = Swim.EvidenceKind.ToldDown) "it is heard of"
                Expect.all noticed _.HasAnswered "none of it is about a stranger"

            Tool.testInFolder "a member that had no trouble is told from those that had some"
            <| fun folder ->
                let trace = record folder "other" "at 5s crash 3"
                let printed = Tool.succeed $"why 10.0.0.1:2 --recording {trace}"

                Expect.equal
                    printed.Output
                    ($"The observations of {trace} show no problem with 10.0.0.1:2. There was trouble with 10.0.0.1:3. "
                     + "A member knows only what it has observed since it started, so run 'swim doctor' to check the whole cluster.\n")
                    "and which ones those are"

            long
                Tool.testInFolder
                "several agents and recordings explain together, without those that cannot be reached"
            <| fun folder ->
                let recorded = folder.File "second.swimrec"
                use first = new Agent("")
                use second = new Agent($"--join {first.EndPoint} --record {recorded}")
                use third = new Agent($"--join {first.EndPoint}")
                let members (agent: Agent) = (Tool.succeed $"members --agent {agent.Url}").Output

                eventually "all know each other" (fun () ->
                    [ first; second; third ] |> List.forall (fun agent -> (members agent).Contains "3 alive"))

                third.Run.Signal "KILL"

                eventually "both know that it is down" (fun () ->
                    [ first; second ] |> List.forall (fun agent -> (members agent).Contains "1 down"))

                let observers (printed: Tool.Printed) =
                    [
                        for step in (json printed.Output).GetProperty("steps").EnumerateArray() do
                            for observer in step.GetProperty("observers").EnumerateArray() do
                                string (observer.GetString())
                    ]
                    |> set

                let both = set [ first.Identity; second.Identity ]
                let why sources = Tool.run $"why {third.EndPoint} {sources} --json"
                let agents = $"--agent {first.Url} --agent {second.Url}"
                let joined = why $"{agents} --agent http://127.0.0.1:1/"
                Expect.equal joined.Code 0 "the others are enough"
                Expect.equal (observers joined) both "what both noticed"

                Expect.stringStarts
                    joined.Error
                    "swim: left out: no agent answers at http://127.0.0.1:1/"
                    "who is missing"

                Expect.equal (joined.Error.TrimEnd('\n').Split('\n').Length) 1 "in one line"
                second.Run.Signal "TERM"
                Expect.equal (second.Run.Exit()) 0 "its recording is complete"
                let mixed = why $"--agent {first.Url} --recording {recorded}"
                Expect.equal (observers mixed) both "a recording knows the same as its member"
                let none = why "--agent http://127.0.0.1:1/ --agent http://127.0.0.1:2/"
                Expect.equal (none.Code, none.Output) (1, "") "no source is left"

            Tool.testInFolder "what several sources know counts once"
            <| fun folder ->
                let trace = record folder "crash" "at 5s crash 3"
                let why sources = (Tool.succeed $"why 10.0.0.1:3 {sources} --json").Output

                Expect.equal
                    (why $"--recording {trace} --recording {trace}")
                    (why $"--recording {trace}")
                    "all steps"

            long testCase "an agent says why it is alone"
            <| fun () ->
                use agent = new Agent("--join [::1]:7946")
                let explain () = (Tool.succeed $"why {agent.EndPoint} --agent {agent.Url}").Output

                eventually "it is known why" (fun () ->
                    explain().StartsWith "The seeds have IPv6 addresses ([::1]:7946)")

            Tool.testInFolder "a member may be typed as agents print it, and what cannot be drawn is said"
            <| fun folder ->
                let trace = record folder "crash" "at 5s crash 3"
                let plot = folder.File "why.svg"

                Expect.equal
                    (Tool.succeed $"why 10.0.0.1:3#1 --recording {trace}").Output
                    (Tool.succeed $"why 10.0.0.1:3 --recording {trace}").Output
                    "the identity stands for the address"

                let healthy = Tool.run $"why 10.0.0.1:2 --recording {trace} --plot {plot}"
                Expect.equal healthy.Code 0 "nothing went wrong"

                Expect.equal
                    healthy.Error
                    $"swim: there is nothing to draw; {plot} is not written\n"
                    "no picture"

            Tool.testInFolder "a file that is no recording is refused, as it says nothing of the member"
            <| fun folder ->
                let file = folder.File "notes.txt"
                File.WriteAllText(file, "These are notes.")

                Tool.refuses
                    $"why 10.0.0.1:3 --recording {file}"
                    "notes.txt is no recording: it does not begin with SWIMREC; type --recording with a file that swim agent --record wrote"

            testCase "what is missing is named, with an example"
            <| fun () ->
                Tool.refuses
                    "why --recording member.swimrec"
                    "--recording and --plot need a member; type swim why 10.0.0.1:7946 before them"

                let quoted = String.replicate 100 "9"

                Tool.refuses
                    ("why --recording member.swimrec " + String.replicate 100000 "9")
                    $"'{quoted}...' is not ADDRESS:PORT; type swim why 127.0.0.1:7946"

            long Tool.testInFolder "a member is found by its name, and one that is not known is refused"
            <| fun folder ->
                let trace = record folder "crash" "at 5s crash 3"

                Tool.refuses
                    $"why web-1 --recording {trace}"
                    "'web-1' is not ADDRESS:PORT; type swim why 127.0.0.1:7946"

                use first = new Agent("--name web-1")
                use second = new Agent($"--join {first.EndPoint} --name web-2")
                use third = new Agent($"--join {first.EndPoint} --name web-2")

                eventually "the first knows their names" (fun () ->
                    (Tool.succeed $"members --agent {first.Url}").Output.Split("web-2").Length = 3)

                let why words = Tool.run $"why {words} --agent {first.Url}"

                let healthy =
                    $"The observations of web-1 ({first.EndPoint}) show no problem with web-1 ({first.EndPoint})."

                // On a busy machine, an agent that is still starting can be suspected until it refutes.
                eventually "the list names who was asked" (fun () ->
                    (Tool.succeed $"why --agent {first.Url}").Output.Contains
                        $"in the view of web-1 ({first.EndPoint})")

                Expect.stringStarts (why "web-1").Output healthy "by name"
                Expect.stringStarts (why first.EndPoint).Output healthy "by address"
                let lists = $"swim members --agent {first.Url} lists those that there are"

                for words, reason in
                    [
                        "web-9",
                        $"'web-9' is neither ADDRESS:PORT nor the name of a member; the nearest is web-1, and {lists}"
                        "127.0.0.1:1", $"127.0.0.1:1 is no member that is known; {lists}"
                        "web-2", "several members are named web-2: "
                    ] do
                    let refused = why words
                    Expect.equal (refused.Code, refused.Output) (2, "") words
                    Expect.stringStarts refused.Error $"swim: {reason}" words
        ]
