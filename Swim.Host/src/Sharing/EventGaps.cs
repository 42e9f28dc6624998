namespace Swim.Host;

/// <summary>
/// Tells when this member may have missed events. A sync brings those of the last minute (R17.2), so events are lost only between
/// members that were apart for longer. Whether any was published meanwhile, nothing tells. Only the loop of the node uses it.
/// </summary>
/// <param name="probePeriod">How often this member hears from another one in a quiet cluster.</param>
/// <param name="clock">The clock of the node. Its time of day is used, which also counts while the machine sleeps.</param>
/// <param name="found">Called at the end of such a time.</param>
internal sealed class EventGaps(TimeSpan probePeriod, TimeProvider clock, Action found)
{
    // Half of that minute: it takes a while to suspect a member, and to sync with it when it is back.
    private static readonly TimeSpan Absence = TimeSpan.FromSeconds(30);

    // After a partition the members return one by one.
    private static readonly TimeSpan Reunion = TimeSpan.FromSeconds(10);

    private readonly DateTimeOffset _startedAt = clock.GetUtcNow();

    // Of the members that are Suspect or Down, so no more than the table has.
    private readonly Dictionary<NodeIdentity, DateTimeOffset> _absentSince = [];

    // Null while there is no member to hear: before the first, and after the last one left.
    private DateTimeOffset? _heardAt;
    private DateTimeOffset _foundAt;
    private bool _wasDefunct;
    private bool _hasLastLeft;

    /// <summary>Another member answered a probe, or told us an event.</summary>
    public void Heard()
    {
        var now = clock.GetUtcNow();

        if (now - _heardAt >= Absence + probePeriod)
        {
            FindOnce();
        }

        _heardAt = now;
    }

    public void Occurred(in SwimEvent<NodeIdentity> occurred)
    {
        switch (occurred.Kind)
        {
            case SwimEventKind.MemberSuspected or SwimEventKind.MemberDown:
                _hasLastLeft = occurred.Cause == ChangeCause.Leave;
                _absentSince.TryAdd(occurred.Identity, clock.GetUtcNow());
                break;
            case SwimEventKind.MemberUp or SwimEventKind.MemberRefuted:
            case SwimEventKind.MemberRenamed when occurred.After.IsActive:
                Returned(occurred.Identity);
                break;
            case SwimEventKind.Idle when _hasLastLeft:
                _heardAt = null;
                break;
            case SwimEventKind.Defunct:
                _wasDefunct = true;
                break;
            // It joins anew, and is not told even of the last minute.
            case SwimEventKind.Active when _wasDefunct:
            case SwimEventKind.Rejoined when _heardAt is not null:
                _wasDefunct = false;
                _heardAt = clock.GetUtcNow();
                found();
                break;
            case SwimEventKind.Active:
                Heard();
                break;
        }

        if (occurred.HasBefore && (!occurred.HasAfter || occurred.Before.Identity != occurred.After.Identity))
        {
            _absentSince.Remove(occurred.Before.Identity);
        }
    }

    private void Returned(NodeIdentity member)
    {
        var now = clock.GetUtcNow();

        // One that we never knew, or forgot, was apart from us for as long as both have run. Its generation is its start (R12.12).
        var wasApart = _absentSince.Remove(member, out var since)
            ? now - since >= Absence
            : now - _startedAt >= Absence
                && member.Generation <= (now - Absence - DateTimeOffset.UnixEpoch).TotalMicroseconds;

        if (wasApart)
        {
            FindOnce();
        }
    }

    private void FindOnce()
    {
        if ((clock.GetUtcNow() - _foundAt).Duration() >= Reunion)
        {
            _foundAt = clock.GetUtcNow();
            found();
        }
    }
}
