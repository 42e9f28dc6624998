namespace Swim.Cli.Agent

open System
open System.IO
open System.Net
open System.Net.Sockets
open Argu
open Microsoft.Extensions.Logging
open Swim
open Swim.Cli
open Swim.Foca
open Swim.Host

/// How an agent runs.
type Options =
    {
        Bind: IPEndPoint
        /// Whether `--bind` is given.
        HasBind: bool
        /// Whether the agent has no key, and `no-key` is not acknowledged.
        MustStayLocal: bool
        Advertise: IPEndPoint option
        /// The interface or network, if `--advertise` names one.
        AdvertiseWithin: string option
        Seeds: SeedAddress list
        ClusterName: string
        /// No ranges allow all addresses.
        AllowedNetworks: IPNetwork list
        /// The file with the keys of the cluster.
        Keys: string option
        Encryption: SwimEncryption
        /// The ids of the production checks whose findings are deliberate.
        Acknowledged: string list
        Signing: SwimSigning
        Wire: WireProtocol<NodeIdentity> option
        Name: string option
        Tags: Map<string, string>
        Config: Swim.SwimConfig
        FastCrashDetection: bool
        LogLevel: LogLevel
        /// The interval at which the statistics are printed, if they are.
        Stats: TimeSpan option
        /// The file to record the member's inputs in.
        Record: string option
        /// The dashboard is served on the first of these that is free.
        Dashboard: IPEndPoint list
        /// The token from the environment. Without it the dashboard makes its own.
        ControlToken: string option
        /// How many bytes of recordings to keep.
        RecordMaxBytes: int64 option
        Json: bool
    }

/// Reads the options of an agent from its arguments.
[<RequireQualifiedAccess>]
module Options =

    let private config (arguments: ParseResults<AgentArgument>) =
        let nodes =
            arguments.TryGetResult AgentArgument.Nodes
            |> Option.map (Values.number "--nodes" 1 1_000_000 16)

        let words = arguments.GetResult(AgentArgument.Config, [ "lan" ])

        match nodes, words with
        | Some _, name :: _ when not (name.StartsWith("foca-", StringComparison.OrdinalIgnoreCase)) ->
            Fail.usage
                $"--nodes is for --config foca-lan and foca-wan, as {name} needs no size; leave --nodes out"
        // Reading a configuration takes regular expressions and the tables of the simulator.
        | None, [ "lan" ] -> SwimConfig.Lan()
        | _ -> Values.config "--config" (Option.defaultValue 16 nodes) words

    let private fastCrashDetection (arguments: ParseResults<AgentArgument>) : bool =
        arguments.GetResult(AgentArgument.FastCrashDetection, None)
        |> Option.forall (Values.named "--fast-crash-detection" [ "true", true; "false", false ])

    /// What becomes of the recording of an earlier start is up to the member.
    let private recording (text: string) : string =
        if File.Exists text then
            Path.GetFullPath text
        else
            Values.newFile "--record" text

    let private recordMaxBytes (arguments: ParseResults<AgentArgument>) =
        match arguments.TryGetResult AgentArgument.RecordMaxBytes with
        | Some _ when not (arguments.Contains AgentArgument.Record) ->
            Fail.usage "--record-max-bytes needs --record; type --record member.swimrec as well"
        | bytes ->
            bytes
            |> Option.map (
                Values.atLeast "--record-max-bytes" (int64 SwimNodeOptions.MinRecordingBytes) 100_000_000L
            )

    /// The endpoint at which others reach this member, if it is not the one that it listens on.
    let private advertised (text: string) : IPEndPoint =
        let endPoint = Values.own "--advertise" 0 text

        if SwimNodeOptions.IsAny endPoint.Address then
            Fail.usage
                $"other members cannot send to {endPoint.Address}; type --advertise with an address of this machine, or leave it out"

        endPoint

    let private allowedNetworks (arguments: ParseResults<AgentArgument>) : IPNetwork list =
        let network (text: string) =
            try
                NetworkSet.Parse text
            with :? FormatException as error ->
                Fail.usage $"--allowed-networks cannot be used: {error.Message}"

        [
            for texts in arguments.GetResults AgentArgument.AllowedNetworks do
                match texts |> List.collect (AddressText.Entries >> List.ofArray) with
                | [] -> Fail.usage "--allowed-networks needs a value; type --allowed-networks 10.0.0.0/16"
                | ranges -> yield! List.map network ranges
        ]

    let private dashboard (arguments: ParseResults<AgentArgument>) =
        match arguments.TryGetResult AgentArgument.Dashboard with
        | Some _ when arguments.Contains AgentArgument.NoDashboard ->
            Fail.usage "--dashboard and --no-dashboard cannot be combined; leave one of them out"
        // A port alone does not show the cluster to other machines.
        | Some port when Seq.forall Char.IsAsciiDigit port ->
            [ Values.endPoint "--dashboard" $"127.0.0.1:{port}" ]
        | Some text -> [ Values.own "--dashboard" AgentAddress.usual.Port text ]
        | None when arguments.Contains AgentArgument.NoDashboard -> []
        | None -> [ AgentAddress.usual; IPEndPoint(IPAddress.Loopback, 0) ]

    let private isKey (text: string) =
        try
            SwimKey.Parse text |> ignore
            true
        with :? FormatException ->
            false

    let private keysFile (path: string) =
        // What is typed here ends up in logs.
        if isKey path then
            Fail.usage
                "--keys needs the name of a file and not a key; type (umask 077; swim keygen > swim.keys), and --keys swim.keys"

        if not (File.Exists path) then
            Fail.usage
                $"there is no file {path}; copy that of another member, or for a new cluster type (umask 077; swim keygen > {Values.typedPath path})"

        path

    let private encryption (arguments: ParseResults<AgentArgument>) =
        match arguments.TryGetResult AgentArgument.Encryption with
        | Some _ when not (arguments.Contains AgentArgument.Keys) ->
            Fail.usage "--encryption needs --keys; type --keys swim.keys as well"
        | Some text ->
            text
            |> Values.named
                "--encryption"
                [
                    "required", SwimEncryption.Required
                    "preferred", SwimEncryption.Preferred
                    "accepted", SwimEncryption.Accepted
                ]
        | None -> SwimEncryption.Required

    let private wire (arguments: ParseResults<AgentArgument>) =
        let protocol = arguments.GetResult(AgentArgument.Wire, "swim").ToLowerInvariant()

        // What the protocol of foca has no packets for.
        let refused =
            [
                "--keys", arguments.Contains AgentArgument.Keys
                "--signing", arguments.Contains AgentArgument.Signing
                "--name", arguments.Contains AgentArgument.Name
                "--tag", arguments.Contains AgentArgument.Tag
            ]
            |> List.tryFind snd

        match refused with
        | Some(option, _) when protocol <> "swim" ->
            Fail.usage $"{option} does not work with --wire {protocol}; leave one of them out"
        | _ -> ()

        protocol
        |> Values.named
            "--wire"
            [
                "swim", None
                "foca-postcard", Some FocaFormat.Postcard
                "foca-bincode", Some FocaFormat.Bincode
                "foca-bincode-legacy", Some FocaFormat.BincodeLegacy
            ]
        |> Option.map (fun format -> FocaProtocol.ForNodes(format, ignoresRefutedDowns = true))

    let private seeds (arguments: ParseResults<AgentArgument>) : SeedAddress list =
        [
            for texts in arguments.GetResults AgentArgument.Join do
                let texts = texts |> List.collect (AddressText.Entries >> List.ofArray)

                if List.isEmpty texts then
                    Fail.usage "--join needs a value; type --join 127.0.0.1:7946"

                for text in texts do
                    Values.seed "--join" text
        ]

    let private acknowledged (arguments: ParseResults<AgentArgument>) : string list =
        arguments.GetResults AgentArgument.Acknowledge
        |> List.concat
        |> List.collect (AddressText.Entries >> List.ofArray)
        |> List.map (Values.named "--acknowledge" [ for id in ProductionCheck.Ids -> id, id ])

    /// What a service would understand, and an agent does not. It may be meant as it is, so the agent starts.
    let doubts (options: Options) : string list =
        let variables =
            Environment.GetEnvironmentVariables().Keys
            |> Seq.cast<string>
            |> Seq.filter _.StartsWith("Swim__", StringComparison.OrdinalIgnoreCase)
            |> String.concat ", "

        [
            if variables <> "" then
                $"an agent does not read {variables}; type options such as --keys and --join, which swim agent --help lists"

            for tag in options.Tags do
                if tag.Value.Split ',' |> Seq.skip 1 |> Seq.exists _.Contains('=') then
                    $"{tag.Key}={tag.Value} is one tag; for several type --tag {tag.Key}={tag.Value.Replace(',', ' ')}"
        ]

    /// Reads the options; fails with exit code 2 if a value cannot be used.
    let read (arguments: ParseResults<AgentArgument>) : Options =
        let acknowledged = acknowledged arguments

        let mustStayLocal =
            not (
                arguments.Contains AgentArgument.Keys
                || List.contains ProductionCheck.NoKey.Id acknowledged
            )

        let bind =
            arguments.GetResult(AgentArgument.Bind, (if mustStayLocal then "127.0.0.1:7946" else ":7946"))
            |> Values.own "--bind" AddressText.DefaultPort

        let advertise, within =
            match arguments.TryGetResult AgentArgument.Advertise with
            | Some text when AddressText.IsInterfaceOrNetwork text -> None, Some text
            | Some text when
                text.Split(':').Length = 2 && AddressText.IsInterfaceOrNetwork(text.Split(':')[0])
                ->
                Fail.usage
                    "--advertise takes a port only after an IP address; type --advertise 10.0.0.2:7946, or --advertise eth1"
            | text -> Option.map advertised text, None

        let seeds = seeds arguments

        {
            Bind = bind
            HasBind = arguments.Contains AgentArgument.Bind
            MustStayLocal = mustStayLocal
            Advertise = advertise
            AdvertiseWithin = within
            Seeds = seeds
            ClusterName = arguments.GetResult(AgentArgument.Cluster, "swim")
            AllowedNetworks = allowedNetworks arguments
            Acknowledged = acknowledged
            Keys = arguments.TryGetResult AgentArgument.Keys |> Option.map keysFile
            Encryption = encryption arguments
            Wire = wire arguments
            Signing =
                arguments.GetResult(AgentArgument.Signing, "none")
                |> Values.named
                    "--signing"
                    [
                        "none", SwimSigning.None
                        "optional", SwimSigning.Optional
                        "required", SwimSigning.Required
                    ]
            Name = arguments.TryGetResult AgentArgument.Name
            Tags = arguments.GetResults AgentArgument.Tag |> Values.tags "--tag"
            Config = config arguments
            FastCrashDetection = fastCrashDetection arguments
            LogLevel = arguments.GetResult(AgentArgument.LogLevel, "warning") |> Values.logLevel "--log-level"
            Stats =
                arguments.TryGetResult AgentArgument.Stats
                |> Option.map (Values.number "--stats" 1 86_400 10 >> float >> TimeSpan.FromSeconds)
            Record = arguments.TryGetResult AgentArgument.Record |> Option.map recording
            Dashboard = dashboard arguments
            ControlToken =
                if arguments.Contains AgentArgument.NoDashboard then
                    None
                else
                    ControlToken.read ()
            RecordMaxBytes = recordMaxBytes arguments
            Json = arguments.Contains AgentArgument.Json
        }
