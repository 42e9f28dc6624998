namespace Swim.Core

open Swim

/// One step as an observer sees it. `History` has taken the step in already.
[<NoEquality; NoComparison>]
type Observation<'Id when 'Id: equality> =
    {
        Rules: Rules<'Id>
        Before: State<'Id>
        Event: Event<'Id>
        After: State<'Id>
        Effects: Effects<'Id>
        History: History<'Id>
    }

/// A property that holds after every step of every member.
[<NoEquality; NoComparison>]
type Invariant<'Id when 'Id: equality> =
    {
        /// The name, the same in the TLA+ specification where it is stated there.
        Name: string
        /// The rule that it guards.
        Rule: string
        /// Whether it holds.
        Holds: Observation<'Id> -> bool
    }

/// Shorthands for the checks. They run after every step of long simulations, so they go through tables with plain
/// loops.
[<RequireQualifiedAccess>]
module internal Observation =

    let same (seen: Observation<'Id>) (left: 'Id) (right: 'Id) =
        seen.Rules.Identities.SameIdentity(left, right)

    /// R18.4: whether the table may have been full during the step. Taking a new identity removes the record of that
    /// identity, so such a step can fill the table and still end with a free place.
    let mayHaveBeenFull (seen: Observation<'Id>) : bool =
        let freed = if same seen seen.Before.Identity seen.After.Identity then 0 else 1
        seen.After.Members.Count + freed >= seen.Rules.Config.MaxMembers

    /// Whether Down is final in this cluster (R12.8), or can be refuted (R13).
    let downIsFinal (seen: Observation<'Id>) = seen.Rules.Config.DownIsFinal

    /// The record that ends this identity for good (R13.2).
    let departed (seen: Observation<'Id>) (identity: 'Id) : MemberRecord<'Id> =
        MemberRecord.normal (downIsFinal seen) (MemberRecord.left identity)

    /// Whether two records say the same of a member, apart from who raised the suspicion (R14.2).
    let agree (left: MemberRecord<'Id>) (right: MemberRecord<'Id>) =
        { left with Accuser = null } = { right with Accuser = null }

    /// R2.2, R13.1: whether `update` is newer than `known`, a record of the same identity. The checks judge
    /// `MemberRecord.supersedes`, so they state the order a second time.
    let isNewer (seen: Observation<'Id>) (known: MemberRecord<'Id>) (update: MemberRecord<'Id>) : bool =
        let rank (record: MemberRecord<'Id>) : int =
            match record.Status with
            | MemberStatus.Alive -> 3 * int record.Incarnation
            | MemberStatus.Suspect -> 3 * int record.Incarnation + 1
            | _ when downIsFinal seen -> System.Int32.MaxValue
            | _ -> 3 * int record.Incarnation + 2

        rank update > rank known

    /// What is remembered of the suspicion of exactly this identity, or null.
    let suspicionOf (seen: Observation<'Id>) (state: State<'Id>) (identity: 'Id) : Suspicion<'Id> =
        let position = MemberTable.findActive seen.Rules.Identities identity state.Members
        if position < 0 then null else state.Members.Rows[position].Suspicion

    /// Whether the member judged others before the step (R7.5, R14.4, R14.7).
    let mayJudge (seen: Observation<'Id>) =
        seen.Before.Connection = ConnectionState.Active
        && not seen.Before.Health.IsImpaired
        && seen.Before.SilentPeriods < 2

    /// Whether this step is the end of a probe period, which concludes a probe (R7.2).
    let isConclusion (seen: Observation<'Id>) : bool =
        match seen.Event with
        | TimerFired(ProbeRandomMember token) ->
            token = seen.Before.Token
            && seen.Before.Connection = ConnectionState.Active
            && seen.Before.PendingReply.IsNone
        | _ -> false

    /// Whether `holds` is true of all numbers from `first` to `count` - 1.
    let inline forAll first count ([<InlineIfLambda>] holds: int -> bool) : bool =
        let mutable index = first

        while index < count && holds index do
            index <- index + 1

        index >= count

    /// Whether `holds` is true of all records of a table.
    let inline forAllRecords
        (table: MemberTable<'Id>)
        ([<InlineIfLambda>] holds: MemberRecord<'Id> -> bool)
        : bool =
        forAll 0 table.Count (fun position -> holds table[position])

    /// Whether `holds` is true of all updates in the backlog.
    let inline forAllUpdates
        (state: State<'Id>)
        ([<InlineIfLambda>] holds: BacklogEntry<MemberRecord<'Id>> -> bool)
        : bool =
        forAll 0 state.Updates.Count (fun slot -> holds state.Updates.Entries[slot])

    /// Whether `holds` is true of all packets that the step sends.
    let inline forAllPackets (seen: Observation<'Id>) ([<InlineIfLambda>] holds: Packet<'Id> -> bool) : bool =
        forAll 0 seen.Effects.Count (fun index ->
            match seen.Effects[index] with
            | Send packet -> holds packet
            | _ -> true)
