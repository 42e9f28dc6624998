namespace Swim.Cli

open System
open Argu

/// What the command line asks for.
type Request =
    /// Help about the command of that name, or about `swim` itself.
    | ShowHelp of command: string option
    /// Nothing was typed.
    | ShowCommands
    | ShowVersion
    | RunDemo of ParseResults<DemoArgument>
    | RunAgent of ParseResults<AgentArgument>
    | RunMembers of ParseResults<MembersArgument>
    | RunTop of ParseResults<TopArgument>
    | RunTags of ParseResults<TagsArgument>
    | RunJoin of ParseResults<JoinArgument>
    | RunLeave of ParseResults<LeaveArgument>
    | RunDoctor of ParseResults<DoctorArgument>
    | RunRemove of ParseResults<RemoveArgument>
    | RunEvent of ParseResults<EventArgument>
    | RunQuery of ParseResults<QueryArgument>
    | RunWhy of ParseResults<WhyArgument>
    | RunKeygen of ParseResults<KeygenArgument>
    | RunKeys of ParseResults<KeysArgument>
    | RunJobs of ParseResults<JobsArgument>
    | RunCaches of ParseResults<ListingArgument>
    | RunServices of ParseResults<ListingArgument>
    | RunOwners of ParseResults<OwnersArgument>
    | RunPage of ParseResults<PageArgument>
    | RunSimulate of ParseResults<SimulateArgument>
    | RunReplay of ParseResults<ReplayArgument>
    | RunCompletion of ParseResults<CompletionArgument>
    | RunHelp of ParseResults<HelpArgument>

/// Reads the command line. Argu parses it; this module turns every error into one line that says what to type
/// instead.
[<RequireQualifiedAccess>]
module CommandLine =

    let private namesOf (case: ArgumentCaseInfo) = case.CommandLineNames.Value

    // A test checks the structure of the arguments; doing so at each start would take longer than all else.
    let private parserOf<'T when 'T :> IArgParserTemplate> name =
        ArgumentParser.Create<'T>(programName = name, checkStructure = false)

    /// A command: its name, its parser, and how its arguments become a request.
    type private Command = { Name: string; Parser: Lazy<ArgumentParser>; Read: string array -> Request }

    /// Its parser is made when the command is typed, so that a start does not wait for the others.
    let private command name (request: ParseResults<'T> -> Request) : Command =
        let parser = lazy (parserOf<'T> $"swim {name}")

        {
            Name = name
            Parser = lazy (parser.Value :> ArgumentParser)
            // Each command says itself what is missing.
            Read = fun tokens -> request (parser.Value.ParseCommandLine(tokens, ignoreMissing = true))
        }

    let private commands =
        [
            command "demo" RunDemo
            command "agent" RunAgent
            command "members" RunMembers
            command "top" RunTop
            command "tags" RunTags
            command "join" RunJoin
            command "leave" RunLeave
            command "remove" RunRemove
            command "event" RunEvent
            command "query" RunQuery
            command "why" RunWhy
            command "doctor" RunDoctor
            command "keygen" RunKeygen
            command "keys" RunKeys
            command "jobs" RunJobs
            command "caches" RunCaches
            command "services" RunServices
            command "owners" RunOwners
            command "page" RunPage
            command "simulate" RunSimulate
            command "replay" RunReplay
            command "completion" RunCompletion
            command "help" RunHelp
        ]

    let private commandNames = commands |> List.map _.Name

    /// All commands with their options, for the completion of shells.
    let entries () : CommandEntry list =
        [
            for parser in (parserOf<CommandArgument> "swim").GetSubCommandParsers() do
                match parser.ParentInfo with
                | Some case -> CommandEntry.create (List.head (namesOf case)) case (parser.GetArgumentCases())
                | None -> ()
        ]

    let private isHelp token = token = "--help" || token = "-h"

    let private isOption (token: string) =
        // A negative number is a value, even though no option takes one.
        token.Length > 1 && token[0] = '-' && not (Char.IsAsciiDigit token[1])

    /// The usage of an option in the guide: the option and a valid value.
    let private usageOf command option =
        (Guide.find command).Usages
        |> List.tryFind (fun (name, _) -> name = option)
        |> Option.map snd

    /// Turns `--name=value` into `--name value`, the only form that is passed on to Argu.
    let private split command (options: ArgumentCaseInfo list) (token: string) =
        match token.IndexOf '=' with
        | at when at > 0 && isOption token ->
            let name = token[.. at - 1].ToLowerInvariant()

            match options |> List.tryFind (fun case -> List.contains name (namesOf case)) with
            | Some case when case.UnionCaseInfo.GetFields().Length = 0 ->
                Fail.usage $"{name} takes no value; type {name}"
            | Some _ when at = token.Length - 1 ->
                let usage = usageOf command name |> Option.defaultValue name
                Fail.usage $"{name} needs a value; type {usage}"
            | Some _ -> [ name; token[at + 1 ..] ]
            | None -> [ token ]
        | _ when isOption token -> [ token.ToLowerInvariant() ]
        | _ -> [ token ]

    let private requireOption command (options: ArgumentCaseInfo list) token =
        let known = List.collect namesOf options

        if isOption token && not (List.contains token known) then
            let instead =
                match Suggestion.nearest token ("--help" :: known) with
                | Some option -> usageOf command option |> Option.defaultValue option
                | None -> $"swim {command} --help to see its options"

            Fail.usage $"unknown option '{token}' of swim {command}; type {instead}"

    /// Argu's message without its usage text, followed by how the option is used.
    let private explain command (error: ArguParseException) =
        let firstLine = error.Message.Split('\n')[0]
        let fault = firstLine.Replace("ERROR: ", "").Trim().TrimEnd '.'
        // The first quoted word of the message is the option in question.
        let quoted = fault.Split '\'' |> Array.tryItem 1 |> Option.defaultValue ""
        let option = quoted.Split(' ')[0]

        let instead =
            match usageOf command option with
            | Some usage -> usage
            | None when option.Contains ':' && (usageOf command "--agent").IsSome -> $"--agent {option}"
            | None -> $"swim {command} --help to see what it takes"

        Fail.usage $"{fault}; type {instead}"

    /// Options that count whole seconds also take them as `10s` or `2m`.
    let private inSeconds (option: string, value: string) : string =
        match option, Option.ofNullable (Swim.DurationText.Read value) with
        | ("--stats" | "--seconds"), Some time when Double.IsInteger time.TotalSeconds ->
            string (int time.TotalSeconds)
        | _ -> value

    let private readCommand (command: Command) arguments =
        let options = command.Parser.Value.GetArgumentCases()
        let tokens = arguments |> List.collect (split command.Name options)
        tokens |> List.iter (requireOption command.Name options)

        try
            command.Read("" :: tokens |> List.pairwise |> List.map inSeconds |> Array.ofList)
        with :? ArguParseException as error ->
            explain command.Name error

    let private unknown (token: string) =
        let kind = if isOption token then "option" else "command"

        let instead =
            match Suggestion.nearest token ("--help" :: "--version" :: commandNames) with
            | Some word -> $"swim {word}"
            | None ->
                let names = String.concat " or swim " commandNames
                $"swim {names}, or swim --help"

        Fail.usage $"unknown {kind} '{token}'; type {instead}"

    /// Reads what the arguments ask for; fails with exit code 2 if they are not valid.
    let read (arguments: string list) : Request =
        match arguments with
        | [] -> ShowCommands
        | "--version" :: _ -> ShowVersion
        | first :: _ when isHelp first -> ShowHelp None
        | first :: rest ->
            match commands |> List.tryFind (fun command -> command.Name = first.ToLowerInvariant()) with
            | Some command when List.exists isHelp rest -> ShowHelp(Some command.Name)
            | Some command -> readCommand command rest
            | None -> unknown first

    let private helpWidth = 80

    /// Argu does not break a long list of choices, so its line is indented less.
    let private outdent (line: string) : string =
        if line.Length > helpWidth then line.TrimStart().PadLeft helpWidth else line

    /// The help about a command, or about `swim` itself.
    let help (command: string option) : string =
        let name = Option.defaultValue "" command

        let parser =
            commands
            |> List.tryFind (fun command -> command.Name = name)
            |> Option.map _.Parser.Value
            |> Option.defaultWith (fun () -> parserOf<CommandArgument> "swim")

        let guide = Guide.find name

        let examples =
            guide.Examples |> List.map (fun example -> $"    {example}") |> String.concat "\n"

        let about =
            guide.About.Split "\n\n"
            |> Seq.map (_.Replace('\n', ' ') >> Prose.wrapIn (Some helpWidth) 0 >> String.concat "\n")
            |> String.concat "\n\n"

        let usage =
            parser.PrintUsage(usageStringCharacterWidth = helpWidth).TrimEnd().ReplaceLineEndings("\n").Split
                '\n'
            |> Seq.map outdent
            |> String.concat "\n"

        $"{about}\n\n{usage}\n\nEXAMPLES:\n\n{examples}\n"
