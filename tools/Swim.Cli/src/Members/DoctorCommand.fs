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

    /// Returns the problems, adjusted to the expected number of members. Too few members are a problem, because no member knows of an instance that has never
    /// joined. With enough members, a member that is down is no problem, because it was replaced.
    let private problemsOf (expected: int option) (view: DoctorView) : ProblemView[] =
        match expected with
        | Some count when view.Members < count ->
            let found = countOf view.Members "member"

            let text =
                $"The cluster has {found}, and {count} are expected. The log of a missing instance says why it has stopped or not joined."

            [| yield! view.Problems; ProblemView("too-few-members", [||], text, [||]) |]
        | Some _ ->
            view.Problems
            |> Seq.filter (fun problem -> problem.Id <> DoctorVerdict.MemberDown)
            |> Seq.toArray
        | None -> Seq.toArray view.Problems

    let private judge (expected: int option) (failsOnWarnings: bool) (view: DoctorView) : DoctorView =
        let problems = problemsOf expected view
        let warnings = Seq.toArray view.Warnings
        let isReady = Array.isEmpty problems && (Array.isEmpty warnings || not failsOnWarnings)

        DoctorView(
            isReady,
            view.Members,
            view.Reports,
            view.LinksTried,
            view.IsOnLoopback,
            problems,
            warnings
        )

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
        let warnings = view.Warnings
        let warned = countOf warnings.Count "warning"

        if view.IsReady then
            let links = countOf view.LinksTried "link"
            Prose.print $"ready: no problem among {members}; {view.Reports} reported, and {links} answered"
        elif view.Problems.Count = 0 then
            Prose.print $"not ready: {warned} among {members}"
        else
            let problems = countOf view.Problems.Count "problem"
            Prose.print $"not ready: {problems} among {members}"

        for problem in view.Problems do
            Prose.print ""
            Prose.print (describe problem)

        for warning in warnings do
            Prose.print ""
            Prose.print $"warning: {describe warning}"

        if view.IsOnLoopback then
            Prose.print ""

            Prose.print
                "These members have loopback addresses, so this says nothing about a deployment on several machines."

        if warnings.Count > 0 then
            Prose.print ""

            if view.IsReady then
                Prose.print $"ready, but with {warned}; to fail on warnings, add --fail-on-warnings"
            else
                Prose.print $"not ready, with {warned}"

    /// Asks the agent to check the cluster, prints the result, and returns the exit code.
    let runAsync (arguments: ParseResults<DoctorArgument>) (stop: CancellationToken) : Task<int> =
        task {
            let expected = arguments.TryGetResult DoctorArgument.Members

            if expected |> Option.exists (fun count -> count < 1) then
                Fail.usage "--members must be at least 1; type --members 3"

            use client = AgentClient.Parse(arguments.TryGetResult DoctorArgument.Agent)
            let! answer = client.GetAsync("doctor", stop)
            let failsOnWarnings = arguments.Contains DoctorArgument.FailOnWarnings
            let view = client.Read<DoctorView> answer |> judge expected failsOnWarnings

            if arguments.Contains DoctorArgument.Json then
                Console.Out.WriteLine(JsonSerializer.Serialize(view, DashboardJson.Default.DoctorView))
            else
                print view

            return if view.IsReady then ExitCode.success else ExitCode.failed
        }
