namespace Swim.Cli.Agent

open System
open System.IO
open System.Net
open System.Net.Sockets
open System.Threading
open System.Threading.Tasks
open Microsoft.AspNetCore.Builder
open Microsoft.AspNetCore.Hosting
open Microsoft.Extensions.DependencyInjection
open Microsoft.Extensions.Hosting
open Microsoft.Extensions.Logging
open Swim.AspNetCore
open Swim.Host

/// Leaves signals to the agent: the server stops when the agent stops it.
type private NoLifetime() =
    interface IHostLifetime with
        member _.WaitForStartAsync _ = Task.CompletedTask
        member _.StopAsync _ = Task.CompletedTask

/// The dashboard of an agent, on a server of its own.
type Dashboard private (app: WebApplication) =

    /// How long the server waits for connected browsers when it stops.
    static let stopWithin = TimeSpan.FromSeconds 2.0

    /// Clients on this machine may make the member leave; clients elsewhere may only read, unless they have the token.
    static let optionsFor (endPoint: IPEndPoint) (token: string option) =
        let isLocal = IPAddress.IsLoopback endPoint.Address

        SwimDashboardOptions(
            AllowControl = (isLocal || token.IsSome),
            ControlToken = Option.toObj token,
            RequireLoopbackHost = isLocal
        )

    /// Why it cannot listen, in terms of the command line.
    static let explain (endPoint: IPEndPoint) (error: exn) =
        let reason = error.Message.TrimEnd '.'
        $"the dashboard cannot listen on {endPoint} ({reason}); the member runs without it and tries again. Free that address, or type --dashboard 127.0.0.1:0 for a free port, or --no-dashboard"

    /// The URL that it is served at.
    member _.Url = Seq.head app.Urls + "/"

    /// Serves it until disposed, or says why it cannot listen there.
    static member StartAsync
        (endPoint: IPEndPoint, token: string option, node: SwimNode, loggers: ILoggerFactory)
        : Task<Result<Dashboard, string>> =
        task {
            // Empty: neither the environment nor files in the current folder configure it, and it prints nothing.
            // The current folder may even be deleted, or closed to this user.
            let builder =
                WebApplication.CreateEmptyBuilder(
                    WebApplicationOptions(ContentRootPath = AppContext.BaseDirectory)
                )

            builder.WebHost.UseKestrelCore().ConfigureKestrel(fun options -> options.Listen endPoint)
            |> ignore

            builder.Services.AddRoutingCore().AddSingleton<ILoggerFactory>(loggers) |> ignore
            builder.Services.AddSingleton<IHostLifetime, NoLifetime>() |> ignore
            let app = builder.Build()
            app.MapSwim("/", node, optionsFor endPoint token) |> ignore

            try
                do! app.StartAsync()
                return Ok(new Dashboard(app))
            // That a port is taken comes as an IOException, all else as it is.
            with error when (error :? IOException || error :? SocketException) ->
                do! app.DisposeAsync()
                return Error(explain endPoint error)
        }

    interface IAsyncDisposable with
        member _.DisposeAsync() =
            ValueTask(
                task {
                    use limit = new CancellationTokenSource(stopWithin)
                    do! app.StopAsync limit.Token
                    do! app.DisposeAsync()
                }
                :> Task
            )
