namespace Swim.Core

open Swim

/// What a member remembers while many others are silent: the roll call (R14.7), the witness (R14.8), the reunion (R14.9).
[<NoEquality; NoComparison>]
type internal RollCall<'Id> =
    {
        /// The round that is being called, one for each probe period, from 1; 0 without a roll call.
        Round: int
        /// Whether a packet ended a roll call during the probe in progress.
        IsAnswered: bool
        /// The member that was heard while others were silent.
        Witness: 'Id voption
        /// The probe periods for which it stays the witness.
        WitnessPeriods: int
        /// The probe periods that are left of a reunion, in which members come back that were Down (R14.9).
        ReunionPeriods: int
        /// The helpers whose silence was not held against us, as they may be gone; the latest first (R14.8).
        Excused: 'Id list
    }

    /// Whether a whole round went by without a packet, so that no refutation could have reached us either.
    member call.IsUnheard: bool = call.Round > 1

    /// Whether our Downs may be those of one side of a partition (R14.9).
    member call.DoubtsDowns: bool = call.Witness.IsSome || call.ReunionPeriods > 0

/// The sizes of a roll call (R14.7).
[<RequireQualifiedAccess>]
module internal RollCall =

    /// The members that are called in one round.
    [<Literal>]
    let CallsPerRound = 8

    /// How often each member is called at least: by a datagram, and over a stream.
    [<Literal>]
    let Passes = 2

    /// The members that are declared Down in one step, whose cost must not grow with the cluster.
    [<Literal>]
    let DownsPerRound = 32

    /// The probe periods that a witness stays: longer than suspicions last that others confirm (R14.8).
    [<Literal>]
    let WitnessPeriods = 32

    /// The probe periods that a reunion lasts after a member came back (R14.9).
    [<Literal>]
    let ReunionPeriods = 4

    /// The silent helpers that are remembered: enough for the worst health of the presets (R14.8).
    [<Literal>]
    let MaxExcused = 8

    /// No roll call, no witness and no reunion.
    let none<'Id> : RollCall<'Id> =
        {
            Round = 0
            IsAnswered = false
            Witness = ValueNone
            WitnessPeriods = 0
            ReunionPeriods = 0
            Excused = []
        }

    /// This member was heard while others were silent.
    let withWitness (witness: 'Id) (call: RollCall<'Id>) : RollCall<'Id> =
        { call with Witness = ValueSome witness; WitnessPeriods = WitnessPeriods }

    /// One probe period later.
    let aged (call: RollCall<'Id>) : RollCall<'Id> =
        { call with
            IsAnswered = false
            Witness = (if call.WitnessPeriods > 1 then call.Witness else ValueNone)
            WitnessPeriods = max 0 (call.WitnessPeriods - 1)
            ReunionPeriods = max 0 (call.ReunionPeriods - 1)
        }

    /// Whether its numbers are within their bounds, and agree with each other.
    let isBounded (call: RollCall<'Id>) : bool =
        call.Round >= 0
        && call.WitnessPeriods >= 0
        && call.WitnessPeriods <= WitnessPeriods
        && call.Witness.IsSome = (call.WitnessPeriods > 0)
        && (not call.IsAnswered || (call.Witness.IsSome && call.Round = 0))
        && call.ReunionPeriods >= 0
        && call.ReunionPeriods <= ReunionPeriods
        && call.Excused.Length <= MaxExcused

    /// Whether so many rounds last as long as the shortest suspicion among so many other members.
    let outlastsSuspicion (config: inref<SwimConfig>) (others: int) (rounds: int) : bool =
        let period = config.ProbePeriod.Ticks
        int64 rounds >= ((Sizing.suspicion &config (others + 1)).Ticks + period - 1L) / period

    /// The calls that so many rounds make.
    let calls (others: int) (rounds: int) : int64 = int64 rounds * int64 (min CallsPerRound others)

    /// Whether so many rounds without a packet show that we are alone.
    let isComplete (config: inref<SwimConfig>) (others: int) (rounds: int) : bool =
        calls others rounds >= int64 Passes * int64 others
        && outlastsSuspicion &config others rounds
