namespace Swim.Cli

open Swim.Host

/// Makes texts from other members safe to print in a terminal.
[<RequireQualifiedAccess>]
module Printable =

    /// The text on one line. Control codes and direction overrides are written as escapes, because a terminal would obey them.
    let text (text: string) : string = PrintableText.Of text
