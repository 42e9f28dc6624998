/// Building blocks of mistakes: the real step, with a change of what goes in or of what comes out.
module Swim.Simulation.Tests.Mistake

open System
open Swim
open Swim.Core

/// A step with a mistake, which is given what the real one takes.
type Step<'Id when 'Id: equality> = Rules<'Id> * State<'Id> * Event<'Id> -> struct (State<'Id> * Effects<'Id>)

let real (rules: Rules<'Id>, state: State<'Id>, event: Event<'Id>) = Protocol.step rules state event

/// A copy of a state with some fields changed.
let changed (set: State<'Id> -> unit) (state: State<'Id>) : State<'Id> =
    let copy = state.Copy()
    set copy
    copy

/// Makes the mistake in the steps that are chosen, and in no other.
let onlyIf (isChosen: Rules<'Id> * State<'Id> * Event<'Id> -> bool) (mistake: Step<'Id>) : Step<'Id> =
    fun input -> if isChosen input then mistake input else real input

let onPacket (isChosen: PacketHeader<'Id> -> bool) : Step<'Id> -> Step<'Id> =
    onlyIf (function
        | _, _, PacketReceived packet -> isChosen packet.Header
        | _ -> false)

let on (kind: MessageKind) : Step<'Id> -> Step<'Id> = onPacket (fun header -> header.Kind = kind)

let onTimer (isChosen: Timer<'Id> -> bool) : Step<'Id> -> Step<'Id> =
    onlyIf (function
        | _, _, TimerFired timer -> isChosen timer
        | _ -> false)

/// Takes the step with another configuration than the member has.
let configured (wrong: SwimConfig -> SwimConfig) : Step<'Id> =
    fun (rules, state, event) -> real ({ rules with Config = wrong rules.Config }, state, event)

/// Changes the packet that arrives.
let receiving (change: Rules<'Id> -> State<'Id> -> Packet<'Id> -> Packet<'Id>) : Step<'Id> =
    function
    | rules, state, PacketReceived packet -> real (rules, state, PacketReceived(change rules state packet))
    | input -> real input

/// Changes the state before the step.
let beginning (set: Rules<'Id> -> State<'Id> -> unit) : Step<'Id> =
    fun (rules, state, event) -> real (rules, changed (set rules) state, event)

/// Changes the state after the step, knowing the one before.
let ending (set: State<'Id> -> State<'Id> -> unit) : Step<'Id> =
    fun (rules, state, event) ->
        let struct (after, effects) = real (rules, state, event)
        struct (changed (set state) after, effects)

/// Changes the effects of a step, knowing the states before and after.
let effecting
    (change: State<'Id> -> State<'Id> -> Effect<'Id> list -> Effect<'Id> list)
    (step: Step<'Id>)
    : Step<'Id> =
    fun (rules, state, event) ->
        let struct (after, effects) = step (rules, state, event)
        let items = change state after (List.ofSeq effects) |> Array.ofList
        struct (after, Effects<'Id>.Of(ReadOnlySpan items))

/// Changes the packets that are sent, knowing the states before and after.
let sending (change: State<'Id> -> State<'Id> -> Packet<'Id> -> Packet<'Id>) : Step<'Id> =
    real
    |> effecting (fun before after ->
        List.map (function
            | Send packet -> Send(change before after packet)
            | effect -> effect))

let without (isLost: Effect<'Id> -> bool) : Step<'Id> -> Step<'Id> =
    effecting (fun _ _ -> List.filter (isLost >> not))

let isTimer (isIt: Timer<'Id> -> bool) (effect: Effect<'Id>) =
    match effect with
    | Schedule(timer, _) -> isIt timer
    | _ -> false

let isSend (isIt: PacketHeader<'Id> -> bool) (effect: Effect<'Id>) =
    match effect with
    | Send packet -> isIt packet.Header
    | _ -> false

let isOf (kind: MessageKind) = isSend (fun header -> header.Kind = kind)

let withUpdates (updates: MemberRecord<'Id> seq) (packet: Packet<'Id>) =
    { packet with Updates = ArraySegment(Array.ofSeq updates) }

/// Answers the packet that arrives with one more, if the choice says so.
let answering
    (kind: MessageKind)
    (isChosen: Rules<'Id> -> State<'Id> -> PacketHeader<'Id> -> bool)
    : Step<'Id> =
    function
    | rules, state, (PacketReceived { Header = asked } as event) when isChosen rules state asked ->
        let answer (from: State<'Id>) =
            let header =
                { asked with
                    Source = from.Identity
                    SourceIncarnation = from.Incarnation
                    Destination = asked.Source
                    Kind = kind
                }

            Send(Packet.create header ArraySegment.Empty ArraySegment.Empty)

        effecting (fun _ after effects -> effects @ [ answer after ]) real (rules, state, event)
    | input -> real input

/// Changes the row of an active member, if there is one.
let internal changeRow
    (rules: Rules<'Id>)
    (identity: 'Id)
    (change: Row<'Id> -> Row<'Id>)
    (state: State<'Id>)
    =
    let position = MemberTable.findActive rules.Identities identity state.Members

    if position >= 0 then
        let row = change state.Members.Rows[position]
        state.Members <- MemberTable.setRow (Owner()) position &row state.Members
