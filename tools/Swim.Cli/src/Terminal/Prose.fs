namespace Swim.Cli

open System
open System.Text.RegularExpressions
open Spectre.Console

/// Wraps sentences between words, because a terminal would break a line in the middle of a word. A pipe or a file gets each sentence on one line, so that
/// grep finds it.
[<RequireQualifiedAccess>]
module Prose =

    let private widthOf (isRedirected: bool) : int option =
        match Int32.TryParse(Environment.GetEnvironmentVariable "COLUMNS") with
        | true, columns when columns >= 20 -> Some columns
        | _ when isRedirected -> None
        // A terminal that does not know its size reports zero.
        | _ when Console.WindowWidth < 20 -> Some 80
        | _ -> Some Console.WindowWidth

    /// The columns of stdout: those of the variable COLUMNS, or else of the terminal. A pipe or a file has no limit.
    let width () : int option = widthOf Console.IsOutputRedirected

    /// How many columns a text takes. A Chinese character takes two.
    let columns (text: string) : int = if Text.Ascii.IsValid text then text.Length else text.GetCellWidth()

    /// The lines of a text, broken only after blanks. A word that is wider than a line is broken after its commas, if it has any.
    let breakLines (firstWidth: int) (laterWidth: int) (text: string) : string list =
        let piecesOf (word: string) =
            if columns (word.TrimEnd()) > laterWidth then
                Regex.Split(word, "(?<=,)(?=[^ ])")
            else
                [| word |]

        let add (lines: string list) (piece: string) =
            match lines with
            | [] -> [ piece ]
            | line :: earlier ->
                let room = if earlier.IsEmpty then firstWidth else laterWidth

                if line.Trim() = "" || columns (line + piece.TrimEnd()) <= room then
                    line + piece :: earlier
                else
                    piece :: lines

        Regex.Split(text, "(?<= )(?=[^ ])")
        |> Array.collect piecesOf
        |> Array.fold add []
        |> List.rev
        |> List.map _.TrimEnd()

    /// The text as lines of that width, each but the first indented. Without a width it stays one line.
    let wrapIn (width: int option) (indent: int) (text: string) : string list =
        match width with
        | Some width when columns text > width ->
            breakLines width (width - indent) text
            |> List.mapi (fun index line -> if index = 0 then line else String(' ', indent) + line)
        | _ -> [ text ]

    /// Wraps each line of a text. The continuation of an indented line is indented by two more columns.
    let private wrapAll (width: int option) (text: string) : string =
        let wrap (line: string) =
            let indent = line.Length - line.TrimStart(' ').Length
            wrapIn width (if indent = 0 then 0 else indent + 2) line

        if width.IsNone then
            text
        else
            text.Split '\n' |> Seq.collect wrap |> String.concat "\n"

    /// Prints sentences on stdout. Text from other members must have passed `Printable.text`.
    let print (text: string) : unit = Console.Out.WriteLine(wrapAll (width ()) text)

    /// Prints sentences on stderr.
    let printError (text: string) : unit =
        Console.Error.WriteLine(wrapAll (widthOf Console.IsErrorRedirected) text)

    /// The beginning of a line that fits the width, cut between words, with an ellipsis if something is missing.
    let crop (width: int) (line: string) : string =
        if columns line <= width then
            line
        else
            List.head (breakLines (width - 2) 0 line) + " …"
