namespace Swim.Core

open System
open Swim

/// R17.2: how a member forgets an event, so that the event frees its space and is still not delivered twice. The event first becomes spent, which drops its
/// content. Later only a trace remains, which records the latest forgotten event of the publishing member.
[<RequireQualifiedAccess>]
module internal ForgettingEvents =

    /// R17.2: whether an event was forgotten, or is older than a forgotten event of the same member.
    let wasForgotten (step: StepContext<'Id>) (event: SharedItem<'Id>) : bool =
        let items = step.State.Shared.Items
        let trace = ItemTable.trace event
        let position = ItemTable.find step.Identities trace items
        position >= 0 && not (ItemTable.isNewer step.Identities items[position] trace)

    /// R17.2: removes the event at a position of the table, and stores a trace of it unless its publisher has a later trace.
    let private bury (step: StepContext<'Id>) (position: int) : unit =
        let shared = step.State.Shared
        let trace = ItemTable.trace shared.Items[position]
        let items = ItemTable.remove step.Identities step.Owner position shared.Items
        let known = ItemTable.find step.Identities trace items

        if known < 0 || ItemTable.isNewer step.Identities items[known] trace then
            let row = { Item = trace; IsSpent = true }
            step.SetShared { shared with Items = ItemTable.put step.Identities step.Owner known row items }
            step.Schedule(ForgetEvent(trace.Owner, trace.Version), step.Rules.Config.TraceLifetime)
        else
            step.SetShared { shared with Items = items }

    /// R17.2: handles the timer of an event. A fresh event becomes spent for another `Freshness`, a spent event is replaced by a trace, and a trace is removed.
    let forget (step: StepContext<'Id>) (owner: 'Id) (version: uint64) : unit =
        let event = SharedItem(SharedItemKind.Event, "", owner, version, 0, ReadOnlyMemory.Empty)
        Answering.release step event
        let shared = step.State.Shared
        let position = ItemTable.find step.Identities event shared.Items

        if position < 0 then
            let trace = ItemTable.find step.Identities (ItemTable.trace event) shared.Items

            // The trace of a later event has a timer of its own.
            if trace >= 0 && shared.Items[trace].Version = version then
                let items = ItemTable.remove step.Identities step.Owner trace shared.Items
                step.SetShared { shared with Items = items }
        elif shared.Items.Rows[position].IsSpent then
            bury step position
        else
            let spent = { Item = shared.Items[position].Notice; IsSpent = true }
            let items = ItemTable.put step.Identities step.Owner position spent shared.Items
            step.SetShared { shared with Items = items }
            ItemQueue.withdraw step event
            step.Schedule(ForgetEvent(owner, version), SharedKnowledge.Freshness)
