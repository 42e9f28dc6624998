using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>
/// R27.3: moves counts between instances, so that a key has one count while instances join and leave. An instance's role is either owner, which keeps
/// counts, or guest, which only asks for permits because the instance is joining or leaving.
/// <para>
/// Each instance tells the others its role, and repeats the message until they confirm the role. An instance that learns of a new role first sends
/// away the counts that it no longer owns, and then confirms the role on the same channel. So a new owner that has all confirmations also has all its
/// counts, and only then begins to count.
/// </para>
/// </summary>
/// <param name="counts">The counts that this instance keeps.</param>
/// <param name="moved">Is called when keys have another owner.</param>
internal sealed class CountHandover(
    IExtensionEffects effects,
    OwnerRoster roster,
    OwnedCounts counts,
    Action moved
)
{
    /// <summary>How long an instance waits for a confirmation or for counts.</summary>
    public const long MaxWait = 2 * TimeSpan.TicksPerSecond;

    // How long a stop waits for a new member's metadata. The metadata arrives within this time, and the wait is short because a member may have none.
    private const long MetadataTime = 500 * TimeSpan.TicksPerMillisecond;

    private const long RepeatTime = 250 * TimeSpan.TicksPerMillisecond;

    private readonly HashSet<LimitPeer> _untold = [];
    private long? _joinedAt;
    private int _memberCount;
    private long _awaitsMetadataUntil;
    private bool _isEnding;
    private bool _areRolesNew;
    private bool _hasForeignCounts;
    private bool _lacksReceivers;

    /// <summary>Whether another instance still takes this instance for an owner, and so may ask it for permits, although this instance is a guest.</summary>
    public bool IsStillAsked =>
        Self.Role == LimitRole.Guest && roster.Peers.All.Any(peer => peer.Seen == LimitRole.Owner);

    /// <summary>
    /// Whether the stop should wait because no other instance can take the counts yet, but a new member may turn out to have rate limiters. A new
    /// instance is healthy shortly before the others have its metadata, and a deployment stops the old instance just then.
    /// </summary>
    public bool AwaitsHeir =>
        Now < _awaitsMetadataUntil
        && !counts.IsEmpty
        && _memberCount > roster.Peers.Count
        && roster.Peers.All.All(peer => peer.Role == LimitRole.Guest);

    /// <summary>Whether <see cref="Advance"/> has nothing to wait for.</summary>
    public bool IsSettled =>
        !_hasForeignCounts && roster.Peers.All.All(peer => peer.Seen == Self.Role && peer.AwaitedUntil == 0);

    /// <summary>Whether a report has reached this instance for a key that has moved, and waits for <see cref="Advance"/>.</summary>
    public bool HasForeignCounts => _hasForeignCounts;

    /// <summary>R20.11: an instance can end, or be heard again after it seemed to have ended, without any change of the members.</summary>
    public bool MayBeOutdated => _lacksReceivers || !roster.Peers.Identities.All(IsActive);

    private LimitPeer Self => roster.Self;

    private long Now => effects.Now.Ticks;

    /// <summary>Updates the roster from the active members that have rate limiters.</summary>
    public void ReadMembers()
    {
        if (effects.View.Snapshot is not { } snapshot)
        {
            return;
        }

        _awaitsMetadataUntil =
            snapshot.Members.Count > _memberCount ? Now + MetadataTime : _awaitsMetadataUntil;
        _memberCount = snapshot.Members.Count;

        // A member with a renewed identity is a new instance to the others, so the member announces its role again.
        if (snapshot.Identity != Self.Identity)
        {
            counts.Release(Self.Id);
            roster.Self = new(snapshot.Identity) { Role = LimitRole.Guest };
            roster.Peers.Update([]);
            _joinedAt = null;
            _areRolesNew = true;
        }

        var receivers = effects.Topic.Receivers;
        _areRolesNew |= roster.Peers.Update([.. receivers.Where(IsActive)]);
        _lacksReceivers = roster.Peers.Count < receivers.Count;

        // This instance has left, so no peer tells it of roles. All peers are taken for owners, because a guest soon becomes an owner or leaves.
        foreach (var peer in snapshot.HasLeft ? roster.Peers.All : [])
        {
            _areRolesNew |= peer.Role != LimitRole.Owner;
            peer.Role = LimitRole.Owner;
            peer.Seen = Self.Role;
        }
    }

    /// <summary>Counts permits that another instance has reported.</summary>
    public void Add(IEnumerable<PermitUse> usages)
    {
        foreach (var usage in usages)
        {
            counts.Add(usage, Now);
            PassOnIfForeign(usage.Key);
        }
    }

    public void Receive(NodeIdentity sender, Handover handover)
    {
        foreach (var usage in handover.Counts)
        {
            counts.Import(usage, Now);
            PassOnIfForeign(usage.Key);
        }

        if (roster.Peers.Find(sender) is null)
        {
            ReadMembers();
        }

        // A sender that gossip has not introduced yet can be ignored, because the sender repeats its role.
        if (roster.Peers.Find(sender) is { } peer)
        {
            if (handover is { IsLast: true, IsUnconfirmed: true })
            {
                _untold.Add(peer);
            }

            _areRolesNew |= peer.Role != handover.Own;
            peer.Role = handover.Own;

            if (!handover.IsLast)
            {
                peer.AwaitedUntil = Now + MaxWait;
            }
            else
            {
                peer.Seen = handover.Seen;
                peer.AwaitedUntil = peer.Seen == Self.Role ? 0 : peer.AwaitedUntil;
            }
        }

        Advance();
    }

    public void End()
    {
        _isEnding = true;

        // The news of the latest members may still wait in the extension's queue.
        ReadMembers();
        Advance();
    }

    /// <summary>
    /// Updates this instance's role, sends away the counts that now have another owner, and tells the role to the peers that need to hear it.
    /// </summary>
    public void Advance()
    {
        ChooseRole();
        var hasMoved = _areRolesNew && roster.Assign();
        _areRolesNew = false;
        Dictionary<LimitPeer, List<PermitUse>> given = [];

        if (hasMoved || _hasForeignCounts)
        {
            given = counts.GiveUp(
                key => roster.OwnerOf(key) is var owner && owner != Self ? owner : null,
                Now
            );
            _hasForeignCounts = false;
        }

        foreach (var peer in roster.Peers.All)
        {
            var isUnconfirmed = peer.Seen != Self.Role && !(Now < peer.ToldAt + RepeatTime);

            if (given.TryGetValue(peer, out var usages) || isUnconfirmed || _untold.Contains(peer))
            {
                Tell(peer, usages ?? []);
            }

            if (peer.AwaitedUntil <= Now)
            {
                peer.AwaitedUntil = 0;
            }
        }

        _untold.Clear();
        roster.IsCounting =
            Self.Role == LimitRole.Owner && roster.Peers.All.All(peer => peer.AwaitedUntil == 0);

        if (hasMoved)
        {
            moved();
        }
    }

    /// <summary>
    /// Notes that a received count belongs to another owner, so that the next <see cref="Advance"/> passes the count on. The sender may not have
    /// known of the latest change of owners.
    /// </summary>
    private void PassOnIfForeign(LimitKey key) => _hasForeignCounts |= roster.OwnerOf(key) != Self;

    private bool IsActive(NodeIdentity member) =>
        effects.Member.StateOf(member) is { Standing: Standing.Active, HasEnded: false };

    private void ChooseRole()
    {
        // The topic learns of the members later than the view does. Until then, this instance would take itself for the only instance.
        var hasJoined =
            effects.View is { Phase: MemberPhase.Joined } view
            && (_joinedAt is not null || effects.Topic.IsReady || !view.HasChannels);

        if (hasJoined && _joinedAt is null)
        {
            ReadMembers();
        }

        _joinedAt = hasJoined && !_isEnding ? _joinedAt ?? Now : null;

        // All peers must have confirmed this instance as a guest first, because a peer could not ask an owner that it does not know.
        var isKnown =
            Self.Role == LimitRole.Owner || roster.Peers.All.All(peer => peer.Seen == LimitRole.Guest);
        var role =
            _joinedAt is { } since && (isKnown || Now >= since + MaxWait) ? LimitRole.Owner : LimitRole.Guest;

        if (role == Self.Role)
        {
            return;
        }

        Self.Role = role;
        _areRolesNew = true;

        foreach (var peer in roster.Peers.All)
        {
            _untold.Add(peer);
            peer.AwaitedUntil = role == LimitRole.Owner && peer.Seen == LimitRole.Guest ? Now + MaxWait : 0;
        }
    }

    private void Tell(LimitPeer peer, List<PermitUse> usages)
    {
        peer.ToldAt = Now;
        var parts = usages.Chunk(LimitCodec.MaxItems).DefaultIfEmpty([]).ToList();

        for (var i = 0; i < parts.Count; i++)
        {
            var part = new Handover(Self.Role, peer.Role, parts[i])
            {
                IsLast = i == parts.Count - 1,
                IsUnconfirmed = peer.Seen != Self.Role,
            };
            effects.Send(peer.Identity, LimitCodec.Write(part));
        }
    }
}
