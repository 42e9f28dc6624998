using System.Collections.Immutable;

namespace Swim.Host;

/// <summary>
/// The members that have left so recently that others may not know. This member may have confirmed their leaves, so it hands those over with
/// its own. The queue of gossip is not enough for that, because its transmissions can all go to members that have ended.
/// </summary>
internal sealed class RecentLeaves(HostedMember member) : Feature
{
    private const int MaxCount = 2048;

    // A .NET host gives its last requests 30 seconds, and a member that has left needs to know its successors for as long.
    private const int KeptPeriods = 30;

    private readonly Queue<(MemberRecord<NodeIdentity> Record, long Until)> _recent = [];
    private volatile ImmutableHashSet<NodeIdentity> _identities = [];

    /// <summary>Any thread may read it. A change makes a new object.</summary>
    public IReadOnlySet<NodeIdentity> Identities => _identities;

    /// <summary>The latest come first.</summary>
    public IEnumerable<MemberRecord<NodeIdentity>> All =>
        _recent.Reverse().Where(one => one.Until > member.Clock.Now).Select(one => one.Record);

    /// <summary>Where a Down is final, a leave looks like any other Down.</summary>
    public static bool IsLeave(MemberRecord<NodeIdentity> record, SwimConfig config) =>
        config.DownIsFinal ? !record.IsActive : record.HasLeft;

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (
            !occurred.HasAfter
            || !IsLeave(occurred.After, member.Options.Config)
            || occurred.Identity.HasSameAddress(snapshot.Identity)
            || _identities.Contains(occurred.Identity)
            || occurred.Kind == SwimEventKind.MetadataChanged
        )
        {
            return;
        }

        if (_recent.Count == MaxCount)
        {
            DropOldest();
        }

        // The leave of a member that was never known here is kept only briefly, or each newcomer would renew it for the next.
        var periods = occurred.HasBefore ? KeptPeriods : 1;
        _recent.Enqueue((occurred.After, member.Clock.After(periods * member.Options.Config.ProbePeriod)));
        _identities = _identities.Add(occurred.Identity);
        DueAt = _recent.Peek().Until;
    }

    public override void Tick()
    {
        while (_recent.TryPeek(out var oldest) && oldest.Until <= member.Clock.Now)
        {
            DropOldest();
        }

        if (_recent.TryPeek(out var next))
        {
            DueAt = next.Until;
        }
        else
        {
            _recent.TrimExcess();
        }
    }

    private void DropOldest() => _identities = _identities.Remove(_recent.Dequeue().Record.Identity);
}
