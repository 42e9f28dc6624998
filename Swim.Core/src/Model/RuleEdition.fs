namespace Swim.Core

/// The set of protocol rules that a member follows. Older editions have higher numbers, and serve only to replay recordings of earlier formats.
type internal RuleEdition =
    /// All rules.
    | Current = 0uy
    /// All rules, except that each new state is gossiped on, also if it has come in bulk (R16.12).
    | GossipsBulk = 1uy
    /// In addition, R14.13 is off, so a `PingReq` says nothing about the ports of its target.
    | NoWatch = 2uy
    /// In addition, R12.15 is off, so only an `Announce` lifts the tombstone of an identity that cannot renew. R16.12 and R17.10 are off
    /// too, and every version counts from the Lamport clock.
    | NoReadmission = 3uy
    /// In addition, a `SyncRecords` always names a member that is Down in our view alone as Alive (R16.3).
    | SecondRollCall = 4uy
    /// In addition, R14.10 and R14.11 are off, so any packet ends a roll call.
    | FirstRollCall = 5uy
    /// In addition, R14.7 to R14.9 are off.
    | NoRollCall = 6uy

[<RequireQualifiedAccess>]
module internal RuleEdition =

    /// Whether R14.10 and R14.11 hold: only an answer ends a roll call, and a roll call outlasts a blackout.
    let hasPatientRollCall (edition: RuleEdition) : bool = edition < RuleEdition.FirstRollCall

    /// Whether a sync names a member that is Down in our view alone as Suspect to a peer that lacks only such members (R16.3).
    let hasSuspectsInSyncs (edition: RuleEdition) : bool = edition < RuleEdition.SecondRollCall

    /// Whether states that come in bulk are left to syncs (R16.12).
    let hasQuietBulk (edition: RuleEdition) : bool = edition < RuleEdition.GossipsBulk

    /// Whether R14.13 holds.
    let hasWatch (edition: RuleEdition) : bool = edition < RuleEdition.NoWatch

    /// Whether R12.15 holds.
    let hasReadmission (edition: RuleEdition) : bool = edition < RuleEdition.NoReadmission

    /// Whether R16.12, R17.10 and the versions of R17.6 hold, by which no key depends on the others.
    let hasIndependentKeys (edition: RuleEdition) : bool = edition < RuleEdition.NoReadmission
