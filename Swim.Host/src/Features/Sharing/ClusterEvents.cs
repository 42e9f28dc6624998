namespace Swim.Host;

/// <summary>
/// Hands on the events that members publish, with a mark where this one may have missed some. A sync brings those of the last minute
/// (R17.2), so events are lost only between members that were apart for longer; whether any was published meanwhile, nothing tells.
/// That is measured by the time of day, which also counts while the machine sleeps.
/// </summary>
internal sealed class ClusterEvents(HostedMember member, Action<ClusterEvent> published) : Feature
{
    // Half of that minute: it takes a while to suspect a member, and to sync with it when it is back.
    private static readonly TimeSpan Absence = TimeSpan.FromSeconds(30);

    // After a partition the members return one by one.
    private static readonly TimeSpan Reunion = TimeSpan.FromSeconds(10);

    private readonly DateTimeOffset _startedAt = member.Clock.GetUtcNow();

    // Of the members that are Suspect or Down, so no more than the table has.
    private readonly Dictionary<NodeIdentity, DateTimeOffset> _absentSince = [];

    // Null while there is no member to hear: before the first, and after the last one left.
    private DateTimeOffset? _heardAt;
    private DateTimeOffset _foundAt;
    private bool _wasDefunct;
    private bool _hasLastLeft;

    public override void Delivered(SharedItem<NodeIdentity> item)
    {
        if (item is { Kind: SharedItemKind.Event, Key: not QueryFormat.EventName })
        {
            if (item.Owner != member.Identity)
            {
                Heard();
            }

            published(new ClusterEvent(item.Key, item.Content, item.Owner, item.Version));
        }
    }

    public override void Probed(in SwimProbe probe)
    {
        if (probe.RoundTrip is not null)
        {
            Heard();
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        switch (occurred.Kind)
        {
            case SwimEventKind.MemberSuspected or SwimEventKind.MemberDown:
                _hasLastLeft = occurred.Cause == ChangeCause.Leave;
                _absentSince.TryAdd(occurred.Identity, member.Clock.GetUtcNow());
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
                _heardAt = member.Clock.GetUtcNow();
                MarkGap();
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

    private void Returned(NodeIdentity other)
    {
        var now = member.Clock.GetUtcNow();

        // One that we never knew, or forgot, was apart from us for as long as both have run. Its generation is its start (R12.12).
        var wasApart = _absentSince.Remove(other, out var since)
            ? now - since >= Absence
            : now - _startedAt >= Absence
                && other.Generation <= (now - Absence - DateTimeOffset.UnixEpoch).TotalMicroseconds;

        if (wasApart)
        {
            FindOnce();
        }
    }

    private void FindOnce()
    {
        if ((member.Clock.GetUtcNow() - _foundAt).Duration() >= Reunion)
        {
            _foundAt = member.Clock.GetUtcNow();
            MarkGap();
        }
    }

    /// <summary>Another member answered a probe, or told us an event.</summary>
    private void Heard()
    {
        var now = member.Clock.GetUtcNow();

        if (now - _heardAt >= Absence + member.Options.Config.ProbePeriod)
        {
            FindOnce();
        }

        _heardAt = now;
    }

    private void MarkGap() => published(new ClusterEvent("", default, member.Identity, 0));
}
