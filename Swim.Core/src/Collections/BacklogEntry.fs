namespace Swim.Core

open System.Runtime.CompilerServices

/// An item that is being disseminated. After each transmission another entry takes its place. The step that made
/// an entry lays it on one pile; from then on the entry never changes while any state has it.
[<Sealed; AllowNullLiteral>]
type internal BacklogEntry<'Item>() =

    [<DefaultValue(false)>]
    val mutable Item: 'Item

    /// Finds the entry again in the index.
    [<DefaultValue>]
    val mutable Hash: int

    /// The bytes of the item on the wire.
    [<DefaultValue>]
    val mutable Size: int

    /// The number of packets that may still carry the item.
    [<DefaultValue>]
    val mutable TransmissionsLeft: int

    /// The slot of the table at which it was added. It is still there unless another entry was moved there.
    [<DefaultValue>]
    val mutable Slot: int

    /// The entry beneath it in its pile, if any.
    [<DefaultValue>]
    val mutable Below: BacklogEntry<'Item>

    /// The lasting owner under which it was made, or null.
    [<DefaultValue>]
    val mutable Keeper: Owner

/// Entries that a running member has done with and that no caller has seen, to be used again.
[<Sealed; AllowNullLiteral>]
type internal EntryPool<'Item>() =

    /// The most that are kept. A power of two.
    [<Literal>]
    static let Capacity = 128

    // A ring. Those from `first` to `free` may be used; those from there to `next` are still part of the state before
    // the step in progress.
    let mutable ring: BacklogEntry<'Item>[] = [||]
    let mutable first = 0
    let mutable free = 0
    let mutable next = 0
    let mutable keeper: Owner = null

    /// Another step begins to change the member, under this lasting owner.
    member _.Begin(lasting: Owner) : unit =
        // The step before may have been undone, if its keeper was released.
        if not (obj.ReferenceEquals(lasting, keeper)) then
            next <- free
            keeper <- lasting

            if ring.Length = 0 then
                ring <- Array.zeroCreate Capacity

        free <- next

    /// An entry for that step.
    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    member _.Take() : BacklogEntry<'Item> =
        let mutable entry: BacklogEntry<'Item> = null

        if first = free then
            entry <- BacklogEntry()
        else
            entry <- ring[first &&& (Capacity - 1)]
            first <- first + 1

        if not (obj.ReferenceEquals(entry.Keeper, keeper)) then
            entry.Keeper <- keeper

        entry

    /// The state after that step does not have the entry.
    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    member _.Retire(entry: BacklogEntry<'Item>) : unit =
        if obj.ReferenceEquals(entry.Keeper, keeper) && next - first < Capacity then
            ring[next &&& (Capacity - 1)] <- entry
            next <- next + 1
