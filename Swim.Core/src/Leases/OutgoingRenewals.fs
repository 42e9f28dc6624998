namespace Swim.Core.Leases

open System.Collections.Generic
open System.Collections.Immutable

/// When an exchange was sent, and when its reply came.
[<Struct>]
type internal ExchangeTimes = { SentAt: HolderTime; GrantedAt: AwakeTime }

type internal RenewalStage =
    /// The renewal has yet to be sent, or to be sent again.
    | Due = 0
    /// The exchange that awaits its reply names the renewal.
    | Sent = 1
    /// The voter has granted the renewal, and each exchange repeats it without naming it.
    | Stands = 2

[<ReferenceEquality>]
type internal OutgoingRenewal<'Renewal> =
    {
        Renewal: 'Renewal
        Stage: RenewalStage
        /// The times of the last exchange that repeated the renewal before it stopped standing.
        StoodUntil: ExchangeTimes voption
    }

/// R22.11: the renewals of all leases of a holder at one voter. `tla/leases/LeaseRepetition.tla` has the same operations.
///
/// An exchange is one request and reply for all leases between the two members. A granted renewal stands, which means that later exchanges repeat it without
/// naming it. All standing renewals share the times of the last exchange, so an exchange costs the same for any number of idle leases.
[<ReferenceEquality>]
type internal OutgoingRenewals<'Lease, 'Renewal when 'Lease: not null> =
    {
        Renewals: ImmutableDictionary<'Lease, OutgoingRenewal<'Renewal>>
        /// The leases that the next exchange withdraws.
        Withdrawn: 'Lease list
        /// The leases whose renewals the open exchange names.
        Named: 'Lease[]
        /// The number of the last exchange.
        Sequence: int64
        /// The last exchange that was answered.
        Last: ExchangeTimes
    }

[<RequireQualifiedAccess>]
module internal Outgoing =

    let empty () : OutgoingRenewals<'Lease, 'Renewal> =
        {
            Renewals = ImmutableDictionary.Empty
            Withdrawn = []
            Named = [||]
            Sequence = 0L
            Last = { SentAt = HolderTime 0L; GrantedAt = AwakeTime 0L }
        }

    let tryFind
        (state: OutgoingRenewals<'Lease, 'Renewal>)
        (lease: 'Lease)
        : OutgoingRenewal<'Renewal> voption =
        match state.Renewals.TryGetValue lease with
        | true, found -> ValueSome found
        | _ -> ValueNone

    /// The last exchange with which the voter has granted the present renewal of a lease again.
    let repeatedIn (state: OutgoingRenewals<'Lease, 'Renewal>) (lease: 'Lease) : ExchangeTimes voption =
        match tryFind state lease with
        | ValueSome { Stage = RenewalStage.Stands } -> ValueSome state.Last
        | ValueSome found -> found.StoodUntil
        | ValueNone -> ValueNone

    /// Makes a renewal due for sending, in place of any earlier renewal of the lease.
    let renew
        (state: OutgoingRenewals<'Lease, 'Renewal>)
        (lease: 'Lease)
        (renewal: 'Renewal)
        : OutgoingRenewals<'Lease, 'Renewal> =
        let due = { Renewal = renewal; Stage = RenewalStage.Due; StoodUntil = ValueNone }
        { state with Renewals = state.Renewals.SetItem(lease, due) }

    let withdraw
        (state: OutgoingRenewals<'Lease, 'Renewal>)
        (lease: 'Lease)
        : OutgoingRenewals<'Lease, 'Renewal> =
        { state with
            Renewals = state.Renewals.Remove lease
            Withdrawn = lease :: state.Withdrawn
        }

    /// Moves the renewals of `leases` that are in the stage `before` to the stage `after`. Returns the state and the moved renewals.
    let private move
        (state: OutgoingRenewals<'Lease, 'Renewal>)
        (leases: 'Lease seq)
        (before: RenewalStage)
        (after: RenewalStage)
        : struct (OutgoingRenewals<'Lease, 'Renewal> * 'Renewal list) =
        let moved =
            [
                for lease in leases do
                    match tryFind state lease with
                    | ValueSome found when found.Stage = before ->
                        KeyValuePair(lease, { found with Stage = after; StoodUntil = repeatedIn state lease })
                    | _ -> ()
            ]

        match moved with
        | [] -> struct (state, [])
        // One call copies each node of the tree once, and not once for each of the leases.
        | _ ->
            struct ({ state with Renewals = state.Renewals.SetItems moved }, moved |> List.map _.Value.Renewal)

    /// Records the sending of the next exchange, which withdraws the leases in `Withdrawn` and names the due renewals of `named`.
    let send
        (state: OutgoingRenewals<'Lease, 'Renewal>)
        (named: 'Lease[])
        : OutgoingRenewals<'Lease, 'Renewal> =
        let struct (sent, _) = move state named RenewalStage.Due RenewalStage.Sent
        { sent with Withdrawn = []; Named = named; Sequence = state.Sequence + 1L }

    /// Handles the reply to the open exchange. Returns the state, and the renewals that have stopped standing and are to be sent again.
    let answered
        (state: OutgoingRenewals<'Lease, 'Renewal>)
        (isRepeated: bool)
        (lapsed: 'Lease[])
        (granted: 'Lease[])
        (times: ExchangeTimes)
        : struct (OutgoingRenewals<'Lease, 'Renewal> * 'Renewal list) =
        let unrepeated = if isRepeated then Seq.ofArray lapsed else state.Renewals.Keys
        let struct (current, again) = move state unrepeated RenewalStage.Stands RenewalStage.Due
        let struct (kept, _) = move current lapsed RenewalStage.Sent RenewalStage.Due
        let struct (standing, _) = move kept granted RenewalStage.Sent RenewalStage.Stands
        let struct (refused, _) = move standing state.Named RenewalStage.Sent RenewalStage.Due
        struct ({ refused with Named = [||]; Last = times }, again)

    /// Handles a failed exchange. No renewal stands any more, because the two members may disagree on which do. A sequence number is skipped, so that the voter
    /// forgets its standing renewals too. Returns the state, and the renewals that have stopped standing.
    let failed
        (state: OutgoingRenewals<'Lease, 'Renewal>)
        : struct (OutgoingRenewals<'Lease, 'Renewal> * 'Renewal list) =
        let struct (next, again) = answered state false [||] [||] state.Last
        struct ({ next with Sequence = state.Sequence + 1L }, again)
