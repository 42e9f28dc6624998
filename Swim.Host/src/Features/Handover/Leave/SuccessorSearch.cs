namespace Swim.Host;

/// <summary>
/// R17.8: looks for successors, which are members that stay and to which a leaving member can hand over. The search asks a few members at once, and more as
/// members turn out to be gone or stay silent. So it needs few packets while most members stay, and few round trips while most leave.
/// </summary>
/// <param name="question">Creates the request for a member. The request also tells that member of the leave.</param>
/// <param name="asksSeeds">Whether the seeds are asked too.</param>
/// <param name="ended">The members whose ports were found closed, by this search or an earlier one.</param>
internal sealed class SuccessorSearch(
    HostedMember member,
    HandoverSender sender,
    HandoverClock clock,
    Func<NodeIdentity, HandoverRequest> question,
    bool asksSeeds,
    HashSet<NodeIdentity> ended
)
{
    /// <summary>How many members are asked first. In a small cluster that is all members, so each knows who has left when it stops itself.</summary>
    public const int FirstWindow = 16;

    // Limits the silent members that are asked at once, because each check of a port uses a socket.
    private const int MaxWindow = 128;

    // Limits the backoff between two questions, in multiples of Grace, so that a short outage does not use up the time of a stop.
    private const int MaxBackoffFactor = 10;

    // How long to wait for an answer before asking again or settling. A running member answers sooner within a local network.
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan SilentRound = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<NodeIdentity, Candidate> _asked = [];
    private readonly HandoverTime _beganAt = clock.Now;
    private HandoverTime? _foundAt;

    /// <summary>The replies of the members that stay, as far as is known.</summary>
    public IEnumerable<HandoverReply> Found =>
        _asked
            .Values.Where(one => one.Reply is { Role: not HandoverRole.Left } && MayStay(one.Identity))
            .Select(one => one.Reply!);

    /// <summary>Whether waiting is unlikely to bring a better reply than those that were found.</summary>
    public bool HasSettled => Found.Any() && (!Silent.Any() || clock.Now >= _foundAt + Grace);

    /// <summary>Whether every member has answered, left or ended.</summary>
    public bool IsExhausted => !Silent.Any() && !Unasked.Any();

    /// <summary>The members that were asked and have not answered, without the seeds.</summary>
    public IEnumerable<NodeIdentity> SilentMembers =>
        Silent.Select(one => one.Identity).Where(one => !IsSeed(one));

    private IEnumerable<Candidate> Silent =>
        _asked.Values.Where(one => one.Reply is null && MayStay(one.Identity));

    private IEnumerable<NodeIdentity> Unasked =>
        member
            .Snapshot.Members.Select(one => one.Identity)
            .Concat(asksSeeds ? member.Seeds.Others : [])
            .Where(one => !_asked.ContainsKey(one) && MayStay(one));

    /// <summary>Returns whether this search has asked the member, and has found that the member has left or ended.</summary>
    public bool HasFoundGone(NodeIdentity other) =>
        _asked.TryGetValue(other, out var candidate)
        && (candidate.Reply?.Role == HandoverRole.Left || !MayStay(other));

    public bool HasLasted(TimeSpan time) => _asked.Count > 0 && clock.GetElapsedTime(_beganAt) >= time;

    /// <summary>Returns the members that have not answered the question yet, but have answered an earlier request within the given time.</summary>
    public IEnumerable<NodeIdentity> LaggingMembers(TimeSpan within) =>
        Silent
            .Where(one => one.HeardAt is { } heardAt && clock.GetElapsedTime(heardAt) < within)
            .Select(one => one.Identity);

    /// <summary>Asks further members, repeats the question to silent members, and checks whether the silent members have ended.</summary>
    public void Advance()
    {
        var silent = Silent.Count();
        var rounds = (int)(clock.GetElapsedTime(_beganAt) / SilentRound);
        var window = Math.Min(MaxWindow, (FirstWindow * (1 + rounds)) + _asked.Count - silent);
        var isSettling = Found.Any() && !HasSettled;

        foreach (var other in Unasked.Take(isSettling ? 0 : window - silent).ToList())
        {
            _asked[other] = new Candidate(other, sender.DrawNumber());
        }

        foreach (var candidate in Silent.Where(one => one.DueAt <= clock.Now))
        {
            Ask(candidate);
        }
    }

    public void OnReply(HandoverReply reply)
    {
        if (!_asked.TryGetValue(reply.Sender, out var candidate))
        {
            return;
        }

        candidate.HeardAt = clock.Now;

        if (reply.Number == candidate.Number)
        {
            Note(reply);
        }
    }

    /// <summary>Stores a member's reply to any request. A reply that reports a leave is never replaced, because replies can overtake each other.</summary>
    public void Note(HandoverReply reply)
    {
        if (_asked[reply.Sender].Reply?.Role != HandoverRole.Left)
        {
            _asked[reply.Sender].Reply = reply;
            _foundAt ??= reply.Role == HandoverRole.Left ? null : clock.Now;
        }
    }

    /// <summary>Treats a member as silent again, because it has stopped confirming.</summary>
    public void TreatAsSilent(NodeIdentity other) =>
        _asked[other] = new Candidate(other, sender.DrawNumber());

    private static bool IsSeed(NodeIdentity other) => other == NodeIdentity.Unknown(other.EndPoint);

    /// <summary>Returns whether a member or seed may still be a successor. A seed that has answered is asked under its identity instead.</summary>
    private bool MayStay(NodeIdentity other) =>
        !ended.Contains(other)
        && (
            member.Snapshot.TryGetMember(other, out var known)
                ? known.Identity == other && known.IsActive
                : member.Networks.Allows(other) && !member.Seeds.RepeatsKnownMember(other)
        );

    // Records a closed port as the end of a member, if the path can be trusted: where datagrams do not pass, a restarting proxy looks the same, and that
    // mistake would lose data. Other callers need no such test, because they check only seeds and members that are Down already.
    private void NoteEnded(NodeIdentity other)
    {
        if (IsSeed(other) || member.Paths.TrustsClosedPort(other, wasConnected: false))
        {
            ended.Add(other);
        }
    }

    private void Ask(Candidate candidate)
    {
        var other = candidate.Identity;

        // The check goes first, because a machine reports only a few closed ports in a row.
        if (candidate.Sends == 1)
        {
            member.Judge.AwaitVacancy(other, () => NoteEnded(other));
        }

        if (IsSeed(other))
        {
            sender.TellSeed(other);
        }
        else
        {
            sender.Send(other, candidate.Number, question(other));
        }

        candidate.Sends++;
        candidate.DueAt = clock.After(Math.Min(candidate.Sends * candidate.Sends, MaxBackoffFactor) * Grace);
    }

    /// <summary>A member that was asked, with the number of its question.</summary>
    private sealed record Candidate(NodeIdentity Identity, uint Number)
    {
        public HandoverReply? Reply { get; set; }

        /// <summary>When the member last replied to any request; null if it has not replied since it was asked.</summary>
        public HandoverTime? HeardAt { get; set; }

        public int Sends { get; set; }

        public HandoverTime DueAt { get; set; }
    }
}
