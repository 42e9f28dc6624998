namespace Swim.Core

/// The rules that a member has. Only the replay of an earlier release's recording has older ones.
type internal RuleEdition =
    /// All rules.
    | Current = 0uy
    /// All rules, except that a `SyncRecords` always names a member that is Down in our view alone as Alive (R16.3).
    | SecondRollCall = 1uy
    /// In addition, R14.10 and R14.11 are off, so any packet ends a roll call.
    | FirstRollCall = 2uy
    /// In addition, R14.7 to R14.9 are off.
    | NoRollCall = 3uy

[<RequireQualifiedAccess>]
module internal RuleEdition =

    /// Whether R14.10 and R14.11 hold: only an answer ends a roll call, and a roll call outlasts a blackout.
    let hasPatientRollCall (edition: RuleEdition) : bool =
        edition = RuleEdition.Current || edition = RuleEdition.SecondRollCall
