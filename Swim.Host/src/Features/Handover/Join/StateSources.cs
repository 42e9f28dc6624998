namespace Swim.Host;

/// <summary>
/// R17.7: tracks the members that could give a joining member the state, and asks them whether they are ready. A member that is no longer active may still be a
/// source, because a silent member may come back, and a member that has left may be handing its items over.
/// </summary>
/// <param name="missing">The items that the member is known to lack.</param>
/// <param name="wasReady">Whether this member has been ready before, and so has a state of its own.</param>
internal sealed class StateSources(
    HostedMember member,
    HandoverSender sender,
    HandoverClock clock,
    MissingItems missing,
    bool wasReady
)
{
    private const int AskedInTurn = 4;
    private const int PollsInPeriod = 4;

    // How many ready members to find after a failed sync, so that there is a choice.
    private const int Alternatives = 3;

    // Limits the ports that are checked at once, because each check uses a socket.
    private const int MaxChecks = 16;

    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(10);

    // For each member that has reported being ready: the time since which it has certainly been ready, and the checksum of its items.
    private readonly Dictionary<NodeIdentity, (HandoverTime Since, ulong? Digest)> _ready = [];
    private readonly HashSet<NodeIdentity> _fetching = [];

    // For each member, the first and the latest answer of its current series, in which no gap exceeds a probe period.
    private readonly Dictionary<NodeIdentity, (HandoverTime First, HandoverTime Latest)> _answers = [];

    // The members that were active during the fetch and are not any more, with the time of that change.
    private readonly Dictionary<NodeIdentity, HandoverTime> _gone = [];
    private readonly HashSet<NodeIdentity> _ended = [];
    private readonly Dictionary<NodeIdentity, LeaverProgress> _leavers = [];
    private readonly uint _number = sender.DrawNumber();
    private HandoverTime _askAt;
    private HandoverTime _pollAt;
    private HandoverTime _checkAt;
    private int _questions;

    public IEnumerable<NodeIdentity> Ready => _ready.Keys.Where(IsActive);

    /// <summary>The active members that have reported that they are fetching.</summary>
    public IEnumerable<NodeIdentity> Fetching => _fetching.Where(IsActive);

    /// <summary>The members that are no longer active, and may still bring items.</summary>
    public IEnumerable<NodeIdentity> Former => _gone.Keys.Where(one => MayBringItems(one) && !HasEnded(one));

    public bool AreAllFetching =>
        !Ready.Any() && member.Snapshot.Members.All(one => IsFetching(one.Identity));

    /// <summary>Whether a member that was ready has left, and has handed all its items to this one.</summary>
    public bool HasHandover => _leavers.ContainsValue(LeaverProgress.HasHandedOver);

    /// <summary>Whether a ready member has answered, or has handed its items over. Such a member does not wait for admission.</summary>
    public bool HasMetReady => _ready.Count > 0 || HasHandover;

    /// <summary>Whether this member has exactly the items that a ready member had when it answered.</summary>
    public bool HasItemsOfReady => _ready.Values.Any(one => one.Digest == member.Snapshot.Data.Digest);

    /// <summary>Whether a member has crashed with items, or has not finished handing them over.</summary>
    public bool HasLostItems =>
        _leavers.ContainsValue(LeaverProgress.IsHandingOver)
        || _ready.Any(one => one.Value.Digest > 0 && StandingOf(one.Key) == Standing.Silent);

    public bool IsActive(NodeIdentity other) => StandingOf(other) == Standing.Active;

    public bool HasEnded(NodeIdentity other) => _ended.Contains(other);

    public bool IsFetching(NodeIdentity other) => _fetching.Contains(other) && !_ready.ContainsKey(other);

    public bool WasReadyAt(NodeIdentity other, HandoverTime time) =>
        _ready.TryGetValue(other, out var ready) && ready.Since <= time;

    /// <summary>Returns whether the peer has answered polls for the given time, and so was neither paused nor cut off meanwhile.</summary>
    public bool HasAnsweredFor(NodeIdentity other, TimeSpan time) =>
        RecentAnswersOf(other) is { } answers && answers.Latest >= answers.First + time;

    public NodeIdentity? FindOldest() =>
        member.Snapshot.Members is { Count: > 0 } others
            ? others
                .Select(one => one.Identity)
                .Aggregate((oldest, next) => next.IsOlderThan(oldest) ? next : oldest)
            : null;

    public void OnReply(HandoverReply reply)
    {
        if (reply.Number != _number || !IsActive(reply.Sender))
        {
            return;
        }

        _answers[reply.Sender] = (RecentAnswersOf(reply.Sender)?.First ?? clock.Now, clock.Now);

        if (reply.Role == HandoverRole.Fetching)
        {
            _fetching.Add(reply.Sender);
        }
        else if (reply.Role == HandoverRole.Ready)
        {
            _ready.TryAdd(reply.Sender, (reply.ReadySince(clock.Now), reply.Digest));
        }
    }

    public void NoteDown(NodeIdentity other) => _gone[other] = clock.Now;

    /// <summary>Records how far a leaver's handover is. The state never goes back, because requests can overtake each other.</summary>
    public void OnLeaverProgress(NodeIdentity leaver, LeaverProgress progress)
    {
        if (RecentLeaves.HasLeft(member, leaver) && progress > _leavers.GetValueOrDefault(leaver))
        {
            _leavers[leaver] = progress;
            _gone.TryAdd(leaver, clock.Now);
        }
    }

    /// <summary>Asks members for their status, with a backoff, until enough ready members are known.</summary>
    /// <param name="first">The peer of the latest sync, which is the likeliest to answer.</param>
    /// <param name="needsAlternatives">Whether a sync with a ready member has failed.</param>
    public void Ask(NodeIdentity? first, bool needsAlternatives)
    {
        var others = member.Snapshot.Members;

        if (
            !clock.HasReached(_askAt)
            || Ready.Count() >= Math.Min(others.Count, needsAlternatives ? Alternatives : 1)
        )
        {
            return;
        }

        // The oldest member may have crashed, so the others are asked in turn.
        var inTurn = Enumerable
            .Range(_questions * AskedInTurn, AskedInTurn)
            .Select(turn => others[turn % others.Count].Identity);
        NodeIdentity?[] asked = _questions == 0 ? [first ?? FindOldest()] : [first, FindOldest(), .. inTurn];

        foreach (var other in asked.OfType<NodeIdentity>().Distinct().Where(IsActive))
        {
            sender.Send(other, _number, HandoverRequest.Status);
        }

        _questions++;
        _askAt = clock.After(_questions * FirstBackoff);
    }

    /// <summary>Asks these members for their status, at most four times in a probe period, to learn whether they still answer.</summary>
    public void Poll(IEnumerable<NodeIdentity> others)
    {
        if (!clock.HasReached(_pollAt))
        {
            return;
        }

        _pollAt = clock.After(member.Options.Config.ProbePeriod / PollsInPeriod);

        foreach (var other in others)
        {
            sender.Send(other, _number, HandoverRequest.Status);
        }
    }

    /// <summary>Checks whether the processes at these addresses have ended, at most once in a <c>ProbeRtt</c>.</summary>
    public void CheckPorts(IEnumerable<NodeIdentity> silent)
    {
        if (clock.HasReached(_checkAt) && silent.Take(MaxChecks).ToList() is [_, ..] checkable)
        {
            _checkAt = clock.After(member.Options.Config.ProbeRtt);
            checkable.ForEach(other => member.Judge.AwaitVacancy(other, () => _ended.Add(other)));
        }
    }

    private Standing StandingOf(NodeIdentity other) => member.Snapshot.StandingOf(other);

    private (HandoverTime First, HandoverTime Latest)? RecentAnswersOf(NodeIdentity other) =>
        _answers.TryGetValue(other, out var answers)
        && clock.GetElapsedTime(answers.Latest) <= member.Options.Config.ProbePeriod
            ? answers
            : null;

    private bool MayBringItems(NodeIdentity other)
    {
        if (!RecentLeaves.HasLeft(member, other))
        {
            // A member that was ready before does not wait for silent peers, because it has a state, like any member whose peers have failed.
            return !wasReady && StandingOf(other) == Standing.Silent && !IsFetching(other);
        }

        // Gossip can bring a leave before the leaver's LeaverProgress arrives.
        return _leavers.TryGetValue(other, out var progress)
            ? progress == LeaverProgress.IsHandingOver
            : _ready.ContainsKey(other)
                && (missing.HasValues || clock.GetElapsedTime(_gone[other]) < member.Options.Config.ProbeRtt);
    }
}
