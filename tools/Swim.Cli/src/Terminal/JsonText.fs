namespace Swim.Cli

open System.Buffers
open System.Text
open System.Text.Json

/// JSON that is printed.
[<RequireQualifiedAccess>]
module JsonText =

    /// An object on one line, whose properties `write` adds.
    let ofObject (write: Utf8JsonWriter -> unit) : string =
        let buffer = ArrayBufferWriter()

        using (new Utf8JsonWriter(buffer)) (fun writer ->
            writer.WriteStartObject()
            write writer
            writer.WriteEndObject())

        Encoding.UTF8.GetString buffer.WrittenSpan

    /// An object of texts, on one line.
    let ofTexts (values: (string * string) list) : string =
        ofObject (fun writer ->
            for name, value in values do
                writer.WriteString(name, value))
