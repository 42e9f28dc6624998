namespace Swim.Host;

/// <summary>R17.9: tracks the members whose records or metadata have just changed, to answer the requests for news of members that have left.</summary>
internal sealed class RecentChanges(HostedMember member, HandoverSender sender) : Feature
{
    private const int MaxCount = 256;

    // The probe periods for which a change is kept. They cover the time in which gossip reaches all members, because an asker may turn to any member.
    private const int KeptPeriods = 3;

    private readonly Queue<(NodeIdentity Member, long Until)> _changes = [];
    private readonly List<(NodeIdentity Member, long Until)> _askers = [];

    /// <summary>The members that rely on this member for news. When this member leaves, it names other members to them.</summary>
    public IEnumerable<NodeIdentity> Askers =>
        _askers.Where(one => one.Until > member.Clock.Now).Select(one => one.Member);

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (_changes.Count == MaxCount)
        {
            _changes.Dequeue();
        }

        DueAt = member.Clock.After(KeptPeriods * member.Options.Config.ProbePeriod);
        _changes.Enqueue((occurred.Identity, DueAt));
    }

    /// <summary>Clears the changes. The tick is due only when the latest change has expired.</summary>
    public override void Tick()
    {
        _changes.Clear();
        _changes.TrimExcess();
    }

    /// <summary>Returns this member's record and metadata, which the asker may lack, and as many of the latest changes as fit a stream's packet.</summary>
    public HandoverRequest Answer(NodeIdentity asker)
    {
        _askers.RemoveAll(one => one.Member == asker);
        _askers.Add((asker, member.Clock.After(member.Options.Config.ProbePeriod)));
        _askers.RemoveRange(0, Math.Max(0, _askers.Count - SuccessorSearch.FirstWindow));

        var snapshot = member.Snapshot;
        var room = sender.RoomIn(PacketChannel.Stream, asker);
        var changed = _changes.Reverse().Where(one => one.Until > member.Clock.Now).Select(one => one.Member);
        List<MemberRecord<NodeIdentity>> records = [];
        List<SharedItem<NodeIdentity>> items = [];

        foreach (var identity in changed.Prepend(member.Identity).Distinct())
        {
            if (RecordOf(identity) is not { } record)
            {
                continue;
            }

            var metadata = record.IsActive ? snapshot.Data.MetadataOf(identity) : null;
            var size =
                member.Instance.SizeOf(record) + (metadata is { } item ? member.Instance.SizeOf(item) : 0);

            if (size <= room)
            {
                room -= size;
                records.Add(record);
                items.AddRange(metadata is { } fitting ? [fitting] : []);
            }
        }

        return new(HandoverKind.Store) { Records = [.. records], Items = [.. items] };
    }

    private MemberRecord<NodeIdentity>? RecordOf(NodeIdentity identity)
    {
        if (identity == member.Identity)
        {
            return member.Instance.OwnRecord;
        }

        return member.Snapshot.TryGetMember(identity, out var record) && record.Identity == identity
            ? record
            : null;
    }
}
