/// Runs `swim` as a process of its own, and reads what it prints.
module Swim.Cli.Tests.SwimProcess

open System
open System.Diagnostics
open System.IO
open System.Net
open System.Net.Http
open System.Net.Sockets
open System.Text.Json
open System.Threading
open Expecto

let private patience = TimeSpan.FromSeconds 30.0

/// Repeats the check until it holds, for conditions that no output announces.
let eventually what (holds: unit -> bool) : unit =
    let since = Stopwatch.StartNew()

    while not (holds ()) do
        if since.Elapsed > patience then
            failtest $"not within {patience.TotalSeconds} s: {what}"

        Thread.Sleep 50

/// Skips the test on Windows.
let needsUnix (what: string) : unit =
    if OperatingSystem.IsWindows() then
        skiptest $"The test needs Linux or macOS for {what}."

/// Skips the test on other systems than Linux.
let needsLinux (what: string) : unit =
    if not (OperatingSystem.IsLinux()) then
        skiptest $"The test needs Linux for {what}."

/// A port that refuses connections until the test listens there. On Linux a bound socket keeps other processes from getting it
/// meanwhile. Elsewhere that socket would keep the test from listening too.
type ClosedPort() =
    let socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
    do socket.Bind(IPEndPoint(IPAddress.Loopback, 0))
    let endPoint = socket.LocalEndPoint

    do
        if not (OperatingSystem.IsLinux()) then
            socket.Dispose()

    member _.LocalEndPoint: EndPoint | null = endPoint

    interface IDisposable with
        member _.Dispose() = socket.Dispose()

let closedPort () : ClosedPort = new ClosedPort()

/// A running `swim`, with a control token if one is given. Disposing kills it, unless it exited before.
/// `shell` is a script that starts it, by `exec "$@"`.
type Run(words: string, ?token: string, ?shell: string) =
    let lines = ResizeArray<string>()
    let errors = ResizeArray<string>()

    let add (into: ResizeArray<string>) (line: string | null) =
        match line with
        | null -> ()
        | line ->
            lock lines (fun () ->
                into.Add line
                Monitor.PulseAll lines)

    let proc =
        let program, first = Tool.start
        let quote (word: string) = if word.Contains ' ' then $"\"{word}\"" else word

        let start =
            ProcessStartInfo(
                program,
                first @ Tool.wordsOf words |> List.map quote |> String.concat " ",
                RedirectStandardOutput = true,
                RedirectStandardError = true
            )

        for script in Option.toList shell do
            needsUnix "a shell"
            let escaped = script.Replace("\"", "\\\"")
            start.FileName <- "/bin/sh"
            start.Arguments <- $"-c \"{escaped}\" sh \"{program}\" {start.Arguments}"

        match List.ofArray Swim.TestKit.AgentProcess.DefaultSignals.Value with
        | [] -> ()
        | launcher :: options ->
            start.Arguments <- String.concat " " (options @ [ quote start.FileName; start.Arguments ])
            start.FileName <- launcher

        token |> Option.iter (fun token -> start.Environment["SWIM_CONTROL_TOKEN"] <- token)

        match Process.Start start with
        | null -> failtest "dotnet does not start"
        | proc ->
            proc.OutputDataReceived.Add(fun printed -> add lines printed.Data)
            proc.ErrorDataReceived.Add(fun printed -> add errors printed.Data)
            proc.BeginOutputReadLine()
            proc.BeginErrorReadLine()
            proc

    /// The lines on stderr so far.
    member _.Errors = lock lines (fun () -> List.ofSeq errors)

    /// The lines on stdout so far.
    member _.Lines = lock lines (fun () -> List.ofSeq lines)

    /// Waits for a matching line, printed before or after this call.
    member run.Until(what: string, holds: string -> bool) : string =
        lock lines (fun () ->
            let since = Stopwatch.StartNew()

            let rec wait () =
                match Seq.tryFind holds lines with
                | Some line -> line
                | None ->
                    let left = patience - since.Elapsed

                    if left <= TimeSpan.Zero || not (Monitor.Wait(lines, left)) then
                        failtest $"{words} never printed {what}, but {run.Lines} and {run.Errors}"

                    wait ()

            wait ())

    /// Sends a signal by its name.
    member _.Signal(name: string) : unit =
        needsUnix "signals"
        let kill = Process.Run("/bin/sh", [ "-c"; $"kill -{name} {proc.Id}" ], timeout = patience)
        Expect.equal kill.ExitCode 0 $"{name} is sent"

    /// Waits until it exited and all of its output was read; returns the exit code.
    member _.Exit() : int =
        Expect.isTrue (proc.WaitForExit patience) $"{words} ends"
        Expect.isTrue (proc.WaitForExitAsync().Wait patience) $"the output of {words} ends"
        proc.ExitCode

    interface IDisposable with
        member _.Dispose() =
            proc.Kill true
            proc.WaitForExitAsync().Wait patience |> ignore
            proc.Dispose()

/// A running `swim agent` with its dashboard.
type Agent(words: string, ?token: string, ?shell: string) =
    // Not the usual port, at which another agent may answer once this one has ended.
    let words = if words.Contains "--dashboard" then words else $"{words} --dashboard 0"

    let run =
        new Run($"agent --bind 127.0.0.1:0 --config local {words}", ?token = token, ?shell = shell)

    let word index (line: string) = line.Split(' ')[index]
    let identity = run.Until("that it listens", (fun line -> word 1 line = "listening")) |> word 2
    let dashboard = run.Until("its dashboard", (fun line -> word 1 line = "dashboard"))

    member _.Run = run
    member _.Identity = identity
    member _.EndPoint = identity.Split('#')[0]
    member _.Url = word 2 dashboard

    /// The token that the agent has made, from the file that it has named.
    member _.Token = File.ReadAllText(dashboard.Split(" token in ")[1])

    /// A client of the dashboard that has the token.
    member agent.Connect() : HttpClient =
        let client = new HttpClient(BaseAddress = Uri agent.Url)
        client.DefaultRequestHeaders.Add("Authorization", $"Bearer {agent.Token}")
        client

    /// Waits until the other answered a probe. One that is killed before looks like one that cannot be reached.
    /// Only the address counts, because over foca's wire a member that was falsely declared Down returns with another identity.
    member agent.Reaches(other: Agent) : unit =
        use client = agent.Connect()

        eventually "a probe is answered" (fun () ->
            use probes = JsonDocument.Parse(client.GetStringAsync("probes").Result)

            probes.RootElement.EnumerateArray()
            |> Seq.exists (fun probe ->
                (string (probe.GetProperty "target")).StartsWith $"{other.EndPoint}#"
                && probe.GetProperty("roundTripMilliseconds").ValueKind = JsonValueKind.Number))

    interface IDisposable with
        member _.Dispose() = (run :> IDisposable).Dispose()
