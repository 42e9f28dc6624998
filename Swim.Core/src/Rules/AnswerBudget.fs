namespace Swim.Core

open Swim

/// How far a step trusts what it hears (R18.4).
type internal Hearsay =
    /// It comes from the caller, from a timer, over a stream, or as the answer of a proven member to a sync.
    | Trusted = 0uy
    /// It comes from a proven member, by a datagram that we did not ask for.
    | Unsolicited = 1uy
    /// It comes from a stranger.
    | FromStranger = 2uy

/// What a step may send to a stranger whose datagram it answers (R18.4). Only `Strangers` reads and writes it.
[<Struct; NoEquality; NoComparison>]
type internal AnswerBudget<'Id> =
    {
        /// Whether there is such a stranger. If not, the other fields mean nothing.
        mutable IsBound: bool
        mutable Asker: 'Id
        /// The kind of its datagram.
        mutable Asked: MessageKind
        /// Whether that had a record, for which no answer was sent yet.
        mutable HasRecord: bool
        /// The bytes that are left for answers, beside those of `Unmeasured`.
        mutable Room: int
        /// The records of its datagram, until an answer needs their size.
        mutable Unmeasured: System.ArraySegment<MemberRecord<'Id>>
    }
