namespace Swim.Core.Leases

open System

// R22.1: a lease must end before the promises for it, so leases need two clocks. A member cannot measure a sleep of its machine, but only
// guess it from a jump of the time of day. So a promise ignores that guess, and a lease believes it. A duration is a number of ticks on
// either clock. The types have methods, because F# allows no operator on an internal type, and its generic comparison would box a time.

/// A time of the monotonic clock, which stands still while the machine sleeps. Promises and all waits end by it, because a sleep then only
/// makes them longer, and a time of day that is set forward does not shorten them.
[<Struct; NoComparison>]
type internal AwakeTime(ticks: int64) =

    member _.Ticks: int64 = ticks
    member _.Plus(duration: int64) : AwakeTime = AwakeTime(ticks + duration)
    member _.Since(other: AwakeTime) : int64 = ticks - other.Ticks
    member _.IsBefore(other: AwakeTime) : bool = ticks < other.Ticks
    member _.IsAfter(other: AwakeTime) : bool = ticks > other.Ticks
    member _.HasReached(other: AwakeTime) : bool = ticks >= other.Ticks

    /// A time that the clock never reaches.
    static member Never: AwakeTime = AwakeTime Int64.MaxValue

    /// A time before the start of the clock, but not so early that a difference overflows.
    static member LongAgo: AwakeTime = AwakeTime(Int64.MinValue / 2L)

    static member Min(one: AwakeTime, other: AwakeTime) : AwakeTime = AwakeTime(min one.Ticks other.Ticks)
    static member Max(one: AwakeTime, other: AwakeTime) : AwakeTime = AwakeTime(max one.Ticks other.Ticks)

/// A time of the monotonic clock plus the time that the machine may have slept. A holder's lease ends by this clock, because the promises of the voters run out
/// while the holder's machine sleeps.
[<Struct; NoComparison>]
type internal HolderTime(ticks: int64) =

    member _.Ticks: int64 = ticks
    member _.Plus(duration: int64) : HolderTime = HolderTime(ticks + duration)
    member _.Since(other: HolderTime) : int64 = ticks - other.Ticks
    member _.IsAfter(other: HolderTime) : bool = ticks > other.Ticks
    member _.HasReached(other: HolderTime) : bool = ticks >= other.Ticks

    static member Max(one: HolderTime, other: HolderTime) : HolderTime = HolderTime(max one.Ticks other.Ticks)
