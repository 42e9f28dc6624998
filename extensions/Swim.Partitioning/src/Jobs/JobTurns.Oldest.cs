using Swim.Host;

namespace Swim.Partitioning;

/// <content>R22.7: the turn of the oldest member, which counts for members without a lease.</content>
internal sealed partial class JobTurns
{
    // When a run yields to a member that seems older.
    private TimeSpan? _yieldsAt;

    // Until then a member without a lease may still be ending its run (R22.7).
    private TimeSpan _othersEndAt;
    private (NodeIdentity Member, TimeSpan Since)? _oldestWithoutLease;

    private TimeSpan YieldTime => TimeSpan.FromSeconds(Math.Min(_options.SettleTime.TotalSeconds / 4, 2));

    /// <summary>The oldest member, unless it leaves the job to the holder of the lease. Then this member counts as the oldest.</summary>
    private NodeIdentity OldestThatCounts(NodeIdentity[] candidates, JobView view)
    {
        var snapshot = view.Snapshot;
        var self = snapshot.Identity;
        var oldest = Oldest(
            Array.FindAll(candidates, member => member == self || MayRunAt(member, snapshot)),
            snapshot
        );

        if (
            _lease is not null
            && candidates.Contains(self)
            && !_job.RunsWithoutLeaseAt(snapshot.GetMetadata(oldest))
        )
        {
            oldest = self;
        }

        // A newcomer whose clock is behind says so a moment after it is known, and waits for the whole settle time itself.
        var isChallenged = _phase == Phase.Running && oldest != self && candidates.Contains(self);
        _yieldsAt = isChallenged ? _yieldsAt ?? view.Elapsed + YieldTime : null;
        oldest = view.Elapsed < _yieldsAt ? self : oldest;

        NoteOldestWithoutLease(oldest != self && candidates.Contains(self) ? oldest : null, view);
        return oldest;
    }

    /// <summary>Members without an offer cannot tell each other of a leader, so each of them may have it.</summary>
    private bool MayRunAt(NodeIdentity member, SwimSnapshot<NodeIdentity> snapshot)
    {
        var metadata = snapshot.GetMetadata(member);
        return _job.MayRunAt(metadata)
            || (_election is Election.ByAge { Obstacle: not null } && !metadata.Offer.SpeaksChannels);
    }

    /// <summary>
    /// A member whose offer has only arrived late, or that has gone before it did, has not run the job without a lease. One that was
    /// without an offer for the whole settle time may have.
    /// </summary>
    private void NoteOldestWithoutLease(NodeIdentity? oldest, JobView view)
    {
        if (
            _lease is not null
            && _oldestWithoutLease is var (former, since)
            && view.Elapsed - since >= YieldTime
            && (
                _job.RunsWithoutLeaseAt(view.Snapshot.GetMetadata(former))
                || view.Elapsed - since >= _options.SettleTime
            )
        )
        {
            _othersEndAt = view.Elapsed + _options.SettleTime;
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
            _options.Filter.Matches(snapshot.GetMetadata(other)) && !snapshot.IsRemoved(other)
        );
        return Oldest([.. lost, snapshot.Identity], snapshot) != snapshot.Identity;
    }

    /// <summary>
    /// Generations are the times at which processes started, and of two equal ones the lower endpoint is first. A newcomer whose clock is
    /// behind says how it ranks. A member of the first release does not read that, and so would not take its turn.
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
