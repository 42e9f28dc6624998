/// Output that cannot be written costs lines, and nothing else.
module Swim.Cli.Tests.OutputTests

open System
open System.Text
open System.Threading
open Expecto
open Swim.Cli
open Swim.Cli.Tests.SwimProcess

/// A script that has a pipe which is full, and is never read, as descriptor 3.
let private redirected (folder: Tool.Folder) (redirection: string) : string =
    $"cd '{folder.Path}'; mkfifo pipe; exec 3<>pipe; dd if=/dev/zero of=pipe bs=4096 oflag=nonblock 2>/dev/null; "
    + $"exec \"$@\" {redirection}"

let private queue: Test list =
    [
        testCase "after a disk was full no line is torn, and one says how many are lost"
        <| fun () ->
            let disk = StringBuilder()
            use isFull = new ManualResetEventSlim()
            use hasRoom = new ManualResetEventSlim()

            let write (bytes: byte[]) (offset: int) : int =
                if disk.Length = 1 && not hasRoom.IsSet then
                    isFull.Set()
                    0
                else
                    disk.Append(char bytes[offset]) |> ignore
                    1

            let patience = TimeSpan.FromSeconds 30.0
            use lines = new LineQueue(write, (fun count -> $"{count} lost"), 4, patience, NewLine = "\n")
            lines.WriteLine "first"
            Expect.isTrue (isFull.Wait patience) "the disk fills"
            [ "a"; "b"; "c"; "d"; "e" ] |> List.iter lines.WriteLine
            hasRoom.Set()
            lines.Close()
            Expect.equal (string disk) "first\n3 lost\nd\ne\n" "the newest are kept"
    ]

let private processes: Test list =
    [
        for state, redirection, how in
            [
                "not read", ">&3 2>&3", "a signal"
                "on a full disk", ">/dev/full 2>&1", "swim leave"
                "closed", ">&- 2>&-", "a signal"
            ] do
            Tool.testInFolder $"an agent whose output is {state} joins, and leaves by {how}"
            <| fun folder ->
                use observer = new Run("agent --bind 127.0.0.1:0 --no-dashboard")

                let seed =
                    observer.Until("that it listens", _.Contains(" listening ")).Split ' ' |> Array.last

                use port = closedPort ()

                use agent =
                    new Run(
                        $"agent --bind 127.0.0.1:0 --join {seed} --log-level trace --dashboard {port.LocalEndPoint}",
                        shell = redirected folder redirection
                    )

                eventually "it has joined" (fun () ->
                    (Tool.run $"members --agent {port.LocalEndPoint}").Output.Contains seed)

                observer.Until("that it joined", _.Contains(" member-up ")) |> ignore

                if how = "a signal" then
                    agent.Signal "TERM"
                else
                    Tool.succeed $"leave --agent {port.LocalEndPoint}" |> ignore

                Expect.equal (agent.Exit()) 0 "it ends"
                observer.Until("that it left", _.EndsWith("(left the cluster)")) |> ignore

        Tool.testInFolder "a log that is not read holds up no event"
        <| fun folder ->
            use agent =
                new Run(
                    "agent --bind 127.0.0.1:0 --no-dashboard --log-level trace --stats 1",
                    shell = redirected folder "2>&3"
                )

            agent.Until("statistics", _.Contains(" statistics ")) |> ignore

        Tool.testInFolder "a signal ends a command that hangs"
        <| fun folder ->
            // Its keys are in a pipe, whose writer says when the agent has opened it, and writes nothing.
            let writer = "exec 4>keys; echo opened; while kill -0 $$; do sleep 1; done"
            let script = $"cd '{folder.Path}'; mkfifo keys; ({writer}) & exec \"$@\""
            use agent = new Run("agent --bind 127.0.0.1:0 --no-dashboard --keys keys", shell = script)
            agent.Until("that it reads", (=) "opened") |> ignore
            agent.Signal "TERM"
            Expect.equal (agent.Exit()) 130 "interrupted"

        Tool.testInFolder "a failure that cannot be printed keeps its exit code"
        <| fun folder ->
            use run = new Run("coffee", shell = redirected folder "2>/dev/full")
            Expect.equal (run.Exit()) 2 "misused"
    ]

let private sizes: Test =
    testCase "a page has its sizes in the units of the browser"
    <| fun () ->
        let table =
            Json.JsonElement.Parse
                """{ "columns": [ { "field": "size", "title": "Size", "kind": "bytes" } ],
                     "rows": [ { "size": 1023 }, { "size": 1024 }, { "size": 1536 }, { "size": 1048576 } ] }"""

        let lines = Pages.PageText.lines "a name" true [ table ] table |> List.map _.Trim()
        Expect.equal lines [ "SIZE"; "1023 B"; "1 KiB"; "1.5 KiB"; "1 MiB" ] "the lines"

let private narrowing: Test =
    testCase "a page that leaves rows out says how to narrow it"
    <| fun () ->
        let table =
            Json.JsonElement.Parse
                """{ "columns": [ { "field": "key" } ], "rows": [ { "key": "a" } ], "omitted": 7 }"""

        let last = Pages.PageText.lines "--find TEXT" false [ table ] table |> List.last
        Expect.equal last "7 more are not listed. Narrow the list with --find TEXT." "the last line"

let tests: Test =
    testList
        "output"
        [
            sizes
            narrowing
            yield! queue
            if OperatingSystem.IsLinux() then
                long testList "of processes" processes
            else
                long testCase "of processes" (fun () -> needsLinux "/dev/full and the dd of GNU")
        ]
