namespace Swim.Host;

/// <summary>What the rounds of one leave share: the data that is still unconfirmed, and what is known of the members that could take it.</summary>
internal sealed class Departure(
    HostedMember member,
    HandoverSender sender,
    HandoverClock clock,
    UnconfirmedData data,
    Func<AskedSeeds> seeds
)
{
    // The members whose ports were found closed.
    private readonly HashSet<NodeIdentity> _ended = [];

    // The seeds of a member that has not joined yet may know it, although it does not know them.
    private readonly bool _tellsSeeds = member.Life.Now.Stage < LifeStage.Ready;

    public UnconfirmedData Data => data;

    public HandoverClock Clock => clock;

    public HandoverTime BeganAt { get; } = clock.Now;

    /// <summary>Whether the member has left without ever meeting another.</summary>
    public bool HasMetNobody { get; set; }

    /// <summary>Whether the member cannot know that it is the last, because it has met nobody and could not ask its seeds.</summary>
    public bool MayMissCluster => HasMetNobody && seeds().HaveFailed;

    /// <summary>The seeds that a search asks.</summary>
    public AskedSeeds SeedsToTell => _tellsSeeds ? seeds() : AskedSeeds.None;

    /// <param name="question">Makes the request for a member.</param>
    public SuccessorSearch CreateSearch(Func<NodeIdentity, HandoverRequest> question) =>
        new(member, sender, clock, question, () => SeedsToTell, _ended);

    public LastCall CreateLastCall(IEnumerable<NodeIdentity> departed, SuccessorSearch search) =>
        new(member, sender, clock, seeds, departed, search);

    public Transfer CreateTransfer(NodeIdentity successor) => new(member, sender, clock, successor);
}
