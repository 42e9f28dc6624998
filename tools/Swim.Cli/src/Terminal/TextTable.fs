namespace Swim.Cli

open System
open System.Text.RegularExpressions

/// Tables in plain text.
[<RequireQualifiedAccess>]
module TextTable =

    /// Returns a key for sorting rows ordinally, in which numbers are ordered by their value. It uses no culture, because small container images have none.
    let sortKey (text: string) : string =
        Regex.Replace(text, @"\d+", fun digits -> digits.Value.PadLeft(20, '0'))

    let private gap = "  "

    /// The least width in which the last column wraps. With less room, the column is easier to read below its row.
    let private minWrappedWidth = 24

    let private withoutEmptyColumns (rows: string list list) : string list list =
        rows
        |> List.transpose
        |> List.filter (fun column ->
            let cells = List.tail column
            cells.IsEmpty || List.exists (fun cell -> cell <> "") cells)
        |> List.transpose

    let private line (widths: int list) (cells: string list) : string =
        List.map2 (fun width cell -> cell + String(' ', width - Prose.columns cell)) widths cells
        |> String.concat gap
        |> _.TrimEnd()

    /// Puts the first columns side by side, and each of the others below its row, behind the name of the column.
    let private stacked (width: int) (widths: int list) (rows: string list list) : string list =
        let count = widths.Length
        let labels = rows.Head |> List.skip count |> List.map _.ToLowerInvariant()

        [
            line widths (List.take count rows.Head)

            for cells in rows.Tail do
                yield! Prose.wrapIn (Some width) 4 (line widths (List.take count cells))

                for label, cell in List.zip labels (List.skip count cells) do
                    if cell <> "" then
                        yield! Prose.wrapIn (Some width) 4 $"  {label}: {cell}"
        ]

    /// Aligns the rows below the first, which has the names of the columns, and makes their text printable. A column without
    /// any text is left out, unless there are no rows. If the table is wider than `width`, no text is lost and no word is
    /// broken: the last column wraps, or the columns that do not fit go below their row. Without a width a row is one line.
    let alignIn (width: int option) (rows: string list list) : string list =
        let rows = rows |> List.map (List.map Printable.text) |> withoutEmptyColumns
        let widths = rows |> List.transpose |> List.map (List.map Prose.columns >> List.max)
        let starts = widths |> List.scan (fun start each -> start + each + gap.Length) 0

        match width with
        | Some width when List.last starts - gap.Length > width ->
            let fitting =
                starts.Tail |> List.filter (fun next -> next - gap.Length <= width) |> List.length

            let lastStart = starts[widths.Length - 1]
            let room = width - lastStart

            let fitsLast (cells: string list) =
                Prose.breakLines room room (List.last cells)
                |> List.forall (fun part -> Prose.columns part <= room)

            if room >= minWrappedWidth && List.forall fitsLast rows then
                rows |> List.collect (line widths >> Prose.wrapIn (Some width) lastStart)
            else
                stacked width (List.take (max 1 fitting) widths) rows
        | _ -> rows |> List.map (line widths)

    /// The table for stdout: `alignIn` with the width of the terminal.
    let align (rows: string list list) : string list = alignIn (Prose.width ()) rows
