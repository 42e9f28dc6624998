namespace Swim.Cli

open System

/// The token of a dashboard, as its user has chosen it. It comes from the environment, as the
/// arguments of a process are visible to all users of its machine.
[<RequireQualifiedAccess>]
module ControlToken =

    [<Literal>]
    let private Variable = "SWIM_CONTROL_TOKEN"

    /// The token, if there is one. Fails with exit code 2 if it cannot be used.
    let read () : string option =
        match Environment.GetEnvironmentVariable Variable with
        | null
        | "" -> None
        | text ->
            // A token from a file may end with a line break, and the output of swim keygen ends with a comment.
            let token = text.Split(" #").[0].Trim()

            if token.Length < 16 || Seq.exists (fun letter -> letter <= ' ' || letter > '~') token then
                Fail.usage
                    $"{Variable} must have at least 16 characters, all of them visible ASCII; set it to the output of swim keygen"

            Some token

/// The headers with which the tool passes the application's own authorization. They come from the environment like the token.
[<RequireQualifiedAccess>]
module RequestHeaders =

    [<Literal>]
    let private Variable = "SWIM_HEADERS"

    /// The sentence that tells the user how to pass the headers.
    let advice: string =
        $"set {Variable} to what your application accepts, such as 'Authorization: Bearer TOKEN' or 'Cookie: NAME=VALUE'"

    /// Reads the names and values, one header per line. Fails with exit code 2 if a line is malformed, without printing the line, which may be secret.
    let read () : (string * string) list =
        let isVisible (letter: char) : bool = letter >= ' ' && letter <= '~'
        let isOfName (letter: char) : bool = Char.IsAsciiLetterOrDigit letter || letter = '-' || letter = '_'

        let parse (line: string) : string * string =
            match line.Split(':', 2, StringSplitOptions.TrimEntries) with
            | [| name; value |] when name <> "" && Seq.forall isOfName name && Seq.forall isVisible value ->
                name, value
            | _ -> Fail.usage $"each line of {Variable} must be NAME: VALUE in ASCII; {advice}"

        match Environment.GetEnvironmentVariable Variable with
        | null -> []
        | text ->
            text.Split('\n', StringSplitOptions.RemoveEmptyEntries ||| StringSplitOptions.TrimEntries)
            |> Seq.map parse
            |> List.ofSeq
