namespace Swim.Cli.Members

open System
open System.Collections.Generic
open System.Globalization
open System.Text.Json
open Swim.AspNetCore
open Swim.Cli

/// The members and events that a dashboard reports, as lines.
[<RequireQualifiedAccess>]
module internal Report =

    let private tags (separator: string) (view: MemberView) : string =
        view.Tags
        |> Seq.sortBy _.Key
        |> Seq.map (fun tag -> $"{tag.Key}={tag.Value}")
        |> String.concat separator

    let private changed (view: MemberView) : string = Timestamp.text (DateTimeOffset view.ChangedAt)

    /// The columns for a pipe or a file. Scripts count them, so their order must not change.
    let private pipedColumns: (string * (MemberView -> string)) list =
        [
            "ENDPOINT", _.EndPoint
            "GENERATION", (fun view -> string view.Generation)
            "STATUS", _.Status
            "INCARNATION", (fun view -> string view.Incarnation)
            "LAST CHANGE", changed
            "NAME", (fun view -> string view.Name)
            "TAGS", tags ","
        ]

    /// The columns for a terminal, which begin with the name. The protocol's two counters need a wide one.
    let private terminalColumns (width: int) : (string * (MemberView -> string)) list =
        // The compiler of the oldest supported SDK does not infer the type of a lambda in a list that has an `if`.
        let column (title: string) (text: MemberView -> string) : string * (MemberView -> string) =
            title, text

        [
            column "NAME" (fun view -> string view.Name)
            column "ENDPOINT" _.EndPoint
            column "STATUS" (fun view -> if view.IsRemoved then "removed" else view.Status)
            column "LAST CHANGE" changed
            if width >= 120 then
                column "GENERATION" (fun view -> string view.Generation)
                column "INCARNATION" (fun view -> string view.Incarnation)
            column "TAGS" (tags " ")
        ]

    /// The columns to sort by, each with the text that it is sorted by. Those of one text are sorted by address.
    let private orders: (string * (MemberView -> string)) list =
        [
            "endpoint", _.EndPoint
            "name", (fun view -> string view.Name)
            "status", _.Status
            "generation", (fun view -> string view.Generation)
            "incarnation", (fun view -> string view.Incarnation)
            "change", (fun view -> string view.ChangedAt.Ticks)
        ]

    // Without a column, the agent's own member is first.
    let private ownFirst (view: MemberView) : string = if view.IsSelf then "" else view.EndPoint

    /// Reads the column to sort by, the value of that option.
    let order (option: string) (column: string option) : MemberView -> string =
        match column with
        | Some column -> Values.named option orders column
        | None -> ownFirst

    /// Whether a member has each of these tags with that value.
    let hasTags (wanted: Map<string, string>) (view: MemberView) : bool =
        wanted
        |> Map.forall (fun key value -> view.Tags.ContainsKey key && view.Tags[key] = value)

    /// The members with these tags, sorted; each with the JSON that it was read from.
    let choose
        (order: MemberView -> string)
        (wanted: Map<string, string>)
        (members: (MemberView * JsonElement) seq)
        : (MemberView * JsonElement) list =
        members
        |> Seq.filter (fst >> hasTags wanted)
        |> Seq.sortBy (fun (view, _) -> TextTable.sortKey (order view), TextTable.sortKey view.EndPoint)
        |> List.ofSeq

    /// How many members have that status.
    let private count (status: string) (members: (MemberView * JsonElement) list) : int =
        members |> List.filter (fun (view, _) -> view.Status = status) |> List.length

    /// A table of the members, and a line that sums it up.
    let table (members: (MemberView * JsonElement) list) : string =
        let summary =
            [ "alive"; "suspect"; "down"; "left" ]
            |> List.map (fun status -> status, count status members)
            |> List.filter (fun (status, number) -> number > 0 || status = "alive")
            |> List.map (fun (status, number) -> $"{number} {status}")
            |> String.concat ", "

        let headings, cells =
            Prose.width ()
            |> Option.map terminalColumns
            |> Option.defaultValue pipedColumns
            |> List.unzip

        let rows = [ for view, _ in members -> [ for cell in cells -> cell view ] ]

        (if members.IsEmpty then [] else TextTable.align (headings :: rows)) @ [ summary ]
        |> String.concat "\n"

    /// The same as one JSON object in one line.
    let json (members: (MemberView * JsonElement) list) : string =
        JsonText.ofObject (fun writer ->
            for status in [ "alive"; "suspect"; "down"; "left" ] do
                writer.WriteNumber(status, count status members)

            writer.WriteStartArray "members"

            for _, item in members do
                item.WriteTo writer

            writer.WriteEndArray())

    /// The answers to a query as a table, the quickest first, and a line that counts them.
    let answers (answers: IReadOnlyList<AnswerView>) : string =
        // A pipe keeps the order of columns that scripts rely on.
        let isPiped = (Prose.width ()).IsNone

        let rows =
            [
                for answer in answers do
                    [
                        if isPiped then
                            answer.Identity
                            string answer.Name
                        else
                            string answer.Name
                            answer.Identity.Split('#')[0]
                        answer.Milliseconds.ToString("0.0", CultureInfo.InvariantCulture) + " ms"
                        (match answer.Text with
                         | null -> Convert.ToBase64String answer.Payload
                         | text -> text)
                    ]
            ]

        let first = if isPiped then [ "MEMBER"; "NAME" ] else [ "NAME"; "ENDPOINT" ]
        let summary = if rows.Length = 1 then "1 answer" else $"{rows.Length} answers"

        (if rows.IsEmpty then
             []
         else
             TextTable.align ((first @ [ "TIME"; "ANSWER" ]) :: rows))
        @ [ summary ]
        |> String.concat "\n"

    /// An event in one line, as the agent itself prints it. `name` is null to leave it out.
    let event (name: string | null) (view: EventView) : string =
        let line =
            $"{Timestamp.text (DateTimeOffset view.Time)} {view.Kind} {MemberNames.describe name view.Identity}"

        match view.Previous with
        | null when view.Kind = "member-down" && view.Cause = "leave" -> $"{line} (left the cluster)"
        | null when view.Kind = "member-down" && view.Cause = "closed-port" -> $"{line} (its port is closed)"
        | null -> line
        | previous -> $"{line} previous {previous}"
