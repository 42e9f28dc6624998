module Swim.Cli.Program

open System
open System.Reflection
open System.Threading.Tasks
open Swim.Cli.Agent
open Swim.Cli.Completion
open Swim.Cli.Demo
open Swim.Cli.Help
open Swim.Cli.Members
open Swim.Cli.Pages
open Swim.Cli.Replay
open Swim.Cli.Simulate
open Swim.Cli.Top
open Swim.Cli.Why

/// The version that the build set, without the commit behind it.
let private version () =
    let assembly = Assembly.GetExecutingAssembly()

    match Option.ofObj (assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()) with
    | Some attribute -> attribute.InformationalVersion.Split('+')[0]
    | None -> "unknown"

/// Runs work that takes no cancellation: a signal ends the process, which has no cluster to leave.
let private untilSignal (signals: Signals) (work: unit -> int) : Task<int> =
    use _ = signals.Token.Register(fun () -> exit ExitCode.interrupted)
    Task.FromResult(work ())

let private runAsync (request: Request) (signals: Signals) : Task<int> =
    match request with
    | ShowHelp command ->
        Console.Out.Write(CommandLine.help command)
        Task.FromResult ExitCode.success
    | ShowCommands ->
        Console.Out.Write(CommandLine.help None)
        Task.FromResult ExitCode.misused
    | ShowVersion ->
        Console.Out.WriteLine(version ())
        Task.FromResult ExitCode.success
    | RunDemo arguments ->
        let size =
            arguments.GetResult(DemoArgument.Nodes, DemoCommand.DefaultSize)
            |> Values.number "--nodes" 3 64 5

        DemoCommand.runAsync size (arguments.Contains DemoArgument.Json) signals.Token
    | RunAgent arguments -> AgentCommand.runAsync arguments signals.Token
    | RunMembers arguments -> MembersCommand.runAsync arguments signals.Token
    | RunTop arguments -> TopCommand.runAsync arguments signals.Token
    | RunTags arguments -> TagsCommand.runAsync arguments signals.Token
    | RunJoin arguments -> JoinCommand.runAsync arguments signals.Token
    | RunLeave arguments -> LeaveCommand.runAsync arguments signals.Token
    | RunDoctor arguments -> DoctorCommand.runAsync arguments signals.Token
    | RunRemove arguments -> RemoveCommand.runAsync arguments signals.Token
    | RunEvent arguments -> EventCommand.runAsync arguments signals.Token
    | RunQuery arguments -> QueryCommand.runAsync arguments signals.Token
    | RunWhy arguments -> WhyCommand.runAsync arguments signals.Token
    | RunKeygen arguments -> KeygenCommand.run arguments |> Task.FromResult
    | RunKeys arguments -> KeysCommand.runAsync arguments signals.Token
    | RunJobs arguments -> PageCommands.jobsAsync arguments signals.Token
    | RunCaches arguments -> PageCommands.cachesAsync arguments signals.Token
    | RunServices arguments -> PageCommands.servicesAsync arguments signals.Token
    | RunOwners arguments -> PageCommands.ownersAsync arguments signals.Token
    | RunPage arguments -> PageCommands.pageAsync arguments signals.Token
    | RunSimulate arguments -> untilSignal signals (fun () -> SimulateCommand.run arguments)
    | RunCompletion arguments -> CompletionCommand.run arguments |> Task.FromResult
    | RunHelp arguments -> HelpCommand.run arguments |> Task.FromResult
    | RunReplay arguments -> untilSignal signals (fun () -> ReplayCommand.run arguments)

[<EntryPoint>]
let main arguments =
    // Reading the command line makes .NET set up its signal handling, so this comes first.
    if
        Array.tryHead arguments
        |> Option.exists (fun command -> command.ToLowerInvariant() = "agent")
    then
        InheritedInterrupt.accept ()

    use signals = new Signals()

    try
        let request = CommandLine.read (List.ofArray arguments)
        (runAsync request signals).GetAwaiter().GetResult()
    with error ->
        Fail.report error
