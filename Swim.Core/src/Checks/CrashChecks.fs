namespace Swim.Core

open Swim

/// Checks of the rules by which closed ports begin and end a suspicion (R14.12, R14.13).
[<RequireQualifiedAccess>]
module internal CrashChecks =

    let private isUnreachable (suspicion: Suspicion<'Id>) : bool =
        not (isNull suspicion) && suspicion.IsUnreachable

    /// Whether the probe before the step was of this very record, was not answered, and has a Nack by the end of the step.
    let private hasFailedForHelper (seen: Observation<'Id>) (record: MemberRecord<'Id>) : bool =
        let probe = seen.Before.Probe
        let isNack (header: PacketHeader<'Id>) : bool = header.Kind = MessageKind.Nack

        let bringsNack =
            match seen.Event with
            | PacketReceived packet when isNack packet.Header -> true
            | _ -> ValueOption.exists isNack seen.Before.PendingReply

        match probe.Target with
        | ValueSome target ->
            Observation.same seen target.Identity record.Identity
            && target.Incarnation = record.Incarnation
            && not probe.Answered
            && (bringsNack || not probe.Nacks.IsEmpty)
        | ValueNone -> false

    /// Whether the step handles a request to check the ports of this member.
    let private isAskedAbout (seen: Observation<'Id>) (identity: 'Id) : bool =
        let asks (header: PacketHeader<'Id>) : bool =
            header.Kind = MessageKind.PingReq
            && header.ProbeNumber = 0u
            && Observation.same seen header.Named identity

        seen.Rules.Config.Syncs
        && match seen.Event with
           | PacketReceived packet when asks packet.Header -> true
           | _ -> ValueOption.exists asks seen.Before.PendingReply

    /// Checks that a suspect becomes unreachable exactly when a probe has failed both for this member and for a helper, or else by another member's request.
    let onlyHelpersConfirmSilence (seen: Observation<'Id>) : bool =
        let concludes =
            Observation.isConclusion seen
            && Observation.mayJudge seen
            && seen.Before.SilentPeriods = 0
            && seen.Before.Probe.ReachedIndirect

        (obj.ReferenceEquals(seen.Before.Members, seen.After.Members) && not concludes)
        || Observation.forAll 0 seen.After.Members.ActiveCount (fun position ->
            let row = seen.After.Members.Rows[position]

            if isNull row.Suspicion then
                true
            elif row.Suspicion.IsUnreachable then
                isUnreachable (Observation.suspicionOf seen seen.Before row.Identity)
                || hasFailedForHelper seen (Row.record &row)
                || isAskedAbout seen row.Identity
            else
                not (concludes && hasFailedForHelper seen (Row.record &row)))

    /// Checks that a closed port makes an unreachable suspect Down and queues that update for gossip, and otherwise changes nothing.
    let closedPortsEndSuspicions (seen: Observation<'Id>) : bool =
        match seen.Event with
        | PortReportedClosed peer when seen.Before.PendingReply.IsNone ->
            let position = MemberTable.findActive seen.Rules.Identities peer seen.Before.Members

            if
                isUnreachable (Observation.suspicionOf seen seen.Before peer)
                && seen.Before.Members.Rows[position].LinkFaults = 0uy
                && Observation.mayJudge seen
                && not (Observation.downIsFinal seen)
            then
                let down = MemberRecord.down peer seen.Before.Members[position].Incarnation

                MemberTable.tryFind seen.Rules.Identities peer seen.After.Members = ValueSome down
                && seen.After.Members.ActiveCount = seen.Before.Members.ActiveCount - 1
                && not (Observation.forAllUpdates seen.After (fun entry -> entry.Item <> down))
            else
                obj.ReferenceEquals(seen.Before, seen.After) && seen.Effects.Count = 0
        | _ -> true

    /// Checks that the closed ports of a watched member make it Suspect and are put to helpers, and make it Down only if no third member is active.
    let watchersAskHelpers (seen: Observation<'Id>) : bool =
        match seen.Event with
        | CrashSuspected peer when seen.Before.PendingReply.IsNone ->
            let before = seen.Before.Members
            let position = MemberTable.findActive seen.Rules.Identities peer before

            let isRequest (packet: Packet<'Id>) : bool =
                packet.Header.Kind = MessageKind.PingReq
                && packet.Header.ProbeNumber = 0u
                && Observation.same seen packet.Header.Named peer

            if
                position < 0
                || before.Rows[position].LinkFaults > 0uy
                || not (Observation.mayJudge seen)
                || Observation.downIsFinal seen
            then
                obj.ReferenceEquals(seen.Before, seen.After) && seen.Effects.Count = 0
            elif before.ActiveCount = 1 then
                seen.After.Members.ActiveCount = 0
            else
                match MemberTable.tryFind seen.Rules.Identities peer seen.After.Members with
                | ValueSome after when after.Status = MemberStatus.Suspect ->
                    Observation.forAllPackets seen isRequest
                // Our accusation can be the last confirmation that an old suspicion has waited for (R14.2).
                | ValueSome after ->
                    after.Status = MemberStatus.Down && before[position].Status = MemberStatus.Suspect
                | ValueNone -> false
        | _ -> true
