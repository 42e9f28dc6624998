namespace Swim.Cli.Why

open System
open System.Text.Json
open System.Threading
open System.Threading.Tasks
open Swim.AspNetCore
open Swim.Cli
open Swim.Cli.Members

/// Asks one of several agents, of which some may not answer.
[<RequireQualifiedAccess>]
module internal AgentInquiry =

    /// What `read` makes of the dashboard's answer to a GET request; the reason if the agent cannot be asked.
    let askAsync
        (url: string)
        (path: string)
        (read: 'View -> 'T)
        (stop: CancellationToken)
        : Task<Result<'T, string>> =
        task {
            use client = AgentClient.Parse(Some url)

            try
                let! answer = client.GetAsync(path, stop)
                return Ok(read (DashboardJson.Read<'View> answer))
            with
            | CommandFailure(code, reason) when code = ExitCode.failed -> return Error reason
            // Another service may answer with JSON of its own.
            | :? JsonException
            | :? OverflowException
            | :? FormatException -> return Error(AgentClient.NoDashboard client.Url)
        }
