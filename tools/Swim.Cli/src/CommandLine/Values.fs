namespace Swim.Cli

open System
open System.Globalization
open System.IO
open System.Net
open Microsoft.Extensions.Logging
open Swim
open Swim.Host
open Swim.Simulation

/// Reads the values of options. Each error says what to type instead.
[<RequireQualifiedAccess>]
module Values =

    let private tryParse (text: string) =
        match IPAddress.TryParse text with
        | true, address -> Option.ofObj address
        | false, _ -> None

    /// The address alone, as an endpoint spells it: IPv6 in brackets, IPv4 with all four numbers.
    let private tryAddress (text: string) =
        let inBrackets = text.StartsWith '[' && text.EndsWith ']'

        tryParse (text.Trim('[', ']'))
        |> Option.filter (fun address ->
            inBrackets = text.Contains ':' && (inBrackets || address.ToString() = text))

    /// Reads ADDRESS:PORT; none if the text is something else.
    let tryEndPoint (text: string) : IPEndPoint option =
        let colon = text.LastIndexOf ':'

        if colon < 0 then
            None
        else
            match
                tryAddress text[.. colon - 1],
                UInt16.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture)
            with
            | Some address, (true, port) -> Some(IPEndPoint(address, int port))
            | _ -> None

    /// Reads ADDRESS:PORT, the value of that option.
    let endPoint (option: string) (text: string) : IPEndPoint =
        match tryEndPoint text with
        | Some endPoint -> endPoint
        | None ->
            // If only the port is missing, or the brackets, the example keeps the address that was typed.
            let example =
                tryParse (text.Trim('[', ']'))
                |> Option.filter (fun address -> address.ToString() = text)
                |> Option.defaultValue IPAddress.Loopback
                |> fun address -> IPEndPoint(address, 7946)

            Fail.usage $"'{text}' is not ADDRESS:PORT; type {option} {example}"

    /// Reads an endpoint of this machine as a service does, the value of that option; an address alone has `port`.
    let own (option: string) (port: int) (text: string) : IPEndPoint =
        match AddressText.Own(text, port) with
        | null -> endPoint option text
        | endPoint -> endPoint

    /// Reads a seed, HOST:PORT or the name of SRV records, the value of that option.
    let seed (option: string) (text: string) : SeedAddress =
        try
            SeedAddress.Parse text
        with :? FormatException ->
            match text.Split ':' with
            | [| name; _ |] when SeedAddress.IsServiceName name ->
                Fail.usage $"the SRV records of {name} have the ports; type {option} {name}"
            | _ ->
                Fail.usage
                    $"'{text}' is not HOST:PORT; type {option} 127.0.0.1:7946 or {option} seed.example.org:7946"

    /// Reads KEY=VALUE pairs, the values of that option. Of a key that is given twice, the last value stands.
    let tags (option: string) (given: string list list) : Map<string, string> =
        Map
            [
                for texts in given do
                    if List.isEmpty texts then
                        Fail.usage $"{option} needs a value; type {option} zone=eu-1"

                    for text in texts do
                        match text.IndexOf '=' with
                        | at when at > 0 -> text[.. at - 1], text[at + 1 ..]
                        | _ -> Fail.usage $"'{text}' is not KEY=VALUE; type {option} zone=eu-1"
            ]

    /// Checks the bounds of a whole number, the value of that option; `example` is a number within them.
    let number (option: string) (low: int) (high: int) (example: int) (value: int) : int =
        if value < low || value > high then
            Fail.usage $"{option} must be from {low} to {high}, not {value}; type {option} {example}"

        value

    /// Checks the lower bound of a whole number, the value of that option; `example` is a number that keeps it.
    let atLeast (option: string) (low: int64) (example: int64) (value: int64) : int64 =
        if value < low then
            Fail.usage $"{option} must be at least {low}, not {value}; type {option} {example}"

        value

    /// Reads one of the names that an option takes.
    let named option (choices: (string * 'T) list) (text: string) =
        match choices |> List.tryFind (fun (name, _) -> Spelling.AreSame(name, text)) with
        | Some(_, value) -> value
        | None ->
            let names = List.map fst choices
            let all = String.concat ", " names

            match Suggestion.nearest text names with
            | Some name -> Fail.usage $"{option} takes one of {all}, not '{text}'; type {option} {name}"
            | None -> Fail.usage $"{option} takes one of {all}, not '{text}'; type {option} {names[0]}"

    /// Reads the parameters of the protocol, for an expected number of members: the name of a preset, followed by what
    /// differs, as in `lan probe-period=500ms`.
    let config (option: string) (nodes: int) (words: string list) : SwimConfig =
        match List.collect ScenarioText.words words with
        | [] -> Fail.usage $"{option} needs a value; type {option} lan"
        | name :: changes ->
            named option [ for preset in ConfigText.presetNames -> preset, () ] name

            match ConfigText.read nodes (name :: changes) with
            | Ok config -> config
            | Error reason -> Fail.usage $"{option} {name}: {reason}"

    /// Reads `--fast-crash-detection`, which is true unless these parameters rule it out.
    let fastCrashDetection (config: SwimConfig) : bool =
        SwimNodeOptions.AllowsFastCrashDetection config
        || Fail.usage
            "--fast-crash-detection needs local health, confirmed suspicions and a Down that can be refuted; type --config lan, or leave it out"

    /// A path as one types it. Every shell takes double quotes, those of Windows too.
    let typedPath (path: string) : string = if path.Contains ' ' then $"\"{path}\"" else path

    /// The name of a path's file, as one types it.
    let typedFileName (path: string) : string = typedPath (Path.GetFileName path)

    /// Reads the path of a file that does not exist yet, in a folder that does, the value of that option.
    let newFile (option: string) (text: string) : string =
        if String.IsNullOrWhiteSpace text || Path.EndsInDirectorySeparator text then
            let instead = typedPath (text.Trim() + "member.swimrec")
            Fail.usage $"{option} needs the name of a file; type {option} {instead}"

        let path = Path.GetFullPath text

        if Path.Exists path then
            Fail.usage
                $"{text} exists already; type {option} with the name of a new file, or move that one away"

        let folder = Path.GetDirectoryName path |> Option.ofObj |> Option.defaultValue path

        if not (Directory.Exists folder) then
            Fail.usage $"there is no folder {folder}; create it, or type {option} {typedFileName path}"

        path

    /// Reads the lowest level to log.
    let logLevel (option: string) (text: string) : LogLevel =
        named
            option
            [
                "warning", LogLevel.Warning
                "trace", LogLevel.Trace
                "debug", LogLevel.Debug
                "information", LogLevel.Information
                "error", LogLevel.Error
                "critical", LogLevel.Critical
                "none", LogLevel.None
            ]
            text
