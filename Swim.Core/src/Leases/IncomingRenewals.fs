namespace Swim.Core.Leases

open System.Collections.Generic
open System.Collections.Immutable

/// R22.11: the renewals of one holder that a voter has granted. `tla/leases/LeaseRepetition.tla` has the same operations.
[<ReferenceEquality>]
type internal IncomingRenewals<'Lease when 'Lease: not null> =
    {
        /// The leases whose renewals each exchange repeats.
        Standing: ImmutableHashSet<'Lease>
        /// When renewals that no longer stand were last repeated. The holder may count on that, so it is kept until their next step.
        Stood: ImmutableDictionary<'Lease, AwakeTime>
        /// The leases whose renewals have lapsed, of which the holder has yet to be told.
        Lapsed: ImmutableHashSet<'Lease>
        /// The number of the last exchange.
        Sequence: int64
        /// When it was answered.
        RepeatedAt: AwakeTime
    }

[<RequireQualifiedAccess>]
module internal Incoming =

    let empty () : IncomingRenewals<'Lease> =
        {
            Standing = ImmutableHashSet.Empty
            Stood = ImmutableDictionary.Empty
            Lapsed = ImmutableHashSet.Empty
            Sequence = -1L
            RepeatedAt = AwakeTime 0L
        }

    /// When this member last granted the renewal of a lease again. The step of that lease extends its promise from then.
    let repeatedAt (state: IncomingRenewals<'Lease>) (lease: 'Lease) : AwakeTime voption =
        match state.Stood.TryGetValue lease with
        | true, time -> ValueSome time
        | _ when state.Standing.Contains lease -> ValueSome state.RepeatedAt
        | _ -> ValueNone

    /// Whether an exchange follows the last one without a loss. Only such an exchange repeats what stands.
    let follows (state: IncomingRenewals<'Lease>) (sequence: int64) : bool = sequence = state.Sequence + 1L

    /// An exchange arrives. Its requests are answered after this.
    let arrive
        (state: IncomingRenewals<'Lease>)
        (sequence: int64)
        (withdrawn: 'Lease[])
        : IncomingRenewals<'Lease> =
        let isRepeated = follows state sequence

        let ended =
            if isRepeated then
                Array.filter state.Standing.Contains withdrawn
            else
                Seq.toArray state.Standing

        { state with
            Standing = state.Standing.Except ended
            Stood = state.Stood.SetItems [ for lease in ended -> KeyValuePair(lease, state.RepeatedAt) ]
            Lapsed = if isRepeated then state.Lapsed else ImmutableHashSet.Empty
            Sequence = sequence
        }

    /// The step of a lease has granted a renewal that the exchange names.
    let grant (state: IncomingRenewals<'Lease>) (lease: 'Lease) : IncomingRenewals<'Lease> =
        { state with
            Standing = state.Standing.Add lease
            Stood = state.Stood.Remove lease
            Lapsed = state.Lapsed.Remove lease
        }

    /// After a step, which has taken the last repetition, a lease would no longer grant its renewal in the same way.
    let lapse (state: IncomingRenewals<'Lease>) (lease: 'Lease) : IncomingRenewals<'Lease> =
        { state with
            Standing = state.Standing.Remove lease
            Stood = state.Stood.Remove lease
            Lapsed = if state.Standing.Contains lease then state.Lapsed.Add lease else state.Lapsed
        }

    /// The reply is sent, and names what `state` has as lapsed. All that still stands is granted again.
    let reply (state: IncomingRenewals<'Lease>) (now: AwakeTime) : IncomingRenewals<'Lease> =
        { state with Lapsed = ImmutableHashSet.Empty; RepeatedAt = now }
