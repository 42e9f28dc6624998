namespace Swim.Cli.Agent

open System
open System.IO
open System.Net
open System.Net.Sockets
open System.Threading
open System.Threading.Tasks
open Argu
open Microsoft.Extensions.Logging
open Microsoft.Extensions.Logging.Console
open Swim
open Swim.Cli
open Swim.Host

/// `swim agent`: one member of a cluster, until a signal or its dashboard makes it leave.
[<RequireQualifiedAccess>]
module AgentCommand =

    /// Logs to stderr, in single lines: stdout is for events.
    let private logging (level: LogLevel) =
        LoggerFactory.Create(fun builder ->
            builder
                .SetMinimumLevel(level)
                // The agent itself reports that the dashboard could not start.
                .AddFilter("Microsoft.Extensions.Hosting", LogLevel.None)
                .AddSimpleConsole(fun options ->
                    options.SingleLine <- true
                    options.UseUtcTimestamp <- true
                    options.TimestampFormat <- Timestamp.Format + " "
                    options.ColorBehavior <- LoggerColorBehavior.Disabled)
                .AddConsole(fun options -> options.LogToStandardErrorThreshold <- LogLevel.Trace)
            |> ignore)

    /// Why the agent could not start, in terms of the command line: the socket, or the file of the recording.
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
        | SocketError.AccessDenied ->
            $"listening on port {bind.Port} is not permitted; type --bind {bind.Address}:7946, or another port from 1024 up"
        | _ -> error.Message.Replace("another RecordingPath", "another file for --record")

    /// The same for an option that is out of bounds.
    let private explainArgument (error: ArgumentException) =
        let sentence = error.Message.Split(" (Parameter '") |> Array.head
        let reason = sentence.TrimEnd '.'

        match error.ParamName with
        | "Name" -> $"{reason}; type --name web-1"
        | "Tags" -> $"{reason}; type --tag zone=eu-1"
        | "ClusterName" -> $"{reason}; type --cluster orders"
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

    let private start (options: Options) (keys: FileKeyProvider option) (loggers: ILoggerFactory) =
        try
            SwimNode.Start(
                SwimNodeOptions(
                    BindEndPoint = options.Bind,
                    AdvertiseEndPoint = Option.toObj options.Advertise,
                    Seeds = Array.ofList options.Seeds,
                    ClusterName = options.ClusterName,
                    KeyProvider =
                        (keys |> Option.map (fun provider -> provider :> ISwimKeyProvider) |> Option.toObj),
                    WantedEncryption = (keys |> Option.map (fun _ -> options.Encryption) |> Option.toNullable),
                    Signing = options.Signing,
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
    let private printStatistics (node: SwimNode) (output: IOutput) period (stop: CancellationToken) =
        task {
            use timer = new PeriodicTimer(period)

            try
                while! timer.WaitForNextTickAsync stop do
                    output.Statistics("statistics", node.Snapshot, node.Statistics)
            with :? OperationCanceledException ->
                ()
        }

    /// Prints the events that members publish, until the node is disposed.
    let private printPublished (node: SwimNode) (output: IOutput) : Task =
        let events = node.SubscribeAsync()

        Task.Run<unit>(fun () ->
            task {
                use reader = events.GetAsyncEnumerator()

                while! reader.MoveNextAsync() do
                    output.Published(reader.Current, node.Snapshot)
            })

    /// The dashboard of an agent without one.
    let private noDashboard =
        { new IAsyncDisposable with
            member _.DisposeAsync() = ValueTask.CompletedTask
        }

    /// Waits for the signal, or for the end of the node if it fails first.
    let private waitAsync (node: SwimNode) (stop: CancellationToken) =
        task {
            try
                do! node.Completion.WaitAsync stop
            with :? OperationCanceledException when stop.IsCancellationRequested ->
                ()
        }

    /// Serves the dashboard, if it is asked for, and prints its URL.
    let rec private serve
        (endPoints: IPEndPoint list)
        (node: SwimNode)
        (output: IOutput)
        (loggers: ILoggerFactory)
        : Task<IAsyncDisposable> =
        task {
            match endPoints with
            | endPoint :: others ->
                try
                    let! dashboard = Dashboard.StartAsync(endPoint, node, loggers)
                    output.Dashboard(dashboard.Url, node.Snapshot)
                    return dashboard :> IAsyncDisposable
                with CommandFailure _ when not others.IsEmpty ->
                    return! serve others node output loggers
            | [] -> return noDashboard
        }

    /// Runs the agent until a signal or its dashboard makes it leave, and returns the exit code.
    let runAsync (arguments: ParseResults<AgentArgument>) (signal: CancellationToken) : Task<int> =
        task {
            let options = Options.read arguments
            let output = if options.Json then Output.json else Output.text
            use loggers = logging options.LogLevel
            let keys = options.Keys |> Option.map readKeys
            use _keys = Option.toObj keys
            use node = start options keys loggers
            output.Listening(node.LocalEndPoint, node.Snapshot)
            use! _dashboard = serve options.Dashboard node output loggers
            use stop = CancellationTokenSource.CreateLinkedTokenSource signal

            let following =
                NodeEvents.follow node (fun event ->
                    output.Event event

                    // The dashboard can make the node leave: then the agent ends, too.
                    if event.Kind = SwimEventKind.Defunct && event.Cause = Some ChangeCause.Leave then
                        stop.Cancel())

            let telling = printPublished node output

            let printing =
                match options.Stats with
                | Some period -> printStatistics node output period stop.Token
                | None -> Task.FromResult()

            do! waitAsync node stop.Token
            do! printing
            do! node.DisposeAsync()
            // All events are printed before the last line.
            do! following
            do! telling

            if not node.Snapshot.HasLeft then
                Fail.runtime
                    "the member stopped without leaving its cluster; the other members will detect that by probing"

            output.Statistics("left", node.Snapshot, node.Statistics)
            return ExitCode.success
        }
