using Swim.Core.Leases;

namespace Swim.Partitioning;

/// <summary>
/// R22.11: decides when a lease may begin a poll. All leases wait while the links are congested. The groups of keyed workers also take turns at a
/// member that cannot claim them. Dozens of new members would otherwise ask each other about hundreds of groups every second, until their
/// calls time out and the renewals that would end those polls no longer get through.
/// </summary>
internal sealed class PollQueue(LeaseLinks links)
{
    private const int MaxOutsiderPolls = 4;

    private readonly Queue<KeptLease> _waiting = [];
    private readonly Queue<KeptLease> _waitingOutsiders = [];
    private readonly HashSet<KeptLease> _queued = [];
    private readonly HashSet<KeptLease> _pollingOutsiders = [];

    private bool HasRoomForOutsider => _pollingOutsiders.Count < MaxOutsiderPolls;

    public bool MayPoll(KeptLease lease) =>
        !links.IsAnyCongested && (HasRoomForOutsider || !IsOutsider(lease));

    /// <summary>Notes that a lease wants to poll, and may not.</summary>
    public void Add(KeptLease lease)
    {
        if (_queued.Add(lease))
        {
            (IsOutsider(lease) ? _waitingOutsiders : _waiting).Enqueue(lease);
        }
    }

    /// <summary>Must come after each step.</summary>
    public void Review(KeptLease lease)
    {
        if (!lease.State.Role.IsPolling)
        {
            _pollingOutsiders.Remove(lease);
        }
        else if (IsOutsider(lease))
        {
            _pollingOutsiders.Add(lease);
        }
    }

    /// <summary>Returns a lease that has waited and may now poll; null if there is none.</summary>
    public KeptLease? Take()
    {
        var queue = _waiting.Count > 0 || !HasRoomForOutsider ? _waiting : _waitingOutsiders;

        if (links.IsAnyCongested || !queue.TryDequeue(out var lease))
        {
            return null;
        }

        _queued.Remove(lease);
        return lease;
    }

    /// <summary>Whether it is a group of keys of which this member is neither a voter nor the oldest candidate.</summary>
    private static bool IsOutsider(KeptLease lease) =>
        !lease.Settings.IsOfJob
        && lease.State.Roster.OldestSince is null
        && !LeaseProtocol.isVoter(lease.State, lease.State.Self);
}
