namespace Swim.Cli

open System.Text.RegularExpressions

/// The names of members in texts that have their addresses.
[<RequireQualifiedAccess>]
module MemberNames =

    /// A member as `web-1 (10.0.0.1:7946)`, or only its address or identity if it has no name. The result is printable.
    let describe (name: string | null) (address: string) : string =
        Printable.text (if System.String.IsNullOrEmpty name then address else $"{name} ({address})")

    /// In "join it at 10.0.0.1:7946" the sentence is about the address, and not about the member.
    let private isAboutAddress (text: string) (index: int) : bool =
        [ " at "; " on "; " address " ]
        |> List.exists (fun word -> text[.. index - 1].EndsWith(word, System.StringComparison.Ordinal))

    /// The text with a name in place of each address that has one, or before it. A name that several members have always
    /// keeps the address.
    let insert (keepsAddress: bool) (names: (string * string) list) (text: string) : string =
        let names = names |> List.filter (fun (_, name) -> name <> "") |> Map
        let counts = names.Values |> Seq.countBy id |> Map

        let named (found: Match) : string =
            match Map.tryFind found.Value names with
            | Some name when text[.. found.Index - 1].EndsWith($"{name} (", System.StringComparison.Ordinal) ->
                found.Value
            | Some _ when keepsAddress && isAboutAddress text found.Index -> found.Value
            | Some name when keepsAddress || counts[name] > 1 -> $"{name} ({found.Value})"
            | Some name -> name
            | None -> found.Value

        Regex.Replace(text, @"(\d+(\.\d+){3}|\[[^\]\s]+\]):\d+(?![\d#])", MatchEvaluator named)
