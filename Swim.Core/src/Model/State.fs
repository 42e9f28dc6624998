namespace Swim.Core

open System
open System.Runtime.CompilerServices
open Swim

/// How a probe was answered (R7.4).
type internal ProbeAnswer =
    /// Not, or not yet.
    | Pending = 0uy
    /// By the target itself.
    | Direct = 1uy
    /// Through a helper.
    | Indirect = 2uy

/// The current probe (R7). At most one is in progress.
type internal Probe<'Id> =
    {
        /// The number of the current or last probe.
        Number: uint32
        /// The record of the probed member when the probe began; none if no probe is in progress.
        Target: MemberRecord<'Id> voption
        /// Whether and how it was answered (R7.4).
        Answer: ProbeAnswer
        /// Whether the indirect stage was reached (R7.3).
        ReachedIndirect: bool
        /// The helpers whose answer still counts.
        Helpers: 'Id list
        /// The helpers that said that the target did not answer them, each once (R14.1).
        Nacks: 'Id list
    }

    /// Whether it was answered, directly or through a helper (R7.4).
    member probe.Answered = probe.Answer <> ProbeAnswer.Pending

/// Making a `Probe`.
[<RequireQualifiedAccess>]
module internal Probe =

    /// No probe is in progress. `number` is that of the last probe, from which the numbers continue.
    let none (number: uint32) : Probe<'Id> =
        {
            Number = number
            Target = ValueNone
            Answer = ProbeAnswer.Pending
            ReachedIndirect = false
            Helpers = []
            Nacks = []
        }

/// The questions to Down members whether they are back, soon after one went (R15.2).
[<NoEquality; NoComparison>]
type internal DownQuestions =
    {
        /// The sequence number of the timer that counts; timers with another one do nothing.
        Sequence: uint64
        /// Whether that timer is pending.
        IsPending: bool
        /// The time from the latest reason to ask until that timer fires.
        Age: TimeSpan
    }

/// Making `DownQuestions`.
[<RequireQualifiedAccess>]
module internal DownQuestions =

    /// No member went Down yet.
    let none: DownQuestions = { Sequence = 0UL; IsPending = false; Age = TimeSpan.Zero }

/// One custom broadcast in the backlog (R8.7).
[<Struct; IsReadOnly; NoEquality; NoComparison>]
type internal BroadcastItem =
    {
        /// The key that the handler gave it.
        Key: BroadcastKey
        /// The data that is sent.
        Payload: Payload
    }

/// The complete protocol state of one member, as an immutable value. Each protocol step takes a state and
/// returns the next.
[<Sealed>]
type State<'Id> internal (source: State<'Id>) =

    let mutable identity: 'Id = source.Identity

    /// The identity of the local member.
    member _.Identity
        with get (): 'Id = identity
        and internal set (next: 'Id) = identity <- next

    /// Our identity by reference, which saves a copy of a large struct.
    member internal _.IdentityReference: inref<'Id> = &identity

    // R5.2
    /// The local member's incarnation: the version of its own record, which it raises to refute a suspicion.
    member val Incarnation: uint16 = source.Incarnation with get, internal set

    // R4.1
    /// Whether the local member is alone (Idle), connected to others (Active), or no longer takes part
    /// (Defunct).
    member val Connection: ConnectionState = source.Connection with get, internal set

    // R12.6
    /// Whether the local member is Defunct because it left the cluster on request.
    member val HasLeft: bool = source.HasLeft with get, internal set

    // R12.2
    /// Whether the local member changed its identity and knows active members, but none of them has addressed
    /// the new identity yet. The event `Active` is raised when one does.
    member val AwaitingActive: bool = source.AwaitingActive with get, internal set

    // R12.3
    /// Whether the timer for periodic announcements to Down members (`PeriodicAnnounceDown`) is pending with
    /// the current token.
    member val AnnouncesToDown: bool = source.AnnouncesToDown with get, internal set

    // R4.5
    /// The number that the protocol puts in its timers. It changes to cancel them, because a timer with an
    /// older token does nothing.
    member val Token: uint64 = source.Token with get, internal set

    /// The membership table, with the records of all other members that the local member knows.
    member val Members: MemberTable<'Id> = source.Members with get, internal set

    // R12.7
    /// The markers of members that were removed from the table, which keep delayed packets from restoring
    /// them.
    member val internal Tombstones: Tombstones<'Id> = source.Tombstones with get, set

    /// The queue of membership updates that the local member still has to spread by gossip.
    member val internal Updates: Backlog<MemberRecord<'Id>> = source.Updates with get, set

    /// The queue of custom broadcasts that the local member still has to spread by gossip.
    member val internal Broadcasts: Backlog<BroadcastItem> = source.Broadcasts with get, set

    // R14.1, R14.4
    /// The local member's estimate of its own health, which worsens when it gets few answers or runs late.
    member val internal Health: LocalHealth<'Id> = source.Health with get, set

    /// What we remember while many others are silent (R14.7 to R14.11).
    member val internal RollCall: RollCall<'Id> = source.RollCall with get, set

    /// Which rules this member has: all, unless a recording of an earlier format is replayed.
    member val internal RuleEdition: RuleEdition = source.RuleEdition with get, set

    /// R17.10: the limit for this member's own items. Only tests make it smaller, so that they can fill the table.
    member val internal Room: Usage = source.Room with get, set

    /// Whether there are roll calls. What a roll call concludes must be open to refutation, and its members must be asked
    /// again: else a short blackout would leave every member alone for good.
    member internal state.HasRollCall(config: inref<SwimConfig>) : bool =
        config.MaxLocalHealth > 0
        && config.AccountableAccusers
        && config.PeriodicAnnounceToDown.HasValue
        && not config.DownIsFinal
        && state.RuleEdition <> RuleEdition.NoRollCall

    /// R16.1: what our own record and metadata add to the digest.
    member internal state.OwnDigest: uint64 =
        let record = Digest.ofRecord state.Fingerprint state.Incarnation

        match state.Shared.Metadata with
        | ValueSome metadata -> record + ItemTable.digestWith state.Fingerprint metadata
        | ValueNone -> record

    /// R16.1: the sum of all that we know, ourselves included; never 0. Only while we are Active.
    member internal state.Digest: uint64 =
        max 1UL (state.Members.Digest.Total + state.Shared.Items.Digest.Total + state.OwnDigest)

    /// R14.1, R14.11: how long a probe period lasts that begins now. Rounds measure time, so health does not stretch them
    /// once it is clear that answers are not merely late.
    member internal state.ProbePeriod(config: inref<SwimConfig>) : TimeSpan =
        if state.RollCall.IsUnheard && RuleEdition.hasPatientRollCall state.RuleEdition then
            config.ProbePeriod
        else
            Sizing.probePeriod &config state.Health.Score

    // R14.7
    /// The number of consecutive probe periods in which no member answered a roll call (a ping of several
    /// members at once). It is 0 if no roll call is in progress.
    member state.SilentPeriods: int = state.RollCall.Round

    // R15.2
    /// The schedule on which the local member contacts members that recently went Down, to see whether they
    /// are back.
    member val internal DownQuestions: DownQuestions = source.DownQuestions with get, set

    // R7
    /// The local member's current probe of another member, or the last one if none is in progress.
    member val internal Probe: Probe<'Id> = source.Probe with get, set

    // R16.1
    /// The hash of the local member's identity, which is part of the checksums that members compare. It is
    /// valid while the member is Active.
    member val Fingerprint: uint64 = source.Fingerprint with get, internal set

    // R17
    /// The local copy of the data that all members replicate: metadata, states and events.
    member val internal Shared: SharedKnowledge<'Id> = source.Shared with get, set

    // R16.2
    /// The progress of the local member's sync, in which it compares its table with that of another member.
    member val internal Sync: SyncProgress<'Id> = source.Sync with get, set

    // R13.5, R13.6
    /// The bookkeeping of conflicts over the local member's address: how often it renewed its identity, and
    /// which senders it has informed of the new one.
    member val internal Claims: AddressClaims<'Id> = source.Claims with get, set

    // R18.4
    /// The number of members that were added in this probe period because of packets from senders that have
    /// never answered a probe. `State.MaxIntroductions` limits it.
    member val Introductions: int = source.Introductions with get, internal set

    /// The number of members that were added in this probe period because of unsolicited datagrams from
    /// members that have answered a probe. `State.MaxIntroductions` limits it.
    member val Recommendations: int = source.Recommendations with get, internal set

    // On the heap, as it is rare and each copy of the state would carry it.
    member val internal Unanswered: PacketHeader<'Id> option = source.Unanswered with get, set

    // R9.5, R9.6
    /// The header of the received packet that will be answered once the broadcast handler has judged its
    /// custom broadcasts, if there is one.
    member state.PendingReply
        with get (): PacketHeader<'Id> voption = Option.toValueOption state.Unanswered
        and internal set (header: PacketHeader<'Id> voption) = state.Unanswered <- ValueOption.toOption header

    /// The state of the random number generator from which the protocol makes every random choice.
    member val internal Random: RandomGenerator = source.Random with get, set

    /// A copy that can be changed without changing this one. `MemberwiseClone` takes several times as long.
    member internal state.Copy() : State<'Id> = State<'Id>(state)

    // R13.1
    /// Returns the local member's own record, which is Down while the member is Defunct and Alive otherwise.
    /// Pass the value of `SwimConfig.DownIsFinal`.
    member state.Self(downIsFinal: bool) : MemberRecord<'Id> =
        let record =
            if state.Connection <> ConnectionState.Defunct then
                MemberRecord.alive state.Identity state.Incarnation
            elif state.HasLeft then
                MemberRecord.left state.Identity
            else
                MemberRecord.down state.Identity state.Incarnation

        MemberRecord.normal downIsFinal record

    /// Returns the local member, its connection, and the first ten records of its table as one line of text.
    override state.ToString() : string =
        let table = state.Members
        let shown = min table.Count 10

        let records =
            [
                for position in 0 .. shown - 1 do
                    let record = table[position]
                    $"{record.Identity} {record.Status}"

                if table.Count > shown then
                    $"{table.Count - shown} more"
            ]

        let others = String.Join(", ", records)
        $"{state.Identity}, incarnation {state.Incarnation}, {state.Connection}, members: [{others}]"

/// Functions that create and read the protocol state of a member.
[<RequireQualifiedAccess>]
module State =

    // R18.4
    /// The maximum number of members that unverified senders can add to the table in one probe period. The
    /// same limit applies separately to unsolicited datagrams from members that have answered a probe.
    [<Literal>]
    let MaxIntroductions = 1024

    /// Creates the initial state of a member that knows no other member. `randomSeed` determines all its
    /// random choices.
    let create (identity: 'Id) (randomSeed: uint64) : State<'Id> =
        // Every state is a copy of another one. The first has nothing yet, and is never seen.
        let nothing = RuntimeHelpers.GetUninitializedObject typeof<State<'Id>> :?> State<'Id>

        State(
            nothing,
            Identity = identity,
            Members = MemberTable.empty (),
            Tombstones = Tombstones.empty (),
            Updates = Backlog.empty (),
            Broadcasts = Backlog.empty (),
            Health = LocalHealth.good,
            RollCall = RollCall.none,
            Room = ItemRoom.standard,
            DownQuestions = DownQuestions.none,
            Probe = Probe.none 0u,
            Shared = SharedKnowledge.none (),
            Sync = SyncProgress.none,
            Claims = AddressClaims.none,
            Random = RandomGenerator.create randomSeed
        )

    /// Returns the records of the other members that are Alive or Suspect, in no particular order.
    let activeMembers (state: State<'Id>) : seq<MemberRecord<'Id>> =
        seq { for position in 0 .. state.Members.ActiveCount - 1 -> state.Members[position] }

    /// Returns the records of all other members in the table, including those that are Down.
    let allMembers (state: State<'Id>) : seq<MemberRecord<'Id>> =
        seq { for position in 0 .. state.Members.Count - 1 -> state.Members[position] }

    // R17.2
    /// Returns the shared states and events that the member stores, except those that it no longer passes on,
    /// such as old events.
    let sharedItems (state: State<'Id>) : seq<SharedItem<'Id>> =
        seq {
            for position in 0 .. state.Shared.Items.Count - 1 do
                if not state.Shared.Items.Rows[position].IsSpent then
                    state.Shared.Items[position]
        }

    /// Returns the membership updates in the gossip queue, each with the number of times that it may still be
    /// sent.
    let updatesBacklog (state: State<'Id>) : seq<struct (MemberRecord<'Id> * int)> =
        seq {
            for slot in 0 .. state.Updates.Count - 1 do
                let entry = state.Updates.Entries[slot]
                struct (entry.Item, entry.TransmissionsLeft)
        }
