namespace Swim.Simulation.Tests

open System
open Swim
open Swim.Core
open Swim.Simulation

/// The protocol with a mistake: a step wrapped around the real one.
[<AbstractClass>]
type Mistake(rule: string, name: string) =

    /// The rule that the mistake breaks.
    member _.Rule = rule

    /// The mistake, in words.
    member _.Name = name

    abstract Step<'Id when 'Id: equality> :
        Rules<'Id> * State<'Id> * Event<'Id> -> struct (State<'Id> * Effects<'Id>)

    interface IProtocol with
        member mistake.Runner<'Id when 'Id: equality>() = MistakenRunner<'Id>(mistake) :> StepRunner<'Id>

/// Takes steps with a mistake.
and [<Sealed>] MistakenRunner<'Id when 'Id: equality>(mistake: Mistake) =
    inherit StepRunner<'Id>()
    override _.Step(rules, state, event) = mistake.Step(rules, state, event)

/// Building blocks of mistakes: changes of the event before a step, of the state and the effects after it.
[<RequireQualifiedAccess>]
module Mistake =

    let private effects (items: Effect<'Id> seq) : Effects<'Id> =
        Effects<'Id>.Of(ReadOnlySpan(Array.ofSeq items))

    /// Replaces each effect by others.
    let collect
        (change: Effect<'Id> -> Effect<'Id> list)
        (struct (after: State<'Id>, before: Effects<'Id>))
        : struct (State<'Id> * Effects<'Id>) =
        struct (after, effects (Seq.collect change before))

    /// Removes some effects.
    let without (isLost: Effect<'Id> -> bool) step =
        collect (fun effect -> if isLost effect then [] else [ effect ]) step

    /// Changes the packets that are sent.
    let sending (change: Packet<'Id> -> Packet<'Id>) step =
        collect
            (function
            | Send packet -> [ Send(change packet) ]
            | effect -> [ effect ])
            step

    /// Adds an effect at the end.
    let also (more: Effect<'Id>) (struct (after: State<'Id>, before: Effects<'Id>)) =
        struct (after, effects (Seq.append before [ more ]))

    /// Changes the state after the step.
    let ending (change: State<'Id> -> State<'Id>) (struct (after: State<'Id>, before: Effects<'Id>)) =
        struct (change after, before)

    /// A copy of a state with some fields changed.
    let change (set: State<'Id> -> unit) (state: State<'Id>) : State<'Id> =
        let copy = state.Copy()
        set copy
        copy

    /// Changes fields of the state after the step.
    let setting (set: State<'Id> -> unit) step = ending (change set) step

    /// Takes all steps with another configuration than the member has.
    let configured rule name (wrong: SwimConfig -> SwimConfig) : Mistake =
        { new Mistake(rule, name) with
            override _.Step(rules, state, event) =
                Protocol.step { rules with Config = wrong rules.Config } state event
        }

    let withoutTimers (isLost: Timer<'Id> -> bool) step =
        step
        |> without (function
            | Schedule(timer, _) -> isLost timer
            | _ -> false)

    let withoutPackets (kind: MessageKind) step =
        step
        |> without (function
            | Send packet -> packet.Header.Kind = kind
            | _ -> false)

    /// The record at the address of this identity.
    let known (rules: Rules<'Id>) (identity: 'Id) (state: State<'Id>) : MemberRecord<'Id> voption =
        MemberTable.tryFind rules.Identities identity state.Members

    /// The state with what it remembers of a suspicion changed; the same if there is no suspicion of this identity.
    let internal changeSuspicion
        (rules: Rules<'Id>)
        (identity: 'Id)
        (next: Suspicion<'Id> -> Suspicion<'Id>)
        (state: State<'Id>)
        : State<'Id> =
        let position = MemberTable.findActive rules.Identities identity state.Members

        if position < 0 || isNull state.Members.Rows[position].Suspicion then
            state
        else
            let row = state.Members.Rows[position]
            let changed = Row.withSuspicion (next row.Suspicion) row
            let members = MemberTable.setRow (Owner()) position &changed state.Members
            state |> change (fun copy -> copy.Members <- members)

    /// A packet from this member.
    let packet (state: State<'Id>) (destination: 'Id) (message: Message<'Id>) : Packet<'Id> =
        Packet.create
            {
                Source = state.Identity
                SourceIncarnation = state.Incarnation
                Destination = destination
                Kind = message.Kind
                Named = message.Named
                ProbeNumber = message.ProbeNumber
                Health = 0uy
            }
            ArraySegment.Empty
            ArraySegment.Empty
