namespace Swim.Cli.Members

open System
open System.Collections.Generic
open System.Threading
open System.Threading.Tasks
open Argu
open Swim.AspNetCore
open Swim.Cli

/// `swim query`: asks the members, and prints their answers.
[<RequireQualifiedAccess>]
module QueryCommand =

    /// The active members that match the query's filter, and have not answered.
    let private silent
        (names: string list)
        (tags: Map<string, string>)
        (members: MemberView seq)
        (answers: AnswerView seq)
        : MemberView list =
        let answered = set [ for answer in answers -> answer.Identity ]

        [
            for view in members do
                if
                    (view.Status = "alive" || view.Status = "suspect")
                    && (names.IsEmpty || List.contains (string view.Name) names)
                    && Report.hasTags tags view
                    && not (answered.Contains view.Identity)
                then
                    view
        ]

    /// Asks and returns the exit code: 1 if no member answered.
    let runAsync (arguments: ParseResults<QueryArgument>) (stop: CancellationToken) : Task<int> =
        task {
            let name, payload =
                arguments.TryGetResult QueryArgument.Query |> EventCommand.nameAndPayload "query" "ping"

            let seconds =
                arguments.GetResult(QueryArgument.Seconds, 5) |> Values.number "--seconds" 1 60 5

            let names = arguments.GetResults QueryArgument.Member |> List.concat
            let tags = arguments.GetResults QueryArgument.Tag |> Values.tags "--tag"

            let parameters =
                [
                    "name", name
                    "seconds", string seconds

                    for name in names do
                        "member", name

                    for key, value in Map.toSeq tags do
                        "tag", $"{key}={value}"
                ]

            use client = AgentClient.Parse(arguments.TryGetResult QueryArgument.Agent)
            let longest = TimeSpan.FromSeconds(float seconds)
            let! members = client.GetAsync("members", stop)
            let! answers = client.PostAsync("query", parameters, payload, longest, stop)

            if arguments.Contains QueryArgument.Json then
                Console.Out.WriteLine(answers.GetRawText())
            else
                Console.Out.WriteLine(Report.answers (client.Read answers))

            let known: IReadOnlyList<MemberView> = client.Read members
            let received: IReadOnlyList<AnswerView> = client.Read answers

            // The standard output has only the answers, which scripts read.
            for view in silent names tags known received do
                let name = if isNull view.Name then "" else $" ({Printable.text (string view.Name)})"
                Console.Error.WriteLine $"No answer came from {view.EndPoint}{name}."

            return if answers.GetArrayLength() > 0 then ExitCode.success else ExitCode.failed
        }
