namespace Swim.Core

open System
open Swim

/// What a member remembers while many others are silent: the roll call (R14.7), the contact (R14.8), the reunion (R14.9).
[<NoEquality; NoComparison>]
type internal RollCall<'Id> =
    {
        /// The round that is being called, one for each probe period, from 1; 0 without a roll call.
        Round: int
        /// Whether packets arrived during this roll call, although none was an answer (R14.10).
        IsOneWay: bool
        /// Whether an answer ended a roll call during the probe in progress.
        IsAnswered: bool
        /// The member that was heard while others were silent.
        Contact: 'Id voption
        /// The probe periods for which it stays the contact.
        ContactPeriods: int
        /// The probe periods that are left of a reunion, in which members come back that were Down (R14.9).
        ReunionPeriods: int
        /// The helpers whose silence was not held against us, as they may be gone; the latest first (R14.8).
        Excused: 'Id list
    }

    /// Whether a whole round went by without an answer, so that a suspect could not have refuted our word either.
    member call.IsUnheard: bool = call.Round > 1

    /// Whether our Downs may be those of one side of a partition (R14.9).
    member call.DoubtsDowns: bool = call.Contact.IsSome || call.ReunionPeriods > 0

/// The sizes of a roll call (R14.7).
[<RequireQualifiedAccess>]
module internal RollCall =

    /// The members that are called in one round.
    [<Literal>]
    let CallsPerRound = 8

    /// How often each member is called at least: by a datagram, and over a stream.
    [<Literal>]
    let Passes = 2

    /// So many members may well crash together, so their silence need not last longer than that of one (R14.11).
    [<Literal>]
    let FewMembers = 4

    /// The rounds that it takes for each further member that is silent (R14.11).
    [<Literal>]
    let RoundsPerMember = 3

    /// The members that are declared Down in one step, whose cost must not grow with the cluster.
    [<Literal>]
    let DownsPerRound = 32

    /// The probe periods that a contact stays: longer than suspicions last that others confirm (R14.8).
    [<Literal>]
    let ContactPeriods = 32

    /// The probe periods that a reunion lasts after a member came back (R14.9).
    [<Literal>]
    let ReunionPeriods = 4

    /// The silent helpers that are remembered: enough for the worst health of the presets (R14.8).
    [<Literal>]
    let MaxExcused = 8

    /// No roll call, no contact and no reunion.
    let none<'Id> : RollCall<'Id> =
        {
            Round = 0
            IsOneWay = false
            IsAnswered = false
            Contact = ValueNone
            ContactPeriods = 0
            ReunionPeriods = 0
            Excused = []
        }

    /// The roll call is over, if there was one.
    let ended (call: RollCall<'Id>) : RollCall<'Id> = { call with Round = 0; IsOneWay = false }

    /// R14.10: whether a packet of this kind shows that its sender hears us.
    let isAnswer (kind: MessageKind) : bool =
        match kind with
        | MessageKind.Ack
        | MessageKind.Nack
        | MessageKind.IndirectAck
        | MessageKind.ForwardedAck -> true
        | _ -> false

    /// This member was heard while others were silent.
    let withContact (contact: 'Id) (call: RollCall<'Id>) : RollCall<'Id> =
        { call with Contact = ValueSome contact; ContactPeriods = ContactPeriods }

    /// One probe period later.
    let aged (call: RollCall<'Id>) : RollCall<'Id> =
        { call with
            IsAnswered = false
            Contact = (if call.ContactPeriods > 1 then call.Contact else ValueNone)
            ContactPeriods = max 0 (call.ContactPeriods - 1)
            ReunionPeriods = max 0 (call.ReunionPeriods - 1)
        }

    /// Whether its numbers are within their bounds, and agree with each other.
    let isBounded (call: RollCall<'Id>) : bool =
        call.Round >= 0
        && (call.Round > 0 || not call.IsOneWay)
        && call.ContactPeriods >= 0
        && call.ContactPeriods <= ContactPeriods
        && call.Contact.IsSome = (call.ContactPeriods > 0)
        && (not call.IsAnswered || (call.Contact.IsSome && call.Round = 0))
        && call.ReunionPeriods >= 0
        && call.ReunionPeriods <= ReunionPeriods
        && call.Excused.Length <= MaxExcused

    let private periodsIn (config: inref<SwimConfig>) (time: TimeSpan) : int64 =
        (time.Ticks + config.ProbePeriod.Ticks - 1L) / config.ProbePeriod.Ticks

    /// R14.10, R14.11: the most rounds that doubt can ask for. They do not grow with the cluster.
    let private patience (config: inref<SwimConfig>) : int64 =
        periodsIn &config (Sizing.longestSuspicion &config config.SuspectToDownAfter)

    /// R14.10: the member whose packets still arrived in the later half of a one-way roll call. One that was only heard at the
    /// beginning may have crashed since.
    let stillHeard (call: RollCall<'Id>) : 'Id voption =
        if call.IsOneWay && ContactPeriods - call.ContactPeriods < call.Round / 2 then
            call.Contact
        else
            ValueNone

    /// Whether so many rounds without an answer are more than bad luck. They must last as long as the shortest suspicion,
    /// and longer while packets arrive, because a link that loses most packets loses nearly all round trips (R14.10).
    let isTelling (config: inref<SwimConfig>) (others: int) (isOneWay: bool) (rounds: int) : bool =
        int64 rounds >= periodsIn &config (Sizing.suspicion &config (others + 1))
        && (not isOneWay || int64 rounds >= patience &config)

    /// The calls that so many rounds make.
    let calls (others: int) (rounds: int) : int64 = int64 rounds * int64 (min CallsPerRound others)

    /// R14.11: the more members are silent at once, the likelier it is that the network failed, and will be back.
    let private outlastsBlackout (config: inref<SwimConfig>) (others: int) (rounds: int) : bool =
        int64 rounds
        >= min (int64 RoundsPerMember * int64 (others - FewMembers)) (patience &config)

    /// Whether we are alone if the round in progress gets no answer.
    let isComplete
        (config: inref<SwimConfig>)
        (edition: RuleEdition)
        (others: int)
        (call: RollCall<'Id>)
        : bool =
        calls others call.Round >= int64 Passes * int64 others
        && isTelling &config others call.IsOneWay call.Round
        && (not (RuleEdition.hasPatientRollCall edition) || outlastsBlackout &config others call.Round)
