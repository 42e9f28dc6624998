namespace Swim.Core

open System.Runtime.CompilerServices

/// Writes fields of a large immutable struct in a buffer of the caller's own, where it is being made. To make it
/// elsewhere and copy it costs more than most steps do otherwise.
[<RequireQualifiedAccess>]
module internal InPlace =

    let inline set (value: 'T) (field: inref<'T>) : unit = Unsafe.AsRef(&field) <- value

    let inline copy (value: inref<'T>) (field: inref<'T>) : unit = Unsafe.AsRef(&field) <- value

    let inline clear (field: inref<'T>) : unit = Unsafe.AsRef(&field) <- Unchecked.defaultof<'T>
