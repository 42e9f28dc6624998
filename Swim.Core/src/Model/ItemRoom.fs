namespace Swim.Core

open System
open System.Runtime.CompilerServices
open Swim

/// An amount of space in the table of shared items, either used or allowed.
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

/// R17.10: the space that each part of the table uses. Each part has its own limit, so that a full part does not block the others.
[<NoComparison>]
type internal TableUsage =
    {
        /// The application's states that have a content.
        Values: Usage
        /// The application's empty states. A host removes a key by such a state (R17.4).
        Removals: Usage
        /// Swim's own states.
        Reserved: Usage
        /// Events, the records of past events, and the waiting answers to events.
        Events: Usage
    }

    /// The application's states.
    member usage.Keys: Usage = usage.Values.Plus usage.Removals

    member usage.States: Usage = usage.Keys.Plus usage.Reserved

/// Says why an item is to be stored, which decides the limit that applies.
[<RequireQualifiedAccess>]
type internal RoomClaim =
    /// This member's application adds the item, and can be told that the table is full.
    | Own
    /// Another member has acknowledged the item, or the item is a removal, or Swim itself needs the item.
    | Granted
    /// A recording from before R17.10 is replayed, in which all states share one limit.
    | Earlier

/// R17.10: decides whether the table has room for an item.
[<RequireQualifiedAccess>]
module internal ItemRoom =

    /// The limit of the application's states when this member adds a state. Events have a separate limit of the same size.
    let standard: Usage =
        { Items = SharedItem.MaxItems / 2; Length = SharedItem.MaxTotalLength / 2L }

    let nothing: TableUsage =
        {
            Values = Usage.Nothing
            Removals = Usage.Nothing
            Reserved = Usage.Nothing
            Events = Usage.Nothing
        }

    /// Adds `items` and `length`, which may be negative, to the part of the usage to which `item` belongs.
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

    /// Whether each part of the table is within its hard limit, which is a multiple of `room`.
    let isBounded (room: Usage) (usage: TableUsage) : bool =
        usage.Values.IsWithin(room.Times 2)
        && usage.Keys.IsWithin(room.Times 4)
        && usage.Reserved.IsWithin room
        && usage.Events.IsWithin(room.Times 2)

    /// Whether the table may have to drop a value of another member.
    let overflows (room: Usage) (usage: TableUsage) : bool =
        let largest = { Items = 1; Length = int64 SharedItem.MaxLength }
        not ((usage.Values.Plus largest).IsWithin(room.Times 2))

    /// Whether a part stays within a bound, or at least does not grow if it exceeds the bound already.
    let private fits (bound: Usage) (before: Usage) (after: Usage) : bool =
        after.Items <= max bound.Items before.Items
        && after.Length <= max bound.Length before.Length

    /// Whether the table has room for an item with its content, after the `known` item that it replaces is removed.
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
