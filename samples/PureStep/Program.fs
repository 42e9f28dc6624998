/// Takes steps of the protocol by hand, and then tests it with random traces of events.
module PureStep

open System
open FsCheck
open Swim
open Swim.Core

/// An identity is an address and a generation.
type Id = int * int

let rules: Rules<Id> = Rules.numbered (SwimConfig.Lan())

/// Member 2 asks member 1 to let it join. A step returns the next state, and leaves the old one as it was.
let join () : unit =
    let first = State.create (1, 1) 1UL

    let struct (_, requests) =
        Protocol.step rules (State.create (2, 1) 2UL) (AnnounceTo first.Identity)

    for request in requests do
        match request with
        | Send packet ->
            let struct (next, _) = Protocol.step rules first (PacketReceived packet)
            printfn $"{packet.Header}"
            printfn $"member 1 knew {first.Members.Count} others, and now knows {next.Members.Count}"
        | _ -> ()

join ()

/// What can happen to a member. FsCheck makes lists of these, and shrinks a list that fails.
type Action =
    /// The member hears of another one: its address, incarnation and status.
    | Hear of byte * byte * MemberStatus
    /// One of the pending timers is due.
    | Fire of byte
    | Leave

/// Returns the event for an action, and the timers that are still pending after it.
let eventOf (action: Action) (timers: Timer<Id> list) : Event<Id> * Timer<Id> list =
    match action with
    | Hear(address, incarnation, status) ->
        let record = MemberRecord.create (int address % 4, 1) (uint16 incarnation % 3us) status
        ApplyMany(ArraySegment [| record |], true), timers
    | Fire _ when timers.IsEmpty -> GossipNow, timers
    | Fire choice ->
        let index = int choice % timers.Length
        TimerFired timers[index], List.removeAt index timers
    | Leave -> LeaveCluster, timers

/// Plays a trace, and returns each step with its states and effects.
let play (trace: Action list) : Observation<Id> seq =
    seq {
        let history = History rules.Identities
        let mutable state = State.create (1, 1) 1UL
        let mutable timers = []

        for action in trace do
            let event, pending = eventOf action timers
            let struct (next, effects) = Protocol.step rules state event
            history.Observe(event, effects)

            yield
                {
                    Rules = rules
                    Before = state
                    Event = event
                    After = next
                    Effects = effects
                    History = history
                }

            let scheduled =
                effects
                |> Seq.choose (function
                    | Schedule(timer, _) -> Some timer
                    | _ -> None)

            state <- next
            timers <- pending @ List.ofSeq scheduled
    }

/// The library's own invariants hold after each step.
let breaksNoInvariant (trace: Action list) : bool = play trace |> Seq.forall (Checks.broken >> List.isEmpty)

/// A property of your own: a member that has left sends nothing more.
let isSilentAfterLeaving (trace: Action list) : bool =
    play trace
    |> Seq.forall (fun step -> not (step.Before.HasLeft && step.Effects |> Seq.exists _.IsSend))

let config: Config = Config.QuickThrowOnFailure.WithMaxTest 1000
Check.One(config.WithName "no invariant breaks", breaksNoInvariant)
Check.One(config.WithName "a member that has left is silent", isSilentAfterLeaving)
