namespace Swim.Core

open Swim

/// Checks of what all members share (R17).
[<RequireQualifiedAccess>]
module internal SharingChecks =

    let private usageOf (items: ItemTable<'Id>) : TableUsage =
        let mutable usage = ItemRoom.nothing

        for position in 0 .. items.Count - 1 do
            usage <- ItemRoom.including items[position] usage

        usage

    /// R17.2, R17.10: there is one item about each thing, no part of the table exceeds its room, each event is forgotten in the end, and the
    /// digest is the sum of the items that are fresh.
    let itemsAreInOrder (seen: Observation<'Id>) =
        let items = seen.After.Shared.Items
        let identities = seen.Rules.Identities
        let mutable total = 0UL

        obj.ReferenceEquals(items, seen.Before.Shared.Items)
        || (ItemRoom.isBounded seen.After.Room items.Usage
            && items.Usage = usageOf items
            && Observation.forAll 0 items.Count (fun position ->
                let row = items.Rows[position]

                if not row.IsSpent then
                    total <- total + ItemTable.digestOf identities row.Item

                ItemTable.find identities row.Item items = position
                && (row.Item.Kind = SharedItemKind.State
                    || seen.History.HasEventTimer(row.Item.Owner, row.Item.Version)))
            && items.Digest.Total = total)

    /// R17.2: an event is told once, and a state or metadata only if it is newer than what was known.
    let itemsAreToldOnce (seen: Observation<'Id>) =
        let identities = seen.Rules.Identities

        Observation.forAll 0 seen.Effects.Count (fun index ->
            match seen.Effects[index] with
            | Deliver item when item.Kind = SharedItemKind.State || item.Kind = SharedItemKind.Event ->
                let position = ItemTable.find identities item seen.Before.Shared.Items

                position < 0 || ItemTable.isNewer identities seen.Before.Shared.Items[position] item
            | _ -> true)

    /// R17.11: no event is told that was published before the member started.
    let noEventPrecedesTheMember (seen: Observation<'Id>) : bool =
        Observation.forAll 0 seen.Effects.Count (fun index ->
            match seen.Effects[index] with
            | Deliver item when item.Kind = SharedItemKind.Event ->
                isNull item.Age || not item.Age.PrecedesStart
            | _ -> true)
