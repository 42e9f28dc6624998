using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The links of a keeper to the other members. Each step of a lease reads them, so the readers allocate as little as they can.</summary>
/// <param name="snapshot">What the keeper knows of the cluster at first.</param>
internal sealed class LeaseLinks(
    IExtensionEffects effects,
    ILeaseSteps keeper,
    SwimSnapshot<NodeIdentity> snapshot
)
{
    private readonly Dictionary<NodeIdentity, LeaseLink> _links = [];
    private SwimSnapshot<NodeIdentity> _snapshot = snapshot;

    public int Count => _links.Count;

    public bool IsAnyCongested
    {
        get
        {
            foreach (var link in _links.Values)
            {
                if (link.IsCongested)
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>Returns the link to a member, and makes it if there is none.</summary>
    public LeaseLink To(NodeIdentity peer)
    {
        if (!_links.TryGetValue(peer, out var link))
        {
            link = new LeaseLink(peer, effects, keeper);
            link.UpdateOffer(_snapshot.GetMetadata(peer).Offer);
            _links[peer] = link;
        }

        return link;
    }

    public void Update(SwimSnapshot<NodeIdentity> present)
    {
        _snapshot = present;

        foreach (var (peer, link) in _links)
        {
            link.UpdateOffer(present.GetMetadata(peer).Offer);
        }
    }

    /// <summary>Passes the once-a-second beat to each link, and drops the links that are no longer used.</summary>
    public void Beat(bool hasLeases)
    {
        foreach (var (peer, link) in _links)
        {
            var isActive = _snapshot.StandingOf(peer) == Standing.Active;
            link.Beat(isActive && hasLeases);

            if (!isActive && link.IsIdle && effects.AwakeNow - link.Incoming.HeardAt > LeaseState.PauseTime)
            {
                _links.Remove(peer);
            }
        }
    }

    public void Flush() => _links.Values.ToList().ForEach(link => link.Flush());

    /// <summary>R22.11: returns the grants that the voters have repeated since the holder's last step.</summary>
    /// <param name="own">The holder's own grant, which the holder repeats once a second.</param>
    public Repetition<NodeIdentity>[] FindRepetitions(KeptLease lease, Repetition<NodeIdentity> own)
    {
        if (lease.State.Role is not Role<NodeIdentity>.Holding { tenure.Peers: var peers })
        {
            return [];
        }

        List<Repetition<NodeIdentity>>? found = null;

        foreach (var peer in peers)
        {
            var latest =
                peer.Member == own.Voter ? own : _links.GetValueOrDefault(peer.Member)?.RepetitionOf(lease);

            if (
                latest is { } repetition
                && peer.Grant is { Value.At: var known }
                && known < repetition.GrantedAt
            )
            {
                (found ??= []).Add(repetition);
            }
        }

        return found?.ToArray() ?? [];
    }
}
