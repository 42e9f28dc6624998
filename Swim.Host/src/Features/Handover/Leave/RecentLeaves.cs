using System.Collections.Immutable;

namespace Swim.Host;

/// <summary>
/// The members that have left so recently that others may not know. This member may have confirmed their leaves, so it hands those over with
/// its own. The queue of gossip is not enough for that, because its transmissions can all go to members that have ended.
/// <para>
/// A record does not say when its member has left. So the leave of a member that was never known here is kept only briefly, or each newcomer would
/// renew it for the next. A handover then tells the successor how much of each leave's time remains.
/// </para>
/// </summary>
internal sealed class RecentLeaves(HostedMember member) : Feature
{
    private const int MaxCount = 2048;

    // A .NET host gives its last requests 30 seconds, and a member that has left needs to know its successors for as long.
    private const int KeptPeriods = 30;

    private readonly Dictionary<NodeIdentity, Leave> _leaves = [];

    // A leave whose time was extended is here more than once.
    private readonly PriorityQueue<NodeIdentity, long> _expiries = new();
    private volatile ImmutableHashSet<NodeIdentity> _identities = [];

    /// <summary>Any thread may read it. A change makes a new object.</summary>
    public IReadOnlySet<NodeIdentity> Identities => _identities;

    /// <summary>The latest come first.</summary>
    public IEnumerable<MemberRecord<NodeIdentity>> All =>
        _leaves
            .Values.Where(one => one.Until > member.Clock.Now)
            .OrderByDescending(one => one.At)
            .Select(one => one.Record);

    /// <summary>As many of the members that have left last as a search asks first.</summary>
    public IEnumerable<NodeIdentity> Latest =>
        All.Take(SuccessorSearch.FirstWindow).Select(one => one.Identity);

    private TimeSpan Period => member.Options.Config.ProbePeriod;

    /// <summary>Where a Down is final, a leave looks like any other Down.</summary>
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

    /// <summary>Keeps a leave for as long as the member that has handed it over would have.</summary>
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
