using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R22.7: elects the oldest member to run a job with <see cref="ClusterJobOptions.RunOnEachSide"/>. The holder of a lease yields to such a member, so that a
/// deployment can change that option.
/// </summary>
internal sealed class OldestMember(JobIdentity job, ClusterJobOptions options)
{
    private readonly BlackoutGuard _blackout = new();
    private (NodeIdentity Member, TimeSpan Since)? _oldestWithoutLease;

    /// <summary>When a run yields to a member that seems older; null unless there is one.</summary>
    public TimeSpan? YieldsAt { get; private set; }

    /// <summary>The time until which a member without a lease may still be ending its run.</summary>
    public TimeSpan OthersEndAt { get; private set; }

    /// <inheritdoc cref="BlackoutGuard.Blocks"/>
    public bool IsBlocked => _blackout.Blocks;

    private TimeSpan YieldTime => TimeSpan.FromSeconds(Math.Min(options.SettleTime.TotalSeconds / 4, 2));

    /// <summary>Returns true if all others had fallen silent, and one of them has just come back.</summary>
    public bool UpdateBlackout(JobView view, bool usesLease)
    {
        var isAlone = !usesLease && HasLostOlderBySilence(view.Snapshot);
        return _blackout.Update(isAlone, view.Member.AreOthersGone, view.Elapsed);
    }

    /// <summary>
    /// Returns the oldest member that may run the job. Returns this member instead if the oldest member leaves the job to the holder of the lease.
    /// </summary>
    public NodeIdentity Choose(NodeIdentity[] candidates, JobView view, Election election, bool isRunning)
    {
        var snapshot = view.Snapshot;
        var self = snapshot.Identity;
        var oldest = Oldest(
            Array.FindAll(candidates, member => member == self || MayRunAt(member, view, election)),
            snapshot
        );

        if (
            election is Election.ByLease
            && candidates.Contains(self)
            && !job.RunsWithoutLeaseAt(snapshot.GetMetadata(oldest))
        )
        {
            oldest = self;
        }

        // A run yields only after a delay, because a newcomer whose clock is behind soon reports its true rank, and waits for the whole settle time itself.
        var isChallenged = isRunning && oldest != self && candidates.Contains(self);
        YieldsAt = isChallenged ? YieldsAt ?? view.Elapsed + YieldTime : null;
        oldest = view.Elapsed < YieldsAt ? self : oldest;

        NoteOldestWithoutLease(oldest != self && candidates.Contains(self) ? oldest : null, view, election);
        return oldest;
    }

    /// <summary>Makes the next run wait for the end of one that another member may have had without a lease.</summary>
    public void WaitForOthers(JobView view) => OthersEndAt = view.Elapsed + options.SettleTime;

    /// <summary>
    /// Whether a member may have the job. A member without a lease also counts those whose metadata is missing until a sync has ended, and all
    /// members if its wire protocol carries no offers.
    /// </summary>
    private bool MayRunAt(NodeIdentity member, JobView view, Election election) =>
        job.MayRunAt(view.Snapshot.GetMetadata(member))
        || !view.Member.HasChannels
        || (
            election is Election.ByAge
            && (view.Member.AwaitsSync || !view.Member.HasSyncs)
            && !view.Snapshot.HasMetadataOf(member)
        );

    /// <summary>
    /// Delays the next run if an older member may have run the job without a lease.
    /// </summary>
    private void NoteOldestWithoutLease(NodeIdentity? oldest, JobView view, Election election)
    {
        if (
            election is Election.ByLease
            && _oldestWithoutLease is var (former, since)
            && view.Elapsed - since >= YieldTime
            && (
                job.RunsWithoutLeaseAt(view.Snapshot.GetMetadata(former))
                || view.Elapsed - since >= options.SettleTime
            )
        )
        {
            WaitForOthers(view);
        }

        _oldestWithoutLease = oldest is { } member
            ? (member, _oldestWithoutLease?.Since ?? view.Elapsed)
            : null;
    }

    /// <summary>Whether this member is alone, and the job would belong to a member whose end no other has confirmed.</summary>
    private bool HasLostOlderBySilence(SwimSnapshot<NodeIdentity> snapshot)
    {
        if (snapshot.Members.Count > 0)
        {
            return false;
        }

        var lost = snapshot.UnconfirmedDowns.Where(other =>
            options.Filter.Matches(snapshot.GetMetadata(other))
            && (job.MayRunAt(snapshot.GetMetadata(other)) || !snapshot.HasMetadataOf(other))
            && !snapshot.IsRemoved(other)
        );
        return Oldest([.. lost, snapshot.Identity], snapshot) != snapshot.Identity;
    }

    /// <summary>Returns the oldest candidate. Of equal candidates the first wins.</summary>
    private static NodeIdentity Oldest(NodeIdentity[] candidates, SwimSnapshot<NodeIdentity> snapshot) =>
        candidates.Length == 0 ? default : candidates.MinBy(snapshot.RankOf);
}
