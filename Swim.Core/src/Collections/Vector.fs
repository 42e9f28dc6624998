namespace Swim.Core

open System.Runtime.CompilerServices

/// An inner node of the trie, with its children. Above the leaves these are the leaves, which are plain arrays.
[<AllowNullLiteral; Sealed>]
type internal VectorNode<'T>(owner: Owner, children: VectorNode<'T>[], leaves: 'T[][]) =
    member _.Owner = owner
    member val Children = children with get, set
    member val Leaves = leaves with get, set

    /// The leaves that the owner made, as a bit map.
    member val OwnLeaves = 0u with get, set

/// The shape of the trie. Leaves are narrow, as most steps change one value of a leaf and have to copy the rest
/// of it. Inner nodes are wide, as each level costs a read.
module internal VectorShape =

    [<Literal>]
    let LeafBits = 3

    [<Literal>]
    let InnerBits = 5

    [<Literal>]
    let LeafMask = 7

    [<Literal>]
    let InnerMask = 31

/// A persistent sequence (a trie of wide nodes): lookup, update, append and removal at the end cost a few array
/// reads at any length. Old versions stay valid.
[<Sealed>]
type Vector<'T> internal (count: int, shift: int, root: VectorNode<'T>, journal: Journal<'T>) =

    /// The number of values.
    member _.Count = count

    /// The shift that gives the child of the root for an index.
    member internal _.Shift = shift

    member internal _.Root = root

    /// Null but in the vectors that a running member changes in place across steps.
    member internal _.Journal = journal

    /// The node above the leaf of an index.
    member inline internal vector.NodeOf(index: int) : VectorNode<'T> =
        let mutable node = vector.Root
        let mutable level = vector.Shift

        while level > VectorShape.LeafBits do
            node <- node.Children[(index >>> level) &&& VectorShape.InnerMask]
            level <- level - VectorShape.InnerBits

        node

    member internal vector.LeafOf(index: int) : 'T[] =
        vector.NodeOf(index).Leaves[(index >>> VectorShape.LeafBits) &&& VectorShape.InnerMask]

    /// The value at `index`, from 0 to `Count` - 1.
    member vector.Item
        with get (index: int): 'T = vector.LeafOf(index)[index &&& VectorShape.LeafMask]

    /// A reference to the value at `index`, without a copy.
    member internal vector.Reference(index: int) : inref<'T> =
        &vector.LeafOf(index)[index &&& VectorShape.LeafMask]

[<RequireQualifiedAccess>]
module internal Vector =

    /// The largest number of values below a root with this shift.
    let private capacity shift = (VectorShape.InnerMask + 1) <<< shift

    let private emptyNode owner : VectorNode<'T> = VectorNode(owner, [||], [||])

    /// The node itself if this step made it, otherwise a copy that this step owns.
    let private own (owner: Owner) level (node: VectorNode<'T>) : VectorNode<'T> =
        if obj.ReferenceEquals(node.Owner, owner) then
            node
        elif level = VectorShape.LeafBits then
            VectorNode(owner, [||], Arrays.copy node.Leaves)
        else
            VectorNode(owner, Arrays.copy node.Children, [||])

    let private slotAt level index = (index >>> level) &&& VectorShape.InnerMask

    let private isFirstAt level index = index &&& ((1 <<< level) - 1) = 0

    let private withLast (array: 'A[]) (value: 'A) : 'A[] =
        let longer = Array.zeroCreate (array.Length + 1)
        Array.blit array 0 longer 0 array.Length
        longer[array.Length] <- value
        longer

    /// The leaf at a slot of a node that this step owns, to be changed.
    let private ownLeaf (node: VectorNode<'T>) slot : 'T[] =
        let bit = 1u <<< slot

        if slot = node.Leaves.Length then
            node.Leaves <- withLast node.Leaves (Array.zeroCreate (VectorShape.LeafMask + 1))
        elif node.OwnLeaves &&& bit = 0u then
            node.Leaves[slot] <- Arrays.copy node.Leaves[slot]

        node.OwnLeaves <- node.OwnLeaves ||| bit
        node.Leaves[slot]

    /// Makes the step own the leaf of this index, and the nodes above it.
    let rec private descend owner level (node: VectorNode<'T>) index (leaf: byref<'T[]>) : VectorNode<'T> =
        let node = own owner level node
        let slot = slotAt level index

        if level = VectorShape.LeafBits then
            leaf <- ownLeaf node slot
        else
            let below = level - VectorShape.InnerBits

            if slot = node.Children.Length then
                node.Children <- withLast node.Children (descend owner below (emptyNode owner) index &leaf)
            else
                let child = node.Children[slot]
                let owned = descend owner below child index &leaf

                if not (obj.ReferenceEquals(owned, child)) then
                    node.Children[slot] <- owned

        node

    let private write owner level (node: VectorNode<'T>) index (value: inref<'T>) : VectorNode<'T> =
        let mutable leaf: 'T[] = [||]
        let node = descend owner level node index &leaf
        leaf[index &&& VectorShape.LeafMask] <- value
        node

    /// Takes the last value away, with the nodes that it leaves empty.
    let rec private clear owner level (node: VectorNode<'T>) index : VectorNode<'T> =
        let node = own owner level node
        let slot = slotAt level index

        if level = VectorShape.LeafBits then
            if isFirstAt level index then
                node.Leaves <- Array.sub node.Leaves 0 slot
                node.OwnLeaves <- node.OwnLeaves &&& ~~~(1u <<< slot)
            else
                (ownLeaf node slot)[index &&& VectorShape.LeafMask] <- Unchecked.defaultof<'T>
        elif isFirstAt level index then
            node.Children <- Array.sub node.Children 0 slot
        else
            node.Children[slot] <- clear owner (level - VectorShape.InnerBits) node.Children[slot] index

        node

    let empty<'T> () : Vector<'T> = Vector(0, VectorShape.LeafBits, emptyNode (Owner()), null)

    /// The owner of the nodes that a step makes for this vector.
    let inline private ownerIn (owner: Owner) (vector: Vector<'T>) : Owner =
        if isNull owner.Lasting || isNull vector.Journal then owner else owner.Lasting

    [<MethodImpl(MethodImplOptions.NoInlining)>]
    let private ownPath (maker: Owner) (index: int) (vector: byref<Vector<'T>>) : 'T[] =
        let mutable leaf: 'T[] = [||]
        let root = descend maker vector.Shift vector.Root index &leaf

        if not (obj.ReferenceEquals(root, vector.Root)) then
            vector <- Vector(vector.Count, vector.Shift, root, vector.Journal)

        leaf

    /// The leaf of this index, which the step may change. `vector` becomes one that has it.
    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    let private leafToEdit (maker: Owner) (index: int) (vector: byref<Vector<'T>>) : 'T[] =
        let slot = slotAt VectorShape.LeafBits index
        let node = vector.NodeOf index

        if obj.ReferenceEquals(node.Owner, maker) && node.OwnLeaves &&& (1u <<< slot) <> 0u then
            node.Leaves[slot]
        else
            ownPath maker index &vector

    /// The value at `index`, to be changed in place. `vector` becomes one in which the step may do that.
    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    let edit (owner: Owner) (index: int) (vector: byref<Vector<'T>>) : byref<'T> =
        let journal = vector.Journal

        if isNull owner.Lasting || isNull journal then
            let leaf = leafToEdit owner index &vector
            &leaf[index &&& VectorShape.LeafMask]
        else
            let leaf = leafToEdit owner.Lasting index &vector
            &journal.Note(index, &leaf[index &&& VectorShape.LeafMask])

    /// With this value in the place of the one at `index`.
    let set (owner: Owner) (index: int) (value: 'T) (vector: Vector<'T>) : Vector<'T> =
        let mutable changed = vector
        let place = &edit owner index &changed
        place <- value
        changed

    let push (owner: Owner) (value: 'T) (vector: Vector<'T>) : Vector<'T> =
        let index = vector.Count
        let maker = ownerIn owner vector

        // Nothing is overwritten: a value that the step took from this index is in the journal already.
        if index = capacity vector.Shift then
            let shift = vector.Shift + VectorShape.InnerBits
            let root = VectorNode(maker, [| vector.Root |], [||])
            Vector(index + 1, shift, write maker shift root index &value, vector.Journal)
        else
            Vector(index + 1, vector.Shift, write maker vector.Shift vector.Root index &value, vector.Journal)

    let ofArray (owner: Owner) (values: 'T[]) : Vector<'T> =
        Array.fold (fun vector value -> push owner value vector) (empty ()) values

    /// Without the last value; the vector must not be empty.
    let pop (owner: Owner) (vector: Vector<'T>) : Vector<'T> =
        let count = vector.Count - 1
        let below = vector.Shift - VectorShape.InnerBits
        let maker = ownerIn owner vector

        if not (obj.ReferenceEquals(maker, owner)) then
            vector.Journal.Note(count, &vector.LeafOf(count)[count &&& VectorShape.LeafMask])
            |> ignore

        if vector.Shift > VectorShape.LeafBits && count = capacity below then
            Vector(count, below, vector.Root.Children[0], vector.Journal)
        else
            Vector(count, vector.Shift, clear maker vector.Shift vector.Root count, vector.Journal)

    /// The same values, with a journal of their own.
    let withJournal (vector: Vector<'T>) : Vector<'T> =
        Vector(vector.Count, vector.Shift, vector.Root, Journal())

    /// The values that `before` had when the step of its journal began. No node is changed.
    let undone (before: Vector<'T>) : Vector<'T> =
        let overwritten = before.Journal.Entries
        let maker = Owner()
        let mutable root = before.Root

        // The last first, so that leaves which the step took away come back in their order.
        for at in overwritten.Count - 1 .. -1 .. 0 do
            let entry = overwritten[at]

            if entry.Index < before.Count then
                root <- write maker before.Shift root entry.Index &entry.Value

        Vector(before.Count, before.Shift, root, before.Journal)

    /// The value at `index` below this node, or the default if a step has taken its leaf away.
    let rec private glance (level: int) (node: VectorNode<'T>) (index: int) : 'T =
        let slot = slotAt level index
        let children, leaves = node.Children, node.Leaves

        if slot < children.Length then
            glance (level - VectorShape.InnerBits) children[slot] index
        elif slot < leaves.Length then
            leaves[slot][index &&& VectorShape.LeafMask]
        else
            Unchecked.defaultof<'T>

    /// The values of `undone` in nodes of their own, read while another thread may continue the step. Whatever that one has
    /// overwritten is in the journal once `flush` has made its writes visible. The result is void if the step ends meanwhile.
    let undoneCopy (flush: unit -> unit) (before: Vector<'T>) : Vector<'T> =
        let values = Array.init before.Count (glance before.Shift before.Root)
        flush ()
        let overwritten = before.Journal.Entries

        for at in overwritten.Count - 1 .. -1 .. 0 do
            let entry = overwritten[at]

            if entry.Index < values.Length then
                values[entry.Index] <- entry.Value

        withJournal (ofArray (Owner()) values)
