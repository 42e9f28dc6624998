namespace Swim.Cli.Pages

open System
open System.Globalization
open System.Text.Json
open Swim.Cli

/// Reads the JSON of a page. The page may come from another version or from a user's code, so what is missing counts as empty.
[<RequireQualifiedAccess>]
module PageField =

    /// The field of an object, unless it is missing or null.
    let tryFind (name: string) (json: JsonElement) : JsonElement option =
        if json.ValueKind <> JsonValueKind.Object then
            None
        else
            match json.TryGetProperty name with
            | true, value when value.ValueKind <> JsonValueKind.Null -> Some value
            | _ -> None

    /// The field as a text.
    let text (name: string) (json: JsonElement) : string =
        tryFind name json |> Option.map _.ToString() |> Option.defaultValue ""

    /// The items of an array, or else the value by itself.
    let itemsOf (value: JsonElement) : JsonElement list =
        if value.ValueKind = JsonValueKind.Array then
            List.ofSeq (value.EnumerateArray())
        else
            [ value ]

    /// The items of a field.
    let items (name: string) (json: JsonElement) : JsonElement list =
        tryFind name json |> Option.map itemsOf |> Option.defaultValue []

    /// Whether the field is true.
    let isTrue (name: string) (json: JsonElement) : bool =
        tryFind name json |> Option.exists (fun value -> value.ValueKind = JsonValueKind.True)

    /// The field as a count.
    let count (name: string) (json: JsonElement) : int =
        match Int32.TryParse(text name json, CultureInfo.InvariantCulture) with
        | true, number -> number
        | _ -> 0

/// The page of a feature as text for a terminal.
[<RequireQualifiedAccess>]
module PageText =

    /// The most rows that each table after the first shows, so that the troubles stay on the screen.
    let private laterRows = 10

    let private membersNamed = 3

    let private figure (value: float) : string =
        value.ToString((if abs value >= 100.0 then "0" else "0.##"), CultureInfo.InvariantCulture)

    let private duration (seconds: float) : string =
        if seconds < 1.0 then figure (seconds * 1000.0) + " ms"
        elif seconds < 120.0 then figure seconds + " s"
        elif seconds < 7200.0 then figure (seconds / 60.0) + " min"
        else figure (seconds / 3600.0) + " h"

    let private size (bytes: float) : string =
        let kibibytes = bytes / 1024.0

        if kibibytes < 1.0 then figure bytes + " B"
        elif kibibytes < 1024.0 then figure kibibytes + " KiB"
        else figure (kibibytes / 1024.0) + " MiB"

    let private time (value: JsonElement) : string =
        match value.TryGetDateTimeOffset() with
        | true, time ->
            let isToday = time.UtcDateTime.Date = DateTime.UtcNow.Date
            let format = if isToday then "HH:mm:ss'Z'" else "yyyy-MM-dd HH:mm'Z'"
            time.UtcDateTime.ToString(format, CultureInfo.InvariantCulture)
        | _ -> value.ToString()

    let private members (all: JsonElement list) : string =
        let nameOf (one: JsonElement) =
            match PageField.text "name" one with
            | "" -> PageField.text "endpoint" one
            | name -> name

        let named = all |> List.truncate membersNamed |> List.map nameOf |> String.concat ", "

        if all.Length > membersNamed then
            $"{named} and {all.Length - membersNamed} more"
        else
            named

    let private cell (kind: string) (value: JsonElement) : string =
        match kind, value.ValueKind with
        | "member", _ -> members (PageField.itemsOf value)
        | "time", JsonValueKind.String -> time value
        | "number", JsonValueKind.Number -> figure (value.GetDouble())
        | "bytes", JsonValueKind.Number -> size (value.GetDouble())
        | "seconds", JsonValueKind.Number -> duration (value.GetDouble())
        | "share", JsonValueKind.Number -> figure (100.0 * value.GetDouble()) + "%"
        | _ -> PageField.itemsOf value |> List.map _.ToString() |> String.concat ", "

    /// Returns the columns that text can show. Buttons and timelines are left out, and only the JSON has their values.
    let private columnsOf (table: JsonElement) : JsonElement list =
        PageField.items "columns" table
        |> List.filter (fun column ->
            not (List.contains (PageField.text "kind" column) [ "action"; "timeline" ]))

    let private headOf (column: JsonElement) : string = (PageField.text "title" column).ToUpperInvariant()

    let private grid (table: JsonElement) (rows: JsonElement list) : string list =
        let columns = columnsOf table

        let cellOf (row: JsonElement) (column: JsonElement) =
            let isCut = PageField.text "kind" column = "detail" && PageField.isTrue "isCut" row

            PageField.tryFind (PageField.text "field" column) row
            |> Option.map (cell (PageField.text "kind" column))
            |> Option.map (fun text -> if isCut then text + "…" else text)
            |> Option.defaultValue ""

        TextTable.align (List.map headOf columns :: [ for row in rows -> List.map (cellOf row) columns ])

    let private sentence (text: string) : string list =
        if text = "" then
            []
        else
            Prose.wrapIn (Prose.width ()) 2 (Printable.text (text.ReplaceLineEndings " "))

    let private explanations (table: JsonElement) : string list =
        let lines =
            columnsOf table
            |> List.collect (fun column ->
                match PageField.text "explanation" column with
                | "" -> []
                | text -> sentence $"{headOf column}: {text}")

        if lines.IsEmpty then [] else "" :: lines

    let private table
        (narrowing: string)
        (isFirst: bool)
        (showsAll: bool)
        (table: JsonElement)
        : string list =
        match PageField.items "rows" table with
        | [] -> sentence (PageField.text "emptyText" table)
        | rows ->
            let shown = if isFirst || showsAll then rows else List.truncate laterRows rows
            let omitted = PageField.count "omitted" table
            let missing = rows.Length - shown.Length + omitted

            // The advice names --json only if the page has omitted no rows, because the JSON lacks those rows too.
            let advice = if omitted = 0 then ", or type --json" else ""

            [
                if not isFirst then
                    yield! sentence (PageField.text "title" table + ":")

                yield! grid table shown

                if missing > 0 then
                    yield!
                        sentence $"{missing} more are not listed. Narrow the list with {narrowing}{advice}."

                yield! explanations table
            ]

    /// The troubles of a page, or of its entry in the list of pages.
    let troubles (page: JsonElement) : string list =
        PageField.items "troubles" page
        |> List.collect (fun trouble ->
            let label = if PageField.text "tone" trouble = "bad" then "FAILURE: " else "warning: "
            sentence (label + PageField.text "text" trouble))

    let private gaps (page: JsonElement) : string list =
        [
            match PageField.items "unanswered" page with
            | [] -> ()
            | silent -> yield! sentence $"warning: This is incomplete. No answer came from {members silent}."

            match PageField.count "notAsked" page with
            | 0 -> ()
            | count -> yield! sentence $"warning: This is incomplete. {count} more members were not asked."
        ]

    /// The lines of a page: its troubles first, and then the chosen tables, with an empty line between the parts.
    /// `narrowing` is what the user can add to the command to get fewer rows.
    let lines
        (narrowing: string)
        (showsAll: bool)
        (tables: JsonElement list)
        (page: JsonElement)
        : string list =
        let isShown (one: JsonElement) =
            not (PageField.items "rows" one).IsEmpty || PageField.text "emptyText" one <> ""

        let parts =
            tables
            |> List.filter isShown
            |> List.mapi (fun index -> table narrowing (index = 0) showsAll)

        (troubles page @ gaps page) :: parts
        |> List.filter (List.isEmpty >> not)
        |> List.mapi (fun index part -> if index = 0 then part else "" :: part)
        |> List.concat
