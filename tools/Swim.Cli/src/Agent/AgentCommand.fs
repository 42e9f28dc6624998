namespace Swim.Cli.Agent

open System
open System.IO
open System.Net
open System.Net.Sockets
open System.Threading
open System.Threading.Tasks
open Argu
open Microsoft.Extensions.Logging
open Swim
open Swim.Cli
open Swim.Host

/// `swim agent`: one member of a cluster, until a signal or its dashboard makes it leave.
[<RequireQualifiedAccess>]
module AgentCommand =

    /// Why access to a port was denied. Windows has no privileged ports: it denies one that is reserved or held exclusively.
    let explainDenial (isWindows: bool) (bind: IPEndPoint) : string =
        if isWindows then
            $"port {bind.Port} of {bind.Address} is taken, or reserved by Windows; type --bind {bind.Address}:0 for a free one"
        else
            $"listening on port {bind.Port} is not permitted; type --bind {bind.Address}:7946, or another port from 1024 up"

    /// Why the agent could not start, in terms of the command line.
    let private explain (options: Options) (error: SwimStartException) =
        let code =
            match error.InnerException with
            | :? SocketException as inner -> inner.SocketErrorCode
            | _ -> SocketError.SocketError

        let bind = options.Bind

        match code with
        | SocketError.AddressAlreadyInUse ->
            $"port {bind.Port} of {bind.Address} is taken; type --bind {bind.Address}:0 for a free one, or stop what uses it"
        | SocketError.AddressNotAvailable ->
            $"this machine has no address {bind.Address}; type --bind 127.0.0.1:{bind.Port}, or another address of its own"
        | SocketError.AccessDenied -> explainDenial (OperatingSystem.IsWindows()) bind
        | _ -> error.Message

    /// The same for an option that is out of bounds.
    let private explainArgument (error: ArgumentException) =
        let sentence = error.Message.Split(" (Parameter '") |> Array.head
        let reason = sentence.TrimEnd '.'

        match error.ParamName with
        | "Name" -> $"{reason}; type --name web-1"
        | "Tags" -> $"{reason}; type --tag zone=eu-1"
        | "ClusterName" -> $"{reason}; type --cluster orders"
        | "AllowedNetworks" ->
            reason
                .Replace("AllowedNetworks", "--allowed-networks")
                .Replace("BindEndPoint", "--bind")
                .Replace("AdvertiseEndPoint", "--advertise")
        | ("AdvertiseEndPoint" | "AdvertiseWithin") as name ->
            reason.Replace(string name, "--advertise").Replace("BindEndPoint", "--bind")
        | _ -> reason

    /// The keys in the file of `--keys`, which the member keeps up to date.
    let private readKeys (path: string) =
        let provider = new FileKeyProvider(path)

        try
            provider.GetKeys() |> ignore
            provider
        with
        | :? FormatException as error -> Fail.usage $"--keys cannot be used: {error.Message}"
        | :? IOException as error -> Fail.usage $"--keys {path} cannot be read: {error.Message}"
        | :? UnauthorizedAccessException as error ->
            Fail.usage $"--keys {path} cannot be read: {error.Message}"

    let private start (options: Options) (keys: ISwimKeyProvider option) (loggers: ILoggerFactory) =
        try
            SwimNode.Start(
                SwimNodeOptions(
                    BindEndPoint = options.Bind,
                    AdvertiseEndPoint = Option.toObj options.Advertise,
                    AdvertiseWithin = Option.toObj options.AdvertiseWithin,
                    Seeds = Array.ofList options.Seeds,
                    ClusterName = options.ClusterName,
                    AllowedNetworks = Array.ofList options.AllowedNetworks,
                    KeyProvider = Option.toObj keys,
                    WantedEncryption = (keys |> Option.map (fun _ -> options.Encryption) |> Option.toNullable),
                    AcknowledgedChecks = Array.ofList options.Acknowledged,
                    Signing = options.Signing,
                    FastCrashDetection = options.FastCrashDetection,
                    WireProtocol = Option.toObj options.Wire,
                    Name = Option.toObj options.Name,
                    Tags = options.Tags,
                    Config = options.Config,
                    RecordingPath = Option.toObj options.Record,
                    RecordingMaxBytes = Option.toNullable options.RecordMaxBytes,
                    LoggerFactory = loggers
                )
            )
        with
        | :? SwimStartException as error -> Fail.usage (explain options error)
        | :? ArgumentException as error -> Fail.usage (explainArgument error)

    /// Prints the statistics once per period, until cancelled.
    let private printStatistics
        (node: SwimNode)
        (output: IOutput)
        (lines: TextWriter)
        period
        (stop: CancellationToken)
        =
        task {
            use timer = new PeriodicTimer(period)

            try
                while! timer.WaitForNextTickAsync stop do
                    lines.WriteLine(output.Statistics("statistics", node.Snapshot, node.Statistics))
            with :? OperationCanceledException ->
                ()
        }

    /// Prints the events that members publish, until the node is disposed.
    let private printPublished (node: SwimNode) (output: IOutput) (lines: TextWriter) : Task =
        let events = node.SubscribeAsync()

        Task.Run<unit>(fun () ->
            task {
                use reader = events.GetAsyncEnumerator()

                while! reader.MoveNextAsync() do
                    lines.WriteLine(output.Published(reader.Current, node.Snapshot))
            })

    /// Waits for the signal, or until the node fails or its dashboard made it leave.
    let private waitAsync (node: SwimNode) (stop: CancellationToken) : Task<unit> =
        task {
            try
                use reader = node.WatchAsync(stop).GetAsyncEnumerator()

                // By the snapshot, as a reader can miss the event.
                while not node.Snapshot.HasLeft && not node.Completion.IsCompleted do
                    let! isRunning = reader.MoveNextAsync()

                    if not isRunning then
                        do! node.Completion.WaitAsync stop

                if node.Completion.IsFaulted then
                    do! node.Completion
            with :? OperationCanceledException when stop.IsCancellationRequested ->
                ()
        }

    /// Serves the dashboard at the first of its endpoints that is free, and tells of it.
    let private serve
        (options: Options)
        (node: SwimNode)
        (loggers: ILoggerFactory)
        (tell: Dashboard -> unit)
        : Result<Dashboard option, string> =
        let mutable outcome = Ok None

        for endPoint in options.Dashboard do
            if not (Result.exists Option.isSome outcome) then
                let started = Dashboard.Start(endPoint, options.ControlToken, node, loggers)
                started |> Result.iter tell
                outcome <- Result.map Some started

        outcome

    /// Says once why there is no dashboard, and tries again until there is one or the agent stops.
    let private retry
        (first: Result<Dashboard option, string>)
        (again: unit -> Result<Dashboard option, string>)
        (stop: CancellationToken)
        : Task<Dashboard option> =
        task {
            match first with
            | Error reason -> Prose.printError $"swim: {reason}"
            | Ok _ -> ()

            let mutable outcome = first
            let mutable seconds = 1.0

            try
                while Result.isError outcome do
                    do! Task.Delay(TimeSpan.FromSeconds seconds, stop)
                    seconds <- min 10.0 (2.0 * seconds)
                    outcome <- again ()
            with :? OperationCanceledException ->
                ()

            return Result.defaultValue None outcome
        }

    let private outputOf (options: Options) (node: SwimNode) : IOutput =
        match Prose.width () with
        | _ when options.Json -> Output.json
        | Some width -> Output.forTerminal width (fun () -> node.Snapshot)
        | None -> Output.text

    /// Runs the agent until a signal or its dashboard makes it leave, and returns the exit code.
    let runAsync (arguments: ParseResults<AgentArgument>) (signal: CancellationToken) : Task<int> =
        task {
            use reload = new Reload()
            let options = Options.read arguments
            Exposure.check options
            use _errors = StandardStreams.replaceError ()
            use loggers = ErrorLog.factory options.LogLevel
            let keys = options.Keys |> Option.map readKeys
            use _keys = Option.toObj keys
            keys |> Option.iter reload.Add
            use node = start options (keys |> Option.map (fun file -> file :> ISwimKeyProvider)) loggers
            let output = outputOf options node
            use lines = StandardStreams.output (fun count -> output.Lost(count, node.Snapshot))
            lines.WriteLine(output.Listening(node.LocalEndPoint, node.Snapshot))

            Options.doubts options |> List.iter (fun doubt -> Prose.printError $"swim: {doubt}")

            use stop = CancellationTokenSource.CreateLinkedTokenSource signal

            let attempt () =
                serve options node loggers (fun dashboard ->
                    lines.WriteLine(output.Dashboard(dashboard.Place, node.Snapshot)))

            // Scripts read the URL from the second line, so events wait for the first attempt.
            let serving = retry (attempt ()) attempt stop.Token
            let following = NodeEvents.follow node (fun event -> lines.WriteLine(output.Event event))
            let telling = printPublished node output lines

            let printing =
                match options.Stats with
                | Some period -> printStatistics node output lines period stop.Token
                | None -> Task.FromResult()

            do! waitAsync node stop.Token
            stop.Cancel()
            let! dashboard = serving
            use _dashboard = Option.toObj dashboard
            do! printing
            do! node.DisposeAsync()
            // All events are printed before the last line.
            do! following
            do! telling

            if not node.Snapshot.HasLeft then
                Fail.runtime
                    "the member stopped without leaving its cluster; the other members will detect that by probing"

            lines.WriteLine(output.Statistics("left", node.Snapshot, node.Statistics))
            return ExitCode.success
        }
