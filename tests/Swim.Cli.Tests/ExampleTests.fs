/// The parser of the tool reads every command line that help, pages and units show.
module Swim.Cli.Tests.ExampleTests

open System.IO
open System.Text.RegularExpressions
open Expecto
open Swim.Cli
open Swim.TestKit

let private found (pattern: string) (text: string) : string list =
    [ for one in Regex.Matches(text, pattern, RegexOptions.Multiline) -> one.Value ]

/// Reads the words after `swim` as far as that starts nothing, with the files that they name in a folder of the test.
let private read (folder: Tool.Folder) (line: string) : unit =
    let words =
        [
            for option, word in List.pairwise ("" :: found "'[^']*'|\"[^\"]*\"|\\S+" line) do
                match option with
                | "--keys"
                | "--scenario" -> folder.File "given"
                | "--record"
                | "--trace"
                | "--plot" -> folder.File(Path.GetFileName word)
                | _ -> word.Trim('\'', '"')

            // Whatever addresses this machine has.
            if line.StartsWith "agent" && not (line.Contains "--advertise") then
                yield! [ "--advertise"; "127.0.0.1" ]
        ]

    match CommandLine.read words with
    | RunAgent arguments -> Agent.Options.read arguments |> ignore
    | RunSimulate arguments when not (line.Contains "--experiment") ->
        Simulate.Options.read arguments |> ignore
    | RunHelp _
    | RunCompletion _ ->
        let printed = Tool.runWith "" words

        if printed.Code <> 0 then
            Fail.usage printed.Error
    | _ -> ()

let private check (folder: Tool.Folder) (lines: string list) : unit =
    File.WriteAllText(folder.File "given", "nodes 5\nlength 60s")
    Expect.isGreaterThan lines.Length 20 "the examples are found"

    let fault (line: string) : string option =
        try
            read folder line
            None
        with CommandFailure(_, reason) ->
            // Prose has placeholders, and names options without their values.
            let isSketch =
                Regex.IsMatch(line, @"[ \[](?!FILE)[A-Z]+\b|\.\.\.")
                || (Regex.IsMatch(line, @"--[a-z-]+$")
                    && Regex.IsMatch(reason, "must be followed|needs a value"))

            if isSketch && not (reason.StartsWith "unknown") then
                None
            else
                Some $"swim {line}: {reason}"

    let faults = lines |> List.map _.Trim() |> List.distinct |> List.choose fault
    Expect.isEmpty faults (String.concat "\n" faults)

/// The commands of the tool in a text, each up to where a shell or the quotation ends it.
let private commandsIn (text: string) : string list =
    let names = CommandLine.entries () |> List.map _.Name |> String.concat "|"

    text.Replace("\\\n", "")
    |> found $@"(?<=(^ *|`|\$ |&& |\(|bin/)swim )({names})\b.*?(?=[`|>&;)]| #| \$[A-Z]|  |$)"

let tests: Test =
    testList
        "examples"
        [
            Tool.testInFolder "every example of the help is understood"
            <| fun folder ->
                [
                    for name in "" :: (CommandLine.entries () |> List.map _.Name) do
                        yield! List.collect commandsIn (Guide.find name).Examples

                        for config in found @"(?<=as\s+in\s+)lan\s+[^;]+" (CommandLine.help (Some name)) do
                            $"{name} --config {config}"
                ]
                |> check folder

            testCase "every usage that an error proposes is understood"
            <| fun () ->
                for command in CommandLine.entries () do
                    for _, usage in (Guide.find command.Name).Usages do
                        let line = if usage.StartsWith "swim " then usage else $"swim {command.Name} {usage}"
                        CommandLine.read (List.tail (found @"\S+" line)) |> ignore

            Tool.testInFolder "every command of the pages and units is understood"
            <| fun folder ->
                RepositoryFiles.Files(".", ".md", ".service")
                // These also tell of what is refused.
                |> Seq.filter (fun page -> page <> "CHANGELOG.md" && not (page.Contains "decisions"))
                |> Seq.collect (fun page -> commandsIn (RepositoryFiles.Read page))
                |> List.ofSeq
                |> check folder

            testCase "bash is told to load completions in the way that version 3.2 knows too"
            <| fun () ->
                for command in [ "completion bash"; "completion --help" ] do
                    (Tool.succeed command).Shows "eval \"$(swim completion bash)\""
        ]
