using Swim.Core;

namespace Swim.Host;

/// <summary>
/// R21.4: says whether a member that has joined may still lack the metadata of others. The member's own table cannot tell, because a member of the previous
/// release without a name, tags or a job sends none. The doubt lasts beyond a join that was given up, until a packet shows that this member knows all that an informed member knows.
/// </summary>
internal sealed class MetadataDoubt(HostedMember member)
{
    private volatile bool _isActive;
    private volatile bool _hasBegun;

    /// <summary>Returns whether metadata may be missing. Any thread may call it, even just before the loop has called <see cref="Begin"/>.</summary>
    public bool IsActiveIn(Life life) => _hasBegun ? _isActive : life.IsFetching;

    public void Begin()
    {
        _isActive = true;
        _hasBegun = true;
    }

    public void End() => _isActive = false;

    /// <summary>Returns the action to run after the core has handled the packet, or null if the packet cannot end the doubt.</summary>
    public Action? HandlerOf(in Packet<NodeIdentity> packet) =>
        _isActive && IsLastOfSync(packet) ? HandlerOfSyncWith(packet.Header.Source) : null;

    public void HearDigest(NodeIdentity sender, ulong digest)
    {
        if (_isActive && digest == member.Snapshot.Digest)
        {
            EndIfInformed(sender);
        }
    }

    /// <summary>R16.3: returns whether the packet ends a sync, whichever member began it. A reply that covers no range is only a correction.</summary>
    private static bool IsLastOfSync(in Packet<NodeIdentity> packet) =>
        packet.Sync is { Ranges.Length: > 0 } part
        && (packet.Header.Kind == MessageKind.SyncRecords || part.Ranges.Contains(true))
        && SyncPart.NextFrom(part.Ranges, part.Last + 1UL).IsNone;

    // The closure is created here, so that other packets allocate nothing.
    private Action HandlerOfSyncWith(NodeIdentity other) => () => EndIfInformed(other);

    private void EndIfInformed(NodeIdentity other) => _isActive &= !IsInformed(other);

    // Returns whether the peer started early enough to have joined, because two newcomers agree with each other while both lack the metadata of all older
    // members. A peer without metadata counts at any age, because no member of a new cluster is old enough.
    private bool IsInformed(NodeIdentity other)
    {
        var joinTime = JoinHandover.WriteWaitPeriods * member.Options.Config.ProbePeriod;
        return other.Generation + joinTime.TotalMicroseconds < member.Identity.Generation
            || !member.Snapshot.HasMetadataOf(other);
    }
}
