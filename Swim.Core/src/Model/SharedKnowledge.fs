namespace Swim.Core

open System
open Swim

/// What a member knows of what all members share (R17), beside the metadata of others, which are in its table.
[<NoEquality; NoComparison>]
type internal SharedKnowledge<'Id> =
    {
        /// What we say of ourselves, if anything.
        Metadata: SharedItem<'Id> voption
        /// The states and events.
        Items: ItemTable<'Id>
        /// The items that wait to be disseminated.
        Queue: Backlog<SharedItem<'Id>>
        /// The highest Lamport time that we know.
        Clock: uint64
    }

/// Making `SharedKnowledge`.
[<RequireQualifiedAccess>]
module internal SharedKnowledge =

    /// How long after its publication an event is fresh: a member that missed it gets it by a sync. It is remembered as long again.
    let Freshness = TimeSpan.FromMinutes 1.0

    /// The highest version that is believed whatever we know. No cluster counts so far.
    let MaxVersion = 1UL <<< 62

    /// How far above that, and above the versions that we know, the next one can be.
    let MaxVersionStep = 1UL <<< 16

    /// Nothing was shared yet.
    let none<'Id> () : SharedKnowledge<'Id> =
        {
            Metadata = ValueNone
            Items = ItemTable.empty ()
            Queue = Backlog.empty ()
            Clock = 0UL
        }
