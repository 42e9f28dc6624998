namespace Swim.Core

open Swim

/// Checks of local health (R14.1, R14.4), of suspicions and their accusers (R14.2), and of questions to Down members
/// (R15.2).
[<RequireQualifiedAccess>]
module internal HealthChecks =

    /// R14.1: local health is within its bounds, and every ping for another member has a timer.
    let healthIsBounded (seen: Observation<'Id>) =
        let health = seen.After.Health

        health.Score >= 0
        && health.Score <= max seen.Rules.Config.MaxLocalHealth seen.Before.Health.Score
        && List.length health.Helped <= LocalHealth.MaxHelped
        && health.Helped
           |> List.forall (fun helped -> seen.History.HasNackTimer(helped.Origin, helped.Number))

    /// R14.1: each helper says once that the target did not answer it, and no other member does.
    let nacksCountOnce (seen: Observation<'Id>) =
        let probe = seen.After.Probe
        let isOf helper other = Observation.same seen helper other

        probe.Nacks
        |> List.forall (fun helper ->
            probe.Nacks |> List.filter (isOf helper) |> List.length = 1
            // One whose answer was forwarded late is no longer among the helpers.
            && (probe.Answered || List.exists (isOf helper) probe.Helpers))

    /// R14.2: no suspicion counts an accuser twice, the suspect, or more accusers than can shorten it.
    let accusersAreIndependent (seen: Observation<'Id>) =
        let isAt address (other: 'Id) = seen.Rules.Identities.SameAddress(address, other)

        let areDistinct (accusers: 'Id list) =
            accusers |> List.forall (fun one -> accusers |> List.filter (isAt one) |> List.length = 1)

        Observation.forAll 0 seen.After.Members.Count (fun position ->
            let row = seen.After.Members.Rows[position]
            let suspicion = row.Suspicion

            // A suspicion from before confirmations were switched on (R10.2) remembers nothing.
            if isNull suspicion then
                true
            else
                let identity = row.Identity

                // A suspicion keeps its confirmations if a new configuration wants fewer (R10.2).
                let isKept () : bool =
                    let earlier = Observation.suspicionOf seen seen.Before identity
                    not (isNull earlier) && obj.ReferenceEquals(earlier.Accusers, suspicion.Accusers)

                row.Status = MemberStatus.Suspect
                && (suspicion.Confirmations <= suspicion.Wanted || isKept ())
                && suspicion.Pending >= 0
                && suspicion.Pending <= suspicion.Wanted
                && areDistinct suspicion.Accusers
                && (suspicion.Confirmations = 0
                    || not (
                        suspicion.Accusers
                        |> List.truncate suspicion.Confirmations
                        |> List.exists (isAt identity)
                    )))

    /// R14.2: a suspicion gains at most one accuser by each record, and not by a step that brings none.
    let confirmationsHaveACause (seen: Observation<'Id>) =
        // The last Nack concludes our own probe (R14.1), at once or after the broadcast handler.
        let isNack (header: PacketHeader<'Id>) = header.Kind = MessageKind.Nack
        let ownWord = if ValueOption.exists isNack seen.Before.PendingReply then 1 else 0

        let brought =
            match seen.Event with
            | PacketReceived packet when isNack packet.Header -> packet.Updates.Count + 1
            | PacketReceived packet -> packet.Updates.Count
            | ApplyMany(updates, _) -> updates.Count
            | TimerFired(ProbeRandomMember _)
            | CrashSuspected _ -> 1
            | _ -> 0

        obj.ReferenceEquals(seen.Before.Members, seen.After.Members)
        || Observation.forAll 0 seen.Before.Members.ActiveCount (fun position ->
            let row = seen.Before.Members.Rows[position]

            if isNull row.Suspicion then
                true
            else
                let after = Observation.suspicionOf seen seen.After row.Identity

                isNull after
                || after.Confirmations <= row.Suspicion.Confirmations + brought + ownWord
                || not (obj.ReferenceEquals(after.First, row.Suspicion.First)))

    /// R14.3: while our own health is poor, no member confirms a suspicion.
    let theCutOffConfirmNothing (seen: Observation<'Id>) =
        // The Nack of a contact may end poor health before our own probe counts. During a roll call, that Nack itself makes its
        // sender the contact (R14.8).
        let mayHaveContact = seen.Before.RollCall.Contact.IsSome || seen.Before.RollCall.Round > 0

        let isPoor =
            // A bound that was lowered meanwhile (R10.2) ends poor health at its next change.
            seen.Rules.Config.MaxLocalHealth >= LocalHealth.PoorScore
            && seen.Rules.Config.AccountableAccusers
            && seen.Before.Health.Score >= LocalHealth.PoorScore
            && (seen.Before.Health.Score > LocalHealth.PoorScore || not mayHaveContact)

        let confirmations (suspicion: Suspicion<'Id>) =
            if isNull suspicion then 0 else suspicion.Confirmations

        not isPoor
        || obj.ReferenceEquals(seen.Before.Members, seen.After.Members)
        || Observation.forAll 0 seen.After.Members.ActiveCount (fun position ->
            let row = seen.After.Members.Rows[position]

            confirmations row.Suspicion
            <= confirmations (Observation.suspicionOf seen seen.Before row.Identity))

    /// R14.2: a Down that others could have confirmed, and did not, is not disseminated.
    let unconfirmedDownsStayHere (seen: Observation<'Id>) =
        match seen.Event with
        | TimerFired(ChangeSuspectToDown(suspect, _, _, _)) when seen.Before.PendingReply.IsNone ->
            let suspicion = Observation.suspicionOf seen seen.Before suspect

            isNull suspicion
            || suspicion.Wanted = 0
            || suspicion.Confirmations > 0
            || obj.ReferenceEquals(seen.Before.Updates, seen.After.Updates)
        | _ -> true

    /// R14.1: an answered probe makes health better, and a failed one worse by each helper that said nothing.
    let probesChangeHealth (seen: Observation<'Id>) =
        let probe = seen.Before.Probe

        let change =
            if probe.Target.IsNone || not probe.ReachedIndirect then 0
            elif probe.Answered then -1
            elif seen.Before.Health.IsImpaired || seen.Before.SilentPeriods > 0 then 0
            elif RollCallChecks.mayCall seen then RollCallChecks.costOfSilence seen
            elif probe.Helpers.IsEmpty then 1
            else probe.Helpers.Length - probe.Nacks.Length

        let expected =
            seen.Before.Health.Score + change |> max 0 |> min seen.Rules.Config.MaxLocalHealth

        not (Observation.isConclusion seen)
        || seen.After.Health.Score = expected
        || (change = 0 && seen.After.Health.Score = seen.Before.Health.Score)

    /// R14.1: the worse our health, the longer the next probe period. R14.11: but not from the second round of a roll call on.
    let healthStretchesPeriods (seen: Observation<'Id>) =
        let isTimed =
            seen.After.SilentPeriods > 1 && RuleEdition.hasPatientRollCall seen.After.RuleEdition

        not (Observation.isConclusion seen)
        || Observation.forAll 0 seen.Effects.Count (fun index ->
            match seen.Effects[index] with
            | Schedule(ProbeRandomMember _, after) ->
                after =
                    Sizing.probePeriod &seen.Rules.Config (if isTimed then 0 else seen.After.Health.Score)
            | _ -> true)

    /// R14.5: a link is impaired by the third probe in a row that only helpers answered, and restored by a direct
    /// answer.
    let linksAreJudgedByProbes (seen: Observation<'Id>) =
        let probe = seen.Before.Probe

        let follows (record: MemberRecord<'Id>) answer (faults: byte) =
            let position =
                MemberTable.findActive seen.Rules.Identities record.Identity seen.Before.Members

            position >= 0
            && TimerChecks.answerBeforeEvent seen = answer
            && ValueOption.exists
                (fun (target: MemberRecord<'Id>) -> Observation.same seen target.Identity record.Identity)
                probe.Target
            && seen.Before.Members.Rows[position].LinkFaults = faults

        Observation.forAll 0 seen.Effects.Count (fun index ->
            match seen.Effects[index] with
            | Notify event when event.Kind = SwimEventKind.LinkImpaired ->
                follows event.After ProbeAnswer.Indirect (LocalHealth.MaxLinkFaults - 1uy)
            | Notify event when event.Kind = SwimEventKind.LinkRestored ->
                follows event.After ProbeAnswer.Direct LocalHealth.MaxLinkFaults
            | _ -> true)

    /// R14.1: once the target answered, the helper has no more to say to the prober.
    let answersEndHelp (seen: Observation<'Id>) =
        match ReceiveChecks.packet seen with
        | ValueSome packet when
            packet.Header.Kind = MessageKind.IndirectAck
            && packet.Broadcasts.Count = 0
            && seen.After.Connection = ConnectionState.Active
            && Observation.same seen seen.Before.Identity seen.After.Identity
            && ReceiveChecks.isForUs seen packet.Header
            && ReceiveChecks.isFromActive seen packet.Header
            ->
            seen.After.Health.Helped
            |> List.forall (fun helped ->
                helped.Number <> packet.Header.ProbeNumber
                || not (Observation.same seen helped.Origin packet.Header.Named)
                || not (Observation.same seen helped.Target packet.Header.Source))
        | _ -> true

    /// R14.1: a Nack goes out only for a ping that another member asked for, and that was not answered in time.
    let nacksAreDue (seen: Observation<'Id>) =
        // A ping that waited for the broadcast handler is sent in the same step.
        seen.Before.PendingReply.IsSome
        || Observation.forAllPackets seen (fun packet ->
            packet.Header.Kind <> MessageKind.Nack
            || match seen.Event with
               | TimerFired(SendNack(origin, number)) ->
                   packet.Header.ProbeNumber = number
                   && Observation.same seen packet.Header.Destination origin
                   && seen.Before.Health.Helped
                      |> List.exists (fun helped ->
                          helped.Number = number && Observation.same seen helped.Origin origin)
               | _ -> false)

    /// R14.3: only an Ack and a Nack tell local health, and they tell the true one.
    let healthIsTold (seen: Observation<'Id>) =
        Observation.forAllPackets seen (fun packet ->
            if packet.Header.HasHealth then
                int packet.Header.Health = seen.Before.Health.Score
                || int packet.Header.Health = seen.After.Health.Score
            else
                packet.Header.Health = 0uy)

    /// R14.4: while its host runs late, a member judges no other by its own timers.
    let theImpairedJudgeNoOther (seen: Observation<'Id>) =
        match seen.Event with
        | TimerFired(ChangeSuspectToDown _)
        | TimerFired(ProbeRandomMember _) when seen.Before.Health.IsImpaired ->
            Observation.forAll 0 seen.Effects.Count (fun index ->
                match seen.Effects[index] with
                | Notify event ->
                    event.Kind <> SwimEventKind.MemberDown && event.Kind <> SwimEventKind.MemberSuspected
                | _ -> true)
        | _ -> true

    /// R15.2: the timer that asks Down members is pending exactly if the state says so.
    let questionsHaveATimer (seen: Observation<'Id>) =
        let questions = seen.After.DownQuestions
        not questions.IsPending || seen.History.HasQuestionTimer questions.Sequence
