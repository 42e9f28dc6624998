namespace Swim.Cli.Top

open System
open System.Globalization
open Swim.Cli

/// The table of members: which are shown, in which order, and as which text.
[<RequireQualifiedAccess>]
module Rows =

    /// Trouble first.
    let private severity (row: MemberRow) =
        match row.Status with
        | "suspect" -> "0"
        | "down" -> "1"
        | "alive" -> "2"
        | _ -> "3"

    /// The columns to sort by, each with the text that a member is sorted by.
    let private orders: (string * (ClusterView -> MemberRow -> string)) list =
        [
            "status", (fun _ row -> severity row)
            // Those without a name are last.
            "name", (fun _ row -> if row.Name = "" then "\uffff" else row.Name)
            "endpoint", (fun _ row -> row.EndPoint)
            "for", (fun view row -> string (max 0L (view.Time - row.Since).Ticks))
            // The slowest first, and those without one last.
            "round-trip",
            (fun _ row ->
                match row.RoundTrip with
                | Some time -> string (Int64.MaxValue - int64 (1000.0 * time))
                | None -> string Int64.MaxValue)
            "suspected", (fun view row -> string (Int32.MaxValue - ClusterView.suspicions view row))
        ]

    /// The names of the columns to sort by.
    let columns: string list = List.map fst orders

    /// A time as `42s`, `3m05s`, `2h03m` or `4d02h`.
    let duration (time: TimeSpan) : string =
        if time.TotalMinutes < 1.0 then $"{max 0 (int time.TotalSeconds)}s"
        elif time.TotalHours < 1.0 then $"{time.Minutes}m{time.Seconds:D2}s"
        elif time.TotalDays < 1.0 then $"{time.Hours}h{time.Minutes:D2}m"
        else $"{time.Days}d{time.Hours:D2}h"

    let private contains (text: string) (row: MemberRow) =
        [ row.Name; row.EndPoint; row.Status; row.Tags ]
        |> List.exists (fun cell -> cell.Contains(text, StringComparison.OrdinalIgnoreCase))

    /// The members with this text, sorted by a column; those that are equal there by status and address.
    let choose (column: string) (filter: string) (view: ClusterView) : MemberRow list =
        let _, order = orders |> List.find (fun (name, _) -> name = column)

        view.Members.Values
        |> Seq.filter (contains filter)
        |> Seq.sortBy (fun row ->
            TextTable.sortKey (order view row), severity row, TextTable.sortKey row.EndPoint)
        |> List.ofSeq

    let private milliseconds (time: float) = time.ToString("0.0 ms", CultureInfo.InvariantCulture)

    /// The names of the columns, and the members, fitted to a width. What matters most is on the left, as a narrow terminal shows
    /// only that.
    let tableIn (width: int option) (view: ClusterView) (rows: MemberRow list) : string list =
        [ "STATUS"; "FOR"; "NAME"; "ENDPOINT"; "ROUND TRIP"; "SUSPECTED"; "TAGS" ]
        :: [
            for row in rows do
                [
                    (if row.IsRemoved then "removed" else row.Status)
                    duration (view.Time - row.Since)
                    row.Name
                    row.EndPoint
                    row.RoundTrip |> Option.map milliseconds |> Option.defaultValue ""
                    string (ClusterView.suspicions view row)
                    row.Tags
                ]
        ]
        |> TextTable.alignIn width

    /// The table with exactly one line for each member, however long.
    let table (view: ClusterView) (rows: MemberRow list) : string list = tableIn None view rows
