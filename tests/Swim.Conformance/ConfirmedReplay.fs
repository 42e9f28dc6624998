/// Takes a step of the observer of `tla/membership/SwimSuspicion.tla` in the core, and says where the two differ (R14.2 to R14.4).
[<RequireQualifiedAccess>]
module Swim.Conformance.ConfirmedReplay

open System
open Swim
open Swim.Core
open Swim.Conformance.ConfirmedTable

/// The suspicion of a cluster lasts for 10 periods for each power of ten, and 6 times as long without confirmation.
let private config =
    { SwimConfig.Simple() with
        MaxTransmissions = 255
        MaxPacketSize = 65507
        DownIsFinal = false
        ProbePeriod = TimeSpan.FromSeconds 1.0
        SuspectToDownAfter = TimeSpan.FromSeconds 1.0
        SuspicionMultiplier = 10
        SuspicionConfirmations = 2
        MaxSuspicionFactor = 6
        MaxLocalHealth = 7
        AccountableAccusers = true
    }

let private sizes =
    { new ISizes<ModelId> with
        member _.HeaderSize _ = 20
        member _.MemberSize _ = 8
    }

let private rules = Rules.create config (Abstraction.identities Set.empty) sizes

// The model's lives and health, and what they are in the core.

let private suspect: ModelId = { Address = 1; Generation = 1 }
let private us (life: int) : ModelId = { Address = 0; Generation = life }
let private tokenOf (life: int) = uint64 life + 5UL
let private lifeOf (token: uint64) = int token - 5

/// The best of poor health, and the worst of good health (R14.3).
let private scoreOf (health: string) = if health = "poor" then 3 else 2

let private healthOf (score: int) = if score >= 3 then "poor" else "good"

/// The members beside us and the suspect: with them as many can confirm as the model wants. The accuser is one of them
/// unless it is a stranger.
let private others (step: ConfirmedStep) : (ModelId * string) list =
    let accuser =
        match step.Event with
        | HearSuspect(accuser, standing, _) when standing <> "stranger" && accuser <> suspect ->
            [ accuser, standing ]
        | _ -> []

    let count =
        match step.Before.Size with
        | 2 -> 4
        | size -> size

    accuser @ [ for address in 11..14 -> { Address = address; Generation = 1 }, "good" ]
    |> List.truncate count

/// In milliseconds: the time of a suspicion that so many members confirmed, with the logarithms written out. The number
/// wanted tells how many members were known when it began.
let private timeout (observer: Observer) (confirmations: int) : int =
    let shortest = 10 * [ 301; 477; 778 ][observer.Wanted]

    match observer.Wanted, confirmations with
    | wanted, confirmations when confirmations >= wanted -> shortest
    | _, 0 -> 6 * shortest
    | _ -> (6000 * shortest - 5 * shortest * 631) / 1000

// The core's state for the model's.

let private suspicionOf (observer: Observer) : Suspicion<ModelId> =
    if observer.Status <> "suspect" then
        null
    else
        let isNamed = observer.First <> noOne
        let first: ModelId = { Address = observer.First; Generation = 1 }

        let voices =
            [
                for address, generation in observer.Voices -> { Address = address; Generation = generation }
            ]

        let time confirmations = TimeSpan.FromMilliseconds(float (timeout observer confirmations))

        Suspicion(
            (if isNamed then Accuser first else null),
            (if isNamed then voices @ [ first ] else voices),
            observer.Wanted,
            observer.Pending,
            observer.IsProlonged,
            false,
            tokenOf observer.Since,
            time observer.Wanted,
            time 0
        )

let private stateOf (step: ConfirmedStep) : State<ModelId> =
    let observer = step.Before
    let mutable random = RandomGenerator.create 1UL
    let mutable table = MemberTable.empty ()

    let insert row =
        table <- MemberTable.insert (IdentityComparer.Of rules.Identities) (Owner()) &random row table

    let record =
        Abstraction.ofRecord
            suspect.Address
            { Generation = 1; Incarnation = observer.Incarnation; Status = observer.Status }

    insert (Row.create record -1 (suspicionOf observer))

    for identity, health in others step do
        let row = Row.create (MemberRecord.alive identity 0us) -1 null
        insert { row with Remarks = Remarks.Of(byte (scoreOf health), 0uy, false) }

    State(
        State.create (us observer.Life) 1UL,
        Connection = (if table.ActiveCount > 0 then ConnectionState.Active else ConnectionState.Idle),
        Token = tokenOf observer.Life,
        Members = table,
        Health =
            { LocalHealth.good with
                Score = scoreOf observer.Health
                IsImpaired = observer.IsImpaired
            }
    )

/// A probe of the suspect that all helpers say failed, or all but the last.
let private probing (step: ConfirmedStep) (incarnation: int) (nacked: ModelId list) helpers : State<ModelId> =
    let state = stateOf step

    state.Probe <-
        { state.Probe with
            Target = ValueSome(MemberRecord.alive suspect (uint16 incarnation))
            ReachedIndirect = true
            Helpers = helpers
            Nacks = nacked
        }

    state

let private nack (source: ModelId) (destination: ModelId) : Event<ModelId> =
    let header =
        {
            Source = source
            SourceIncarnation = 0us
            Destination = destination
            Kind = MessageKind.Nack
            Named = Unchecked.defaultof<ModelId>
            ProbeNumber = 0u
            Health = 0uy
        }

    PacketReceived(Packet.create header ArraySegment.Empty ArraySegment.Empty)

/// The ways to take a step. A probe fails at the end of its period, or by the last Nack (R14.1).
let private plays (step: ConfirmedStep) : (State<ModelId> * Event<ModelId>) list =
    let apply record = [ stateOf step, ApplyMany(ArraySegment [| record |], true) ]

    match step.Event with
    | HearSuspect(accuser, _, incarnation) when accuser.Address = noOne ->
        apply (MemberRecord.suspect suspect (uint16 incarnation))
    | HearSuspect(accuser, _, incarnation) ->
        apply (MemberRecord.accused suspect (uint16 incarnation) accuser)
    | HearAlive incarnation -> apply (MemberRecord.alive suspect (uint16 incarnation))
    | FailProbe incarnation ->
        let helpers = List.map fst (others step)
        let periodIsOver = TimerFired(ProbeRandomMember(tokenOf step.Before.Life))

        [
            probing step incarnation [ us 9 ] [ us 9 ], periodIsOver

            if not helpers.IsEmpty then
                probing step incarnation helpers.Tail helpers, nack helpers.Head (us step.Before.Life)
        ]
    | Expire(incarnation, confirmations, life) ->
        [
            stateOf step,
            TimerFired(ChangeSuspectToDown(suspect, uint16 incarnation, confirmations, tokenOf life))
        ]
    | ObserverEvent.ChangeIdentity ->
        [ stateOf step, Event<ModelId>.ChangeIdentity(us (step.Before.Life + 1)) ]

// The model's words for what came of it.

let private rowOf (state: State<ModelId>) : Row<ModelId> =
    state.Members.Rows[MemberTable.find rules.Identities suspect state.Members]

/// When there is no suspicion, the model remembers nothing of one.
let private observerOf (step: ConfirmedStep) (before: State<ModelId>) (after: State<ModelId>) : Observer =
    let row = rowOf after

    let known =
        { step.Before with
            Status = (Abstraction.recordOf id (Row.record &row)).Status
            Incarnation = int row.Incarnation
            Wanted = step.Before.Size
            First = noOne
            Voices = Set.empty
            Pending = 0
            Since = 0
            // With the last active member a life ends (R4.3), which the model leaves out.
            Life =
                (if before.Connection <> after.Connection then
                     step.Before.Life
                 else
                     lifeOf after.Token)
            IsProlonged = false
            Health = healthOf after.Health.Score
            IsImpaired = after.Health.IsImpaired
        }

    if isNull row.Suspicion then
        known
    else
        let voices = row.Suspicion.Accusers |> List.truncate row.Suspicion.Confirmations

        { known with
            Wanted = row.Suspicion.Wanted
            First =
                (if isNull row.Suspicion.First then
                     noOne
                 else
                     row.Suspicion.First.Identity.Address)
            Voices = set [ for voice in voices -> voice.Address, voice.Generation ]
            Pending = row.Suspicion.Pending
            Since = lifeOf row.Suspicion.Token
            IsProlonged = row.Suspicion.IsProlonged
        }

/// The timers of the suspicion that a step sets, each with its time in milliseconds.
let private timersOf (effects: Effects<ModelId>) =
    set
        [
            for effect in effects do
                match effect with
                | Schedule(ChangeSuspectToDown(identity, incarnation, confirmations, token), after) when
                    identity = suspect
                    ->
                    (int incarnation, confirmations, lifeOf token), int after.TotalMilliseconds
                | _ -> ()
        ]

/// The same timers as the model says: a stage lasts until the suspicion would end with one confirmation less.
let private expectedTimers (step: ConfirmedStep) =
    let isProlonged = step.After.IsProlonged && not step.Before.IsProlonged

    let after confirmations =
        match step.Event with
        | Expire _ when isProlonged -> timeout step.After 0
        | Expire _ when step.After.Wanted = step.Before.Wanted && confirmations = step.Before.Pending - 1 ->
            timeout step.After confirmations - timeout step.After (confirmations + 1)
        | _ -> timeout step.After step.After.Wanted

    set [ for _, confirmations, _ as timer in step.Timers -> timer, after confirmations ]

/// Whether the suspicion, if there is one, has its shortest and its longest time: they follow from the number wanted.
let private hasItsTimes (step: ConfirmedStep) (after: State<ModelId>) =
    match (rowOf after).Suspicion with
    | null -> true
    | suspicion ->
        int suspicion.Shortest.TotalMilliseconds = timeout step.After step.After.Wanted
        && int suspicion.Longest.TotalMilliseconds = timeout step.After 0

/// Whether a record of the suspect with this status is disseminated.
let private isTold (status: MemberStatus) (after: State<ModelId>) =
    State.updatesBacklog after
    |> Seq.exists (fun struct (record, _) -> record.Identity = suspect && record.Status = status)

/// What differs between the model and the core; nothing if the core takes the step as the model does.
let compare (step: ConfirmedStep) : string list =
    [
        for state, event in plays step do
            let struct (after, effects) = Protocol.step rules state event
            let observer = observerOf step state after
            let timers = timersOf effects

            if observer <> step.After then
                $"the model knows %0A{step.After}, the core %0A{observer}"

            if timers <> expectedTimers step then
                $"the model sets %0A{expectedTimers step}, the core %0A{timers}"

            if not (hasItsTimes step after) then
                "the suspicion has another shortest or longest time"

            // What is declared Down at once is disseminated as Down.
            if step.After.Status = "suspect" && isTold MemberStatus.Suspect after <> step.IsPassedOn then
                $"only one of the two disseminates a Suspect record: the model {step.IsPassedOn}"

            if isTold MemberStatus.Down after <> step.IsToldDown then
                $"only one of the two disseminates a Down: the model {step.IsToldDown}"
    ]
