using System.Collections.Immutable;

namespace Swim.Host;

/// <summary>
/// Tracks the members that have left so recently that others may not know. This member may have confirmed their leaves, so it hands these leaves over with its
/// own. The queue of gossip is not enough, because all its transmissions can go to members that have ended.
/// <para>
/// A record does not say when its member has left. So the leave of a member that was never known here is kept only briefly, or each newcomer would renew the
/// leave for the next newcomer. A handover tells the successor how long each leave is still to be kept.
/// </para>
/// </summary>
internal sealed class RecentLeaves(HostedMember member) : Feature
{
    private const int MaxCount = 2048;

    // The probe periods for which a leave is kept. A .NET host gives its last requests 30 seconds, and a leaver needs to know its successors as long.
    private const int KeptPeriods = 30;

    private readonly Dictionary<NodeIdentity, Leave> _leaves = [];

    // The leaves by their time of expiry. A leave that was extended has several entries.
    private readonly PriorityQueue<NodeIdentity, long> _expiries = new();
    private volatile ImmutableHashSet<NodeIdentity> _identities = [];

    /// <summary>The members that have left recently. Any thread may read the set, because a change replaces it.</summary>
    public IReadOnlySet<NodeIdentity> Identities => _identities;

    /// <summary>The records of the leaves that have not expired, the latest first.</summary>
    public IEnumerable<MemberRecord<NodeIdentity>> All =>
        _leaves
            .Values.Where(one => one.Until > member.Clock.Now)
            .OrderByDescending(one => one.At)
            .Select(one => one.Record);

    /// <summary>The members that have left last, at most <see cref="SuccessorSearch.FirstWindow"/>.</summary>
    public IEnumerable<NodeIdentity> Latest =>
        All.Take(SuccessorSearch.FirstWindow).Select(one => one.Identity);

    private TimeSpan Period => member.Options.Config.ProbePeriod;

    /// <summary>Returns whether a record counts as a leave. With <c>DownIsFinal</c> every Down counts, because a leave looks the same.</summary>
    public static bool IsLeave(MemberRecord<NodeIdentity> record, SwimConfig config) =>
        config.DownIsFinal ? !record.IsActive : record.HasLeft;

    /// <summary>Whether the table says that this process has left.</summary>
    public static bool HasLeft(HostedMember member, NodeIdentity other) =>
        member.Snapshot.TryGetMember(other, out var known)
        && known.Identity == other
        && IsLeave(known, member.Options.Config);

    /// <summary>The whole probe periods for which a leave is still kept; 0 for any other record.</summary>
    public byte PeriodsLeft(MemberRecord<NodeIdentity> record) =>
        _leaves.TryGetValue(record.Identity, out var leave)
            ? byte.CreateSaturating((leave.Until - member.Clock.Now) / Period.Ticks)
            : (byte)0;

    /// <summary>Keeps a leave for the probe periods that remained at the member that has handed the leave over.</summary>
    public void Extend(MemberRecord<NodeIdentity> record, int periodsLeft)
    {
        var until = member.Clock.After(Math.Min(periodsLeft, KeptPeriods) * Period);

        if (until > (_leaves.GetValueOrDefault(record.Identity)?.Until ?? member.Clock.Now))
        {
            Keep(new(record, until - (KeptPeriods * Period).Ticks, until));
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (
            !occurred.HasAfter
            || !IsLeave(occurred.After, member.Options.Config)
            || occurred.Identity.HasSameAddress(snapshot.Identity)
            || _leaves.ContainsKey(occurred.Identity)
            || occurred.Kind == SwimEventKind.MetadataChanged
        )
        {
            return;
        }

        var periods = occurred.HasBefore ? KeptPeriods : 1;
        Keep(new(occurred.After, member.Clock.Now, member.Clock.After(periods * Period)));
    }

    public override void Tick()
    {
        while (_expiries.TryPeek(out _, out var until) && until <= member.Clock.Now)
        {
            DropFirstExpiry();
        }

        if (_expiries.TryPeek(out _, out var next))
        {
            DueAt = next;
        }
        else
        {
            _leaves.TrimExcess();
            _expiries.TrimExcess();
        }
    }

    private void Keep(Leave leave)
    {
        if (_expiries.Count == MaxCount)
        {
            DropFirstExpiry();
        }

        var identity = leave.Record.Identity;
        _leaves[identity] = leave;
        _expiries.Enqueue(identity, leave.Until);
        _identities = _identities.Add(identity);
        DueAt = Math.Min(DueAt, leave.Until);
    }

    private void DropFirstExpiry()
    {
        if (_expiries.TryDequeue(out var identity, out var until) && _leaves[identity].Until == until)
        {
            _leaves.Remove(identity);
            _identities = _identities.Remove(identity);
        }
    }

    /// <param name="At">When the member has left, as far as this member knows.</param>
    private sealed record Leave(MemberRecord<NodeIdentity> Record, long At, long Until);
}
