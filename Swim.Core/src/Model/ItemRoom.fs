namespace Swim.Core

open System
open System.Runtime.CompilerServices
open Swim

/// How much of the table something takes, or may take.
[<Struct; IsReadOnly; NoComparison>]
type internal Usage =
    {
        Items: int
        /// The bytes of the contents.
        Length: int64
    }

    static member Nothing: Usage = { Items = 0; Length = 0L }

    member usage.Plus(other: Usage) : Usage =
        { Items = usage.Items + other.Items; Length = usage.Length + other.Length }

    member usage.Times(factor: int) : Usage =
        { Items = usage.Items * factor; Length = usage.Length * int64 factor }

    member usage.IsWithin(bound: Usage) : bool = usage.Items <= bound.Items && usage.Length <= bound.Length

/// R17.10: what the parts of the table take. Each part has room of its own, so that a full one does not keep the others out.
[<NoComparison>]
type internal TableUsage =
    {
        /// The application's states that have a content.
        Values: Usage
        /// The application's empty states. A host removes a key by such a state (R17.4).
        Removals: Usage
        /// Swim's own states.
        Reserved: Usage
        /// Events, what is remembered of them, and the answers to them that wait.
        Events: Usage
    }

    /// The application's states.
    member usage.Keys: Usage = usage.Values.Plus usage.Removals

    member usage.States: Usage = usage.Keys.Plus usage.Reserved

/// Who wants room for an item.
[<RequireQualifiedAccess>]
type internal RoomClaim =
    /// The application of this member adds it, and can be told that there is no room.
    | Own
    /// Another member has acknowledged it, or it is a removal, or Swim itself needs it.
    | Granted
    /// A recording from before R17.10 is replayed, in which all states share one limit.
    | Earlier

/// R17.10: decides whether the table has room for an item.
[<RequireQualifiedAccess>]
module internal ItemRoom =

    /// What the application's states may take when this member adds one, and so may the events.
    let standard: Usage =
        { Items = SharedItem.MaxItems / 2; Length = SharedItem.MaxTotalLength / 2L }

    let nothing: TableUsage =
        {
            Values = Usage.Nothing
            Removals = Usage.Nothing
            Reserved = Usage.Nothing
            Events = Usage.Nothing
        }

    /// The usage after so many more items like this one, or fewer, with so many more bytes.
    let private add (item: SharedItem<'Id>) (items: int) (length: int) (usage: TableUsage) : TableUsage =
        let more = { Items = items; Length = int64 length }

        if item.Kind <> SharedItemKind.State then
            { usage with Events = usage.Events.Plus more }
        elif item.Key.StartsWith(SharedItem.ReservedPrefix, StringComparison.Ordinal) then
            { usage with Reserved = usage.Reserved.Plus more }
        elif item.Length = 0 then
            { usage with Removals = usage.Removals.Plus more }
        else
            { usage with Values = usage.Values.Plus more }

    let including (item: SharedItem<'Id>) (usage: TableUsage) : TableUsage =
        add item 1 item.Content.Length usage

    let excluding (item: SharedItem<'Id>) (usage: TableUsage) : TableUsage =
        add item -1 -item.Content.Length usage

    /// Whether no part is larger than any sequence of items can make it.
    let isBounded (room: Usage) (usage: TableUsage) : bool =
        usage.Values.IsWithin(room.Times 2)
        && usage.Keys.IsWithin(room.Times 4)
        && usage.Reserved.IsWithin room
        && usage.Events.IsWithin(room.Times 2)

    /// Whether the table may have to drop a value of another member.
    let overflows (room: Usage) (usage: TableUsage) : bool =
        let largest = { Items = 1; Length = int64 SharedItem.MaxLength }
        not ((usage.Values.Plus largest).IsWithin(room.Times 2))

    /// Whether a part stays within a bound, or does not grow where it exceeds that already.
    let private fits (bound: Usage) (before: Usage) (after: Usage) : bool =
        after.Items <= max bound.Items before.Items
        && after.Length <= max bound.Length before.Length

    /// Whether there is room for an item with its content, in place of the `known` one about the same thing.
    let admits
        (room: Usage)
        (claim: RoomClaim)
        (known: SharedItem<'Id> voption)
        (item: SharedItem<'Id>)
        (before: TableUsage)
        : bool =
        let after = ValueOption.foldBack excluding known before |> add item 1 item.Length

        // A removal of a known key takes the place of its value.
        let isGranted =
            isBounded room after
            && (known.IsSome || fits (room.Times 2) before.Removals after.Removals)

        match claim with
        | RoomClaim.Own ->
            isGranted && fits room before.Keys after.Keys && fits room before.Events after.Events
        | RoomClaim.Granted -> isGranted
        | RoomClaim.Earlier -> after.States.IsWithin room && after.Events.IsWithin room
