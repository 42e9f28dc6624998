namespace Swim.Core

open System

/// What a member remembers, for a short time, of claims to its address (R13.5, R13.6).
[<NoEquality; NoComparison>]
type internal AddressClaims<'Id> =
    {
        /// How often our identity was renewed since a timer last reset this number, at most `MaxRenewals`, or
        /// `MaxFinalRenewals` where a Down is final.
        Renewals: int
        /// How often in a row a timer found that no renewal was left, at most `MaxWaits`.
        Waits: int
        /// Whether `AddressConflict` was notified since the row of renewals began.
        IsNotified: bool
        /// The members that called us by an old name and were told the new one, since a timer last reset this list;
        /// at most `MaxReminders`.
        Reminded: 'Id list
    }

/// The bounds of `AddressClaims`.
[<RequireQualifiedAccess>]
module internal AddressClaims =

    /// The renewals that the protocol takes by itself before it waits for the first time (R13.5).
    [<Literal>]
    let MaxRenewals = 3

    /// The same where a Down is final, and each false one costs a renewal (R19.4).
    [<Literal>]
    let MaxFinalRenewals = 64

    /// The waits that are told from each other (R13.5). The last one is that of a member whose address another process
    /// claims.
    [<Literal>]
    let MaxWaits = 15

    /// The members that are told our name within `ReminderWindow` (R13.6).
    [<Literal>]
    let MaxReminders = 16

    /// R13.5: the renewals that are left after so many waits in a row.
    let renewalsAfter (downIsFinal: bool) (waits: int) : int =
        if waits > 0 then 1
        elif downIsFinal then MaxFinalRenewals
        else MaxRenewals

    /// The renewal with which the time begins after which they are counted anew: the first one, or where a Down is final the last.
    let firstTimed (downIsFinal: bool) : int = if downIsFinal then MaxFinalRenewals else 1

    /// Whether the timer for that is pending.
    let hasTimer (downIsFinal: bool) (claims: AddressClaims<'Id>) : bool =
        claims.Waits > 0 || claims.Renewals >= firstTimed downIsFinal

    /// R13.5: the time until renewals are counted anew: two probe periods, twice as long after each wait in a row, and
    /// at most a minute.
    let renewalWindow (probePeriod: TimeSpan) (waits: int) : TimeSpan =
        min (TimeSpan.FromMinutes 1.0) (probePeriod * float (2 <<< waits))

    /// R13.6.
    let ReminderWindow = TimeSpan.FromSeconds 1.0

    /// No other process claims our address.
    let none<'Id> : AddressClaims<'Id> =
        { Renewals = 0; Waits = 0; IsNotified = false; Reminded = [] }
