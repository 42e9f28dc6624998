namespace Swim.Core

open System
open Swim

/// The working copy of one step. Most steps change nothing, so the state is copied only at the first change. No caller
/// sees the copy before the step ends, and a step that throws simply drops it. A context can be reused for the next step.
[<Sealed>]
type internal StepContext<'Id when 'Id: equality>() =

    [<DefaultValue(false)>]
    val mutable Random: RandomGenerator

    [<DefaultValue(false)>]
    val mutable Budget: AnswerBudget<'Id>

    let mutable state: State<'Id> = Unchecked.defaultof<_>
    let mutable isCopy = false
    let mutable rules: Rules<'Id> = Unchecked.defaultof<_>
    let mutable comparer: IdentityComparer<'Id> = null
    let mutable owner: Owner = null
    let outbox = Outbox<'Id>()
    let draw = RandomDraw()
    let hints = PositionHints()

    /// Begins a step from this state. Nothing remains of an earlier step, even of one that threw.
    member step.Begin(startRules: Rules<'Id>, start: State<'Id>) : unit =
        if not (obj.ReferenceEquals(startRules, rules)) then
            rules <- startRules
            comparer <- IdentityComparer.Of startRules.Identities

        state <- start
        isCopy <- false
        owner <- null
        outbox.Clear()
        step.Channel <- PacketChannel.Datagram
        step.Hearsay <- Hearsay.Trusted
        step.Budget.IsBound <- false
        step.Random <- start.Random

    /// How the packet that the step handles came.
    member val Channel = PacketChannel.Datagram with get, set

    member val Hearsay = Hearsay.Trusted with get, set

    member _.Comparer = comparer
    member _.Hints = hints
    member _.Rules = rules
    member _.Identities = rules.Identities

    /// Whether Down is final for an identity (R12.8), or can be refuted (R13).
    member _.DownIsFinal = rules.Config.DownIsFinal

    /// The number of members that are known, this one included (R15.1).
    member _.KnownMembers = state.Members.ActiveCount + 1

    /// The number of packets that carry an update or a custom broadcast (R15.1).
    member step.Transmissions: int = Sizing.transmissions &rules.Config step.KnownMembers

    /// The current state, for reading.
    member _.State = state

    /// R16.1: what we add ourselves to the digest: our record, and what we say of ourselves.
    member _.OwnDigest: uint64 = state.OwnDigest

    /// R16.1: the sum of all that we know, ourselves included; never 0. Only while we are Active.
    member _.Digest: uint64 = state.Digest

    /// Our own record.
    member _.Self: MemberRecord<'Id> = state.Self rules.Config.DownIsFinal

    /// The record that ends an identity for good: its member left, or continued under another one (R13.2).
    member _.Departed(identity: 'Id) : MemberRecord<'Id> =
        MemberRecord.normal rules.Config.DownIsFinal (MemberRecord.left identity)

    /// The current state, for changing.
    member _.Change() : State<'Id> =
        if not isCopy then
            state <- state.Copy()
            isCopy <- true

        state

    // A collection that this step owns already is changed in place, and is set as the same object.

    member step.SetMembers(table: MemberTable<'Id>) =
        if not (obj.ReferenceEquals(table, state.Members)) then
            step.Change().Members <- table

    member step.SetTombstones(stones: Tombstones<'Id>) =
        if not (obj.ReferenceEquals(stones, state.Tombstones)) then
            step.Change().Tombstones <- stones

    member step.SetUpdates(backlog: Backlog<MemberRecord<'Id>>) =
        if not (obj.ReferenceEquals(backlog, state.Updates)) then
            step.Change().Updates <- backlog

    member step.SetBroadcasts(backlog: Backlog<BroadcastItem>) =
        if not (obj.ReferenceEquals(backlog, state.Broadcasts)) then
            step.Change().Broadcasts <- backlog

    member step.SetShared(shared: SharedKnowledge<'Id>) = step.Change().Shared <- shared

    /// R17.10: whether the table has room for a state, an event or an answer.
    member _.HasRoom(claim: RoomClaim, item: SharedItem<'Id>) : bool =
        let claim =
            if RuleEdition.hasIndependentKeys state.RuleEdition then
                claim
            else
                RoomClaim.Earlier

        ItemTable.hasRoom rules.Identities state.Room claim item state.Shared.Items

    /// The owner of the nodes that this step makes.
    member _.Owner: Owner =
        if isNull owner then
            owner <- Owner()

        owner

    member _.Outbox = outbox

    /// The draw, for one choice at a time.
    member _.Draw = draw

    member _.Emit(effect: Effect<'Id>) : unit = outbox.Add effect

    member _.Notify(event: SwimEvent<'Id>) : unit = outbox.Add(Notify event)

    /// Notifies an event about this member itself, whose record was `previous`.
    member step.NotifyOwn(kind: SwimEventKind, previous: MemberRecord<'Id>, cause: ChangeCause) =
        step.Notify(SwimEvent.own kind previous step.Self cause)

    member step.Schedule(timer: Timer<'Id>, after: TimeSpan) = step.Emit(Schedule(timer, after))

    member step.Report(error: SwimError) = step.Emit(Report error)

    /// Whether this is exactly our identity.
    member _.IsOurs(other: inref<'Id>) : bool = comparer.IsSame(&state.IdentityReference, &other)

    member step.IsOurs(other: 'Id) : bool = step.IsOurs &other

    /// Whether this is any identity at our address.
    member _.IsAtOurAddress(other: inref<'Id>) : bool =
        comparer.HasSameAddress(&state.IdentityReference, &other)

    member step.IsAtOurAddress(other: 'Id) : bool = step.IsAtOurAddress &other

    /// Whether we judge other members: we are Active, our host can be trusted, and we hear others (R7.5, R14.4, R14.7).
    member _.MayJudge =
        state.Connection = ConnectionState.Active
        && not state.Health.IsImpaired
        && not state.RollCall.IsUnheard

    /// Whether this is the current token (R4.5).
    member _.IsCurrent(token: uint64) = token = state.Token

    /// Ends the step, and returns the state after it and its effects.
    member step.Finish() : struct (State<'Id> * Effects<'Id>) =
        if step.Random.Seed <> state.Random.Seed then
            step.Change().Random <- step.Random

        let after = state

        // Without the owner, no later step can change the nodes of this state in place.
        owner <- null
        state <- Unchecked.defaultof<_>
        struct (after, outbox.TakeEffects())
