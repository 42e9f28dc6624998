namespace Swim.Core

open System
open System.Runtime.CompilerServices
open Swim

/// What a Feed says (R8.5).
[<RequireQualifiedAccess>]
module internal Feeding =

    /// Adds the records at these positions but `except`, while they fit into what is `left`. Returns how many positions it
    /// used if one did not fit, or else 0.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    let private take
        (step: StepContext<'Id>)
        (positions: ReadOnlySpan<int>)
        (except: int)
        (left: byref<int>)
        : int =
        let rows = &step.State.Members.Rows
        let cells = rows.Cells
        let sizes = step.Rules.Sizes
        let places = step.Outbox.Records.Reserve positions.Length
        let mutable taken = 0
        let mutable at = 0

        while left >= 0 && uint32 at < uint32 positions.Length do
            if positions[at] <> except then
                let record = &places[taken]
                rows.CopyRecord(&cells.Reference positions[at], &record)
                left <- left - sizes.MemberSize &record
                taken <- taken + 1

            at <- at + 1

        let isFull = left < 0

        if isFull then
            taken <- taken - 1
            left <- left + sizes.MemberSize &places[taken]

        step.Outbox.Records.Count <- step.Outbox.Records.Count + taken
        if isFull then at else 0

    /// Adds to the records of the outbox random active members except the receiver, as many as fit. Returns the bytes
    /// that they take.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    let choose (step: StepContext<'Id>) (receiver: inref<'Id>) (room: int) : int =
        let count = step.State.Members.ActiveCount
        let except = Finding.active step &receiver
        let mutable left = room
        step.Draw.Begin(0, count, min count (room / 8))

        while not step.Draw.IsOver do
            let used = take step (step.Draw.Several &step.Random) except &left

            if used > 0 then
                step.Draw.EndAfter(used, &step.Random)

        room - left
