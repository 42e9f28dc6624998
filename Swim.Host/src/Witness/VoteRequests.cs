namespace Swim.Host;

/// <summary>A vote for which this member asks the witness. The times are ticks of the keeper.</summary>
internal sealed class VoteRequest(NodeIdentity owner, long vote)
{
    public NodeIdentity Owner => owner;

    public long Vote => vote;

    /// <summary>When the statement is to be sent next.</summary>
    public long DueAt { get; set; }

    public long EndsAt { get; set; }

    /// <summary>Whether the last answer has given the vote to this member.</summary>
    public bool IsTaken { get; set; }
}

/// <summary>
/// R24.2: the votes that this member asks for, and those that it has won. A failover of the database can lose its last writes, so a vote
/// counts only when the same statement has succeeded twice, a second apart. The winner then repeats it for as long as a rival may still ask.
/// </summary>
internal sealed class VoteRequests
{
    private const long ConfirmationTime = TimeSpan.TicksPerSecond;
    private const long RepeatTime = 30 * TimeSpan.TicksPerSecond;

    // A lease that needs a vote asks again with each poll.
    private const long RequestTime = 5 * TimeSpan.TicksPerSecond;

    // A vote is needed only until the voters have changed, so the oldest ones are long out of use.
    private const int MaxWon = 256;

    private readonly Dictionary<long, VoteRequest> _requests = [];

    public long[] Won { get; private set; } = [];

    /// <summary>The request whose statement is to be sent first; null if there is none.</summary>
    public VoteRequest? Next => _requests.Values.MinBy(request => request.DueAt);

    public void Add(NodeIdentity owner, long vote, long now)
    {
        if (!_requests.TryGetValue(vote, out var request))
        {
            request = new VoteRequest(owner, vote) { DueAt = now };
            _requests[vote] = request;
        }

        request.EndsAt = Math.Max(request.EndsAt, now + RequestTime);
    }

    public void DropOld(long now)
    {
        foreach (var request in _requests.Values.Where(request => now > request.EndsAt))
        {
            _requests.Remove(request.Vote);
        }
    }

    public void Answered(VoteRequest request, bool isTaken, long now)
    {
        if (isTaken && request.IsTaken && !Won.Contains(request.Vote))
        {
            Won = [.. Won.TakeLast(MaxWon - 1), request.Vote];
            request.EndsAt = now + RepeatTime;
        }

        var isOpen = isTaken && !Won.Contains(request.Vote);
        request.IsTaken = isTaken;
        request.DueAt = now + (isOpen ? ConfirmationTime : WitnessKeeper.RenewPeriod.Ticks);
    }
}
