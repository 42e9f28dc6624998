namespace Swim.Core

open Swim

/// Checks of the roll call (R14.7, R14.10, R14.11), the contact (R14.8) and the reunion (R14.9).
[<RequireQualifiedAccess>]
module internal RollCallChecks =

    let private countOurViewAlone (members: MemberTable<'Id>) : int =
        let mutable count = 0

        for position in members.ActiveCount .. members.Count - 1 do
            if members.Rows[position].Remarks.IsOurViewAlone then
                count <- count + 1

        count

    let private hasContact (seen: Observation<'Id>) (members: 'Id list) : bool =
        seen.Before.RollCall.Contact
        |> ValueOption.exists (fun contact -> List.exists (Observation.same seen contact) members)

    /// Whether this step concludes a probe that failed.
    let private isFailure (seen: Observation<'Id>) : bool =
        let probe = seen.Before.Probe

        Observation.isConclusion seen
        && probe.Target.IsSome
        && probe.ReachedIndirect
        && not probe.Answered
        && not seen.Before.Health.IsImpaired

    /// Whether the probe that failed asked no helper, as its target is not active any more.
    let private isMoot (seen: Observation<'Id>) : bool =
        let probe = seen.Before.Probe

        probe.Helpers.IsEmpty
        && not (MemberTable.isActive seen.Rules.Identities probe.Target.Value.Identity seen.Before.Members)

    /// R14.7: whether silence leads to a roll call.
    let mayCall (seen: Observation<'Id>) : bool =
        seen.Before.HasRollCall &seen.Rules.Config
        && seen.Before.Members.ActiveCount + countOurViewAlone seen.Before.Members >= 2

    /// R14.7: whether this step ends a round after which we are alone.
    let isAlone (seen: Observation<'Id>) : bool =
        let before = seen.Before

        isFailure seen
        && mayCall seen
        && RollCall.isComplete
            &seen.Rules.Config
            before.RuleEdition
            before.Members.ActiveCount
            before.RollCall

    /// R14.8: how much worse our health gets by the probe that failed.
    let costOfSilence (seen: Observation<'Id>) : int =
        let probe = seen.Before.Probe
        let wasAsked = hasContact seen probe.Helpers

        if hasContact seen probe.Nacks then -1
        elif not probe.Nacks.IsEmpty then (if wasAsked then 1 else 0)
        elif not seen.Before.RollCall.IsAnswered || isMoot seen then 0
        elif wasAsked then probe.Helpers.Length
        else 1

    /// R14.7: only an Active member whose host runs on time calls the roll, and all that it counts is within bounds.
    let rollCallsAreBounded (seen: Observation<'Id>) : bool =
        let state = seen.After

        RollCall.isBounded state.RollCall
        && (state.SilentPeriods = 0
            || (state.Connection = ConnectionState.Active && not state.Health.IsImpaired))
        && state.Members.OurViewAloneCount = countOurViewAlone state.Members

    /// The kind of the packet of this step, if an active member sent it to us during a roll call.
    let private heardInRollCall (seen: Observation<'Id>) : MessageKind voption =
        match ReceiveChecks.packet seen with
        | ValueSome packet when
            seen.Before.SilentPeriods > 0
            && ReceiveChecks.isForUs seen packet.Header
            && ReceiveChecks.isFromActive seen packet.Header
            ->
            ValueSome packet.Header.Kind
        | _ -> ValueNone

    let private isEndedBy (seen: Observation<'Id>) (kind: MessageKind) : bool =
        RollCall.isAnswer kind || not (RuleEdition.hasPatientRollCall seen.Before.RuleEdition)

    /// R14.10: no packet but an answer ends a roll call. The first other one begins it again, and later ones do not.
    let onlyAnswersEndRollCalls (seen: Observation<'Id>) : bool =
        match heardInRollCall seen with
        | ValueSome kind when not (isEndedBy seen kind) && seen.After.Token = seen.Before.Token ->
            seen.After.RollCall.IsOneWay
            && seen.After.SilentPeriods =
                (if seen.Before.RollCall.IsOneWay then seen.Before.SilentPeriods else 1)
        // Whether a full table had room for the sender cannot be told here.
        | _ when seen.Event.IsPacketReceived && (ReceiveChecks.packet seen).IsNone -> true
        | _ -> seen.Before.RollCall.IsOneWay || not seen.After.RollCall.IsOneWay

    /// R14.10, R14.11: a roll call declares members Down only after three rounds for each beyond four, or after the longest wait.
    /// If packets arrived meanwhile, it takes the longest wait.
    let theLoneHaveWaited (seen: Observation<'Id>) : bool =
        let before = seen.Before
        let config = seen.Rules.Config
        let longest = Sizing.longestSuspicion &config config.SuspectToDownAfter

        not (RuleEdition.hasPatientRollCall before.RuleEdition)
        || before.SilentPeriods = 0
        || not (isFailure seen)
        || seen.After.Members.ActiveCount = before.Members.ActiveCount
        || int64 before.SilentPeriods * config.ProbePeriod.Ticks >= longest.Ticks
        || (before.SilentPeriods >= 3 * (before.Members.ActiveCount - 4)
            && not before.RollCall.IsOneWay)

    /// R14.7: each probe of which no member said anything is one more round, nothing else is, and an answer of an active
    /// member ends the roll call.
    let onlySilenceCounts (seen: Observation<'Id>) : bool =
        let before = seen.Before

        match heardInRollCall seen with
        | ValueSome kind when isEndedBy seen kind -> seen.After.SilentPeriods = 0
        | _ when
            isFailure seen
            && mayCall seen
            && before.Probe.Nacks.IsEmpty
            && not before.RollCall.IsAnswered
            && (before.SilentPeriods > 0 || not (isMoot seen))
            ->
            seen.After.SilentPeriods = before.SilentPeriods + 1
            || seen.After.Connection = ConnectionState.Idle
        | _ -> seen.After.SilentPeriods <= before.SilentPeriods || before.PendingReply.IsSome

    /// R14.7: a member that is alone has the others Down in its own view, and neither they nor its digest show it.
    let theLoneTellNoOther (seen: Observation<'Id>) : bool =
        not (isAlone seen)
        || (seen.After.Members.ActiveCount = max 0 (seen.Before.Members.ActiveCount - RollCall.DownsPerRound)
            && seen.After.Members.Digest.Total = seen.Before.Members.Digest.Total
            && seen.After.Updates.Count <= seen.Before.Updates.Count
            && Observation.forAllPackets seen (fun packet -> packet.Header.Kind <> MessageKind.TurnUndead))

    /// R14.8: a contact that may help is among the helpers that are asked.
    let theContactIsAsked (seen: Observation<'Id>) : bool =
        match seen.Event, seen.Before.RollCall.Contact with
        | TimerFired(SendIndirectProbe(probed, _)), ValueSome contact when seen.Before.PendingReply.IsNone ->
            let position = MemberTable.findActive seen.Rules.Identities contact seen.Before.Members

            position < 0
            || seen.Before.Members[position].Status <> MemberStatus.Alive
            || Observation.same seen contact probed
            || Observation.forAllPackets seen (fun packet -> packet.Header.Kind <> MessageKind.PingReq)
            || hasContact seen seen.After.Probe.Helpers
        | _ -> true

    /// R14.8: a packet of an excused helper ends its excuse, and costs health. A Nack may also conclude a probe.
    let lateHelpersCount (seen: Observation<'Id>) : bool =
        match ReceiveChecks.packet seen with
        | ValueSome packet when
            List.exists (Observation.same seen packet.Header.Source) seen.Before.RollCall.Excused
            && packet.Header.Kind <> MessageKind.Nack
            && seen.After.Token = seen.Before.Token
            && ReceiveChecks.isForUs seen packet.Header
            && ReceiveChecks.isFromActive seen packet.Header
            ->
            seen.After.RollCall.Excused.Length < seen.Before.RollCall.Excused.Length
            && seen.After.Health.Score
               >= min (seen.Before.Health.Score + 1) seen.Rules.Config.MaxLocalHealth
        | _ -> true

    /// R14.9: while we have a contact, and syncs, no Down begins to wait for gossip but that of a member that left, or whose port is closed.
    let downsStayOnTheirSide (seen: Observation<'Id>) : bool =
        let waited (record: MemberRecord<'Id>) =
            not (Observation.forAllUpdates seen.Before (fun entry -> entry.Item <> record))

        not seen.Rules.Config.Syncs
        || seen.Before.RollCall.Contact.IsNone
        || seen.Event.IsPortReportedClosed
        || seen.Event.IsCrashSuspected
        || seen.After.Token <> seen.Before.Token
        || obj.ReferenceEquals(seen.Before.Members, seen.After.Members)
        || Observation.forAllUpdates seen.After (fun entry ->
            entry.Item.IsActive || entry.Item.HasLeft || waited entry.Item)
