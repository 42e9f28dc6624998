namespace Swim.Core

open System
open System.Runtime.CompilerServices

/// A list that is filled and emptied again and again, and whose values are written where they stay. It lives in a mutable
/// field, and is passed by reference. A segment of it is valid until it is emptied.
[<Struct; NoEquality; NoComparison>]
type internal Buffer<'T> =
    {
        mutable Values: 'T[]
        mutable Count: int
    }

    static member Empty: Buffer<'T> = { Values = [||]; Count = 0 }

    member buffer.Item
        with get (index: int): byref<'T> = &buffer.Values[index]

    [<MethodImpl(MethodImplOptions.NoInlining)>]
    member private buffer.Grow() : byref<'T> =
        Array.Resize(&buffer.Values, max 2 (buffer.Count * 2))
        &buffer.Values[buffer.Count]

    /// The place behind the last value, as it was left. `Keep` makes it part of the list.
    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    member buffer.Next() : byref<'T> =
        let values = buffer.Values
        let count = buffer.Count
        if uint32 count < uint32 values.Length then &values[count] else &buffer.Grow()

    member buffer.Keep() : unit = buffer.Count <- buffer.Count + 1

    /// So many places behind the last value, as they were left. A higher `Count` makes them part of the list.
    member buffer.Reserve(places: int) : Span<'T> =
        if buffer.Values.Length < buffer.Count + places then
            Array.Resize(&buffer.Values, max (buffer.Count + places) (buffer.Count * 2))

        Span(buffer.Values, buffer.Count, places)

    /// `Next` and `Keep` in one.
    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    member buffer.Append() : byref<'T> =
        let place = &buffer.Next()
        buffer.Keep()
        &place

    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    member buffer.Add(value: 'T) : unit =
        let place = &buffer.Append()
        place <- value

    /// The values from this index on.
    member buffer.From(first: int) : ArraySegment<'T> =
        ArraySegment(buffer.Values, first, buffer.Count - first)

    /// Empties the list. It keeps room for up to 512 values.
    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    member buffer.Clear() : unit =
        if buffer.Count > 512 then
            buffer.Values <- [||]

        buffer.Count <- 0
