namespace Swim.Core

open Swim

/// Checks of the rule by which a closed port ends a suspicion (R14.12).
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

    /// Checks that a suspect becomes unreachable exactly when a probe has failed both for this member and for a helper.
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
