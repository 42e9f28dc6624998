using Microsoft.FSharp.Core;
using Swim.Core.Leases;

namespace Swim.Partitioning;

/// <summary>A renewal that this member has granted, and grants again with each exchange of its holder.</summary>
/// <param name="Holder">The holder.</param>
/// <param name="Request">The renewal.</param>
/// <param name="Reply">What the holder takes the reply to be.</param>
/// <param name="Chain">The exchanges that repeat it.</param>
internal sealed record StandingRenewal(
    NodeIdentity Holder,
    Request<NodeIdentity> Request,
    Reply<NodeIdentity> Reply,
    IncomingChain Chain
)
{
    public FSharpValueOption<OwnRepetition<NodeIdentity>> Latest =>
        new OwnRepetition<NodeIdentity>(Holder, Request, Chain.RepeatedAt);
}

/// <summary>Exchanges of one member that have followed each other without a loss.</summary>
internal sealed class IncomingChain
{
    /// <summary>When the last one has repeated the standing renewals.</summary>
    public long RepeatedAt { get; set; }

    /// <summary>The leases whose renewals no longer stand, of which the holder has yet to be told.</summary>
    public HashSet<LeaseId> Lapsed { get; } = [];
}

/// <summary>R22.11: answers the exchanges of one other member.</summary>
internal sealed class StandingRenewals
{
    private IncomingChain _chain = new();
    private long _sequence = -1;

    /// <summary>When the other member last sent a request.</summary>
    public long HeardAt { get; set; } = long.MinValue / 2;

    /// <summary>Ends a standing renewal that would now get another reply. It must come after each step.</summary>
    public static void Review(KeptLease lease, long now)
    {
        if (
            lease.Standing is { } standing
            && !Voting.wouldRepeat(lease.State, now, standing.Holder, standing.Request, standing.Reply)
        )
        {
            standing.Chain.Lapsed.Add(lease.Id);
            lease.Standing = null;
        }
    }

    /// <param name="sender">The other member.</param>
    /// <param name="exchange">What it has sent.</param>
    /// <param name="now">The time.</param>
    /// <param name="leases">The leases of this member.</param>
    /// <param name="keeper">Takes their steps.</param>
    public ExchangeReply Answer(
        NodeIdentity sender,
        Exchange exchange,
        long now,
        IReadOnlyDictionary<LeaseId, KeptLease> leases,
        ILeaseSteps keeper
    )
    {
        var isRepeated = exchange.Sequence == _sequence + 1;
        _chain = isRepeated ? _chain : new IncomingChain();
        _sequence = exchange.Sequence;
        HeardAt = now;

        foreach (var id in exchange.Withdrawn)
        {
            if (leases.GetValueOrDefault(id) is { } lease && lease.Standing?.Holder == sender)
            {
                // The step takes the last repetition, on which the holder may still count.
                keeper.Step(lease, LeaseEvent<NodeIdentity>.Tick);
                lease.Standing = null;
            }
        }

        var replies = Array.ConvertAll(
            exchange.Requests,
            one => leases.GetValueOrDefault(one.Lease) is { } lease ? Answer(lease, one.Request) : null
        );
        _chain.RepeatedAt = now;
        LeaseId[] lapsed = [.. _chain.Lapsed];
        _chain.Lapsed.Clear();
        return new ExchangeReply(isRepeated, lapsed, replies);

        Reply<NodeIdentity>? Answer(KeptLease lease, Request<NodeIdentity> request)
        {
            var reply = keeper.Step(lease, LeaseEvent<NodeIdentity>.NewRequested(sender, request)).Reply;

            if (request.Kind == RequestKind.Renew && reply is { IsGranted: true })
            {
                _chain.Lapsed.Remove(lease.Id);
                lease.Standing = new StandingRenewal(sender, request, reply, _chain);
                Review(lease, now);
            }

            return reply;
        }
    }
}
