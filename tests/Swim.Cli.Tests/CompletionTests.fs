module Swim.Cli.Tests.CompletionTests

open System
open System.Diagnostics
open System.IO
open Expecto
open Swim.Cli
open Swim.TestKit

/// On Windows, the command `bash` starts a Linux that has other folders, or nothing.
let private hasBash: bool =
    not (OperatingSystem.IsWindows())
    && (Environment.GetEnvironmentVariable "PATH" |> defaultIfNull "").Split Path.PathSeparator
       |> Array.exists (fun folder -> File.Exists(Path.Combine(folder, "bash")))

/// What bash offers for the last word of a command line, in a folder.
let private complete (folder: string) (words: string list) : Set<string> =
    if not hasBash then
        skiptest "The test needs bash, on Linux or macOS."

    let script = Path.Combine(folder, ".completion")
    File.WriteAllText(script, (Tool.succeed "completion bash").Output)

    let start =
        ProcessStartInfo(
            "bash",
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true
        )

    let run =
        "source .completion; COMP_WORDS=(\"$@\"); COMP_CWORD=$(($# - 1)); _swim; printf '%s\\n' \"${COMPREPLY[@]}\""

    for argument in [ "--norc"; "-c"; run; "bash"; "swim" ] @ words do
        start.ArgumentList.Add argument

    let shell = Process.RunAndCaptureText(start, Deadline.Longest)
    Expect.equal shell.StandardError "" "bash finds no fault in the script"
    shell.StandardOutput.Split '\n' |> Array.filter ((<>) "") |> set

let tests =
    testList
        "completion"
        [
            Tool.testInFolder "bash completes the commands, and the options of each"
            <| fun folder ->
                let commands = CommandLine.entries ()

                Expect.equal
                    (complete folder.Path [ "" ])
                    (set ([ "--help"; "--version" ] @ [ for command in commands -> command.Name ]))
                    "all commands"

                Expect.equal (complete folder.Path [ "sim" ]) (set [ "simulate" ]) "by its first letters"

                for command in commands do
                    Expect.equal
                        (complete folder.Path [ command.Name; "--" ])
                        (set [ for option in command.Options -> option.Name ])
                        command.Name

            Tool.testInFolder "bash completes the names of files, shells and topics where these belong"
            <| fun folder ->
                File.WriteAllText(folder.File "my member.swimrec", "")

                for words in
                    [ [ "replay"; "my" ]; [ "agent"; "--record"; "my" ]; [ "replay"; "--step"; "my" ] ] do
                    Expect.equal (complete folder.Path words) (set [ "my member.swimrec" ]) $"{words}"

                Expect.isEmpty (complete folder.Path [ "agent"; "--bind"; "" ]) "an address cannot be guessed"
                Expect.equal (complete folder.Path [ "completion"; "z" ]) (set [ "zsh" ]) "a shell"
                Expect.equal (complete folder.Path [ "help"; "jo" ]) (set [ "joining" ]) "a topic"

            Tool.testInFolder "the words that are completed after an option are those that it takes"
            <| fun folder ->
                let words =
                    [
                        for command in CommandLine.entries () do
                            for option in command.Options do
                                match option.Following with
                                | OneOf words -> command.Name, option.Name, words
                                | _ -> ()
                    ]

                let keys = folder.File "swim.keys"
                File.WriteAllText(keys, "")
                Expect.hasLength words 10 "the options that take one of some words"

                for command, option, words in words do
                    Expect.equal
                        (complete folder.Path [ command; option; "" ])
                        (set words)
                        $"{command} {option}"

                    let others = if option = "--encryption" then $" --keys {keys}" else ""
                    let error = (Tool.run $"{command} {option} no-such-word{others}").Error
                    Expect.stringContains error "takes one of " $"{command} {option}"
                    let taken = (error.Split("takes one of ")[1]).Split(", not")[0]
                    Expect.equal (set (taken.Split ", ")) (set words) $"{command} {option}"

            test "every shell gets a script with every command and option" {
                for shell, _ in CommandEntry.shells do
                    let script = (Tool.succeed $"completion {shell}").Output

                    for command in CommandLine.entries () do
                        Expect.stringContains script command.Name shell

                        for option in command.Options do
                            Expect.stringContains script (option.Name.TrimStart '-') shell
            }

            test "another shell is refused with those that there are" {
                Tool.refuses
                    "completion tcsh"
                    "swim completion takes one of bash, zsh, fish, pwsh, not 'tcsh'; type swim completion bash"

                Tool.refuses "completion" "completion takes the name of one shell; type swim completion bash"
            }
        ]
