namespace Swim.Core

open System
open System.Runtime.CompilerServices
open Swim

/// Finding the members that a packet names, which is most of what a step does.
[<RequireQualifiedAccess>]
module internal Finding =

    /// The position of exactly this identity if it is active and was there lately, or -1.
    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    let hinted (step: StepContext<'Id>) (identity: inref<'Id>) : int =
        let members = step.State.Members
        let position = step.Hints.Find(step.Comparer.HashOf &identity)

        if
            uint32 position < uint32 members.ActiveCount
            && step.Comparer.IsSame(&members.Rows.Cells.Reference(position).Identity, &identity)
        then
            position
        else
            -1

    /// The position of the record with the address of `identity`, or -1.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    let search (step: StepContext<'Id>) (identity: inref<'Id>) : int =
        let members = step.State.Members
        let hash = step.Comparer.HashOf &identity
        let mutable ordinal = 0
        let mutable position = HashIndex.find hash 0 members.Index

        while position >= 0
              && not (
                  step.Comparer.HasSameAddress(&members.Rows.Cells.Reference(position).Identity, &identity)
              ) do
            ordinal <- ordinal + 1
            position <- HashIndex.find hash ordinal members.Index

        if position >= 0 then
            step.Hints.Note(hash, position, members.Count)

        position

    /// The position of exactly this identity if it is active, or -1.
    let active (step: StepContext<'Id>) (identity: inref<'Id>) : int =
        let position = hinted step &identity

        if position >= 0 then
            position
        else
            MemberTable.findActive step.Identities identity step.State.Members

    /// The index of the first of these updates, from `first` on, that may be news. Those before say that an active member is
    /// Alive at an incarnation that we know, as most updates do.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    let firstNews (step: StepContext<'Id>) (updates: Span<MemberRecord<'Id>>) (first: int) : int =
        let comparer = step.Comparer
        let hints = step.Hints
        let cells = step.State.Members.Rows.Cells
        let activeCount = step.State.Members.ActiveCount
        let mutable index = first
        let mutable isKnown = true

        while isKnown && uint32 index < uint32 updates.Length do
            let update = &updates[index]
            let position = hints.Find(comparer.HashOf &update.Identity)
            isKnown <- false

            if uint32 position < uint32 activeCount && update.Status = MemberStatus.Alive then
                let cell = &cells.Reference position

                if
                    update.Incarnation <= cell.Incarnation
                    && comparer.IsSame(&cell.Identity, &update.Identity)
                then
                    isKnown <- true
                    index <- index + 1

        index
