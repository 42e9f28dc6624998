namespace Swim.Cli.Why

open System
open System.Collections.Generic
open System.Net
open System.Threading
open System.Threading.Tasks
open Swim.AspNetCore
open Swim.Cli

/// A member that an agent knows. Its name is empty if it has none.
type KnownMember =
    {
        EndPoint: IPEndPoint
        Name: string
        Status: string
        /// Whether its status is left because an operator has removed it.
        IsRemoved: bool
        /// Whether it is the member of the agent that was asked.
        IsSelf: bool
        ChangedAt: DateTimeOffset
    }

/// Finds the member that is meant among those that agents know.
[<RequireQualifiedAccess>]
module KnownMember =

    let private read (answer: IReadOnlyList<MemberView>) : KnownMember list =
        [
            for view in answer do
                {
                    EndPoint = IPEndPoint.Parse view.EndPoint
                    Name = string view.Name
                    Status = view.Status
                    IsRemoved = view.IsRemoved
                    IsSelf = view.IsSelf
                    ChangedAt = DateTimeOffset view.ChangedAt
                }
        ]

    /// What each of the agents knows; the first reason if none of them can be asked.
    let allAsync (agents: string list) (stop: CancellationToken) : Task<Result<KnownMember list, string>> =
        task {
            let! answers =
                agents
                |> List.map (fun url -> AgentInquiry.askAsync url "members" read stop)
                |> Task.WhenAll

            match answers |> Array.choose Result.toOption with
            | [||] when not agents.IsEmpty -> return answers[0]
            | known -> return Ok(List.concat known)
        }

    /// The members of the agents that have answered.
    let asked (members: KnownMember list) : KnownMember list =
        members |> List.filter _.IsSelf |> List.distinctBy _.EndPoint

    let private listed (agents: string list) : string =
        $"swim members --agent {agents.Head} lists those that there are"

    let private named (agents: string list) (text: string) (members: KnownMember list) : IPEndPoint =
        let matching (comparison: StringComparison) : IPEndPoint list =
            members
            |> List.filter _.Name.Equals(text, comparison)
            |> List.map _.EndPoint
            |> List.distinct

        match matching StringComparison.Ordinal, matching StringComparison.OrdinalIgnoreCase with
        | [ endPoint ], _
        | _, [ endPoint ] -> endPoint
        | _, [] ->
            let advice =
                match Suggestion.nearest text (members |> List.map _.Name |> List.except [ "" ]) with
                | Some name -> $"the nearest is {Printable.text name}, and {listed agents}"
                | None -> listed agents

            Fail.usage $"'{text}' is neither ADDRESS:PORT nor the name of a member; {advice}"
        | _, several ->
            let all = several |> List.map string |> String.concat ", "
            Fail.usage $"several members are named {text}: {all}; type swim why {several.Head}"

    /// The endpoint of the member with that address or name; fails if it has neither form, or if no agent or several
    /// members have the name.
    let findAsync
        (agents: string list)
        (known: Task<Result<KnownMember list, string>>)
        (text: string)
        : Task<IPEndPoint> =
        task {
            // Agents and logs write members as ADDRESS:PORT#GENERATION.
            match Values.tryEndPoint (text.Split('#')[0]) with
            | Some endPoint -> return endPoint
            | None when agents.IsEmpty -> return Values.endPoint "swim why" text
            | None ->
                let! members = known
                return members |> Result.defaultWith Fail.runtime |> named agents text
        }

    /// Fails if agents could be asked, and none of them knows a member with that address.
    let require (agents: string list) (members: KnownMember list) (endPoint: IPEndPoint) : unit =
        if
            not members.IsEmpty
            && not (members |> List.exists (fun known -> known.EndPoint = endPoint))
        then
            Fail.usage $"{endPoint} is no member that is known; {listed agents}"
