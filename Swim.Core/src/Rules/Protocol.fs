namespace Swim.Core

open System
open Swim

/// The membership protocol as a pure function: the same rules, state and event give the same next state and
/// effects on every machine.
[<RequireQualifiedAccess>]
module Protocol =

    let private broadcastRoom (rules: Rules<'Id>) (state: State<'Id>) (receiver: 'Id) : int =
        let header =
            {
                Source = state.Identity
                SourceIncarnation = state.Incarnation
                Destination = receiver
                Kind = MessageKind.Gossip
                Named = Unchecked.defaultof<'Id>
                ProbeNumber = 0u
                Health = 0uy
            }

        rules.Config.MaxPacketSize
        - rules.Sizes.HeaderSize &header
        - Rules.UpdatesOverhead
        - Rules.BroadcastOverhead

    // R8.7
    /// Returns the size, in bytes, of the largest custom broadcast that fits in a `Gossip` packet of this
    /// member, to a receiver whose identity is as long as its own. It is less than 1 if none fits.
    let maxBroadcastSize (rules: Rules<'Id>) (state: State<'Id>) : int =
        broadcastRoom rules state state.Identity

    /// R8.7: whether a broadcast of this length is queued, and fits no packet to any active member. The search usually ends at the first member.
    /// A packet that has only broadcasts needs no count of updates, so it has a little more room than gossip.
    let internal isBroadcastStuck
        (rules: Rules<'Id>)
        (state: State<'Id>)
        (length: int)
        (isSentAlone: bool)
        : bool =
        let needed = length - (if isSentAlone then Rules.UpdatesOverhead else 0)
        let mutable fits = false
        let mutable isQueued = false
        let mutable position = 0

        while not fits && position < state.Members.ActiveCount do
            fits <- needed <= broadcastRoom rules state state.Members[position].Identity
            position <- position + 1

        if not fits then
            for slot in 0 .. state.Broadcasts.Count - 1 do
                isQueued <- isQueued || state.Broadcasts.Entries[slot].Item.Payload.Length = length

        isQueued

    // R14.7
    /// Whether the local member seems isolated: no member has answered its roll call (a ping of several
    /// members at once) for the minimum suspicion timeout. Either it is cut off, or all others are gone. If
    /// other packets still arrive, the time is `SuspectToDownAfter` times `MaxSuspicionFactor`. The result is
    /// false again once it has declared the others Down and is Idle, which among three members happens at once.
    let hearsNoMember (rules: Rules<'Id>) (state: State<'Id>) : bool =
        let call = state.RollCall

        call.IsUnheard
        && RollCall.isTelling &rules.Config state.Members.ActiveCount call.IsOneWay (call.Round - 1)

    let private acceptBroadcast (step: StepContext<'Id>) (state: State<'Id>) key (payload: Payload) =
        if payload.Length = 0 then
            step.Report SwimError.MalformedPacket
        elif payload.Length > maxBroadcastSize step.Rules state then
            step.Report SwimError.DataTooBig
        else
            UpdateQueue.enqueueBroadcast step key payload

    let private fire (step: StepContext<'Id>) (timer: Timer<'Id>) =
        match timer with
        | ProbeRandomMember token -> Probing.probeRandomMember step token
        | SendIndirectProbe(probed, token) -> Probing.sendIndirect step probed token
        | ChangeSuspectToDown(suspect, incarnation, confirmations, token) ->
            Merging.expire step suspect incarnation confirmations token
        | PeriodicAnnounce token -> PeriodicTasks.announce step token
        | PeriodicAnnounceDown token -> PeriodicTasks.announceDown step token
        | PeriodicGossip token -> PeriodicTasks.gossip step token
        | RemoveDown(identity, incarnation) -> Forgetting.forget step identity incarnation
        | RemoveTombstone sequence -> Forgetting.expireTombstone step sequence
        | ResetRenewals -> OwnIdentity.resetRenewals step
        | ResetReminders -> Receiving.resetReminders step
        | SendNack(origin, number) -> Helping.giveUp step origin number
        | AskDown sequence -> AskingDown.fire step sequence
        | SyncDue sequence -> Syncing.fire step sequence
        | ForgetEvent(owner, version) -> ForgettingEvents.forget step owner version

    /// R12.6: a member that left sends nothing of its own accord.
    let private unlessLeft (step: StepContext<'Id>) (operation: StepContext<'Id> -> unit) =
        if step.State.HasLeft then
            step.Report SwimError.NotConnected
        else
            operation step

    /// R9.6: answers the packet whose custom broadcasts the handler has judged.
    let private completeReply (step: StepContext<'Id>) =
        match step.State.Unanswered with
        | Some header ->
            step.Change().Unanswered <- None
            // Of the packet only the header was kept.
            Strangers.hearAgain step &header (step.Rules.Sizes.HeaderSize &header) |> ignore
            Receiving.answer step &header
        | None -> ()

    let private handle (step: StepContext<'Id>) (state: State<'Id>) (event: inref<Event<'Id>>) =
        match event with
        | PacketReceived packet -> Receiving.receive step &packet
        | TimerFired timer -> fire step timer
        | AnnounceTo destination ->
            unlessLeft step (fun step -> Sending.send step destination Message.announce)
        | GossipNow -> unlessLeft step Sending.gossip
        | BroadcastNow -> unlessLeft step Sending.broadcast
        | LeaveCluster -> OwnIdentity.leave step
        | ChangeIdentity next -> OwnIdentity.changeIdentity step next
        | ReuseDownIdentity -> OwnIdentity.reuseDownIdentity step
        | ApplyMany(updates, disseminate) ->
            Receiving.applyMany step (if disseminate then UpdateOrigin.gossip else UpdateOrigin.known) updates
        | HealthObserved isHealthy -> Health.observe step isHealthy
        | StreamFailed peer -> Syncing.continueByDatagrams step peer
        | PortReportedClosed peer -> Crashes.portClosed step peer
        | CrashSuspected peer -> Crashes.suspectCrash step peer
        | PassOnNews -> Relaying.passOn step
        | Share(kind, key, content) -> unlessLeft step (fun step -> Sharing.share step kind key content)
        | AnswerEvent(asked, content) ->
            unlessLeft step (fun step -> Answering.answerEvent step asked content)
        | BroadcastAccepted(key, payload) -> acceptBroadcast step state key payload
        | BroadcastsHandled -> completeReply step
        | ChangeState(StateChange.Fetch, item) -> Syncing.fetch step item.Owner
        | ChangeState(StateChange.RestateMetadata, item) -> Sharing.restateMetadata step item
        | ChangeState(change, item) -> Sharing.change step change item

    /// Takes a step in this working copy.
    let internal stepIn
        (step: StepContext<'Id>)
        (rules: Rules<'Id>)
        (state: State<'Id>)
        (event: inref<Event<'Id>>)
        : struct (State<'Id> * Effects<'Id>) =
        step.Begin(rules, state)

        // R9.5: another event than the answer of the handler completes the pending reply first.
        if not (event.IsBroadcastAccepted || event.IsBroadcastsHandled) then
            completeReply step

        handle step state &event
        step.Finish()

    /// Runs one step of the protocol: processes an input event, and returns the member's next state and the
    /// effects that the host must perform, in order. The cost depends on the event, not on the number of
    /// members. The step itself never throws. An exception from the application's code (identity operations,
    /// sizes, broadcast filter or keys) propagates to the caller, and `state` stays unchanged.
    let step
        (rules: Rules<'Id>)
        (state: State<'Id>)
        (event: Event<'Id>)
        : struct (State<'Id> * Effects<'Id>) =
        stepIn (StepContext<'Id>()) rules state &event
