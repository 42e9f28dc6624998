/// Replays a step of `tla/membership/CrashRules.tla` in the core, and reports where the core and the model differ (R14.12, R14.13).
[<RequireQualifiedAccess>]
module Swim.Conformance.CrashReplay

open System
open System.Text.Json
open Swim
open Swim.Core

/// What a member of the model knows of the target and of itself.
type Known =
    {
        Status: string
        IsUnreachable: bool
        HasLinkFault: bool
        IsImpaired: bool
        DownIsFinal: bool
    }

/// An operator of the model with its arguments.
type Operator =
    | PortClosed
    | NoteFailure of hasNack: bool * isStale: bool
    | SuspectCrash of hasThird: bool
    | HearRequest of isZero: bool * hasSuspicion: bool

type Step =
    {
        Operator: Operator
        Before: Known
        After: Known
        /// Whether the member sends `PingReq(target, 0)`.
        Asks: bool
        Line: string
    }

let table = "crash-transitions"

let private known (json: JsonElement) : Known =
    let flag (name: string) : bool = (Tables.get name json).GetBoolean()

    {
        Status = Tables.get "st" json |> Tables.text
        IsUnreachable = flag "unreachable"
        HasLinkFault = flag "linkFault"
        IsImpaired = flag "impaired"
        DownIsFinal = flag "final"
    }

let private parse (line: string) : Step =
    use document = JsonDocument.Parse line
    let json = document.RootElement

    let flags = Tables.get "argument" json |> Tables.items |> List.map _.GetBoolean()

    {
        Operator =
            match Tables.get "op" json |> Tables.text, flags with
            | "PortClosed", [] -> PortClosed
            | "NoteFailure", [ hasNack; isStale ] -> NoteFailure(hasNack, isStale)
            | "SuspectCrash", [ hasThird ] -> SuspectCrash hasThird
            | "HearRequest", [ isZero; hasSuspicion ] -> HearRequest(isZero, hasSuspicion)
            | _ -> failwith $"{line} is no step of the model"
        Before = Tables.get "before" json |> known
        After = Tables.get "after" json |> known
        Asks = (Tables.get "asks" json).GetBoolean()
        Line = line
    }

let read () : Step list = Tables.lines table |> List.map parse

let private sizes =
    { new ISizes<ModelId> with
        member _.HeaderSize _ = 20
        member _.MemberSize _ = 8
    }

let private at (address: int) : ModelId = { Address = address; Generation = 1 }
let private target = at 1

/// The third member, which helps with our probe or asks us for help.
let private helper = at 2

/// Builds the core's state before a step. The target is at incarnation 1, so a stale probe is a probe of incarnation 0. The helper is the contact of
/// the roll call, so that other Downs stay out of gossip.
let private stateOf (rules: Rules<ModelId>) (step: Step) : State<ModelId> =
    let record =
        Abstraction.ofRecord 1 { Generation = 1; Incarnation = 1; Status = step.Before.Status }

    let third =
        if step.Operator = SuspectCrash false then
            MemberRecord.down helper 0us
        else
            MemberRecord.alive helper 0us

    let records = ArraySegment [| record; third |]

    let struct (joined, _) =
        Protocol.step rules (State.create (at 0) 1UL) (ApplyMany(records, false))

    let position = MemberTable.find rules.Identities target joined.Members
    let row = joined.Members.Rows[position]

    let marked =
        if step.Before.IsUnreachable then
            Row.withSuspicion (row.Suspicion.Unreachable()) row
        else
            row

    let changed =
        { marked with
            Remarks = Remarks.Of(0uy, Convert.ToByte step.Before.HasLinkFault, false)
        }

    State(
        joined,
        Members = MemberTable.setRow (Owner()) position &changed joined.Members,
        Health = { joined.Health with IsImpaired = step.Before.IsImpaired },
        RollCall = RollCall.withContact helper joined.RollCall
    )

let private request (isZero: bool) (hasSuspicion: bool) : Packet<ModelId> =
    let header: PacketHeader<ModelId> =
        {
            Source = helper
            SourceIncarnation = 0us
            Destination = at 0
            Kind = MessageKind.PingReq
            Named = target
            ProbeNumber = if isZero then 0u else 1u
            Health = 0uy
        }

    let updates = if hasSuspicion then [| MemberRecord.accused target 1us helper |] else [||]
    Packet.create header (ArraySegment updates) ArraySegment.Empty

let private isRequest (effect: Effect<ModelId>) : bool =
    match effect with
    | Send { Header = header } ->
        header.Kind = MessageKind.PingReq && header.ProbeNumber = 0u && header.Named = target
    | _ -> false

let private take (rules: Rules<ModelId>) (step: Step) : struct (State<ModelId> * Effects<ModelId>) =
    let state = stateOf rules step

    let event =
        match step.Operator with
        | PortClosed -> PortReportedClosed target
        | SuspectCrash _ -> CrashSuspected target
        | HearRequest(isZero, hasSuspicion) -> PacketReceived(request isZero hasSuspicion)
        | NoteFailure(hasNack, isStale) ->
            state.Probe <-
                { state.Probe with
                    Target = ValueSome(MemberRecord.alive target (if isStale then 0us else 1us))
                    ReachedIndirect = true
                    Helpers = [ helper ]
                    Nacks = if hasNack then [ helper ] else []
                }

            TimerFired(ProbeRandomMember state.Token)

    Protocol.step rules state event

/// Returns the differences between the core and the model in words, or an empty list if the core does what the model does.
let compare (step: Step) : string list =
    let config = { SwimConfig.Lan() with DownIsFinal = step.Before.DownIsFinal }
    let rules = Rules.create config (Abstraction.identities Set.empty) sizes
    let struct (after, effects) = take rules step
    let asks = Seq.exists isRequest effects
    let row = after.Members.Rows[MemberTable.find rules.Identities target after.Members]
    let status = (Abstraction.recordOf id (Row.record &row)).Status
    let isUnreachable = not (isNull row.Suspicion) && row.Suspicion.IsUnreachable

    let isSpread =
        State.updatesBacklog after |> Seq.exists (fun struct (update, _) -> not update.IsActive)

    [
        if status <> step.After.Status then
            $"the target is {status}, and in the model {step.After.Status}"
        if isUnreachable <> step.After.IsUnreachable then
            $"unreachable is {isUnreachable}, and in the model {step.After.IsUnreachable}"
        if isSpread <> (step.After.Status = "down") then
            $"whether a Down is disseminated is {isSpread}"
        if asks <> step.Asks then
            $"whether helpers are asked to check the ports is {asks}"
    ]
