namespace Swim.Core

/// A node of a trie from places to positions, with 16 branches on each level. Up to 64 entries need no branches: a leaf
/// holds them in order, each with its place in the high half and its position in the low half. So the index of a large
/// table takes little more than its entries, and a change copies a few hundred bytes.
[<AllowNullLiteral; Sealed>]
type internal IndexNode(owner: Owner) =
    member _.Owner = owner

    /// The number of entries in a leaf, or below an inner node.
    member val Count = 0 with get, set

    /// The entries of a leaf.
    member val Entries: uint64[] = [||] with get, set

    /// The 16 children of an inner node, null where there are no entries. A leaf has none.
    member val Children: IndexNode[] = [||] with get, set

/// A persistent index from the hashes of a table to its positions. It keeps no keys; the table compares them.
/// Several positions may have one hash.
[<RequireQualifiedAccess>]
module internal HashIndex =

    [<Literal>]
    let private MaxLeaf = 64

    [<Literal>]
    let private Branches = 16

    // Behind it a leaf holds the entries of one place, however many there are.
    [<Literal>]
    let private LastLevel = 28

    let private entry (place: uint32) (position: int) : uint64 =
        (uint64 place <<< 32) ||| uint64 (uint32 position)

    let private placeOf (entry: uint64) = uint32 (entry >>> 32)
    let private positionOf (entry: uint64) = int (uint32 entry)

    /// The place of a hash: a weak hash, spread over all 32 bits.
    let place (hash: int) : uint32 =
        let mutable h = uint32 hash
        h <- (h ^^^ (h >>> 16)) * 0x85EBCA6Bu
        h <- (h ^^^ (h >>> 13)) * 0xC2B2AE35u
        h ^^^ (h >>> 16)

    // The highest bits come first, so that the order of the trie is that of the places.
    let private branch (place: uint32) level = int (place >>> (LastLevel - level)) &&& (Branches - 1)

    let private isLeaf (node: IndexNode) = node.Children.Length = 0
    let private countOf (node: IndexNode) = if isNull node then 0 else node.Count

    /// The slot of the first entry that is not less than this one, in a leaf at this level. Places are spread evenly, so
    /// the search begins where the entry would be if they were exactly so, and takes a few steps.
    let inline private search (sought: uint64) (level: int) (entries: uint64[]) : int =
        let mutable slot =
            int ((uint64 (uint32 (sought >>> (32 - level))) * uint64 entries.Length) >>> 32)

        while slot > 0 && entries[slot - 1] >= sought do
            slot <- slot - 1

        while slot < entries.Length && entries[slot] < sought do
            slot <- slot + 1

        slot

    let private insertAt index (value: uint64) (array: uint64[]) : uint64[] =
        let result = Array.zeroCreate (array.Length + 1)
        Array.blit array 0 result 0 index
        result[index] <- value
        Array.blit array index result (index + 1) (array.Length - index)
        result

    let private removeAt index (array: uint64[]) : uint64[] =
        let result = Array.zeroCreate (array.Length - 1)
        Array.blit array 0 result 0 index
        Array.blit array (index + 1) result index (result.Length - index)
        result

    let private isOwn owner (node: IndexNode) = obj.ReferenceEquals(node.Owner, owner)

    /// A leaf with these entries, in the place of `node`.
    let private leaf owner (node: IndexNode) (entries: uint64[]) : IndexNode =
        let node = if isOwn owner node then node else IndexNode(owner)
        node.Count <- entries.Length
        node.Entries <- entries
        node.Children <- [||]
        node

    /// An inner node that the owner may change.
    let private own owner (node: IndexNode) : IndexNode =
        if isOwn owner node then
            node
        else
            IndexNode(owner, Count = node.Count, Children = Arrays.copy node.Children)

    let empty () : IndexNode = IndexNode(Owner())

    /// The position number `ordinal` under `hash`, or -1 if there are not so many.
    let find (hash: int) (ordinal: int) (root: IndexNode) : int =
        let place = place hash
        let mutable node = root
        let mutable level = 0

        while not (isNull node) && not (isLeaf node) do
            node <- node.Children[branch place level]
            level <- level + 4

        if isNull node then
            -1
        else
            let slot = search (entry place 0) level node.Entries + ordinal

            if slot < node.Entries.Length && placeOf node.Entries[slot] = place then
                positionOf node.Entries[slot]
            else
                -1

    /// The first position under `hash` for which `isIt` is true, or -1.
    let inline findWhere (hash: int) ([<InlineIfLambda>] isIt: int -> bool) (root: IndexNode) : int =
        let mutable ordinal = 0
        let mutable position = find hash 0 root

        while position >= 0 && not (isIt position) do
            ordinal <- ordinal + 1
            position <- find hash ordinal root

        position

    /// A node with these entries, which are in order.
    let rec private build owner level (entries: uint64[]) : IndexNode =
        if entries.Length <= MaxLeaf || level > LastLevel then
            leaf owner (IndexNode(owner)) entries
        else
            let children = Array.zeroCreate Branches
            let mutable first = 0

            for number in 0 .. Branches - 1 do
                let mutable next = first

                while next < entries.Length && branch (placeOf entries[next]) level = number do
                    next <- next + 1

                if next > first then
                    children[number] <- build owner (level + 4) (Array.sub entries first (next - first))

                first <- next

            IndexNode(owner, Count = entries.Length, Children = children)

    let rec private insert owner (added: uint64) level (node: IndexNode) : IndexNode =
        if isNull node then
            leaf owner (IndexNode(owner)) [| added |]
        elif isLeaf node then
            let entries = insertAt (search added level node.Entries) added node.Entries

            if entries.Length > MaxLeaf then
                build owner level entries
            else
                leaf owner node entries
        else
            let node = own owner node
            let number = branch (placeOf added) level
            node.Children[number] <- insert owner added (level + 4) node.Children[number]
            node.Count <- node.Count + 1
            node

    let rec private delete owner (removed: uint64) level (node: IndexNode) : IndexNode =
        if isNull node then
            node
        elif isLeaf node then
            let slot = search removed level node.Entries

            if slot = node.Entries.Length || node.Entries[slot] <> removed then node
            elif level > 0 && node.Count = 1 then null
            else leaf owner node (removeAt slot node.Entries)
        else
            let number = branch (placeOf removed) level
            let before = countOf node.Children[number]
            let child = delete owner removed (level + 4) node.Children[number]

            if countOf child = before then
                node
            else
                let node = own owner node
                node.Children[number] <- child
                node.Count <- node.Count - 1

                // So few entries need no branches. Their nodes are leaves, as each has fewer.
                if node.Count > MaxLeaf then
                    node
                else
                    node.Children
                    |> Array.collect (fun child -> if isNull child then [||] else child.Entries)
                    |> leaf owner node

    /// Puts `after` in the place of the entry at `slot`, and keeps the order of those that have the same place.
    let private replaceAt slot (after: uint64) (entries: uint64[]) : unit =
        let mutable slot = slot

        while slot > 0 && entries[slot - 1] > after do
            entries[slot] <- entries[slot - 1]
            slot <- slot - 1

        while slot + 1 < entries.Length && entries[slot + 1] < after do
            entries[slot] <- entries[slot + 1]
            slot <- slot + 1

        entries[slot] <- after

    let rec private rewrite owner (before: uint64) (after: uint64) level (node: IndexNode) : IndexNode =
        if isLeaf node then
            let entries = if isOwn owner node then node.Entries else Arrays.copy node.Entries
            replaceAt (search before level entries) after entries
            leaf owner node entries
        else
            let node = own owner node
            let number = branch (placeOf before) level
            node.Children[number] <- rewrite owner before after (level + 4) node.Children[number]
            node

    let rec private walk
        (first: uint32)
        level
        isEdge
        (visit: uint32 -> int -> bool)
        (node: IndexNode)
        : bool =
        let mutable continues = true

        if isNull node then
            ()
        elif isLeaf node then
            let mutable slot = search (entry first 0) level node.Entries

            while continues && slot < node.Entries.Length do
                continues <- visit (placeOf node.Entries[slot]) (positionOf node.Entries[slot])
                slot <- slot + 1
        else
            let edge = if isEdge then branch first level else 0
            let mutable number = edge

            while continues && number < Branches do
                continues <- walk first (level + 4) (isEdge && number = edge) visit node.Children[number]
                number <- number + 1

        continues

    /// Visits places and their positions, in the order of the places and from `first` on, until `visit` returns false.
    /// The cost is that of what is visited.
    let visitFrom (first: uint32) (visit: uint32 -> int -> bool) (root: IndexNode) : unit =
        walk first 0 true visit root |> ignore

    let rec private walkBack
        (last: uint32)
        (level: int)
        (isEdge: bool)
        (visit: int -> bool)
        (node: IndexNode)
        : bool =
        let mutable continues = true

        if isNull node then
            ()
        elif isLeaf node then
            let mutable slot = node.Entries.Length - 1

            while continues && slot >= 0 do
                continues <- placeOf node.Entries[slot] > last || visit (positionOf node.Entries[slot])
                slot <- slot - 1
        else
            let edge = if isEdge then branch last level else Branches - 1
            let mutable number = edge

            while continues && number >= 0 do
                continues <- walkBack last (level + 4) (isEdge && number = edge) visit node.Children[number]
                number <- number - 1

        continues

    /// Visits positions in the reverse order of their places, from `last` on, until `visit` returns false.
    let visitBackFrom (last: uint32) (visit: int -> bool) (root: IndexNode) : unit =
        walkBack last 0 true visit root |> ignore

    /// Adds `position` under `hash`.
    let add (owner: Owner) (hash: int) (position: int) (root: IndexNode) : IndexNode =
        insert owner (entry (place hash) position) 0 root

    /// Removes `position` from `hash`.
    let remove (owner: Owner) (hash: int) (position: int) (root: IndexNode) : IndexNode =
        delete owner (entry (place hash) position) 0 root

    /// Replaces the position `before` under `hash` by `after`.
    let move (owner: Owner) (hash: int) (before: int) (after: int) (root: IndexNode) : IndexNode =
        let place = place hash
        rewrite owner (entry place before) (entry place after) 0 root
