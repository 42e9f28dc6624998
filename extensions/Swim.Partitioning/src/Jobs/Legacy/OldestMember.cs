using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R22.7: the election of the oldest member. Members without a lease use it, such as those of earlier releases, and the holder of a lease
/// yields to them.
/// </summary>
internal sealed class OldestMember(JobIdentity job, ClusterJobOptions options)
{
    private readonly BlackoutGuard _blackout = new();
    private (NodeIdentity Member, TimeSpan Since)? _oldestWithoutLease;

    /// <summary>When a run yields to a member that seems older; null unless there is one.</summary>
    public TimeSpan? YieldsAt { get; private set; }

    /// <summary>Until then a member without a lease may still be ending its run.</summary>
    public TimeSpan OthersEndAt { get; private set; }

    /// <inheritdoc cref="BlackoutGuard.Blocks"/>
    public bool IsBlocked => _blackout.Blocks;

    private TimeSpan YieldTime => TimeSpan.FromSeconds(Math.Min(options.SettleTime.TotalSeconds / 4, 2));

    /// <summary>Returns true if all others had fallen silent, and one of them has just come back.</summary>
    public bool UpdateBlackout(JobView view, bool usesLease)
    {
        var isAlone = !usesLease && HasLostOlderBySilence(view.Snapshot);
        return _blackout.Update(isAlone, view.Member.Reach.HasFlag(Reach.OthersGone), view.Elapsed);
    }

    /// <summary>The oldest member, unless it leaves the job to the holder of the lease. Then this member counts as the oldest.</summary>
    public NodeIdentity Choose(
        NodeIdentity[] candidates,
        NodeIdentity[] withLease,
        JobView view,
        Election election,
        bool isRunning
    )
    {
        var snapshot = view.Snapshot;
        var self = snapshot.Identity;
        var oldest = Oldest(
            Array.FindAll(candidates, member => member == self || MayRunAt(member, snapshot, election)),
            snapshot
        );

        if (
            election is Election.ByLease
            && candidates.Contains(self)
            && (
                !job.RunsWithoutLeaseAt(snapshot.GetMetadata(oldest))
                || YieldsToHidden(oldest, withLease, snapshot)
            )
        )
        {
            oldest = self;
        }

        // A newcomer whose clock is behind says so a moment after it is known, and waits for the whole settle time itself.
        var isChallenged = isRunning && oldest != self && candidates.Contains(self);
        YieldsAt = isChallenged ? YieldsAt ?? view.Elapsed + YieldTime : null;
        oldest = view.Elapsed < YieldsAt ? self : oldest;

        NoteOldestWithoutLease(oldest != self && candidates.Contains(self) ? oldest : null, view, election);
        return oldest;
    }

    /// <summary>Makes the next run wait for the end of one that another member may have had without a lease.</summary>
    public void WaitForOthers(JobView view) => OthersEndAt = view.Elapsed + options.SettleTime;

    /// <summary>A member without an offer reads no names, so it also yields to an older one that has no room for the name of this job.</summary>
    private bool YieldsToHidden(
        NodeIdentity member,
        NodeIdentity[] withLease,
        SwimSnapshot<NodeIdentity> snapshot
    ) =>
        !snapshot.GetMetadata(member).Offer.SpeaksChannels
        && Oldest(
            [member, .. withLease.Where(other => options.Filter.Matches(snapshot.GetMetadata(other)))],
            snapshot
        ) != member;

    /// <summary>Members without an offer cannot tell each other of a leader, so each of them may have it.</summary>
    private bool MayRunAt(NodeIdentity member, SwimSnapshot<NodeIdentity> snapshot, Election election)
    {
        var metadata = snapshot.GetMetadata(member);
        return job.MayRunAt(metadata)
            || (election is Election.ByAge { Obstacle: not null } && !metadata.Offer.SpeaksChannels);
    }

    /// <summary>
    /// A member whose offer has only arrived late, or that has gone before it did, has not run the job without a lease. One that was
    /// without an offer for the whole settle time may have.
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
            options.Filter.Matches(snapshot.GetMetadata(other)) && !snapshot.IsRemoved(other)
        );
        return Oldest([.. lost, snapshot.Identity], snapshot) != snapshot.Identity;
    }

    /// <summary>
    /// Generations are the times at which processes started, and of two equal ones the lower endpoint is first. A newcomer whose clock is
    /// behind says how it ranks. A member of the first release does not read that, and so would not take over the job.
    /// </summary>
    private static NodeIdentity Oldest(NodeIdentity[] candidates, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (candidates.Length == 0)
        {
            return default;
        }

        var byRank = candidates.MinBy(member =>
            (
                Math.Max(member.Generation, snapshot.GetMetadata(member).Traits?.RankedAs ?? 0),
                member.Generation
            )
        );
        return snapshot.GetMetadata(byRank).Traits is not null
            ? byRank
            : candidates.MinBy(member => member.Generation);
    }
}
