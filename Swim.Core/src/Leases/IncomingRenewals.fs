namespace Swim.Core.Leases

open System.Collections.Generic
open System.Collections.Immutable

/// R22.11: the renewals of one holder that a voter has granted. An exchange is one request and reply for all leases between the two members. A granted renewal
/// stands, which means that each later exchange repeats it without naming it. It lapses when the voter would no longer give the same reply.
/// `tla/leases/LeaseRepetition.tla` has the same operations.
[<ReferenceEquality>]
type internal IncomingRenewals<'Lease when 'Lease: not null> =
    {
        /// The leases whose renewals each exchange repeats.
        Standing: ImmutableHashSet<'Lease>
        /// When each renewal that no longer stands was last repeated. The time is kept until the lease's next step, because the holder may rely on it.
        Stood: ImmutableDictionary<'Lease, AwakeTime>
        /// The leases whose renewals have lapsed, of which the holder has yet to be told.
        Lapsed: ImmutableHashSet<'Lease>
        /// The number of the last exchange.
        Sequence: int64
        /// When the last exchange was answered.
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

    /// Returns when this member last granted the renewal of a lease again. The lease's next step extends the promise from that time.
    let repeatedAt (state: IncomingRenewals<'Lease>) (lease: 'Lease) : AwakeTime voption =
        match state.Stood.TryGetValue lease with
        | true, time -> ValueSome time
        | _ when state.Standing.Contains lease -> ValueSome state.RepeatedAt
        | _ -> ValueNone

    /// Whether no exchange was lost before the exchange with this number. Only such an exchange repeats the standing renewals.
    let follows (state: IncomingRenewals<'Lease>) (sequence: int64) : bool = sequence = state.Sequence + 1L

    /// Handles the arrival of an exchange, before its requests are answered. The withdrawn renewals stop standing, and all do if an exchange was lost.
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

    /// Makes a renewal stand, after the lease's step has granted it.
    let grant (state: IncomingRenewals<'Lease>) (lease: 'Lease) : IncomingRenewals<'Lease> =
        { state with
            Standing = state.Standing.Add lease
            Stood = state.Stood.Remove lease
            Lapsed = state.Lapsed.Remove lease
        }

    /// Ends a standing renewal, because the lease would no longer grant it with the same reply. The lease's step must already have applied the last repetition.
    let lapse (state: IncomingRenewals<'Lease>) (lease: 'Lease) : IncomingRenewals<'Lease> =
        { state with
            Standing = state.Standing.Remove lease
            Stood = state.Stood.Remove lease
            Lapsed = if state.Standing.Contains lease then state.Lapsed.Add lease else state.Lapsed
        }

    /// Records that the reply was sent. The reply names the lapsed renewals of `state`, and grants all standing renewals again.
    let reply (state: IncomingRenewals<'Lease>) (now: AwakeTime) : IncomingRenewals<'Lease> =
        { state with Lapsed = ImmutableHashSet.Empty; RepeatedAt = now }
