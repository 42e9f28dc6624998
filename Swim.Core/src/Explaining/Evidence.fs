namespace Swim.Core

open System
open Swim

/// An observation from one protocol step, such as a failed probe or a confirmed suspicion, that can explain
/// why a member went Down.
[<NoEquality; NoComparison>]
type internal Evidence<'TIdentity> =
    {
        /// The kind of the observation, such as a failed probe or a refuted suspicion.
        Kind: EvidenceKind
        /// The identity of the member that the observation is about.
        Identity: 'TIdentity
        /// The second identity of an observation: the earlier one for `Renamed`, `OwnRenewal` and
        /// `AddressConflict`, and the newer one that the observer knows for `SpokeAsOlder`. For other kinds
        /// it equals `Identity`.
        Previous: 'TIdentity
        /// The incarnation in the member record that the observation is about.
        Incarnation: uint16
        /// The number of the probe that the observation is about, or 0 if it is not about a probe.
        ProbeNumber: uint32
        // R14.1
        /// The other members that took part in the observation. For a failed probe, these are the helpers
        /// (members asked to ping the target) that reported no answer. For a forwarded answer, it is the
        /// helper that forwarded it. For a suspicion, they are its accusers, in order.
        Witnesses: 'TIdentity list
        /// The members from which the observer heard nothing: the helpers of a failed probe that did not
        /// reply, or the member itself if it was declared Down because it did not answer a roll call.
        Silent: 'TIdentity list
        // R14.2
        /// The number of confirmations with which the suspicion would have had its shortest timeout.
        Wanted: int
        // R14.2
        /// The timeout of the suspicion, given the confirmations that it had, or zero if that is not known.
        Allowed: TimeSpan
        // R18.4
        /// Whether the member, or an earlier identity at its address, had ever answered a probe of the
        /// observer.
        HasAnswered: bool
    }

// R7, R13, R14
/// Derives from protocol steps the observations that can explain why a member went Down. Running members,
/// recordings and simulations all use it.
[<RequireQualifiedAccess>]
module internal Evidence =

    let private between kind (before: MemberRecord<'Id>) (after: MemberRecord<'Id>) : Evidence<'Id> =
        {
            Kind = kind
            Identity = after.Identity
            Previous = before.Identity
            Incarnation = after.Incarnation
            ProbeNumber = 0u
            Witnesses = []
            Silent = []
            Wanted = 0
            Allowed = TimeSpan.Zero
            HasAnswered = false
        }

    let private about kind (record: MemberRecord<'Id>) : Evidence<'Id> = between kind record record

    let private rowOf (rules: Rules<'Id>) (state: State<'Id>) (identity: 'Id) : Row<'Id> voption =
        let position = MemberTable.find rules.Identities identity state.Members

        if position < 0 then ValueNone else ValueSome state.Members.Rows[position]

    let private timeOf (suspicion: Suspicion<'Id>) : TimeSpan =
        Suspicion.timeout suspicion.Wanted suspicion.Shortest suspicion.Longest suspicion.Confirmations

    /// A suspicion as the row has it: who raised and confirmed it, and how long it may last with that.
    let private ofSuspicion kind (record: MemberRecord<'Id>) (row: Row<'Id> voption) : Evidence<'Id> =
        match row with
        | ValueSome row when not (isNull row.Suspicion) ->
            let suspicion = row.Suspicion
            let allowed = timeOf suspicion

            { about kind record with
                Witnesses = List.rev suspicion.Accusers
                Wanted = suspicion.Wanted
                Allowed = if suspicion.IsProlonged then allowed + suspicion.Longest else allowed
                HasAnswered = row.Remarks.HasAnswered
            }
        | _ ->
            { about kind record with
                Witnesses = if isNull record.Accuser then [] else [ record.Accuser.Identity ]
                HasAnswered = row.IsSome && row.Value.Remarks.HasAnswered
            }

    /// The member whose confirmation ended a suspicion in the very step that brought it (R14.2): one that an update names,
    /// or else this one, by a failed probe. None if the timer of the suspicion fired.
    let private lastAccuser (rules: Rules<'Id>) (self: 'Id) (input: Event<'Id>) (row: Row<'Id>) : 'Id option =
        let confirms (record: MemberRecord<'Id>) =
            let isAccuser other = rules.Identities.SameAddress(other, record.Accuser.Identity)

            rules.Identities.SameIdentity(record.Identity, row.Identity)
            && not (isNull record.Accuser || List.exists isAccuser row.Suspicion.Accusers)

        let among updates =
            Seq.tryFind confirms updates |> Option.map _.Accuser.Identity |> Option.orElse (Some self)

        match input with
        | TimerFired(ChangeSuspectToDown _) -> None
        | PacketReceived packet -> among packet.Updates
        | ApplyMany(updates, _) -> among updates
        | _ -> Some self

    /// A suspicion that expired, with all that confirmed it. No state has the confirmation that ended it.
    let private ofExpiry rules (before: State<'Id>) input (record: MemberRecord<'Id>) : Evidence<'Id> =
        let row = rowOf rules before record.Identity
        let found = ofSuspicion EvidenceKind.Expired record row

        match row with
        | ValueSome row when not (isNull row.Suspicion) ->
            match lastAccuser rules before.Identity input row with
            | Some accuser ->
                { found with
                    Witnesses = found.Witnesses @ [ accuser ]
                    Allowed = timeOf (row.Suspicion.ConfirmedBy accuser)
                }
            | None -> found
        | _ -> found

    /// An event about the record of another member. `before` is the state before the step.
    let private ofMember rules (before: State<'Id>) input (after: State<'Id>) (event: SwimEvent<'Id>) =
        let identity = event.Identity

        let closedPort () : Evidence<'Id> =
            { about EvidenceKind.OwnClosedPortReport (after.Self false) with
                Witnesses = [ identity ]
            }

        match event.Kind with
        | SwimEventKind.MemberUp -> [ about EvidenceKind.Joined event.After ]
        | SwimEventKind.MemberSuspected ->
            let suspected = ofSuspicion EvidenceKind.Suspected event.After (rowOf rules after identity)

            if event.Cause = ChangeCause.ClosedPort then
                [ closedPort (); suspected ]
            else
                [ suspected ]
        | SwimEventKind.MemberRefuted -> [ about EvidenceKind.Refuted event.After ]
        | SwimEventKind.MemberRenamed -> [ between EvidenceKind.Renamed event.Before event.After ]
        | SwimEventKind.MemberDown when event.HasAfter && event.After.HasLeft ->
            [ about EvidenceKind.Left event.After ]
        | SwimEventKind.MemberDown when event.Cause = ChangeCause.Timer ->
            [ ofExpiry rules before input event.Before ]
        | SwimEventKind.MemberDown when event.Cause = ChangeCause.Probe ->
            [ { about EvidenceKind.Expired event.Before with Silent = [ identity ] } ]
        | SwimEventKind.MemberDown when event.Cause = ChangeCause.ClosedPort ->
            [
                closedPort ()
                { about EvidenceKind.Expired event.Before with Witnesses = [ after.Identity ] }
            ]
        | SwimEventKind.MemberDown when event.HasAfter -> [ about EvidenceKind.ToldDown event.After ]
        | _ -> []

    let private ofEvent rules before input after (event: SwimEvent<'Id>) : Evidence<'Id> list =
        match event.Kind with
        | SwimEventKind.SelfRefuted -> [ about EvidenceKind.OwnRefutation event.After ]
        | SwimEventKind.Rejoined -> [ between EvidenceKind.OwnRenewal event.Before event.After ]
        | SwimEventKind.AddressConflict -> [ between EvidenceKind.AddressConflict event.Before event.After ]
        | _ -> ofMember rules before input after event

    /// The helpers that said that the target of the probe did not answer them. The last Nack ends a probe in the step that
    /// it arrives in (R14.1).
    let private nacks (probe: Probe<'Id>) (event: inref<Event<'Id>>) : 'Id list =
        match event with
        | PacketReceived packet when packet.Header.Kind = MessageKind.Nack ->
            packet.Header.Source :: probe.Nacks
        | _ -> probe.Nacks

    /// The probe that ended in this step, if it tells something of its target. In a roll call, silence does not (R14.7).
    let private ofProbe rules (before: State<'Id>) (event: inref<Event<'Id>>) (after: State<'Id>) =
        let probe = before.Probe

        match probe.Target with
        | ValueSome target when
            probe.ReachedIndirect
            && probe.Answer <> ProbeAnswer.Direct
            && (after.Probe.Number <> probe.Number || after.Probe.Target.IsNone)
            && not event.IsHealthObserved
            && (before.SilentPeriods = 0 || event.IsPacketReceived)
            ->
            match rowOf rules before target.Identity with
            // Of a target that left or was renamed meanwhile, the probe tells nothing.
            | ValueSome row when
                MemberRecord.isActiveStatus row.Status
                && rules.Identities.SameIdentity(row.Identity, target.Identity)
                ->
                let ended kind =
                    { about kind target with
                        ProbeNumber = probe.Number
                        HasAnswered = row.Remarks.HasAnswered
                    }

                if probe.Answered then
                    [ ended EvidenceKind.ProbedThroughHelpers ]
                else
                    let nacks = nacks probe &event

                    let isSilent helper =
                        not (List.exists (fun nack -> rules.Identities.SameIdentity(nack, helper)) nacks)

                    [
                        { ended EvidenceKind.ProbeFailed with
                            Witnesses = nacks
                            Silent = List.filter isSilent probe.Helpers
                        }
                    ]
            | _ -> []
        | _ -> []

    /// A helper that forwards the answer to the probe. Whether the target itself answers too shows when the probe ends.
    let private ofForwardedAck (before: State<'Id>) (event: inref<Event<'Id>>) (after: State<'Id>) =
        match event with
        | PacketReceived packet when
            packet.Header.Kind = MessageKind.ForwardedAck && after.Probe.Number = before.Probe.Number
            ->
            match after.Probe.Target with
            | ValueSome target ->
                [
                    { about EvidenceKind.AckForwarded target with
                        ProbeNumber = after.Probe.Number
                        Witnesses = [ packet.Header.Source ]
                    }
                ]
            | ValueNone -> []
        | _ -> []

    /// A suspicion that more members confirm than before.
    let private ofConfirmation rules (before: State<'Id>) (after: State<'Id>) (identity: 'Id) =
        match rowOf rules before identity, rowOf rules after identity with
        | ValueSome earlier, ValueSome later when
            not (isNull earlier.Suspicion || isNull later.Suspicion)
            && later.Suspicion.Confirmations > earlier.Suspicion.Confirmations
            ->
            [ ofSuspicion EvidenceKind.Confirmed (Row.record &later) (ValueSome later) ]
        | _ -> []

    let private ofConfirmations rules (before: State<'Id>) (event: inref<Event<'Id>>) after =
        match event with
        | PacketReceived packet ->
            [
                for record in packet.Updates do
                    if record.Status = MemberStatus.Suspect then
                        yield! ofConfirmation rules before after record.Identity
            ]
        | TimerFired(ProbeRandomMember _) ->
            match before.Probe.Target with
            | ValueSome target -> ofConfirmation rules before after target.Identity
            | ValueNone -> []
        | _ -> []

    let private ofHealth (before: State<'Id>) (after: State<'Id>) =
        let isPoor (state: State<'Id>) = state.Health.Score >= LocalHealth.PoorScore
        let own kind = [ about kind (after.Self false) ]

        if after.Health.IsImpaired && not before.Health.IsImpaired then
            own EvidenceKind.OwnImpairment
        elif isPoor after && not (isPoor before) then
            own EvidenceKind.OwnPoorHealth
        elif
            (before.Health.IsImpaired || isPoor before)
            && not (after.Health.IsImpaired || isPoor after)
        then
            own EvidenceKind.OwnRecovery
        else
            []

    /// The beginning or the end of a time in which no other member answers. `shown` is what the effects of the step show.
    let private ofIsolation
        (rules: Rules<'Id>)
        (before: State<'Id>)
        (input: Event<'Id>)
        (after: State<'Id>)
        (shown: Evidence<'Id> list)
        =
        let isIdle (state: State<'Id>) = state.Connection = ConnectionState.Idle
        let isAlone state = isIdle state || Protocol.hearsNoMember rules state

        let isolation suspected =
            let period = before.ProbePeriod &rules.Config

            { about EvidenceKind.OwnIsolation (after.Self false) with
                Witnesses = ValueOption.toList (RollCall.stillHeard before.RollCall)
                Wanted = before.Members.ActiveCount
                Allowed = suspected + period * float (before.SilentPeriods + 1)
            }

        // A member that joins for the first time has missed no other.
        if isAlone before = isAlone after || (isIdle before && before.Token = 0UL) then
            []
        elif isAlone before then
            let heard =
                match input with
                | PacketReceived packet -> [ packet.Header.Source ]
                | _ -> []

            [ { about EvidenceKind.OwnContact (after.Self false) with Witnesses = heard } ]
        elif before.SilentPeriods > 0 && input.IsTimerFired then
            [ isolation TimeSpan.Zero ]
        else
            // A last member that left said so, and one that never answered may be made up (R18.4).
            shown
            |> List.tryFind (fun found -> found.Kind = EvidenceKind.Expired && found.HasAnswered)
            |> Option.map (fun last -> isolation last.Allowed)
            |> Option.toList

    /// A TurnUndead answers a member that is not active here, and says why (R13.4): it is Down, or a newer identity is known
    /// at its address. One that goes to another member than the speaker tells that one that its suspicion just expired.
    let private ofSentDown (rules: Rules<'Id>) (speaker: 'Id) (packet: Packet<'Id>) =
        if
            packet.Header.Kind <> MessageKind.TurnUndead
            || packet.Updates.Count = 0
            || not (rules.Identities.SameIdentity(speaker, packet.Header.Destination))
        then
            []
        else
            let known = packet.Updates[0]

            if rules.Identities.SameIdentity(speaker, known.Identity) then
                [ about EvidenceKind.SpokeWhileDown known ]
            else
                [ between EvidenceKind.SpokeAsOlder known (MemberRecord.alive speaker 0us) ]

    /// Tells of all that is about another member whether that one had answered before.
    let private withAnswer rules (before: State<'Id>) (found: Evidence<'Id>) : Evidence<'Id> =
        if found.HasAnswered || found.Kind >= EvidenceKind.OwnRefutation then
            found
        else
            match rowOf rules before found.Identity with
            | ValueSome row when row.Remarks.HasAnswered -> { found with HasAnswered = true }
            | _ -> found

    /// Returns the observations in one protocol step that can explain why a member went Down, such as a
    /// failed probe, in the order in which they happened. For most steps the list is empty.
    let ofStep
        (rules: Rules<'Id>)
        (before: State<'Id>)
        (event: inref<Event<'Id>>)
        (after: State<'Id>)
        (effects: Effects<'Id>)
        : Evidence<'Id> list =
        let input = event
        let mutable found = []

        for index = effects.Count - 1 downto 0 do
            match effects[index], input with
            | Notify event, _ -> found <- ofEvent rules before input after event @ found
            | Send packet, PacketReceived heard ->
                found <- ofSentDown rules heard.Header.Source packet @ found
            | _ -> ()

        if not (obj.ReferenceEquals(before, after)) then
            found <-
                ofHealth before after
                @ ofConfirmations rules before &event after
                @ ofIsolation rules before input after found
                @ found

        if not (obj.ReferenceEquals(before.Probe, after.Probe)) then
            found <- ofProbe rules before &event after @ ofForwardedAck before &event after @ found

        if found.IsEmpty then [] else List.map (withAnswer rules before) found
