namespace Swim.Core

open Swim

/// The end of a partition (R14.9). The smaller side took it for a crash of the larger one. What it concluded must be put
/// right soon, and must not make members of the other side Down for each other.
[<RequireQualifiedAccess>]
module internal Reunion =

    /// About so many members answer the return of one by telling others, whatever the size of the cluster.
    [<Literal>]
    let private Recallers = 64

    /// A member that was Down is active again under its identity, so other Downs may be false too.
    let start (step: StepContext<'Id>) : unit =
        if step.State.HasRollCall &step.Rules.Config then
            step.Change().RollCall <- { step.State.RollCall with ReunionPeriods = RollCall.ReunionPeriods }

    /// R17.2: whether a member that becomes Active was alone for a while, and is no newcomer.
    let isReturn (step: StepContext<'Id>) (ourViewAloneBefore: int) : bool =
        step.State.HasRollCall &step.Rules.Config
        && (step.State.RollCall.ReunionPeriods > 0 || ourViewAloneBefore > 0)

    /// What a sync tells of this record. Around a partition a Down is a suspicion of ours, which its member has time to refute.
    let soften (step: StepContext<'Id>) (record: MemberRecord<'Id>) : MemberRecord<'Id> =
        if step.State.RollCall.DoubtsDowns && record.Status = MemberStatus.Down && not record.HasLeft then
            MemberRecord.accused record.Identity record.Incarnation step.State.Identity
        else
            record

    /// Whether this is a Down that stays out of gossip, which would cross a partition the moment it ends. The members on our side
    /// have the same suspicions, and a sync confirms them. A port that we have seen closed is news for them, though (R14.12).
    let withholds (step: StepContext<'Id>) (record: inref<MemberRecord<'Id>>) (cause: ChangeCause) : bool =
        record.Status = MemberStatus.Down
        && not record.HasLeft
        && cause <> ChangeCause.ClosedPort
        && step.Rules.Config.Syncs
        && step.State.RollCall.Contact.IsSome

    /// Asks a suspect itself. The gossip of the suspicion, or of its refutation, may have been spent before it arrived.
    let remindSuspect (step: StepContext<'Id>) (row: inref<Row<'Id>>) : unit =
        if step.State.HasRollCall &step.Rules.Config && step.Rules.Config.NotifySuspects then
            // It is no probe, and gives away the number of none (R18.4).
            Sending.sendRecord step row.Identity (Message.ping 0u) (Row.record &row)

    /// Whether we are among those that tell members of Downs that all on our side have, before a sync spreads them.
    let private speaksForAll (step: StepContext<'Id>) : bool =
        step.Rules.Config.Syncs
        && RandomGenerator.below &step.Random step.State.Members.Count < Recallers

    /// A packet changed the table from these counts. If it brought a member back, a few more are told that they are Down, and
    /// each that refutes it leads to a few more. What is our view alone, no other member would tell them.
    let recall (step: StepContext<'Id>) (activeBefore: int) (ourViewAloneBefore: int) : unit =
        let config = step.Rules.Config
        let members = step.State.Members
        let down = members.Count - members.ActiveCount

        if config.NotifyDownMembers && step.State.Connection = ConnectionState.Active then
            let tellsAny = members.ActiveCount > activeBefore && speaksForAll step

            if tellsAny || members.OurViewAloneCount < ourViewAloneBefore then
                let draw = step.Draw
                draw.Begin(members.ActiveCount, down, config.IndirectProbes)

                for _ in 1 .. min config.IndirectProbes down do
                    let row = members.Rows[draw.Next(&step.Random)]
                    let mayReturn = not ((Row.record &row).HasLeft || step.IsAtOurAddress row.Identity)

                    if mayReturn && (tellsAny || row.Remarks.IsOurViewAlone) then
                        Sending.sendTurnUndead step row.Identity
