namespace Swim.Conformance

open Swim
open Swim.Core

/// Which step of the model a step of the core is.
[<RequireQualifiedAccess>]
type TraceStep =
    | Receive
    /// The record of who did not answer, if any, and the address that is probed next.
    | Probe of failed: (int * int * int) option * target: int
    | SendIndirectProbe of target: int * helpers: int list
    | Expire of int * int * int
    | Forget of int * int * int
    | Unbury of int
    | Announce of ModelId
    | AnnounceTo of int list
    | AnnounceDown of int list
    | Gossip of int list
    | Leave
    | Reuse
    | Assume of ModelId
    /// R17.8: the host applies a record about this address, which a leaving member has handed over.
    | Apply of int * ModelRecord
    /// The probe period of a default member is over: the members that a roll call declares Down, in that order, and
    /// the address that is probed next, with the number of that probe.
    | ProbePeriod of silent: int list * target: int option * number: uint32
    /// R14.1: a helper gives up on the probe with this number.
    | Nack of origin: ModelId * number: uint32
    /// R14.4: the host reports whether it runs on time.
    | Health of isHealthy: bool
    /// R14.12: the host reports a closed port. The link has a fault if the last answered probe of that member needed helpers.
    | PortClosed of peer: ModelId * hasLinkFault: bool
    /// R14.13: the host reports the closed ports of a watched member, and these helpers are asked to check them too.
    | SuspectCrash of peer: ModelId * hasLinkFault: bool * helpers: int list
    /// R8.8: fresh news is passed on, and these members get the updates.
    | PassOn of int list
    /// R16: a sync may begin.
    | Sync
    /// R17: the caller does something with a shared item.
    | Share
    /// A timer with an old token, or something that is refused: nothing changes.
    | Nothing

[<RequireQualifiedAccess>]
module TraceStep =

    let private receivers (name: 'Id -> ModelId) (kind: MessageKind) (effects: Effects<'Id>) =
        [
            for effect in effects do
                match effect with
                | Send packet when packet.Header.Kind = kind -> (name packet.Header.Destination).Address
                | _ -> ()
        ]

    let private ofProbe (name: 'Id -> ModelId) (before: State<'Id>) effects =
        let failed =
            match before.Probe.Target with
            | ValueSome target when before.Probe.ReachedIndirect && not before.Probe.Answered ->
                let id = name target.Identity
                Some(id.Address, id.Generation, int target.Incarnation)
            | _ -> None

        match receivers name MessageKind.Ping effects with
        | [ target ] -> TraceStep.Probe(failed, target)
        | others -> failwith $"a probe pings one member, not {others}"

    let private ofIndirectProbe name (rules: Rules<'Id>) (before: State<'Id>) (probed: 'Id) effects =
        let isProbed (target: MemberRecord<'Id>) = rules.Identities.SameIdentity(target.Identity, probed)

        if
            ValueOption.exists isProbed before.Probe.Target
            && not before.Probe.Answered
            && MemberTable.isActive rules.Identities probed before.Members
        then
            TraceStep.SendIndirectProbe((name probed).Address, receivers name MessageKind.PingReq effects)
        else
            TraceStep.Nothing

    let private ofExpiry name (rules: Rules<'Id>) (before: State<'Id>) (suspect: 'Id) incarnation token =
        let stands =
            match MemberTable.tryFind rules.Identities suspect before.Members with
            | ValueSome known ->
                known.Status = MemberStatus.Suspect
                && known.Incarnation = incarnation
                && rules.Identities.SameIdentity(known.Identity, suspect)
            | ValueNone -> false

        // One that has to be set again stays out (R12.11).
        if stands && (token <> before.Token || before.Connection <> ConnectionState.Active) then
            TraceStep.Nothing
        else
            let id: ModelId = name suspect
            TraceStep.Expire(id.Address, id.Generation, int incarnation)

    let private ofTombstone (name: 'Id -> ModelId) (before: State<'Id>) sequence =
        let ring = before.Tombstones.Ring

        Seq.init ring.Count (fun slot -> ring[slot])
        |> Seq.tryFind (fun stone -> stone.Standing && stone.Sequence = sequence)
        |> Option.map (fun stone -> TraceStep.Unbury((name stone.Identity).Address))
        |> Option.defaultValue TraceStep.Nothing

    let private ofTimer name (rules: Rules<'Id>) (before: State<'Id>) (timer: Timer<'Id>) effects =
        let isActive = before.Connection = ConnectionState.Active

        let unless (isIdle: bool) (step: unit -> TraceStep) = if isIdle then TraceStep.Nothing else step ()

        match timer with
        | ProbeRandomMember token ->
            unless (token <> before.Token || not isActive) (fun () -> ofProbe name before effects)
        | SendIndirectProbe(probed, token) ->
            unless (token <> before.Token) (fun () -> ofIndirectProbe name rules before probed effects)
        | ChangeSuspectToDown(suspect, incarnation, _, token) ->
            ofExpiry name rules before suspect incarnation token
        | PeriodicAnnounce token ->
            unless (token <> before.Token || not isActive) (fun () ->
                TraceStep.AnnounceTo(receivers name MessageKind.Announce effects))
        | PeriodicAnnounceDown token ->
            unless (token <> before.Token || before.Connection = ConnectionState.Defunct) (fun () ->
                TraceStep.AnnounceDown(receivers name MessageKind.Announce effects))
        | PeriodicGossip token ->
            unless (token <> before.Token || not isActive) (fun () ->
                TraceStep.Gossip(receivers name MessageKind.Gossip effects))
        | RemoveDown(identity, incarnation) ->
            let id = name identity
            TraceStep.Forget(id.Address, id.Generation, int incarnation)
        | RemoveTombstone sequence -> ofTombstone name before sequence
        | ResetRenewals
        | ResetReminders
        | SendNack _
        | AskDown _
        | SyncDue _
        | ForgetEvent _ -> TraceStep.Nothing

    /// The step of the model. What was chosen at random is read off what was sent; all else follows from the
    /// event and the state before it.
    let ofStep (name: 'Id -> ModelId) (rules: Rules<'Id>) (before: State<'Id>) event effects : TraceStep =
        let refused = before.HasLeft

        match event with
        | PacketReceived _ -> TraceStep.Receive
        | TimerFired timer -> ofTimer name rules before timer effects
        | AnnounceTo _
        | GossipNow when refused -> TraceStep.Nothing
        | AnnounceTo destination -> TraceStep.Announce(name destination)
        | GossipNow -> TraceStep.Gossip(receivers name MessageKind.Gossip effects)
        | LeaveCluster -> TraceStep.Leave
        | ReuseDownIdentity when before.Connection <> ConnectionState.Defunct -> TraceStep.Nothing
        | ReuseDownIdentity -> TraceStep.Reuse
        | ChangeIdentity identity when rules.Identities.SameIdentity(before.Identity, identity) ->
            TraceStep.Nothing
        | ChangeIdentity identity -> TraceStep.Assume(name identity)
        | ApplyMany(updates, true) when updates.Count = 1 ->
            TraceStep.Apply((name updates[0].Identity).Address, Abstraction.recordOf name updates[0])
        // Without local health what the host observes changes nothing (R14.4).
        | HealthObserved _ when rules.Config.MaxLocalHealth = 0 -> TraceStep.Nothing
        // Without digests no member syncs, so nothing follows (R16.2).
        | StreamFailed _ when not rules.Config.Syncs -> TraceStep.Nothing
        | StreamFailed _
        | PortReportedClosed _
        | CrashSuspected _
        | PassOnNews
        | Share _
        | AnswerEvent _
        | ChangeState _
        | BroadcastNow
        | ApplyMany _
        | HealthObserved _
        | BroadcastAccepted _
        | BroadcastsHandled -> failwith $"%A{event} is not in the model"

    let private ofProbePeriod (name: 'Id -> ModelId) (after: State<'Id>) (effects: Effects<'Id>) : TraceStep =
        let silent =
            [
                for effect in effects do
                    match effect with
                    | Notify event when
                        event.Kind = SwimEventKind.MemberDown && event.Cause = ChangeCause.Probe
                        ->
                        (name event.Identity).Address
                    | _ -> ()
            ]

        match after.Probe.Target with
        | ValueSome target ->
            TraceStep.ProbePeriod(silent, Some (name target.Identity).Address, after.Probe.Number)
        | ValueNone -> TraceStep.ProbePeriod(silent, None, 0u)

    /// The same for a default member. The model itself works out whether its probe failed, and what the timer of a
    /// suspicion does.
    let ofDefaultStep
        (name: 'Id -> ModelId)
        (rules: Rules<'Id>)
        (before: State<'Id>)
        (event: Event<'Id>)
        (effects: Effects<'Id>)
        (after: State<'Id>)
        : TraceStep =
        let sent (kind: MessageKind) : int list = receivers name kind effects
        let isWaiting = before.Probe.Target.IsSome && not before.Probe.Answered

        let hasLinkFault (peer: 'Id) : bool =
            let position = MemberTable.findActive rules.Identities peer before.Members
            position >= 0 && before.Members.Rows[position].LinkFaults > 0uy

        match event with
        | TimerFired(ProbeRandomMember token) when token = before.Token -> ofProbePeriod name after effects
        | TimerFired(SendIndirectProbe(probed, token)) when token = before.Token && isWaiting ->
            TraceStep.SendIndirectProbe((name probed).Address, sent MessageKind.PingReq)
        | TimerFired(ChangeSuspectToDown(suspect, incarnation, _, _)) ->
            let id = name suspect
            TraceStep.Expire(id.Address, id.Generation, int incarnation)
        | TimerFired(SendNack(origin, number)) when not (sent MessageKind.Nack).IsEmpty ->
            TraceStep.Nack(name origin, number)
        | TimerFired(AskDown _) when not (sent MessageKind.Announce).IsEmpty ->
            TraceStep.AnnounceDown(sent MessageKind.Announce)
        | TimerFired(SyncDue _)
        | ChangeState(StateChange.Fetch, _)
        | StreamFailed _ -> TraceStep.Sync
        | HealthObserved isHealthy -> TraceStep.Health isHealthy
        | PortReportedClosed peer -> TraceStep.PortClosed(name peer, hasLinkFault peer)
        | CrashSuspected peer ->
            TraceStep.SuspectCrash(name peer, hasLinkFault peer, sent MessageKind.PingReq)
        | PassOnNews -> TraceStep.PassOn(sent MessageKind.Gossip)
        | PacketReceived _
        | TimerFired _
        | AnnounceTo _
        | GossipNow
        | LeaveCluster
        | ChangeIdentity _
        | ReuseDownIdentity
        | ApplyMany _
        | BroadcastNow
        | BroadcastAccepted _
        | BroadcastsHandled -> ofStep name rules before event effects
        // All other events are about shared items, and the model checks that they change nothing that it knows.
        | _ -> TraceStep.Share
