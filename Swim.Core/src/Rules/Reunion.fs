namespace Swim.Core

open Swim

/// The end of a partition (R14.9). The smaller side took it for a crash of the larger one. What it concluded must be put
/// right soon, and must not make members of the other side Down for each other.
[<RequireQualifiedAccess>]
module internal Reunion =

    /// A member that was Down is active again under its identity, so other Downs may be false too.
    let start (step: StepContext<'Id>) : unit =
        if step.State.HasRollCall &step.Rules.Config then
            step.Change().RollCall <- { step.State.RollCall with ReunionPeriods = RollCall.ReunionPeriods }

    /// What a sync tells of this record: during a reunion a Down is a suspicion, which its member has time to refute.
    let soften (step: StepContext<'Id>) (record: MemberRecord<'Id>) : MemberRecord<'Id> =
        if
            step.State.RollCall.ReunionPeriods > 0
            && record.Status = MemberStatus.Down
            && not record.HasLeft
        then
            MemberRecord.suspect record.Identity record.Incarnation
        else
            record

    /// Whether this is a Down that stays out of gossip, which would cross a partition the moment it ends. The members on our side
    /// have the same suspicions, and a sync tells those that do not.
    let withholds (step: StepContext<'Id>) (record: inref<MemberRecord<'Id>>) : bool =
        record.Status = MemberStatus.Down
        && not record.HasLeft
        && step.Rules.Config.Syncs
        && step.State.RollCall.Witness.IsSome

    /// Asks a suspect itself. The gossip of the suspicion, or of its refutation, may have been spent before it arrived.
    let remindSuspect (step: StepContext<'Id>) (row: inref<Row<'Id>>) : unit =
        if step.State.HasRollCall &step.Rules.Config && step.Rules.Config.NotifySuspects then
            // It is no probe, and gives away the number of none (R18.4).
            Sending.sendRecord step row.Identity (Message.ping 0u) (Row.record &row)

    /// Tells a few members that they are Down in our view alone, which no gossip and no sync would. Each that refutes
    /// it leads to a few more.
    let recall (step: StepContext<'Id>) : unit =
        let config = step.Rules.Config
        let members = step.State.Members

        if
            step.State.RollCall.ReunionPeriods > 0
            && config.NotifyDownMembers
            && step.State.Connection = ConnectionState.Active
        then
            let draw = step.Draw
            draw.Begin(members.ActiveCount, members.Count - members.ActiveCount, config.IndirectProbes)

            for _ in 1 .. min config.IndirectProbes (members.Count - members.ActiveCount) do
                let row = members.Rows[draw.Next(&step.Random)]

                if row.Remarks.IsOurViewAlone && not (step.IsAtOurAddress row.Identity) then
                    Sending.sendTurnUndead step row.Identity
