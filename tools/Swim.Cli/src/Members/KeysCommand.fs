namespace Swim.Cli.Members

open System
open System.Threading
open System.Threading.Tasks
open Argu
open Swim.AspNetCore
open Swim.Cli

/// `swim keys`: shows the keys of a running cluster, and changes them.
[<RequireQualifiedAccess>]
module KeysCommand =

    let private stepAsync (client: AgentClient) step (parameters: (string * string) list) stop =
        task {
            let! answer = client.PostAsync($"keys/{step}", parameters, "", TimeSpan.Zero, stop)
            return client.Read<KeyStepView>(answer).Key
        }

    /// The members at these addresses, each with its name.
    let private describeAsync
        (client: AgentClient)
        (addresses: string seq)
        (stop: CancellationToken)
        : Task<string> =
        task {
            if Seq.isEmpty addresses then
                return ""
            else
                let! answer = client.GetAsync("members", stop)
                let members = client.Read<Collections.Generic.IReadOnlyList<MemberView>> answer
                let names = [ for view in members -> view.EndPoint, string view.Name ]
                return String.concat ", " addresses |> MemberNames.insert true names |> Printable.text
        }

    /// Names the members that a new key would lock out at their next start.
    let private warnAsync (client: AgentClient) (stop: CancellationToken) : Task<unit> =
        task {
            let! answer = client.GetAsync("keys", stop)

            let unable = client.Read<KeysView>(answer).UnableToSave

            if unable.Count > 0 then
                let! members = describeAsync client unable stop

                Prose.printError (
                    $"warning: {members} cannot save the new key, and will be locked out after a restart. Before that, copy "
                    + "the file of a member that can, or write a key from swim keygen into the files of all members"
                )
        }

    let private text (answer: KeysView) (awaited: string) : string =
        let row (id: string) (state: string) (accepting: string) (sending: string) =
            $"{id, -10}{state, -17}{accepting, -16}{sending}".TrimEnd()

        match List.ofSeq answer.Keys with
        | [] -> "the cluster has no keys: its packets are not encrypted"
        | uses ->
            [
                row "KEY" "STATE" "ACCEPTED BY" "SENT WITH BY"

                for index, key in List.indexed uses do
                    let state =
                        match index, key.IsInstalled with
                        | 0, _ when key.Sending < key.Members -> "coming into use"
                        | 0, _ -> "in use"
                        | _, true -> "installed"
                        | _ when key.Accepting > 0 -> "being removed"
                        | _ -> "removed"

                    row key.Id state $"{key.Accepting} of {key.Members}" $"{key.Sending} of {key.Members}"

                if answer.Awaited.Count > 0 then
                    $"the change of keys waits for {awaited}"
            ]
            |> String.concat Environment.NewLine

    /// Shows or changes the keys, and returns the exit code.
    let runAsync (arguments: ParseResults<KeysArgument>) (stop: CancellationToken) : Task<int> =
        task {
            use client = AgentClient.Parse(arguments.TryGetResult KeysArgument.Agent)

            let print (json: string) (text: string) =
                if arguments.Contains KeysArgument.Json then
                    Console.Out.WriteLine json
                else
                    Prose.print text

            let printStep (id: string) = print (JsonText.ofTexts [ "key", id ])

            match arguments.GetResult(KeysArgument.Step, []) with
            | []
            | [ "list" ] ->
                let! answer = client.GetAsync("keys", stop)
                let view = client.Read<KeysView> answer
                let! awaited = describeAsync client view.Awaited stop
                print (answer.GetRawText()) (text view awaited)
            | [ "rotate" ] ->
                do! warnAsync client stop
                let! id = stepAsync client "rotate" [] stop

                printStep id $"the members change to the new key {id}; type swim keys to see their progress"
            | [ "install" ] ->
                do! warnAsync client stop
                let! id = stepAsync client "install" [] stop
                printStep id $"installed {id}; type swim keys use {id} when all members accept it"
            | [ "use" as step; id ]
            | [ "remove" as step; id ] ->
                let! id = stepAsync client step [ "key", id ] stop
                printStep id (if step = "use" then $"the members change to {id}" else $"removed {id}")
            | [ "use" as step ]
            | [ "remove" as step ] ->
                Fail.usage
                    $"swim keys {step} needs the id of a key, which swim keys list prints; type swim keys {step} 1a2b3c4d"
            | words ->
                let given = String.concat " " words

                Fail.usage
                    $"unknown step '{given}'; type swim keys list, rotate, install, use ID or remove ID"

            return ExitCode.success
        }
