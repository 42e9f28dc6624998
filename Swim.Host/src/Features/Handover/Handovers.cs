namespace Swim.Host;

/// <summary>
/// Assembles the handovers of a member's join and leave, which together keep every acknowledged write while some member runs.
/// <para>
/// <b>Parts.</b> Each entry of this list is a folder.
/// <list type="bullet">
/// <item>
/// <c>Join</c>: <see cref="JoinHandover"/> makes a new member ready when it has all items of a member that was ready (R17.7). A <see cref="StateFetch"/> gets
/// the items from its <see cref="StateSources"/>, by a <see cref="FollowedSync"/>. If all members are new, the <see cref="NewClusterRule"/> applies.
/// <see cref="ContentRequests"/> paces the requests for long items, which are <see cref="MissingItems"/> until they arrive.
/// </item>
/// <item>
/// <c>Leave</c>: <see cref="LeaveHandover"/> lets a member end when a successor, a member that stays, has confirmed the leave and the items (R17.8). Each
/// <see cref="LeaveRound"/> finds that successor with a <see cref="SuccessorSearch"/> and an <see cref="UnknownPeerSearch"/>, and sends the
/// <see cref="UnconfirmedData"/> and the <see cref="RecentLeaves"/>.
/// </item>
/// <item>
/// <c>News</c>: <see cref="NewsRequests"/> keeps a stopping member informed, from the <see cref="RecentChanges"/> and the <see cref="ItemNews"/> of another
/// (R17.9). <see cref="DownMemberPolling"/> finds that member after a partition.
/// </item>
/// <item>
/// <c>Packets</c>: all parts send with <see cref="HandoverSender"/>, and a <see cref="Transfer"/> sends the data over a stream until it is confirmed.
/// <see cref="HandoverReceiver"/> receives the packets, and <see cref="HandoverAnswers"/> serves the requests of others.
/// </item>
/// </list>
/// </para>
/// <para>
/// <b>State.</b> <see cref="Life"/> holds the member's stage. A <see cref="StateFetch"/> lasts for one join or rejoin, and a <see cref="Departure"/> for one
/// leave. A round is one attempt to find a successor and to get its confirmation.
/// </para>
/// <para>
/// <b>Threads and time.</b> All parts run on the loop. Requests are timed by the <see cref="HandoverClock"/>, and all else by the member's clock.
/// </para>
/// <para>
/// <b>Invariants.</b> A handover ends on evidence, and a timer measures only the time without progress. If the timer ends a handover, the log says what is
/// missing. A member confirms no item after its own leave, so what it has confirmed is part of what it hands over itself. Each chain of handovers therefore
/// leads to members that leave later, and ends at one that stays. Repeating a request does no harm. No reply to a datagram is longer than its request (R18.4).
/// </para>
/// </summary>
internal sealed class Handovers
{
    public Handovers(HostedMember member, TimeProvider time, ILifetimes lifetimes)
    {
        var clock = new HandoverClock(time);
        Sender = new(member);
        RecentLeaves = new(member);
        var contents = new ContentRequests(member, Sender);
        var changes = new RecentChanges(member, Sender);
        Joining = new JoinHandover(member, clock, wasReady => new StateFetch(
            member,
            Sender,
            clock,
            contents,
            new MissingItems(member),
            lifetimes,
            wasReady
        ));
        Leaving = new(member, Sender, RecentLeaves, changes, () =>
            new Departure(
                member,
                Sender,
                new HandoverClock(time, member.Clock),
                new UnconfirmedData(member, lifetimes)
            )
        );
        var news = new NewsRequests(member, Sender, Leaving);
        var polling = new DownMemberPolling(member, Sender, () => news.IsAnswered);
        var answers = new HandoverAnswers(member, Sender, lifetimes, RecentLeaves, changes, Joining);
        var receiver = new HandoverReceiver(member, Sender, answers, contents)
        {
            Replied = (Action<HandoverReply>)Joining.OnReply + Leaving.OnReply + news.OnReply,
            Refused = polling.AnswerRefusal,
            Offered = Joining.NoteOffered,
        };
        Features = [receiver, RecentLeaves, contents, Joining, Leaving, changes, news, polling];

        // The packets of foca carry no items, and so no handover.
        member.Instance.Tap = member.Guard.IsOff ? null : receiver;
    }

    public HandoverSender Sender { get; }
    public JoinHandover Joining { get; }
    public LeaveHandover Leaving { get; }
    public RecentLeaves RecentLeaves { get; }
    public Feature[] Features { get; }
}
