namespace Swim.Core

open Swim

/// What a member does about digests that differ from its own.
type internal SyncPhase =
    /// Nothing: as far as it knows, all agree.
    | Resting = 0uy
    /// A digest differed. It may be news on its way, so the member waits.
    | Waiting = 1uy
    /// The member has sent its sums to another, and expects an answer.
    | Syncing = 2uy

/// How far a member is in comparing what it knows with others (R16.2).
[<NoEquality; NoComparison>]
type internal SyncProgress<'Id> =
    {
        Phase: SyncPhase
        /// The sequence number of the timer that counts; timers with another one do nothing.
        Sequence: uint64
        /// While waiting: the member whose digest differed last, or none if one agreed since. While syncing: the other.
        Peer: 'Id voption
        /// How the packets of the sync travel.
        Channel: PacketChannel
        /// Whether the member joined and no sync ended since (R16.4): the events in one are from before its time (R17.2).
        IsJoining: bool
        /// Our digest when the sync began.
        Digest: uint64
        /// Whether the last sync changed it: we missed more than what may be on its way.
        HasLearned: bool
    }

/// Making `SyncProgress`.
[<RequireQualifiedAccess>]
module internal SyncProgress =

    /// The member did not compare anything yet.
    let none<'Id> : SyncProgress<'Id> =
        {
            Phase = SyncPhase.Resting
            Sequence = 0UL
            Peer = ValueNone
            Channel = PacketChannel.Datagram
            IsJoining = false
            Digest = 0UL
            HasLearned = false
        }
