namespace Swim.Cli.Why

open Swim.Cli

/// `swim why` without a member: those that went or are suspected, the latest first.
[<RequireQualifiedAccess>]
module Departures =

    let private rows (statusOf: KnownMember -> string) (members: KnownMember list) : string list list =
        members
        |> List.filter (fun known -> known.Status <> "alive")
        |> List.sortByDescending _.ChangedAt
        |> List.distinctBy _.EndPoint
        |> List.map (fun known ->
            [ known.Name; string known.EndPoint; statusOf known; Timestamp.text known.ChangedAt ])

    /// A table, and what to type next.
    let text (members: KnownMember list) : string =
        match rows (fun known -> if known.IsRemoved then "removed" else known.Status) members with
        | [] ->
            let asked =
                KnownMember.asked members
                |> List.map (fun known -> MemberNames.describe known.Name (string known.EndPoint))
                |> String.concat " and "

            $"No member is suspected, is down or has left in the view of {asked}. Other members were not asked, so run 'swim doctor' to check the whole cluster."
            |> Prose.wrapIn (Prose.width ()) 0
            |> String.concat "\n"
        | latest :: _ as rows ->
            let name = latest |> List.find (fun cell -> cell <> "" && not (cell.Contains ' '))

            TextTable.align ([ "NAME"; "ENDPOINT"; "STATUS"; "SINCE" ] :: rows)
            @ Prose.wrapIn
                (Prose.width ())
                0
                $"Add one to see what happened, as in: swim why {Printable.text name}"
            |> String.concat "\n"

    /// An array, on one line.
    let json (members: KnownMember list) : string =
        let objects =
            rows _.Status members
            |> List.map (List.zip [ "name"; "member"; "status"; "since" ] >> JsonText.ofTexts)

        "[" + String.concat "," objects + "]"
