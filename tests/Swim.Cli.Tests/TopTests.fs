/// `swim top` shows what an agent sees, and gives the terminal back.
module Swim.Cli.Tests.TopTests

open System
open System.Diagnostics
open System.IO
open System.Text
open System.Text.Json
open Expecto
open Swim.Cli.Top
open Swim.Cli.Tests.SwimProcess

/// A message of the dashboard's stream: its time, how many pings were sent, and what only this message has.
let private message (second: int) (pings: int) (rest: string) =
    JsonDocument
        .Parse(
            $$"""
            { "time": "2026-01-31T12:00:{{second}}Z", "refreshSeconds": 1, "counters": [],
              "status": {
                "identity": "10.0.0.1:7946#1", "endpoint": "10.0.0.1:7946", "connection": "active",
                "localHealth": 1, "isImpaired": true, "boundTo": "", "generation": 1, "incarnation": 0, "hasLeft": false,
                "alive": 3, "suspect": 0, "down": 1, "left": 0, "updatesBacklog": 0, "customBroadcastBacklog": 0,
                "allowsControl": false, "hints": [], "lastTroubleAt": null, "hintsAboutOthers": [], "startedAt": null,
                "statistics": {
                  "packetsReceived": 0, "bytesReceived": 0, "packetsSent": 0, "bytesSent": 0,
                  "probesAnswered": 0, "probesAnsweredIndirectly": 0,
                  "probesFailed": 2, "probeCyclesIncomplete": 0, "packetsRefused": { "wrong-key": 4, "malformed": 3 },
                  "receiveQueueDrops": 0, "sendFailures": 0, "receiveFailures": 0 } },
              "messages": [
                { "kind": "ping", "packetsSent": {{pings}}, "bytesSent": {{40 * pings}}, "packetsReceived": 2, "bytesReceived": 80 } ],
              {{rest}} }
            """
        )
        .RootElement

let private snapshotOnly =
    """
    "members": [
      { "endpoint": "10.0.0.1:7946", "name": "web-1", "tags": {}, "status": "alive", "isSelf": true,
        "changedAt": "2026-01-31T11:59:00Z", "identity": "", "generation": 1, "incarnation": 0, "isRemoved": false },
      { "endpoint": "10.0.0.2:7946", "name": "web-2", "tags": { "zone": "eu-1", "disk": "ssd" }, "status": "alive",
        "isSelf": false, "changedAt": "2026-01-31T11:59:00Z", "identity": "", "generation": 1, "incarnation": 0, "isRemoved": false },
      { "endpoint": "10.0.0.3:7946", "name": null, "tags": {}, "status": "alive", "isSelf": false,
        "changedAt": "2026-01-31T11:59:00Z", "identity": "", "generation": 1, "incarnation": 0, "isRemoved": false },
      { "endpoint": "10.0.0.4:7946", "name": null, "tags": {}, "status": "down", "isSelf": false,
        "changedAt": "2026-01-31T11:59:00Z", "identity": "", "generation": 1, "incarnation": 0, "isRemoved": false } ],
    "events": [ { "number": 1, "kind": "member-suspected", "identity": "10.0.0.2:7946#1",
        "time": "2026-01-31", "previous": null, "cause": null } ],
    "probes": [
      { "target": "10.0.0.2:7946#1", "roundTripMilliseconds": 0.4, "startedAt": "2026-01-31", "wasIndirect": false },
      { "target": "10.0.0.3:7946#1", "roundTripMilliseconds": 1.52, "startedAt": "2026-01-31", "wasIndirect": false } ]
    """

let private updateOnly =
    """
    "members": [
      { "endpoint": "10.0.0.2:7946", "name": "web-2", "tags": { "zone": "eu-1", "disk": "ssd" }, "status": "suspect",
        "isSelf": false, "changedAt": "2026-01-31T12:00:11Z", "identity": "", "generation": 1, "incarnation": 0, "isRemoved": false } ],
    "forgotten": [ "10.0.0.4:7946" ],
    "events": [
      { "number": 1, "kind": "member-suspected", "identity": "10.0.0.2:7946#1",
        "time": "2026-01-31", "previous": null, "cause": null },
      { "number": 2, "kind": "member-suspected", "identity": "10.0.0.2:7946#1",
        "time": "2026-01-31", "previous": null, "cause": null } ],
    "probes": [ { "target": "10.0.0.2:7946#1", "roundTripMilliseconds": null, "startedAt": "2026-01-31", "wasIndirect": false } ]
    """

/// The last number of the addresses of these members, sorted by each column.
let private orders = [ "213"; "123"; "123"; "213"; "321"; "213" ]

/// Whether a line of the table has the member with that name in that status.
let private shows (status: string) (name: string) (line: string) =
    let words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
    words.Length > 2 && words[0] = status && words[2] = name

/// What holds after these keys, in a table that shows ten members.
let private press (keys: string) (controls: Controls) =
    let step controls character =
        let key =
            match character with
            | '\r' -> ConsoleKey.Enter
            | '\027' -> ConsoleKey.Escape
            | '\b' -> ConsoleKey.Backspace
            | '>' -> ConsoleKey.PageDown
            | '<' -> ConsoleKey.PageUp
            | _ -> ConsoleKey.None

        controls
        |> Option.bind (Controls.press 10 (ConsoleKeyInfo(character, key, false, false, false)))

    Seq.fold step (Some controls) keys

let private initial =
    {
        Column = "status"
        IsReversed = false
        Filter = ""
        IsTyping = false
        Skipped = 0
    }

/// Runs `swim top` in a terminal of its own, types these keys once it shows the text, and returns all that the terminal
/// got. Its settings are printed before and after.
let private inTerminal (url: string) (shown: string) (keys: string) =
    needsLinux "the options of script and env"
    let program, first = Tool.start
    let tool = program :: first |> List.map (fun word -> $"'{word}'") |> String.concat " "

    // Ctrl+C goes to the shell too, which continues because of its trap. Without one, some shells end.
    let command =
        $"trap : INT; stty rows 30 cols 100; stty -g; {tool} top --agent {url}; echo code $?; stty -g"

    // A suite that runs in the background has Ctrl+C ignored, and would hand that on.
    let start =
        ProcessStartInfo(
            "env",
            [ "--default-signal=INT"; "script"; "-qfc"; command; "/dev/null" ],
            RedirectStandardInput = true,
            RedirectStandardOutput = true
        )

    start.Environment["TERM"] <- "xterm-256color"
    use terminal = nonNull (Process.Start start)
    let got = StringBuilder()
    let buffer = Array.zeroCreate 4096

    let read () =
        let reading = terminal.StandardOutput.ReadAsync(buffer, 0, buffer.Length)
        Expect.isTrue (reading.Wait(TimeSpan.FromSeconds 30.0)) $"more than {got}"
        got.Append(buffer, 0, reading.Result) |> ignore
        reading.Result > 0

    try
        while not (got.ToString().Contains shown) && read () do
            ()

        terminal.StandardInput.Write keys
        terminal.StandardInput.Flush()

        while read () do
            ()

        got.ToString()
    finally
        terminal.Kill true

let tests =
    testList
        "top"
        [
            test "it shows what matters most on the left, trouble first, and what went wrong" {
                let view = ClusterView.apply "snapshot" (message 10 3 snapshotOnly) None
                let later = ClusterView.apply "update" (message 12 13 updateOnly) (Some view)

                Expect.equal
                    (Overview.lines later @ Rows.table later (Controls.choose initial later))
                    [
                        "2026-01-31T12:00:12.000Z  web-1 10.0.0.1:7946  active"
                        "members   2 alive, 1 suspect, 0 down, 0 left"
                        "health    local health 1 (0 is good), runs late"
                        "alarms    2 failed probes, 7 refused packets in the last minute"
                        "sent      5.0 packets/s, 200 B/s: ping 5.0"
                        "received  0.0 packets/s, 0 B/s"
                        "STATUS   FOR    NAME   ENDPOINT       ROUND TRIP  SUSPECTED  TAGS"
                        "suspect  1s     web-2  10.0.0.2:7946              2          disk=ssd,zone=eu-1"
                        "alive    1m12s  web-1  10.0.0.1:7946              0"
                        "alive    1m12s         10.0.0.3:7946  1.5 ms      0"
                    ]
                    "all lines"

                Expect.equal
                    (Rows.table later (Controls.choose { initial with Filter = "no such member" } later))
                    [ "STATUS  FOR  NAME  ENDPOINT  ROUND TRIP  SUSPECTED  TAGS" ]
                    "no member is left"

                let sorted column =
                    Controls.choose { initial with Column = column } later
                    |> List.map (fun row -> row.EndPoint[7..7])

                Expect.equal (Rows.columns |> List.map (sorted >> String.concat "")) orders "by each column"
            }

            test "an alarm is shown for a minute after its counter moved, and JSON keeps the totals" {
                let sample (time: string) (failed: int) =
                    $$"""{ "time": "2026-01-31T{{time}}Z", "packetsSent": 0, "packetsReceived": 0,
                           "alarms": { "probes-failed": {{failed}}, "refused-wrong-key": 4, "refused-malformed": 3 } }"""

                let samples =
                    [ sample "11:58:00" 0; sample "11:59:05" 1; sample "11:59:50" 2 ] |> String.concat ","

                let text = (message 10 3 snapshotOnly).GetRawText()

                let snapshot =
                    JsonDocument.Parse(text.Replace("\"counters\": []", $"\"counters\": [{samples}]"))

                let view = ClusterView.apply "snapshot" snapshot.RootElement None

                Expect.contains
                    (Overview.lines view)
                    "alarms    1 failed probes in the last minute"
                    "only the new one"

                let later = ClusterView.apply "update" (message 55 3 updateOnly) (Some view)
                Expect.contains (Overview.lines later) "alarms    none in the last minute" "a minute after it"
                Expect.stringContains (JsonReport.write later []) "\"alarms\":{\"probesFailed\":2" "the total"
            }

            test "it shows the hints of the agent" {
                let text = (message 10 3 snapshotOnly).GetRawText()

                let hints =
                    """ "hints": [ { "since": "2026-01-31", "observer": "", "kind": "cut-off", "text": "It is cut off." } ] """

                let snapshot = JsonDocument.Parse(text.Replace("\"hints\": []", hints)).RootElement
                let view = ClusterView.apply "snapshot" snapshot None
                Expect.contains (Overview.lines view) "hint      It is cut off." "above the table"
                Expect.stringContains (JsonReport.write view []) ""","hints":["It is cut off."]""" "in JSON"
            }

            long testCase "top asks a running agent"
            <| fun () ->
                use first = new Agent("--name web-1 --tag zone=eu-1 --fast-crash-detection false")
                use second = new Agent($"--join {first.EndPoint} --name web-2")
                let top words = Tool.succeed $"top --agent {first.Url} {words}"

                eventually "they know each other" (fun () ->
                    let lines = (top "--once").Lines
                    [ "web-1"; "web-2" ] |> List.forall (fun name -> List.exists (shows "alive" name) lines))

                second.Run.Signal "KILL"

                eventually "the second is down" (fun () ->
                    (top "--once").Lines |> List.exists (shows "down" "web-2"))

                let json = JsonDocument.Parse((top "--json --filter WEB-2").Output).RootElement
                let gone = Seq.exactlyOne (json.GetProperty("members").EnumerateArray())

                Expect.equal
                    (gone.GetProperty("endpoint").GetString())
                    second.EndPoint
                    "the one with this name"

                Expect.equal (gone.GetProperty("status").GetString()) "down" "its status"

                Expect.isGreaterThan
                    (json.GetProperty("alarms").GetProperty("probesFailed").GetInt64())
                    0L
                    "what went wrong"

            test "keys sort, filter, scroll and quit" {
                Expect.equal (press "ss" initial) (Some { initial with Column = "endpoint" }) "two columns on"
                Expect.equal (press "ssssss" initial) (Some initial) "round"

                Expect.equal
                    (press "r>" initial)
                    (Some { initial with IsReversed = true; Skipped = 10 })
                    "a page"

                Expect.equal (press ">>><" initial) (Some { initial with Skipped = 20 }) "and back"
                Expect.equal (press "<" initial) (Some initial) "no further than the first"

                Expect.equal
                    (press "/sqx\b\r" initial)
                    (Some { initial with Filter = "sq" })
                    "letters are letters"

                Expect.equal (press "/web\027" initial) (Some initial) "no filter"
                Expect.equal (press "/web\rq" initial) None "the end"
            }

            long testCase "top takes the whole terminal, and leaves it as it was"
            <| fun () ->
                use agent = new Agent("--name web-1")

                for keys, how in [ "q", "by a key"; "\003", "by Ctrl+C" ] do
                    let got = inTerminal agent.Url "q quit" keys
                    let lines = got.ReplaceLineEndings("\n").Trim().Split '\n'
                    Expect.equal (Array.last lines) lines[0] $"the settings of the terminal, {how}"
                    Expect.stringEnds lines[lines.Length - 2] "code 0" how
                    let leave = got.LastIndexOf "\027[?1049l"
                    Expect.isGreaterThan leave (got.LastIndexOf "\027[?1049h") $"the screen before, {how}"

                    Expect.isGreaterThan
                        (got.LastIndexOf "\027[?25h")
                        (got.LastIndexOf "\027[?25l")
                        "the cursor"

                    Expect.isLessThan (got.LastIndexOf "web-1") leave "nothing is left behind"

            testCase "what cannot be shown is refused in one line"
            <| fun () ->
                Tool.refuses
                    "top --agent http://127.0.0.1:1/ --sort adress"
                    "--sort takes one of status, name, endpoint, for, round-trip, suspected, not 'adress'; type --sort status"

                use closed = closedPort ()
                let url = $"http://{closed.LocalEndPoint}/"
                let printed = Tool.run $"top --agent {url}"
                Expect.equal (printed.Code, printed.Output) (1, "") "no agent"
                Expect.stringStarts printed.Error $"swim: no agent answers at {url}" "why"
        ]
