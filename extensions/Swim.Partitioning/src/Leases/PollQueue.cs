namespace Swim.Partitioning;

/// <summary>
/// R22.11: decides when a lease may begin a poll, which asks the voters whether they would grant the lease. All leases wait while a link is congested. A member
/// that is new to the groups of keyed workers also polls for only a few groups at a time. Dozens of new members would otherwise ask each other about hundreds
/// of groups every second, until their calls time out and the renewals that would end those polls no longer get through.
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

    /// <summary>Queues a lease that wants to poll but may not yet.</summary>
    public void Add(KeptLease lease)
    {
        if (_queued.Add(lease))
        {
            (IsNewcomer(lease) ? _waitingNewcomers : _waiting).Enqueue(lease);
        }
    }

    /// <summary>Updates the set of newcomer leases that are polling. Must be called after each step of a lease.</summary>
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
    /// Whether the lease belongs to a group of keys for which this member knows no voters and is not the oldest candidate. A member that knows the voters is
    /// not throttled, because its wait for silent voters counts only while it keeps polling.
    /// </summary>
    private static bool IsNewcomer(KeptLease lease) =>
        !lease.Settings.IsOfJob && lease.State is { Electorate: null, Roster.OldestSince: null };
}
