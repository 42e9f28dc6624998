using Microsoft.FSharp.Core;
using Swim.Core.Leases;

namespace Swim.Partitioning;

/// <summary>A renewal that this member has granted, and grants again with each exchange of its holder.</summary>
/// <param name="Request">The renewal.</param>
/// <param name="Reply">The reply that the holder assumes for each repetition.</param>
/// <param name="Source">The object that answers the exchanges that repeat the renewal.</param>
internal sealed record ImplicitRenewal(
    NodeIdentity Holder,
    Request<NodeIdentity> Request,
    Reply<NodeIdentity> Reply,
    ImplicitRenewals Source
);

/// <summary>
/// R22.11: answers the exchanges of one other member. An exchange is one call for all leases, and implicitly repeats each standing renewal, which is a renewal
/// that was granted before. <see cref="Incoming"/> has the rules for which renewals stand.
/// </summary>
internal sealed class ImplicitRenewals
{
    private IncomingRenewals<LeaseId> _state = Incoming.empty<LeaseId>();

    /// <summary>When the other member last sent a request.</summary>
    public AwakeTime HeardAt { get; set; } = AwakeTime.LongAgo;

    /// <summary>The last repetition of the renewal that a lease has granted, for its next step.</summary>
    public static FSharpValueOption<OwnRepetition<NodeIdentity>> LatestOf(KeptLease lease) =>
        lease.Standing is { } standing
        && Incoming.repeatedAt(standing.Source._state, lease.Id) is { IsSome: true } time
            ? new OwnRepetition<NodeIdentity>(standing.Holder, standing.Request, time.Value)
            : default(FSharpValueOption<OwnRepetition<NodeIdentity>>);

    /// <summary>Ends a standing renewal that would now get another reply. Must be called after each step of a lease.</summary>
    public static void Review(KeptLease lease, AwakeTime now)
    {
        if (
            lease.Standing is { } standing
            && !Voting.wouldRepeat(lease.State, now, standing.Holder, standing.Request, standing.Reply)
        )
        {
            standing.Source._state = Incoming.lapse(standing.Source._state, lease.Id);
            lease.Standing = null;
        }
    }

    /// <param name="sender">The other member.</param>
    /// <param name="exchange">The exchange that the other member has sent.</param>
    /// <param name="leases">The leases of this member.</param>
    /// <param name="keeper">Runs the steps of the leases.</param>
    public ExchangeReply Answer(
        NodeIdentity sender,
        Exchange exchange,
        AwakeTime now,
        IReadOnlyDictionary<LeaseId, KeptLease> leases,
        ILeaseSteps keeper
    )
    {
        var isRepeated = Incoming.follows(_state, exchange.Sequence);
        _state = Incoming.arrive(_state, exchange.Sequence, exchange.Withdrawn);
        HeardAt = now;
        var replies = Array.ConvertAll(exchange.Requests, one =>
            leases.GetValueOrDefault(one.Lease) is { } lease ? Answer(lease, one.Request) : null
        );
        var answer = new ExchangeReply(isRepeated, [.. _state.Lapsed], replies);
        _state = Incoming.reply(_state, now);
        return answer;

        Reply<NodeIdentity>? Answer(KeptLease lease, Request<NodeIdentity> request)
        {
            var reply = keeper.Step(lease, LeaseEvent<NodeIdentity>.NewRequested(sender, request)).Reply;

            if (request.Kind == RequestKind.Renew && reply is { IsGranted: true })
            {
                _state = Incoming.grant(_state, lease.Id);
                lease.Standing = new ImplicitRenewal(sender, request, reply, this);
                Review(lease, now);
            }

            return reply;
        }
    }
}
