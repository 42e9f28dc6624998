namespace Swim.Cli.Agent

open System
open System.IO
open System.Net
open System.Net.Sockets
open System.Security.Cryptography
open System.Threading
open System.Threading.Tasks
open Microsoft.AspNetCore.Builder
open Microsoft.AspNetCore.Hosting
open Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets
open Microsoft.Extensions.DependencyInjection
open Microsoft.Extensions.Hosting
open Microsoft.Extensions.Logging
open Swim.AspNetCore
open Swim.Cli
open Swim.Host

/// Leaves signals to the agent: the server stops when the agent stops it.
type private NoLifetime() =
    interface IHostLifetime with
        member _.WaitForStartAsync _ = Task.CompletedTask
        member _.StopAsync _ = Task.CompletedTask

/// The dashboard of an agent, on a server of its own. The server starts in the background, so that the agent prints its first events
/// without delay. Meanwhile the system holds the connections of clients, and the monitor already keeps the history.
[<Sealed>]
type Dashboard private (listener: Socket, givenToken: string option, node: SwimNode, loggers: ILoggerFactory)
    =

    let endPoint: IPEndPoint = nonNull listener.LocalEndPoint :?> IPEndPoint

    let token: string =
        givenToken
        |> Option.defaultWith (fun () -> RandomNumberGenerator.GetHexString(32, lowercase = true))

    /// A dashboard beyond loopback allows control only if its user has chosen the token.
    let options: SwimDashboardOptions =
        let isLocal = IPAddress.IsLoopback endPoint.Address

        SwimDashboardOptions(
            AllowControl = (isLocal || givenToken.IsSome),
            ControlToken = token,
            RequireLoopbackHost = isLocal
        )

    let monitor: DashboardMonitor =
        DashboardMonitor(node, options, TimeProvider.System, loggers.CreateLogger "Swim.AspNetCore")

    // Also the lock of the server, which must not start after the stop.
    let stop: CancellationTokenSource = new CancellationTokenSource()
    let mutable server: WebApplication option = None

    let serve () : unit =
        // Empty: neither the environment nor files configure it, and it prints nothing. The current folder, and that of the
        // tool, may be deleted by now.
        let builder =
            WebApplication.CreateEmptyBuilder(
                WebApplicationOptions(
                    ContentRootPath = Path.GetPathRoot AppContext.BaseDirectory,
                    EnvironmentName = Environments.Production
                )
            )

        builder.WebHost
            .UseKestrelCore()
            .ConfigureKestrel(fun kestrel -> kestrel.Listen endPoint)
            .UseSockets(fun sockets -> sockets.CreateBoundListenSocket <- fun _ -> listener)
        |> ignore

        builder.Services.AddRoutingCore().AddSingleton<ILoggerFactory>(loggers).AddSingleton(monitor)
        |> ignore

        builder.Services.AddSingleton<IHostLifetime, NoLifetime>() |> ignore
        let app = builder.Build()
        app.MapSwim("/", node, options) |> ignore
        app.StartAsync().GetAwaiter().GetResult()
        server <- Some app

    /// Once the port is free, the file of its token may belong to another agent, so this runs before the listener closes, and only once.
    let deleteToken: Lazy<unit> = lazy (StoredToken.delete endPoint)

    let tokenFile: string option =
        if givenToken.IsSome then
            // An agent that was killed has left its file behind.
            StoredToken.delete endPoint
            None
        else
            match StoredToken.save endPoint token with
            | Ok file -> Some file
            | Error reason ->
                Prose.printError
                    $"swim: the dashboard's token cannot be stored ({reason}), so commands will not find it; set SWIM_CONTROL_TOKEN for the agent and the commands"

                None

    let start () : unit =
        try
            lock stop (fun () ->
                if not stop.IsCancellationRequested then
                    serve ())
        with error ->
            deleteToken.Force()
            // Clients are refused, and do not wait for an answer that never comes.
            listener.Dispose()

            Prose.printError
                $"swim: the dashboard failed, and the member runs without it: {Fail.reason error}"

    do
        monitor.FollowAsync stop.Token |> ignore
        monitor.CountAsync stop.Token |> ignore
        Thread(start, IsBackground = true, Name = "Swim dashboard").Start()

    /// How to reach it. The token goes only to a terminal, because others may read a log. A token from the environment outlasts the agent, so it is never printed.
    member _.Place: DashboardPlace =
        let url = "http://" + string endPoint + "/"

        {
            Url = url
            Link =
                if givenToken.IsSome || Console.IsOutputRedirected then
                    url
                else
                    url + AgentAddress.TokenPrefix + token
            TokenFile = tokenFile
        }

    /// Serves it until disposed, or says why it cannot listen there.
    static member Start
        (endPoint: IPEndPoint, givenToken: string option, node: SwimNode, loggers: ILoggerFactory)
        : Result<Dashboard, string> =
        try
            let listener = NodeSockets.Listen(endPoint, SocketType.Stream)
            Ok(new Dashboard(listener, givenToken, node, loggers))
        with :? SwimStartException as error ->
            let reason = error.GetBaseException().Message.TrimEnd '.'

            Error
                $"the dashboard cannot listen on {endPoint} ({reason}); the member runs without it and tries again. Free that address, or type --dashboard 127.0.0.1:0 for a free port, or --no-dashboard"

    interface IDisposable with
        member _.Dispose() =
            lock stop (fun () -> stop.Cancel())
            deleteToken.Force()

            for app in Option.toList server do
                // How long the server waits for connected browsers.
                use limit = new CancellationTokenSource(TimeSpan.FromSeconds 2.0)
                app.StopAsync(limit.Token).GetAwaiter().GetResult()
                (app :> IDisposable).Dispose()

            listener.Dispose()
