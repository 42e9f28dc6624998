namespace Swim.Cli.Members

open System
open System.Text.Json
open System.Threading
open System.Threading.Tasks
open Argu
open Swim.AspNetCore
open Swim.Cli

/// `swim doctor`: says whether a cluster is ready for production.
[<RequireQualifiedAccess>]
module DoctorCommand =

    let private mostNamed: int = 3

    let private countOf (count: int) (noun: string) : string =
        if count = 1 then $"1 {noun}" else $"{count} {noun}s"

    let private withProblems (problems: ProblemView[]) (view: DoctorView) : DoctorView =
        DoctorView(
            Array.isEmpty problems,
            view.Members,
            view.Reports,
            view.LinksTried,
            view.IsOnLoopback,
            problems
        )

    /// No member knows of an instance that has never joined, so only the caller can miss it, or know that a member that is down was replaced.
    let private expecting (expected: int option) (view: DoctorView) : DoctorView =
        match expected with
        | Some count when view.Members < count ->
            let found = countOf view.Members "member"

            let text =
                $"The cluster has {found}, and {count} are expected. The log of a missing instance says why it has stopped or not joined."

            withProblems [| yield! view.Problems; ProblemView("too-few-members", [||], text, [||]) |] view
        | Some _ ->
            let others =
                view.Problems |> Seq.filter (fun problem -> problem.Id <> DoctorVerdict.MemberDown)

            withProblems (Seq.toArray others) view
        | None -> view

    let private describe (problem: ProblemView) : string =
        let names = problem.At |> Seq.truncate mostNamed |> String.concat ", "

        let place =
            match problem.At.Count with
            | count when count = 0 || problem.Links.Count > 0 -> ""
            | count when count > mostNamed -> $" at {names} and {count - mostNamed} more"
            | _ -> $" at {names}"

        Printable.text $"{problem.Id}{place}: {problem.Text}"

    let private print (view: DoctorView) : unit =
        let members = countOf view.Members "member"

        if view.IsReady then
            let links = countOf view.LinksTried "link"
            Prose.print $"ready: no problem among {members}; {view.Reports} reported, and {links} answered"
        else
            let problems = countOf view.Problems.Count "problem"
            Prose.print $"not ready: {problems} among {members}"

        for problem in view.Problems do
            Prose.print ""
            Prose.print (describe problem)

        if view.IsOnLoopback then
            Prose.print ""

            Prose.print
                "These members have loopback addresses, so this says nothing about a deployment on several machines."

    /// Has the cluster checked, and returns the exit code.
    let runAsync (arguments: ParseResults<DoctorArgument>) (stop: CancellationToken) : Task<int> =
        task {
            let expected = arguments.TryGetResult DoctorArgument.Members

            if expected |> Option.exists (fun count -> count < 1) then
                Fail.usage "--members must be at least 1; type --members 3"

            use client = AgentClient.Parse(arguments.TryGetResult DoctorArgument.Agent)
            let! answer = client.GetAsync("doctor", stop)
            let view = client.Read<DoctorView> answer |> expecting expected

            if arguments.Contains DoctorArgument.Json then
                Console.Out.WriteLine(JsonSerializer.Serialize(view, DashboardJson.Default.DoctorView))
            else
                print view

            return if view.IsReady then ExitCode.success else ExitCode.failed
        }
