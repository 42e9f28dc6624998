namespace Swim.Core

open System.Runtime.CompilerServices

/// Ownership of new nodes. A step makes one owner; a node that carries it was made in that step and cannot be
/// seen outside it yet, so it may be changed in place. After the step the owner is dropped, and its nodes never
/// change again.
[<AllowNullLiteral; Sealed>]
type internal Owner() =

    [<VolatileField>]
    let mutable isReleased = false

    /// In a step of a running member, the owner of nodes that later steps change in place too; otherwise null. It is for
    /// vectors with a journal.
    member val Lasting: Owner = null with get, set

    /// Whether a lasting owner has given up its nodes, as a caller may see them.
    member _.IsReleased: bool = isReleased

    member _.Release() : unit = isReleased <- true

/// A value of a vector as it was before a step wrote there.
[<Struct; NoEquality; NoComparison>]
type internal Overwritten<'T> = { mutable Index: int; mutable Value: 'T }

/// What the latest step that changed a running member overwrote in one of its vectors, so that the step can be undone.
[<AllowNullLiteral; Sealed>]
type internal Journal<'T>() =

    let mutable entries = Buffer<Overwritten<'T>>.Empty

    // The entries that are written whole, for a reader on another thread.
    [<VolatileField>]
    let mutable noted = 0

    /// Another step begins to change the member.
    member _.Clear() : unit =
        noted <- 0
        entries.Clear()

    /// The step is about to overwrite this value, which it gets back.
    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    member _.Note(index: int, value: byref<'T>) : byref<'T> =
        let entry = &entries.Append()
        entry.Index <- index
        entry.Value <- value
        noted <- entries.Count
        &value

    /// What the step overwrote, in its order.
    member _.Entries: System.ArraySegment<Overwritten<'T>> =
        let count = noted
        let values = entries.Values
        System.ArraySegment(values, 0, min count values.Length)
