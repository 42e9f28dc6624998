namespace Swim.Cli.Members

open System
open System.Globalization
open System.Text.Json
open Swim.Cli

/// The members and events that a dashboard reports, as lines.
[<RequireQualifiedAccess>]
module Report =

    let private text (name: string) (element: JsonElement) =
        element.GetProperty(name).GetString() |> Option.ofObj |> Option.defaultValue ""

    let private time (name: string) (element: JsonElement) =
        Timestamp.text (element.GetProperty(name).GetDateTimeOffset())

    let private columns =
        [ "ENDPOINT"; "GENERATION"; "STATUS"; "INCARNATION"; "LAST CHANGE"; "NAME"; "TAGS" ]

    /// The tags of a member, by key.
    let private tags (element: JsonElement) : (string * string) list =
        [
            for tag in element.GetProperty("tags").EnumerateObject() do
                tag.Name, tag.Value.GetString() |> Option.ofObj |> Option.defaultValue ""
        ]
        |> List.sort

    let private row (element: JsonElement) =
        [
            text "endpoint" element
            string (element.GetProperty("generation").GetUInt64())
            text "status" element
            string (element.GetProperty("incarnation").GetInt32())
            time "changedAt" element
            text "name" element
            tags element |> List.map (fun (key, value) -> $"{key}={value}") |> String.concat ","
        ]

    /// The columns to sort by, each with the text that it is sorted by. Those of one text are sorted by address.
    let private orders: (string * (JsonElement -> string)) list =
        [
            "endpoint", text "endpoint"
            "name", text "name"
            "status", text "status"
            "generation", (fun element -> element.GetProperty("generation").GetRawText())
            "incarnation", (fun element -> element.GetProperty("incarnation").GetRawText())
            "change", (fun element -> string (element.GetProperty("changedAt").GetDateTimeOffset().UtcTicks))
        ]

    // Without a column, the agent's own member is first.
    let private ownFirst (element: JsonElement) =
        if element.GetProperty("isSelf").GetBoolean() then
            ""
        else
            text "endpoint" element

    /// Reads the column to sort by, the value of that option.
    let order (option: string) (column: string option) : JsonElement -> string =
        match column with
        | Some column -> Values.named option orders column
        | None -> ownFirst

    /// The members with these tags, sorted.
    let choose
        (order: JsonElement -> string)
        (wanted: Map<string, string>)
        (members: JsonElement)
        : JsonElement list =
        members.EnumerateArray()
        |> Seq.filter (fun element ->
            let has = Map(tags element)
            wanted |> Map.forall (fun key value -> Map.tryFind key has = Some value))
        |> Seq.sortBy (fun element ->
            TextTable.sortKey (order element), TextTable.sortKey (text "endpoint" element))
        |> List.ofSeq

    /// How many members have that status.
    let private count status members =
        members |> List.filter (fun item -> text "status" item = status) |> List.length

    /// A table of the members, and a line that sums it up.
    let table (members: JsonElement list) : string =
        let summary =
            [ "alive"; "suspect"; "down"; "left" ]
            |> List.map (fun status -> status, count status members)
            |> List.filter (fun (status, number) -> number > 0 || status = "alive")
            |> List.map (fun (status, number) -> $"{number} {status}")
            |> String.concat ", "

        (if members.IsEmpty then
             []
         else
             TextTable.align (columns :: List.map row members))
        @ [ summary ]
        |> String.concat "\n"

    /// The same as one JSON object in one line.
    let json (members: JsonElement list) : string =
        use buffer = new IO.MemoryStream()

        using (new Utf8JsonWriter(buffer)) (fun writer ->
            writer.WriteStartObject()

            for status in [ "alive"; "suspect"; "down"; "left" ] do
                writer.WriteNumber(status, count status members)

            writer.WriteStartArray "members"

            for item in members do
                item.WriteTo writer

            writer.WriteEndArray()
            writer.WriteEndObject())

        Text.Encoding.UTF8.GetString(buffer.ToArray())

    /// The answers to a query as a table, the quickest first, and a line that counts them.
    let answers (answers: JsonElement) : string =
        let rows =
            [
                for answer in answers.EnumerateArray() do
                    let milliseconds = answer.GetProperty("milliseconds").GetDouble()

                    [
                        text "identity" answer
                        text "name" answer
                        milliseconds.ToString("0.0", CultureInfo.InvariantCulture) + " ms"
                        (match text "text" answer, text "payload" answer with
                         | "", payload -> payload
                         | text, _ -> text)
                    ]
            ]

        let summary = if rows.Length = 1 then "1 answer" else $"{rows.Length} answers"

        (if rows.IsEmpty then
             []
         else
             TextTable.align ([ "MEMBER"; "NAME"; "TIME"; "ANSWER" ] :: rows))
        @ [ summary ]
        |> String.concat "\n"

    /// An event in one line, as the agent itself prints it.
    let event (element: JsonElement) : string =
        let line = $"""{time "time" element} {text "kind" element} {text "identity" element}"""

        match element.TryGetProperty "previous" with
        | true, previous when previous.ValueKind = JsonValueKind.String ->
            $"{line} previous {previous.GetString()}"
        | _ when text "kind" element = "member-down" && text "cause" element = "leave" ->
            $"{line} (left the cluster)"
        | _ -> line
