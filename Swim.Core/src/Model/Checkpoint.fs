namespace Swim.Core

open System
open Swim

/// A state as plain data, from which it can be restored: all that determines what a member does next, in an order
/// that does so too. The indexes, which only make searches fast, are not part of it.
[<NoEquality; NoComparison>]
type internal Checkpoint<'Id> =
    {
        Identity: 'Id
        Incarnation: uint16
        Connection: ConnectionState
        HasLeft: bool
        AwaitingActive: bool
        AnnouncesToDown: bool
        Token: uint64
        /// The current random seed of the generator.
        RandomSeed: uint64
        /// In the order of the table, without the slots of updates.
        Members: Row<'Id>[]
        Cursor: int
        /// The tombstones that stand, the oldest first.
        Tombstones: Tombstone<'Id>[]
        NextTombstone: uint64
        Updates: BacklogCheckpoint<MemberRecord<'Id>>
        Broadcasts: BacklogCheckpoint<BroadcastItem>
        Probe: Probe<'Id>
        PendingReply: PacketHeader<'Id> voption
        Claims: AddressClaims<'Id>
        Introductions: int
        Recommendations: int
        Health: LocalHealth<'Id>
        DownQuestions: DownQuestions
        Sync: SyncProgress<'Id>
        /// What we say of ourselves, if anything.
        Metadata: SharedItem<'Id> voption
        /// The states and events.
        Items: ItemRow<'Id>[]
        ItemQueue: BacklogCheckpoint<SharedItem<'Id>>
        Clock: uint64
        RollCall: RollCall<'Id>
    }

[<RequireQualifiedAccess>]
module internal Checkpoint =

    /// The checkpoint of a state. The cost is linear in what the member knows.
    let ofState (state: State<'Id>) : Checkpoint<'Id> =
        let ring = state.Tombstones.Ring

        {
            Identity = state.Identity
            Incarnation = state.Incarnation
            Connection = state.Connection
            HasLeft = state.HasLeft
            AwaitingActive = state.AwaitingActive
            AnnouncesToDown = state.AnnouncesToDown
            Token = state.Token
            RandomSeed = state.Random.Seed
            Members =
                Array.init state.Members.Count (fun position ->
                    { state.Members.Rows[position] with Slot = -1 })
            Cursor = state.Members.Cursor
            Tombstones =
                Array.init ring.Count (fun slot -> ring[slot])
                |> Array.filter _.Standing
                |> Array.sortBy _.Sequence
            NextTombstone = state.Tombstones.NextSequence
            Updates = BacklogCheckpoint.ofBacklog state.Updates
            Broadcasts = BacklogCheckpoint.ofBacklog state.Broadcasts
            Probe = state.Probe
            PendingReply = state.PendingReply
            Claims = state.Claims
            Introductions = state.Introductions
            Recommendations = state.Recommendations
            Health = state.Health
            DownQuestions = state.DownQuestions
            Sync = state.Sync
            Metadata = state.Shared.Metadata
            Items = Array.init state.Shared.Items.Count (fun position -> state.Shared.Items.Rows[position])
            ItemQueue = BacklogCheckpoint.ofBacklog state.Shared.Queue
            Clock = state.Shared.Clock
            RollCall = state.RollCall
        }

    /// An index of the identities by their addresses; none if two have one address.
    let private tryIndex (identities: IIdentityOperations<'Id>) owner (placed: struct (int * 'Id)[]) =
        let known = Collections.Generic.Dictionary<int, 'Id>()

        let add (index: IndexNode voption) (struct (place, identity)) =
            index
            |> ValueOption.bind (fun index ->
                let hash = identities.AddressHash identity

                let found =
                    index
                    |> HashIndex.findWhere hash (fun other -> identities.SameAddress(known[other], identity))

                if found >= 0 then
                    ValueNone
                else
                    known[place] <- identity
                    ValueSome(HashIndex.add owner hash place index))

        Array.fold add (ValueSome(HashIndex.empty ())) placed

    let private tryTable identities (image: Checkpoint<'Id>) : MemberTable<'Id> voption =
        let owner = Owner()
        let rows = image.Members
        let isActive (row: Row<'Id>) = MemberRecord.isActiveStatus row.Status
        let activeCount = rows |> Array.filter isActive |> Array.length
        let isInOrder = rows |> Array.truncate activeCount |> Array.forall isActive

        if isInOrder && image.Cursor >= 0 && image.Cursor <= activeCount then
            rows
            |> Array.mapi (fun position row -> struct (position, row.Identity))
            |> tryIndex identities owner
            |> ValueOption.map (fun index ->
                let kept = MemberRows.ofArray (IdentityComparer.Of identities) owner rows
                let mutable digest = Digest.empty

                for position in 0 .. rows.Length - 1 do
                    let place = HashIndex.place (kept.Cells[position].Hash)
                    digest <- Digest.add owner place (kept.DigestOf(&kept.Cells.Reference position)) digest

                MemberTable(
                    owner,
                    kept,
                    index,
                    image.Cursor,
                    activeCount,
                    digest,
                    OurViewAloneCount = (rows |> Array.filter _.Remarks.IsOurViewAlone).Length
                ))
        else
            ValueNone

    let private tryTombstones identities (image: Checkpoint<'Id>) : Tombstones<'Id> voption =
        let owner = Owner()
        let capacity = uint64 Tombstones.Capacity
        let length = int (min capacity image.NextTombstone)
        let ring: Tombstone<'Id>[] = Array.zeroCreate length
        let oldest = image.NextTombstone - uint64 length

        let isInPlace (stone: Tombstone<'Id>) =
            stone.Standing && stone.Sequence >= oldest && stone.Sequence < image.NextTombstone

        let isInOrder =
            image.Tombstones
            |> Array.pairwise
            |> Array.forall (fun (one, next) -> one.Sequence < next.Sequence)

        if Array.forall isInPlace image.Tombstones && isInOrder then
            let slotOf (stone: Tombstone<'Id>) = int (stone.Sequence % capacity)

            for stone in image.Tombstones do
                ring[slotOf stone] <- stone

            image.Tombstones
            |> Array.map (fun stone -> struct (slotOf stone, stone.Identity))
            |> tryIndex identities owner
            |> ValueOption.map (fun index ->
                Tombstones(Vector.ofArray owner ring, index, image.NextTombstone, image.Tombstones.Length))
        else
            ValueNone

    let private tryUpdates (identities: IIdentityOperations<'Id>) (image: Checkpoint<'Id>) =
        image.Updates.Items
        |> Array.mapi (fun slot record -> struct (slot, record.Identity))
        |> tryIndex identities (Owner())
        |> ValueOption.bind (fun _ ->
            image.Updates
            |> BacklogCheckpoint.restore (fun _ record -> identities.AddressHash record.Identity))

    /// R17.1: whether this is nothing, or what a member says of itself.
    let private isMetadata (item: SharedItem<'Id> voption) =
        match item with
        | ValueSome item -> item.Kind = SharedItemKind.Metadata && not item.IsNotice
        | ValueNone -> true

    /// R17.2: whether the table can have this item: a state with its value, an event, what remains of forgotten ones, or an
    /// answer that waits to be asked for.
    let private isKept (row: ItemRow<'Id>) =
        match row.Item.Kind with
        | SharedItemKind.State -> (not row.IsSpent || row.Item.Length = 0) && not row.Item.IsNotice
        | SharedItemKind.Metadata -> row.IsSpent && row.Item.Length = 0
        | SharedItemKind.Answer -> row.IsSpent && not row.Item.IsNotice
        | kind -> kind = SharedItemKind.Event

    /// R17: none if two items are about one thing, or if they are too many.
    let private trySharing identities (image: Checkpoint<'Id>) : SharedKnowledge<'Id> voption =
        let owner = Owner()

        let add (table: ItemTable<'Id> voption) (row: ItemRow<'Id>) =
            table
            |> ValueOption.bind (fun table ->
                if ItemTable.find identities row.Item table < 0 then
                    ValueSome(ItemTable.put identities owner -1 row table)
                else
                    ValueNone)

        let items = Array.fold add (ValueSome(ItemTable.empty ())) image.Items

        let queue =
            BacklogCheckpoint.restore (fun _ item -> ItemTable.hashOf identities item) image.ItemQueue

        match struct (items, queue) with
        | struct (ValueSome items, ValueSome queue) when ItemRoom.isBounded ItemRoom.standard items.Usage ->
            ValueSome { Metadata = image.Metadata; Items = items; Queue = queue; Clock = image.Clock }
        | _ -> ValueNone

    /// Whether what is remembered of a member beside its record is within its bounds.
    let private isRow (row: Row<'Id>) =
        let suspicion = row.Suspicion

        row.Remarks.Bits < 128uy
        && isMetadata row.Metadata
        && (not row.Remarks.IsOurViewAlone || row.Status = MemberStatus.Down)
        && (isNull suspicion
            || (row.Status = MemberStatus.Suspect
                && suspicion.Confirmations >= 0
                // R14.2: a suspicion keeps its confirmations if a new configuration wants fewer.
                && suspicion.Confirmations <= SwimConfig.MaxConfirmations
                && suspicion.Pending <= suspicion.Wanted))

    /// Whether everything that has a bound is within it (R13.5, R13.6, R14, R17).
    let private isBounded (image: Checkpoint<'Id>) =
        image.Claims.Waits >= 0
        && image.Claims.Waits <= AddressClaims.MaxWaits
        && image.Claims.Renewals >= 0
        && image.Claims.Renewals <= AddressClaims.renewalsAfter true image.Claims.Waits
        && image.Claims.Reminded.Length <= AddressClaims.MaxReminders
        && image.Introductions >= 0
        && image.Introductions <= State.MaxIntroductions
        && image.Recommendations >= 0
        && image.Recommendations <= State.MaxIntroductions
        && image.Health.Score <= LocalHealth.Worst
        && image.Health.Helped.Length <= LocalHealth.MaxHelped
        && RollCall.isBounded image.RollCall
        && Array.forall isRow image.Members
        && isMetadata image.Metadata
        && Array.forall isKept image.Items

    /// Restores the state, which then behaves as the one that the checkpoint was made of. None if no state has
    /// such a checkpoint.
    let restore (identities: IIdentityOperations<'Id>) (image: Checkpoint<'Id>) : State<'Id> voption =
        let parts =
            struct (tryTable identities image,
                    tryTombstones identities image,
                    tryUpdates identities image,
                    BacklogCheckpoint.restore (fun slot _ -> slot) image.Broadcasts,
                    trySharing identities image)

        match parts with
        | struct (ValueSome members, ValueSome tombstones, ValueSome updates, ValueSome broadcasts,
                  ValueSome shared) when isBounded image ->
            ValueSome(
                State(
                    State.create image.Identity image.RandomSeed,
                    Incarnation = image.Incarnation,
                    Connection = image.Connection,
                    HasLeft = image.HasLeft,
                    AwaitingActive = image.AwaitingActive,
                    AnnouncesToDown = image.AnnouncesToDown,
                    Token = image.Token,
                    Members = members,
                    Tombstones = tombstones,
                    Updates = updates,
                    Broadcasts = broadcasts,
                    Probe = image.Probe,
                    PendingReply = image.PendingReply,
                    Claims = image.Claims,
                    Introductions = image.Introductions,
                    Recommendations = image.Recommendations,
                    Health = image.Health,
                    RollCall = image.RollCall,
                    DownQuestions = image.DownQuestions,
                    Sync = image.Sync,
                    Shared = shared,
                    Fingerprint = identities.Fingerprint image.Identity
                )
            )
        | _ -> ValueNone
