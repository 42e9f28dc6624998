namespace Swim.Host;

/// <summary>
/// The two handovers of a member's life, which together keep every acknowledged write while some member runs.
/// <list type="bullet">
/// <item><see cref="JoinHandover"/>: a new member is ready only when it has all items of a member that was ready (R17.7).</item>
/// <item><see cref="LeaveHandover"/>: a member ends only when one that has not left has confirmed its leave and its items (R17.8).</item>
/// </list>
/// A member takes nothing after its own leave, so what it has confirmed is part of what it hands over itself. Each chain of handovers therefore
/// leads to members that leave later, and ends at one that stays.
/// </summary>
internal sealed class Handovers
{
    /// <param name="seeds">Reads the seeds; null if the member has none.</param>
    public Handovers(HostedMember member, TimeProvider clock, ILifetimes lifetimes, Func<AskedSeeds>? seeds)
    {
        var receiver = new HandoverReceiver(member, this);
        RecentLeaves = new(member);
        Clock = new(clock);
        Lifetimes = lifetimes;
        Seeds = seeds ?? (() => AskedSeeds.None);
        Sender = new(member);
        Contents = new(member, Sender);
        FirstSync = new(member, hasSeeds: seeds is not null);
        Doubt = new(member);
        Joining = new(member, this);
        Leaving = new(member, this);
        Changes = new(member, this);
        News = new(member, this);
        Features = [receiver, RecentLeaves, Contents, Joining, FirstSync, Leaving, Changes, News];

        // The packets of foca carry no items, and so no handover.
        member.Instance.Tap = member.Guard.IsOff ? null : receiver;
    }

    public HandoverClock Clock { get; }
    public ILifetimes Lifetimes { get; }
    public Func<AskedSeeds> Seeds { get; }
    public HandoverSender Sender { get; }
    public ContentRequests Contents { get; }
    public FirstSync FirstSync { get; }
    public MetadataDoubt Doubt { get; }
    public JoinHandover Joining { get; }
    public LeaveHandover Leaving { get; }
    public RecentLeaves RecentLeaves { get; }
    public RecentChanges Changes { get; }
    public NewsRequests News { get; }
    public Feature[] Features { get; }
}
