namespace Swim.Core

open System.Runtime.CompilerServices

/// A lock that its holder may take again. The facade has it, as the core knows no threads.
[<AllowNullLiteral>]
type internal IStateGate =
    abstract Enter: unit -> unit

    /// Waits about as long as a step takes that nothing holds up.
    abstract TryEnter: unit -> bool
    abstract Exit: unit -> unit

    /// Makes all that any thread has written so far visible to all others.
    abstract Flush: unit -> unit

/// What is done to each vector that steps change in place.
[<NoEquality; NoComparison>]
type private VectorChange =
    | NewJournal
    | Undo
    | UndoInCopy of IStateGate

/// The state of a running member. Until a caller asks for all of it, steps change its rows, its digest and its updates in
/// place, under a lasting owner, and note in journals what they overwrite. All other parts are replaced as ever, so any
/// thread may read figures from `Current` at any time.
[<Sealed; AllowNullLiteral>]
type internal OwnedState<'Id>(start: State<'Id>, gate: IStateGate) =

    static let map (change: VectorChange) (state: State<'Id>) : State<'Id> =
        let inline changed (vector: Vector<'T>) =
            match change with
            | NewJournal -> Vector.withJournal vector
            | Undo -> Vector.undone vector
            | UndoInCopy gate -> Vector.undoneCopy gate.Flush vector

        let owner = Owner()
        let copy = state.Copy()
        let members = state.Members.Copy owner
        let updates = state.Updates.Copy owner
        members.Rows.Cells <- changed members.Rows.Cells
        members.DigestInPlace <- Digest(members.Digest.Total, changed members.Digest.Sums)
        updates.Entries <- changed updates.Entries
        updates.Index <- changed updates.Index
        copy.Members <- members
        copy.Updates <- updates
        copy

    static let isReleased (keeper: Owner) : bool = isNull keeper || keeper.IsReleased

    // Whether the step in progress holds the gate, which it does from its first change in place to its end.
    let mutable isChanging = false

    // The owner of the step in progress, once it changes a collection.
    let mutable step: Owner = null

    // That owner for other threads, while the journals tell how `state` differs from the state before the step.
    [<VolatileField>]
    let mutable journaled: Owner = null

    [<VolatileField>]
    let mutable state = start

    /// The same state with journals, which it needs to be changed in place.
    static member Prepared(start: State<'Id>) : State<'Id> =
        let state = map NewJournal start
        state.Keeper <- null
        state.Updates.Pool <- EntryPool()
        state

    /// What a state was before the step of this owner changed it in place.
    static member Undone(owner: Owner, before: State<'Id>) : State<'Id> =
        if isNull owner then before else map Undo before

    /// The state after the last step. Only its figures may be read, not its records.
    member _.Current: State<'Id> = state

    /// Whether no caller has seen the current state.
    member _.IsUnseen: bool = not (isReleased state.Keeper)

    /// The state after the last step, which never changes from now on.
    member owned.Share() : State<'Id> =
        let keeper = state.Keeper
        let wasReleased = isReleased keeper
        // Read again, as steps may have changed the first one before its keeper was released.
        let latest = state

        if wasReleased && obj.ReferenceEquals(latest.Keeper, keeper) then
            latest
        elif gate.TryEnter() then
            try
                owned.Release()
            finally
                gate.Exit()
        else
            match owned.TryCopy() with
            | ValueSome copy -> copy
            | ValueNone -> owned.Share()

    /// Copies the state before a step that is held up. Waiting could be a deadlock, as the step calls identities and the codec,
    /// which may want a lock that the reader holds.
    member private _.TryCopy() : State<'Id> voption =
        let held = journaled

        if isNull held then
            ValueNone
        else
            let copy = map (UndoInCopy gate) state
            // The copy shares the entries of the backlog, so later steps must not use them again.
            held.Release()
            gate.Flush()
            if obj.ReferenceEquals(journaled, held) then ValueSome copy else ValueNone

    /// The caller holds the gate.
    member private _.Release() : State<'Id> =
        // Code of the user asks in the middle of a step: it gets the state before, and the step continues with copies.
        if isChanging && not (isNull step.Lasting) then
            journaled <- null
            step.Lasting <- null
            state <- OwnedState.Undone(step, state)

        let shared = state

        if not (isNull shared.Keeper) then
            shared.Keeper.Release()

        shared

    /// Makes the owner of the step in progress.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    member owned.BeginChange() : Owner =
        step <- Owner()

        if owned.IsUnseen then
            gate.Enter()
            isChanging <- true

        step.Lasting <- if owned.IsUnseen then state.Keeper else Owner()
        state.Members.Rows.Cells.Journal.Clear()
        state.Members.Digest.Sums.Journal.Clear()
        state.Updates.Entries.Journal.Clear()
        state.Updates.Index.Journal.Clear()
        state.Updates.Pool.Begin step.Lasting

        if isChanging then
            journaled <- step

        step

    member private _.EndChange() : unit =
        if isChanging then
            if step.IsReleased then
                state.Keeper.Release()

            isChanging <- false
            gate.Exit()

        step <- null

    /// The step in progress has made this state.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    member owned.Commit(after: State<'Id>) : unit =
        journaled <- null

        if not (obj.ReferenceEquals(after, state)) then
            if not (isNull step || isNull step.Lasting) then
                after.Keeper <- step.Lasting
            elif isReleased after.Keeper then
                after.Keeper <- Owner()

            state <- after

        owned.EndChange()

    /// The step in progress threw: the state is as it was.
    member owned.Abandon() : unit =
        if isChanging then
            owned.Release() |> ignore

        owned.EndChange()

    /// Continues with the result of a pure step from a state that `Share` gave, or with that one itself.
    member _.Replace(next: State<'Id>) : unit = state <- next
