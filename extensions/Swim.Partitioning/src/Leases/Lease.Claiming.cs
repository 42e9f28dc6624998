namespace Swim.Partitioning;

/// <content>A member without the lease watches the holder, polls the others, and claims (R22.4, R22.5).</content>
internal sealed partial class Lease
{
    private const long PollPeriod = Second;

    // Each member polls this much later than the next older one, so that they seldom claim at once.
    private const long RankDelay = Second / 4;

    // A poll that has a quorum waits this long for the others, one of which may still be ending a run.
    private const long PollPatience = Second / 2;

    // The end of a process can only be told from a rejecting firewall if a connection to it was open, and idle ones close after a minute.
    private const long ContactPeriod = 20 * Second;

    // The members of the job that this one has seen while it knew no electorate that can still form a quorum.
    private readonly HashSet<NodeIdentity> _seen = [];
    private readonly Dictionary<NodeIdentity, long> _contactAt = [];
    private Round? _round;
    private NodeIdentity? _successor;
    private long? _freeSince;
    private long? _waitingSince;
    private long? _oldestSince;
    private long _pollAt;
    private long _blockedAt = long.MinValue / 2;
    private bool _isHurried;
    private LeaseStatus? _lastRefusal;

    /// <summary>Raised when this member goes on without a quorum, with the number of members that it has left.</summary>
    public event Action<int>? WentOnAlone;

    private bool NeedsFirstElectorate => _electorate?.Members().All(IsGone) != false;

    private void Wait()
    {
        _waitingSince ??= _now;
        NoteMembers();

        if (_round is { } round)
        {
            Judge(round);
        }
        else if (_holding is null && PromisedTo() is { } holder && holder != Self)
        {
            _freeSince = null;
            _lastRefusal = null;
            _lossReason = null;
            WakeAt(EndOf(_promise!));
            KeepInContact(holder);
        }
        else if (_holding is null && _unreleased is null && IsCandidate)
        {
            PollIfDue();
        }
    }

    private void NoteMembers()
    {
        if (NeedsFirstElectorate)
        {
            _seen.UnionWith(Members.Active.Take(Voters.Max));
            _seen.RemoveWhere(member =>
                IsGone(member) || (Members.IsActive(member) && !Members.Active.Contains(member))
            );
        }
        else
        {
            _seen.Clear();
        }

        var isOldest = Members.Active.Find(member => member == Self || !_stopping.Contains(member)) == Self;
        _oldestSince = isOldest ? _oldestSince ?? _now : null;
    }

    /// <summary>Calls the holder when its renewal is late, because only a call finds out that its process has ended.</summary>
    private void KeepInContact(NodeIdentity holder)
    {
        var isLate = _now - _heard?.At is not < (3 * RenewalPeriod / 2);
        var contacts = VotersOtherThanSelf().Append(holder).ToHashSet();

        foreach (var member in contacts.Where(member => !_ended.ContainsKey(member)))
        {
            var period = member == holder && isLate ? PollPeriod : ContactPeriod;

            if (!_contactAt.TryGetValue(member, out var at) || _now - at >= period)
            {
                _contactAt[member] = _now;
                Send(member, LeaseRequestKind.Poll, 0, _ => { });
            }
        }

        foreach (var member in _contactAt.Keys.Except(contacts).ToList())
        {
            _contactAt.Remove(member);
        }
    }

    private void PollIfDue()
    {
        var rank = Members
            .Active.Where(member => !IsGone(member) && member != _heard?.Member)
            .ToList()
            .IndexOf(Self);

        // In a large cluster the job is left to the oldest members, which bounds the calls.
        if (rank >= Voters.Max && !IsVoter)
        {
            return;
        }

        if (_freeSince is null)
        {
            _freeSince = _now;
            var delay = _successor is null ? (rank + 1) * RankDelay : Second + (rank + 1) * RankDelay;
            _pollAt = _successor == Self || Members.Active.Count == 1 ? _now : _now + delay;
            _successor = null;
        }

        if (_now < _pollAt)
        {
            WakeAt(_pollAt);
            return;
        }

        BeginRound(number: null, newVoters: null, Addressees());
    }

    private void BeginRound(long? number, Voters? newVoters, List<NodeIdentity> asked)
    {
        var round = new Round(number, newVoters, _electorate, _now, HolderNow, asked);
        var kind = number is null ? LeaseRequestKind.Poll : LeaseRequestKind.Claim;
        _round = round;

        foreach (var member in round.Asked)
        {
            Send(member, kind, number ?? 0, reply => round.Replies[member] = reply);
        }

        Judge(round);
    }

    private void Judge(Round round)
    {
        var isComplete = round.Replies.Count == round.Asked.Count;

        if (round.Number is { } number)
        {
            JudgeClaim(round, number, isComplete);
        }
        else if (isComplete || (_now >= round.BeganAt + PollPatience && HasQuorum(round)))
        {
            JudgePoll(round);
        }
        else
        {
            WakeAt(round.BeganAt + PollPatience);
        }
    }

    private void JudgePoll(Round poll)
    {
        var isFree = PromisedTo() is not { } bound || bound == Self;
        var running = poll.Replies.FirstOrDefault(reply => reply.Value is { IsRunning: true }).Key;
        var mayGoAlone = MayGoAlone(poll);
        var granting = poll.Asked.FindAll(poll.HasGranted);
        EndRound();

        if (!isFree || !IsCandidate || running != default)
        {
            _lastRefusal =
                running == default ? null : new(null, $"it is still running at {Members.NameOf(running)}");
        }
        else if (HasQuorum(poll))
        {
            BeginRound(NextNumber(), newVoters: null, Addressees());
        }
        else if (NeedsFirstElectorate && MayBegin(poll))
        {
            BeginRound(NextNumber(), FirstVoters(), granting);
        }
        else if (mayGoAlone)
        {
            BeginRound(NextNumber(), new Voters([.. granting.Take(Voters.Max)], Self), granting);
        }
        else
        {
            _lastRefusal = WhyRefused(poll);
        }
    }

    private void JudgeClaim(Round claim, long number, bool isComplete)
    {
        // New voters are their own quorum, so all that have answered the poll must grant, and none may know a newer electorate.
        var isWon = claim.NewVoters is not null
            ? claim.Electorate == _electorate && claim.Asked.All(claim.HasGranted)
            : HasQuorum(claim) && _electorate!.Number < number;

        // A holder may have gone on without a voter that granted this claim and then ended, unless that was only a moment ago.
        var isInTime = HolderNow - claim.SentAt < (settings.PromiseTime - settings.LeaseTime).Ticks / 2;

        if (isWon && isInTime && claim.HasGranted(Self))
        {
            var wasAlone =
                claim.NewVoters is not null
                && (!NeedsFirstElectorate || !claim.NewVoters.IsSameAs(FirstVoters()));
            EndRound();
            _freeSince = null;
            _lastRefusal = null;
            BeginHolding(number, claim.SentAt, claim.NewVoters);
            Hold();

            if (wasAlone)
            {
                WentOnAlone?.Invoke(claim.NewVoters!.Members.Length);
            }
        }
        else if (isComplete || !isInTime)
        {
            Release(number, successor: null);
            _freeSince = _now;
            EndRound();
        }
    }

    /// <summary>Members whose claims have collided try again at different times.</summary>
    private void EndRound()
    {
        _round = null;
        _pollAt = _now + PollPeriod + (Math.Clamp(Members.Active.IndexOf(Self), 0, 8) * RankDelay / 4);
        WakeAt(_pollAt);
    }

    private long NextNumber() => Math.Max(_highest + 1, clock.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>
    /// R22.2: a voter that has just gone may have promised itself to a holder of which this member knows nothing, so it still counts. That is
    /// needless if all other voters grant, because such a holder would be one of them.
    /// </summary>
    private bool HasQuorum(Round round)
    {
        return !NeedsFirstElectorate
            && _electorate!.Voters.Members.Contains(Self)
            && IsWon(_electorate.Voters)
            && (_electorate.Previous is null || IsWon(_electorate.Previous));

        // A voter that has gone after a claim was sent may have held the lease meanwhile, with a higher number.
        bool WasGone(NodeIdentity member) => GoneAt(member) <= (round.Number is null ? _now : round.BeganAt);

        bool IsWon(Voters voters) =>
            voters.Members.All(member => WasGone(member) || round.HasGranted(member))
            || (
                voters.Members.Contains(Self)
                && voters.HasQuorum(
                    member => round.HasGranted(member) && !IsGone(member),
                    member => !WasGone(member) || _now - GoneAt(member) < settings.PromiseTime.Ticks
                )
            );
    }

    private Voters FirstVoters() =>
        new([.. _seen.Except(_stopping).Prepend(Self).Distinct().Take(Voters.Max)], Self);

    /// <summary>R22.5: whether this member may make the first electorate.</summary>
    private bool MayBegin(Round poll)
    {
        var isSettled = _isHurried
            ? _oldestSince is not null
            : _now - _oldestSince >= settings.SettleTime.Ticks;
        var voters = FirstVoters();

        // Half is not enough, because a silent member may be older, and make itself the tiebreaker.
        var granting = voters.Members.Count(poll.HasGranted);
        var hasQuorum = 2 * granting > voters.Members.Length;
        return isSettled
            && hasQuorum
            && !effects.MayBeUnheard
            && Members.Active.Take(Voters.Max).All(poll.HasGranted);
    }

    /// <summary>R22.5: whether this member has waited long enough for a quorum, and no member that it cannot ask may be the holder.</summary>
    private bool MayGoAlone(Round poll)
    {
        var older = Members.Active.TakeWhile(member => member != Self);
        var lastHolder = Members.Active.Where(member => member == _electorate?.Voters.Tiebreaker);

        if (older.Concat(lastHolder).Any(member => poll.Replies.GetValueOrDefault(member) is null))
        {
            _blockedAt = _now;
        }

        // The last renewal may have come a little before the fault began.
        var wait = settings.MaxPartitionTime + TimeSpan.FromTicks(2 * RenewalPeriod);
        return settings.MaxPartitionTime != Timeout.InfiniteTimeSpan
            && _now - _waitingSince >= Math.Max(wait.Ticks, settings.SettleTime.Ticks)
            && _now - _blockedAt >= settings.SettleTime.Ticks
            && poll.Replies.All(one => one.Value is not { } reply || IsGone(one.Key) || HasWaited(reply));

        bool HasWaited(LeaseReply reply) => reply.IsGranted && !(reply.SinceHolder < wait);
    }

    private LeaseStatus? WhyRefused(Round poll)
    {
        var voters = NeedsFirstElectorate
            ? [.. _seen]
            : _electorate!.Members().Where(one => !IsGone(one)).ToList();
        var silent = voters.FindAll(member => poll.Replies.GetValueOrDefault(member) is null);
        var isStuck = _now - _freeSince >= 3 * PollPeriod;
        var then =
            settings.MaxPartitionTime == Timeout.InfiniteTimeSpan
                ? "It waits until they do"
                : $"It goes on without them after {settings.MaxPartitionTime.TotalSeconds} s (MaxPartitionTime)";

        if (poll.Replies.Any(one => one.Value is { IsGranted: false } && !IsGone(one.Key)))
        {
            return new(null, "another member holds its lease");
        }

        if (NeedsFirstElectorate && effects.MayBeUnheard)
        {
            return new(
                null,
                $"it may be running at the seeds or other members, which do not answer. {then}",
                isStuck
            );
        }

        if (silent.Count == 0)
        {
            return null;
        }

        var names = string.Join(", ", silent.Take(3).Select(Members.NameOf));
        var others = silent.Count > 3 ? $" and {silent.Count - 3} more" : "";
        return new(
            null,
            $"it may be running at {names}{others}, which this member cannot reach over TCP. {then}",
            isStuck
        );
    }

    private LeaseStatus WhyNotHolding() =>
        (_holding, PromisedTo()) switch
        {
            ({ } yielding, _) => new(
                null,
                yielding.Successor is null ? "this member no longer runs it" : "it has failed here repeatedly"
            ),
            (_, { } holder) when holder != Self => new(
                null,
                $"it is the turn of {Members.NameOf(holder)}, which holds its lease"
            ),
            _ when _lastRefusal is not null => _lastRefusal,
            _ when _lossReason is not null => new(null, _lossReason),
            _ when !IsCandidate => new(null, "its Filter does not choose this member"),
            _ when NeedsFirstElectorate => new(
                null,
                $"it begins at the oldest member once that has run for {settings.SettleTime.TotalSeconds} s (SettleTime)"
            ),
            _ => new(null, "its lease is passing to another member"),
        };

    /// <summary>A poll, or with a number a claim, and the replies so far. A member that cannot be reached has the reply null.</summary>
    private sealed record Round(
        long? Number,
        Voters? NewVoters,
        Electorate? Electorate,
        long BeganAt,
        long SentAt,
        List<NodeIdentity> Asked
    )
    {
        public Dictionary<NodeIdentity, LeaseReply?> Replies { get; } = [];

        public bool HasGranted(NodeIdentity member) =>
            Replies.GetValueOrDefault(member) is { IsGranted: true };
    }
}
