namespace Swim.Host;

/// <summary>
/// R8.8: has the instance pass on fresh news at once. Each such round costs packets that periodic gossip would have shared among several items, so the
/// rounds have an allowance. Without allowance, news waits for periodic gossip.
/// </summary>
internal sealed class NewsRelay(HostedMember member) : Feature
{
    // The allowance grows by one round in this many periods of gossip, which is a second with the preset Lan.
    private const int PeriodsOfRound = 5;

    // The most rounds in a row. The news of a crash may use further rounds, so that steady changes of tags or states do not delay that news.
    private const int MaxRounds = 8;
    private const int MaxRoundsForCrashes = 16;

    // When the allowance is full again.
    private long _refilledAt;
    private bool _hasCrashNews;

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        // A suspicion waits for periodic gossip, so that it never travels faster than its refutation.
        if (
            occurred.Kind
            is SwimEventKind.MemberUp
                or SwimEventKind.MemberDown
                or SwimEventKind.MemberRenamed
                or SwimEventKind.MemberRefuted
                or SwimEventKind.MemberUpdated
        )
        {
            _hasCrashNews |=
                occurred is { Kind: SwimEventKind.MemberDown, HasAfter: true, After.HasLeft: false };
            DueAt = 0;
        }
    }

    public override void Delivered(SharedItem<NodeIdentity> item) => DueAt = 0;

    public override void Tick()
    {
        var most = _hasCrashNews ? MaxRoundsForCrashes : MaxRounds;
        _hasCrashNews = false;

        if (member.Instance.Config.PeriodicGossip is not { } gossip || !member.Instance.HasNews)
        {
            return;
        }

        var cost = PeriodsOfRound * gossip.Frequency.Ticks;
        var refilledAt = Math.Max(_refilledAt, member.Clock.Now) + cost;

        if (refilledAt - member.Clock.Now <= most * cost)
        {
            _refilledAt = refilledAt;
            member.Instance.PassOnNews(member.Runtime);
        }
    }
}
