namespace Swim.Partitioning;

/// <summary>
/// R22.11: decides when a lease may begin a poll. All leases wait while the links are congested. The groups of keyed workers also take turns at a
/// member that is new to them. Dozens of new members would otherwise ask each other about hundreds of groups every second, until their
/// calls time out and the renewals that would end those polls no longer get through.
/// </summary>
internal sealed class PollQueue(LeaseLinks links)
{
    private const int MaxNewcomerPolls = 4;

    private readonly Queue<KeptLease> _waiting = [];
    private readonly Queue<KeptLease> _waitingNewcomers = [];
    private readonly HashSet<KeptLease> _queued = [];
    private readonly HashSet<KeptLease> _pollingNewcomers = [];

    private bool HasRoomForNewcomer => _pollingNewcomers.Count < MaxNewcomerPolls;

    public bool MayPoll(KeptLease lease) =>
        !links.IsAnyCongested && (HasRoomForNewcomer || !IsNewcomer(lease));

    /// <summary>Notes that a lease wants to poll, and may not.</summary>
    public void Add(KeptLease lease)
    {
        if (_queued.Add(lease))
        {
            (IsNewcomer(lease) ? _waitingNewcomers : _waiting).Enqueue(lease);
        }
    }

    /// <summary>Must come after each step.</summary>
    public void Review(KeptLease lease)
    {
        if (!lease.State.Role.IsPolling)
        {
            _pollingNewcomers.Remove(lease);
        }
        else if (IsNewcomer(lease))
        {
            _pollingNewcomers.Add(lease);
        }
    }

    /// <summary>Returns a lease that has waited and may now poll; null if there is none.</summary>
    public KeptLease? Dequeue()
    {
        var queue = _waiting.Count > 0 || !HasRoomForNewcomer ? _waiting : _waitingNewcomers;

        if (links.IsAnyCongested || !queue.TryDequeue(out var lease))
        {
            return null;
        }

        _queued.Remove(lease);
        return lease;
    }

    /// <summary>
    /// Whether it is a group of keys of which this member knows no electorate, and is not the oldest candidate. A member that knows the voters
    /// must keep polling, because only then does its wait for silent voters count.
    /// </summary>
    private static bool IsNewcomer(KeptLease lease) =>
        !lease.Settings.IsOfJob && lease.State is { Electorate: null, Roster.OldestSince: null };
}
