namespace Swim.Host;

/// <summary>
/// The two handovers of a member's life, which together keep every acknowledged write while some member runs. This class only assembles them.
/// <para>
/// <b>Parts.</b>
/// <list type="bullet">
/// <item>
/// <see cref="JoinHandover"/> makes a new member ready when it has all items of a member that was ready (R17.7). A <see cref="StateFetch"/> gets
/// them from its <see cref="StateSources"/>, by a <see cref="FollowedSync"/>.
/// <see cref="ContentRequests"/> paces the long ones, which are <see cref="MissingItems"/> until then. Without a stream they come as
/// <see cref="ItemPieces"/>. <see cref="MetadataDoubt"/> says whether tags may still be missing.
/// </item>
/// <item>
/// <see cref="LeaveHandover"/> lets a member end when one that has not left has confirmed its leave and its items (R17.8). Each
/// <see cref="LeaveRound"/> finds that successor with a <see cref="SuccessorSearch"/> and a <see cref="LastCall"/>, and gives it the
/// <see cref="UnconfirmedData"/> and the <see cref="RecentLeaves"/>.
/// </item>
/// <item>
/// <see cref="NewsRequests"/> keeps a stopping member informed, from the <see cref="RecentChanges"/> and the <see cref="ItemNews"/> of another
/// (R17.9). <see cref="SilentCalls"/> finds that member after a partition.
/// </item>
/// <item>
/// They send with <see cref="HandoverSender"/>, and a <see cref="Transfer"/> repeats requests until they are confirmed, if need be by a
/// <see cref="DatagramDetour"/>.
/// <see cref="HandoverReceiver"/> takes the packets, and <see cref="HandoverAnswers"/> serves the requests of others.
/// </item>
/// <item><see cref="AgelessCopies"/> is no part of a handover, but needs the same access to the packets of the core (R17.11).</item>
/// <item>The folder <c>Legacy</c> serves members of earlier releases, which have no handovers.</item>
/// </list>
/// </para>
/// <para>
/// <b>State.</b> The member's <see cref="Life"/> says where it stands. A <see cref="StateFetch"/> lasts for one join or rejoin, a
/// <see cref="Departure"/> for one leave, and a round until one successor has confirmed.
/// </para>
/// <para>
/// <b>Threads and time.</b> All parts run on the loop. Requests are timed by the <see cref="HandoverClock"/>, and all else by the member's clock.
/// </para>
/// <para>
/// <b>Invariants.</b> A handover ends on evidence, and a timer measures only the time without progress. If that ends it, the log says what is missing.
/// A member confirms no item after its own leave, so what it has confirmed is part of what it hands over itself. Each chain of
/// handovers therefore leads to members that leave later, and ends at one that stays. Repeating a request does no harm. No reply to a datagram is
/// longer than its request (R18.4).
/// </para>
/// </summary>
internal sealed class Handovers
{
    /// <param name="seeds">Reads the member's seeds.</param>
    public Handovers(HostedMember member, TimeProvider time, ILifetimes lifetimes, Func<AskedSeeds> seeds)
    {
        var clock = new HandoverClock(time);
        Sender = new(member);
        RecentLeaves = new(member);
        Doubt = new(member);
        var contents = new ContentRequests(member, Sender);
        var pieces = new ItemPieces(member);
        var changes = new RecentChanges(member, Sender);
        Joining = new JoinHandover(
            member,
            clock,
            Doubt,
            wasReady => new StateFetch(member, Sender, clock, contents, pieces, lifetimes, seeds, wasReady)
        );
        Leaving = new(
            member,
            Sender,
            RecentLeaves,
            changes,
            () =>
                new Departure(
                    member,
                    Sender,
                    new HandoverClock(time, member.Clock),
                    new UnconfirmedData(member, lifetimes),
                    seeds
                )
        );
        var news = new NewsRequests(member, Sender, Leaving);
        var calls = new SilentCalls(member, Sender, seeds, () => news.IsAnswered);
        var answers = new HandoverAnswers(member, Sender, lifetimes, RecentLeaves, changes, pieces, Joining);
        var copies = new AgelessCopies(member, Sender);
        var receiver = new HandoverReceiver(member, Sender, answers, contents, copies, Doubt)
        {
            Replied = (Action<HandoverReply>)Joining.Take + Leaving.Take + news.Take,
            Refused = (Action<NodeIdentity>)Leaving.NoteRefusal + calls.AnswerRefusal,
            Offered = Joining.NoteOffered,
        };
        Features = [receiver, RecentLeaves, contents, Joining, Leaving, changes, news, calls, pieces, copies];

        // The packets of foca carry no items, and so no handover.
        member.Instance.Tap = member.Guard.IsOff ? null : receiver;
    }

    public HandoverSender Sender { get; }
    public MetadataDoubt Doubt { get; }
    public JoinHandover Joining { get; }
    public LeaveHandover Leaving { get; }
    public RecentLeaves RecentLeaves { get; }
    public Feature[] Features { get; }
}
