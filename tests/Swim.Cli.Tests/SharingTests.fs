module Swim.Cli.Tests.SharingTests

open System
open System.Text.Json
open Expecto
open Swim.Cli.Tests.SwimProcess

/// Command lines that are refused before any request is sent, and the error of each.
let private refused =
    [
        "event --agent http://127.0.0.1:1/", "event needs a name; type swim event deploy"
        "event a b c --agent http://127.0.0.1:1/", "event takes a name and one payload; put quotes around"
        "query --agent http://127.0.0.1:1/", "query needs a name; type swim query ping"
        "query ping --seconds 61 --agent http://127.0.0.1:1/",
        "--seconds must be from 1 to 60, not 61; type --seconds 5"
        "query ping --tag zone --agent http://127.0.0.1:1/", "'zone' is not KEY=VALUE; type --tag zone=eu-1"
        "members --tag zone --agent http://127.0.0.1:1/", "'zone' is not KEY=VALUE; type --tag zone=eu-1"
        "members --sort nam --agent http://127.0.0.1:1/",
        "--sort takes one of endpoint, name, status, generation, incarnation, change, not 'nam'; type --sort name"
        "agent --bind 127.0.0.1:0 --tag zone", "'zone' is not KEY=VALUE; type --tag zone=eu-1"
        $"agent --bind 127.0.0.1:0 --tag {String('k', 81)}=v",
        $"Tags must have keys of 1 to 80 characters, but the key '{String('k', 60)}...' has 81; type --tag zone=eu-1"
    ]

/// The names in the table, from top to bottom.
let private names (arguments: string) =
    let printed = Tool.succeed $"members {arguments}"
    let at = printed.Lines.Head.IndexOf "NAME"

    printed.Lines[1 .. printed.Lines.Length - 2]
    |> List.map (fun line -> if at < 0 || at >= line.Length then "" else line[at..].Split(' ')[0])

let tests =
    testList
        "names, tags, events and queries"
        [
            testCase "invalid options are refused in one line that says what to type instead"
            <| fun () ->
                for line, reason in refused do
                    let printed = Tool.run line
                    Expect.equal (printed.Code, printed.Output) (2, "") line
                    Expect.stringStarts printed.Error $"swim: {reason}" line
                    Expect.equal (printed.Error.TrimEnd('\n').Split('\n').Length) 1 "one line"

            long testCase "swim members shows names and tags, filters by tags and sorts by a column"
            <| fun () ->
                use first = new Agent("--name web-10 --tag zone=eu role=web")
                use _second = new Agent($"--join {first.EndPoint} --name web-9 --tag zone=us")
                let all = $"--agent {first.Url}"
                eventually "both names are known" (fun () -> names all = [ "web-10"; "web-9" ])
                Expect.equal (names $"{all} --sort name") [ "web-9"; "web-10" ] "numbers by value"
                Expect.equal (names $"{all} --tag zone=us") [ "web-9" ] "one has the tag"
                Expect.equal (Tool.succeed $"members {all} --tag zone=none").Lines [ "0 alive" ] "none has it"

                Expect.stringEnds
                    (Tool.succeed $"members {all}").Lines[1]
                    "web-10  role=web,zone=eu"
                    "the row"

                let printed = Tool.succeed $"members {all} --tag zone=us --json"
                use json = JsonDocument.Parse(Seq.exactlyOne printed.Lines)
                let only = json.RootElement.GetProperty("members")[0]

                Expect.equal
                    (only.GetProperty("tags").GetProperty("zone").GetString())
                    "us"
                    "the JSON has tags"

            long testCase "swim query lists the answers, and swim event publishes"
            <| fun () ->
                use first = new Agent("--name web-1")
                use second = new Agent($"--join {first.EndPoint} --name web-2")
                eventually "both are known" (fun () -> names $"--agent {first.Url}" = [ "web-1"; "web-2" ])

                let printed = Tool.succeed $"query ping --agent {first.Url}"
                Expect.equal (List.last printed.Lines) "2 answers" "all answer"

                for agent in [ first; second ] do
                    Expect.exists printed.Lines (fun line -> line.StartsWith agent.Identity) agent.Identity

                let one = Tool.succeed $"query ping --member web-2 --agent {first.Url} --json"
                use json = JsonDocument.Parse(Seq.exactlyOne one.Lines)
                Expect.equal (json.RootElement[0].GetProperty("name").GetString()) "web-2" "the one asked"

                let none = Tool.run $"query ping --member web-3 --agent {first.Url}"
                Expect.equal (none.Code, none.Output) (1, "0 answers\n") "no member has the name"
                Expect.isEmpty (printed.Error + one.Error + none.Error) "no asked member is silent"

                let silent = Tool.run $"query load --member web-2 --seconds 1 --agent {first.Url}"

                Expect.equal
                    silent.Error
                    $"No answer came from {second.EndPoint} (web-2).\n"
                    "web-2 has no handler"

                let published = Tool.succeed $"event deploy v2 --agent {first.Url}"
                Expect.equal published.Lines [ "published deploy" ] "published"

                let reserved = Tool.run $"event swim:x --agent {first.Url}"
                Expect.equal reserved.Code 1 "refused"
                Expect.stringContains reserved.Error "name must not begin with swim:" "why"
        ]
