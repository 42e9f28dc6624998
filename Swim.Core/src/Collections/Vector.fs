namespace Swim.Core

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
type internal Vector<'T>(count: int, shift: int, root: VectorNode<'T>) =

    /// The number of values.
    member _.Count = count

    /// The shift that gives the child of the root for an index.
    member _.Shift = shift

    member _.Root = root

    /// The node above the leaf of an index.
    member inline vector.NodeOf(index: int) : VectorNode<'T> =
        let mutable node = vector.Root
        let mutable level = vector.Shift

        while level > VectorShape.LeafBits do
            node <- node.Children[(index >>> level) &&& VectorShape.InnerMask]
            level <- level - VectorShape.InnerBits

        node

    member inline vector.LeafOf(index: int) : 'T[] =
        vector.NodeOf(index).Leaves[(index >>> VectorShape.LeafBits) &&& VectorShape.InnerMask]

    /// The value at `index`, from 0 to `Count` - 1.
    member vector.Item
        with get (index: int): 'T = vector.LeafOf(index)[index &&& VectorShape.LeafMask]

    /// A reference to the value at `index`, without a copy.
    member vector.Reference(index: int) : inref<'T> = &vector.LeafOf(index)[index &&& VectorShape.LeafMask]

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

    let empty<'T> () : Vector<'T> = Vector(0, VectorShape.LeafBits, emptyNode (Owner()))

    /// Copies the leaf of this index and the nodes above it, unless the step owns them already, and returns the leaf.
    let private ownPath (owner: Owner) (index: int) (vector: byref<Vector<'T>>) : 'T[] =
        let mutable leaf: 'T[] = [||]
        let root = descend owner vector.Shift vector.Root index &leaf

        if not (obj.ReferenceEquals(root, vector.Root)) then
            vector <- Vector(vector.Count, vector.Shift, root)

        leaf

    /// Returns a reference through which the step may change the value at `index`. If the step does not own the leaf of that
    /// value yet, `vector` is replaced by a version in which it does, so older versions never see the change.
    let edit (owner: Owner) (index: int) (vector: byref<Vector<'T>>) : byref<'T> =
        let slot = slotAt VectorShape.LeafBits index
        let node = vector.NodeOf index
        let isOwned = obj.ReferenceEquals(node.Owner, owner) && node.OwnLeaves &&& (1u <<< slot) <> 0u
        let leaf = if isOwned then node.Leaves[slot] else ownPath owner index &vector
        &leaf[index &&& VectorShape.LeafMask]

    /// With this value in the place of the one at `index`.
    let set (owner: Owner) (index: int) (value: 'T) (vector: Vector<'T>) : Vector<'T> =
        let mutable changed = vector
        let place = &edit owner index &changed
        place <- value
        changed

    let push (owner: Owner) (value: 'T) (vector: Vector<'T>) : Vector<'T> =
        let index = vector.Count

        if index = capacity vector.Shift then
            let shift = vector.Shift + VectorShape.InnerBits
            let root = VectorNode(owner, [| vector.Root |], [||])
            Vector(index + 1, shift, write owner shift root index &value)
        else
            Vector(index + 1, vector.Shift, write owner vector.Shift vector.Root index &value)

    let ofArray (owner: Owner) (values: 'T[]) : Vector<'T> =
        Array.fold (fun vector value -> push owner value vector) (empty ()) values

    /// Without the last value; the vector must not be empty.
    let pop (owner: Owner) (vector: Vector<'T>) : Vector<'T> =
        let count = vector.Count - 1
        let below = vector.Shift - VectorShape.InnerBits

        if vector.Shift > VectorShape.LeafBits && count = capacity below then
            Vector(count, below, vector.Root.Children[0])
        else
            Vector(count, vector.Shift, clear owner vector.Shift vector.Root count)
