namespace Swim.Host;

/// <summary>A vote that this member tries to claim at the witness. The times are ticks of the <see cref="WitnessKeeper"/>.</summary>
internal sealed class VoteRequest(NodeIdentity owner, long vote)
{
    public NodeIdentity Owner => owner;

    public long Vote => vote;

    /// <summary>When the statement is to be sent next.</summary>
    public long DueAt { get; set; }

    public long EndsAt { get; set; }

    /// <summary>Whether the last answer has given the vote to this member.</summary>
    public bool IsGranted { get; set; }
}

/// <summary>
/// R24.2: the witness votes that this member asks for, and the votes that it has won. A vote breaks a tie between two halves of a lease's voters. A
/// failover of the database can lose its last writes, so a vote counts as won only when the same statement has succeeded twice, a second apart. The
/// winner then repeats the statement for as long as another member may still ask for the vote.
/// </summary>
internal sealed class VoteRequests
{
    private const long ConfirmationTime = TimeSpan.TicksPerSecond;
    private const long RepeatTime = 30 * TimeSpan.TicksPerSecond;

    // How long a request lasts unless it is repeated. A lease that needs a vote asks again with each poll.
    private const long RequestTime = 5 * TimeSpan.TicksPerSecond;

    // How many won votes are kept. A vote is needed only until the voters have changed, so the oldest votes are long out of use.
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
        if (isTaken && request.IsGranted && !Won.Contains(request.Vote))
        {
            Won = [.. Won.TakeLast(MaxWon - 1), request.Vote];
            request.EndsAt = now + RepeatTime;
        }

        var isOpen = isTaken && !Won.Contains(request.Vote);
        request.IsGranted = isTaken;
        request.DueAt = now + (isOpen ? ConfirmationTime : WitnessKeeper.RenewPeriod.Ticks);
    }
}
