using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>
/// R27.3: moves counts between instances, so that a key has one count while instances join and leave.
/// <para>
/// Each instance tells the others its role, and repeats that until they confirm it. An instance that learns of a new role first gives up the
/// counts that are no longer its own, and confirms the role behind them on the same channel. So a new owner that has all confirmations also has
/// all its counts, and only then does it begin to count.
/// </para>
/// </summary>
/// <param name="counts">The counts of this one.</param>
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

    // The metadata of a new member arrives within this time. A member may have none, so a stop must not wait much longer.
    private const long MetadataTime = 500 * TimeSpan.TicksPerMillisecond;

    private const long RepeatTime = 250 * TimeSpan.TicksPerMillisecond;

    private readonly HashSet<LimitPeer> _untold = [];
    private long? _joinedAt;
    private int _memberCount;
    private long _awaitsMetadataUntil;
    private bool _isEnding;
    private bool _areRolesNew;
    private bool _hasForeignCounts;

    /// <summary>Whether another instance may still ask this one, although it is no owner.</summary>
    public bool IsStillAsked =>
        Self.Role == LimitRole.Guest && roster.Peers.All.Any(peer => peer.Seen == LimitRole.Owner);

    /// <summary>
    /// Whether no instance can take the counts yet, although a new member may turn out to be one. A new instance is healthy a moment before the
    /// others have its metadata, and a deployment stops its predecessor at that moment.
    /// </summary>
    public bool AwaitsHeir =>
        Now < _awaitsMetadataUntil
        && !counts.IsEmpty
        && _memberCount > roster.Peers.Count
        && roster.Peers.All.All(peer => peer.Role == LimitRole.Guest);

    /// <summary>Whether <see cref="Advance"/> has nothing to wait for.</summary>
    public bool IsSettled =>
        !_hasForeignCounts && roster.Peers.All.All(peer => peer.Seen == Self.Role && peer.AwaitedUntil == 0);

    private LimitPeer Self => roster.Self;

    private long Now => effects.Now.Ticks;

    /// <summary>Follows the members that have rate limiters.</summary>
    public void ReadMembers()
    {
        if (effects.View.Snapshot is not { } snapshot)
        {
            return;
        }

        _awaitsMetadataUntil =
            snapshot.Members.Count > _memberCount ? Now + MetadataTime : _awaitsMetadataUntil;
        _memberCount = snapshot.Members.Count;

        // To the others a renewed identity is a new instance, so it introduces itself again.
        if (snapshot.Identity != Self.Identity)
        {
            counts.Release(Self.Id);
            roster.Self = new(snapshot.Identity) { Role = LimitRole.Guest };
            roster.Peers.Update([]);
            _joinedAt = null;
            _areRolesNew = true;
        }

        _areRolesNew |= roster.Peers.Update([.. effects.Topic.Receivers.Where(IsActive)]);

        // No instance tells its role to one that has left, and a guest either becomes an owner or leaves within moments.
        foreach (var peer in snapshot.HasLeft ? roster.Peers.All : [])
        {
            _areRolesNew |= peer.Role != LimitRole.Owner;
            peer.Role = LimitRole.Owner;
            peer.Seen = Self.Role;
        }

        bool IsActive(NodeIdentity member) =>
            effects.Member.StateOf(member) is { Standing: Standing.Active, HasEnded: false };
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

        // A sender that gossip has not brought yet repeats its role.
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

    /// <summary>Takes the role that is due, gives up the counts of other owners, and tells the instances that lack something.</summary>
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

    /// <summary>The sender may not have known of the latest change. The next <see cref="Advance"/> then gives the count to its owner.</summary>
    private void PassOnIfForeign(LimitKey key) => _hasForeignCounts |= roster.OwnerOf(key) != Self;

    private void ChooseRole()
    {
        // The topic learns of the members after the view. Before that, this instance would take itself for the only one.
        var hasJoined =
            effects.View is { Phase: MemberPhase.Joined } view
            && (_joinedAt is not null || effects.Topic.IsReady || !view.HasChannels);

        if (hasJoined && _joinedAt is null)
        {
            ReadMembers();
        }

        _joinedAt = hasJoined && !_isEnding ? _joinedAt ?? Now : null;

        // An instance that does not know a new owner yet could not ask it, so all must have confirmed the guest first.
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
