using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R24.7: decides which leases this member marks at the witness, and which it may claim.
/// <para>
/// Members that cannot reach each other exclude each other through the table alone, as in Lamport's one-bit algorithm. A member stores its
/// mark first and reads afterwards, so of two members at least one sees the other's mark. If both do, the younger one withdraws. A member
/// whose side has had a holder keeps its mark, and needs no further read. Any member but the holder can safely withdraw.
/// </para>
/// </summary>
internal sealed class LeaseMarks(IExtensionEffects effects, FounderInquiries inquiries)
{
    private readonly MemberWitness _witness = MemberWitness.Of(effects.Member);
    private readonly Dictionary<KeptLease, Mark> _marks = [];

    // The marks that are no longer needed, each with the time at which it goes.
    private readonly Dictionary<KeptLease, AwakeTime> _lingering = [];
    private long _version;
    private bool _hasNews;

    /// <summary>What the witness says about a lease, for its next step.</summary>
    public Rows<NodeIdentity> RowsOf(KeptLease lease, LeaseMembers members)
    {
        var rivals = members.Rivals;
        var mark = _marks.GetValueOrDefault(lease);
        var outOfReach = rivals.RunningFor(lease);

        if (!_witness.IsPresent || members.HasWitnessFailed || mark is { IsInUse: true })
        {
            return new(outOfReach, isAdmitted: true, marking: []);
        }

        var marking = rivals.Marking(lease);
        var isAdmitted = mark?.Version <= rivals.ReadAfterVersion && marking.Length == 0;
        return new(outOfReach, isAdmitted, [.. from row in marking where row.IsRenewed select row.Process]);
    }

    /// <summary>Sets or withdraws the mark of a lease after its step.</summary>
    public void Review(KeptLease lease, LeaseMembers members)
    {
        if (!_witness.IsPresent)
        {
            return;
        }

        var mark = _marks.GetValueOrDefault(lease);
        _lingering.Remove(lease);

        if (lease.Users == 0 || !lease.Candidates.Contains(lease.State.Self))
        {
            // A run may still be ending here, and a successor may not have been told yet.
            if (lease.Summary.IsReleased)
            {
                Withdraw(lease);
            }
        }
        else if (IsHeldUp(lease))
        {
            Withdraw(lease);
        }
        else if (mark is null || !NoteUse(mark, lease, members) || !IsVoter(lease))
        {
            Decide(lease, mark, members);
        }
    }

    /// <summary>Withdraws the marks that have lingered long enough.</summary>
    public void Tick()
    {
        foreach (var (lease, until) in _lingering)
        {
            WithdrawAt(lease, until);
        }
    }

    /// <summary>
    /// Whether a member knows a lease, and waits for processes that the witness shows to be running. Its mark would hold up those processes,
    /// which may be the majority in a partition.
    /// </summary>
    private static bool IsHeldUp(KeptLease lease) =>
        lease is { State.Electorate: not null, Summary: { Verdict.IsVotersCutOff: true, IsReleased: true } };

    /// <summary>
    /// Only a voter keeps a mark in use whatever others mark. Any other member leaves the claim to the voters of its side. Those may be
    /// waiting for an older process, which would in turn wait for this member's mark.
    /// </summary>
    private static bool IsVoter(KeptLease lease) => LeaseProtocol.isVoter(lease.State, lease.State.Self);

    /// <summary>
    /// Only a member that is likely to claim sets a mark. The mark of any other would hold up the oldest member of its own side while that one
    /// lacks its metadata.
    /// </summary>
    private static bool IsAboutToClaim(KeptLease lease) =>
        lease.State.Jobs > 0
        && lease.Summary is { Verdict.IsNotJoined: false } summary
        && (summary.IsOldest || summary.Verdict.IsAwaitsWitness);

    /// <summary>
    /// Returns whether a mark is in use. A promise alone does not show that, because it can outlast the holder and the holder's mark. Only a
    /// renewal that arrives after this mark was stored shows that the table was never without a mark of this side.
    /// </summary>
    private bool NoteUse(Mark mark, KeptLease lease, LeaseMembers members)
    {
        if (!mark.IsInUse && mark.Version <= members.StoredMarksVersion)
        {
            mark.StoredAt ??= effects.AwakeNow;
            mark.IsInUse = lease.State.Role.IsHolding || lease.State.Vote.Heard?.Value.Item2 > mark.StoredAt;
        }

        return mark.IsInUse;
    }

    private void Decide(KeptLease lease, Mark? mark, LeaseMembers members)
    {
        if (lease.State.Role.IsHolding || lease.Summary.Verdict.IsHeldBy)
        {
            Set(lease);
        }
        else if (IsAboutToClaim(lease) && !members.Rivals.IsMarkedByOlder(lease))
        {
            Set(lease);

            // Without further reads, it would never learn that it must withdraw.
            if (mark is null || lease.State.Role.IsPolling)
            {
                inquiries.AskWhoRuns();
            }
        }
        else if (lease.Summary.IsReleased)
        {
            Withdraw(lease);
        }
    }

    private void Set(KeptLease lease)
    {
        if (!_marks.ContainsKey(lease))
        {
            _marks[lease] = new Mark(_version + 1);
            PublishSoon();
        }
    }

    /// <summary>The mark of a former holder lingers, because a successor claims by it and need not wait for the database.</summary>
    private void Withdraw(KeptLease lease)
    {
        if (_marks.ContainsKey(lease))
        {
            var heardAt = lease.State.Vote.Heard?.Value.Item2 ?? AwakeTime.LongAgo;
            WithdrawAt(lease, _lingering[lease] = heardAt + Rivals.MarkLingerTime);
        }
    }

    private void WithdrawAt(KeptLease lease, AwakeTime until)
    {
        if (effects.AwakeNow < until)
        {
            effects.WakeAt(until);
            return;
        }

        _lingering.Remove(lease);
        _marks.Remove(lease);
        PublishSoon();
    }

    /// <summary>Thousands of leases may change at once, and share one statement.</summary>
    private void PublishSoon()
    {
        if (!_hasNews)
        {
            _hasNews = true;
            effects.Post(Publish);
        }
    }

    private void Publish()
    {
        _hasNews = false;
        var all = _marks.Keys.Aggregate(WitnessMarks.None, (marks, lease) => marks.With(lease.Mark));
        _witness.Store(new OwnMarks(all, ++_version));
    }

    private sealed class Mark(long version)
    {
        /// <summary>The first version of this member's marks that has it.</summary>
        public long Version => version;

        /// <summary>When a step first found that the table has it.</summary>
        public AwakeTime? StoredAt { get; set; }

        /// <summary>Whether this member has held the lease or heard its holder while the table had the mark.</summary>
        public bool IsInUse { get; set; }
    }
}
