namespace Swim.Host;

/// <summary>The state that lasts for a whole leave: the unconfirmed data, and what is known of the members that could receive the data.</summary>
internal sealed class Departure(
    HostedMember member,
    HandoverSender sender,
    HandoverClock clock,
    UnconfirmedData data
)
{
    // The members whose ports were found closed.
    private readonly HashSet<NodeIdentity> _ended = [];

    // A member that is not ready yet tells its seeds of the leave, because a seed may know the member before the member knows the seed.
    private readonly bool _tellsSeeds = member.Life.Now.Stage < LifeStage.Ready;

    private HandoverTime _advancedAt = clock.Now;

    public UnconfirmedData Data => data;

    public HandoverClock Clock => clock;

    /// <summary>How long no successor has confirmed anything. A pause of this member does not count.</summary>
    public TimeSpan StalledFor => clock.GetElapsedTime(_advancedAt);

    /// <summary>Whether the member had the cluster's state when it began to leave.</summary>
    public bool WasReady { get; } = member.Life.Now.Stage == LifeStage.Ready;

    /// <summary>Whether the member has left without ever meeting another.</summary>
    public bool HasMetNobody { get; set; }

    /// <summary>Whether the member cannot know that it is the last, because it has met nobody and could not ask its seeds.</summary>
    public bool MayMissCluster => HasMetNobody && member.Seeds.Lookups.HasFailed;

    /// <summary>Whether a packet has come during the leave, or just before it.</summary>
    public bool HasHeard { get; set; }

    /// <summary>Whether a firewall may isolate this member: no packet has arrived, and some peers have not announced a leave.</summary>
    public bool MayBeBlocked =>
        !HasHeard
        && member.Snapshot.MembershipState.Any(one =>
            one.IsActive || DownMemberPolling.IsSilent(member, one)
        );

    /// <summary>Whether the search knows all seeds that it is to ask.</summary>
    public bool KnowsSeedsToTell => !_tellsSeeds || member.Seeds.IsComplete;

    /// <summary>Records that a member has replied, and returns whether its port had been found closed before.</summary>
    public bool NoteAlive(NodeIdentity other) => _ended.Remove(other);

    public void NoteProgress() => _advancedAt = clock.Now;

    public SuccessorSearch CreateSearch(Func<NodeIdentity, HandoverRequest> question) =>
        new(member, sender, clock, question, _tellsSeeds, _ended);

    public UnknownPeerSearch CreateUnknownPeerSearch(
        IEnumerable<NodeIdentity> departed,
        SuccessorSearch search
    ) => new(member, sender, clock, departed, search);

    public Transfer CreateTransfer(NodeIdentity successor) => new(member, sender, clock, successor);
}
