namespace Swim.Host;

/// <summary>How far a <see cref="HandoverRound"/> is. The last three states end it.</summary>
internal enum RoundState
{
    /// <summary>It asks the known members whether they stay.</summary>
    Searching,

    /// <summary>It also asks addresses at which a process may have started, because no known member has answered.</summary>
    CallingLast,

    /// <summary>A successor confirms one request after another.</summary>
    Transferring,

    /// <summary>A successor has confirmed all.</summary>
    Confirmed,

    /// <summary>No member needs a handover.</summary>
    Needless,

    /// <summary>Its time is up, or the only members that stay cannot take the data.</summary>
    GivenUp,
}

/// <summary>One attempt of a leaving member to find a successor, and to transfer its unconfirmed data there.</summary>
internal abstract class HandoverRound
{
    private (Transfer Requests, SharedData<NodeIdentity> Data)? _transfer;

    protected HandoverRound(HostedMember member, Departure departure, HandoverTime beganAt)
    {
        Member = member;
        Departure = departure;
        BeganAt = beganAt;
        Search = departure.CreateSearch(QuestionFor);
    }

    public RoundState State { get; private set; }

    public bool IsOver => State >= RoundState.Confirmed;

    protected HostedMember Member { get; }
    protected Departure Departure { get; }
    protected SuccessorSearch Search { get; }
    protected UnconfirmedData Data => Departure.Data;
    protected StopTimes Times => new(Member.Options.LeaveTimeout);
    protected TimeSpan Patience => Times.Patience(Member.Options.Config.ProbeRtt);
    protected TimeSpan Waited => Departure.Clock.GetElapsedTime(BeganAt);

    /// <summary>Data that was written before the first lookup of the seeds has ended waits for that lookup.</summary>
    protected bool HasAskedAll => Search.IsExhausted && (Departure.SeedsToTell.AreComplete || !Data.Any);

    protected abstract bool IsOutOfTime { get; }

    private HandoverTime BeganAt { get; }

    /// <summary>Makes the request by which the search asks a member whether it stays.</summary>
    public abstract HandoverRequest QuestionFor(NodeIdentity other);

    public virtual void Take(HandoverReply reply)
    {
        Search.Take(reply);

        if (_transfer?.Requests.Take(reply) == true && reply.Role == HandoverRole.Left)
        {
            Search.Note(reply);
        }
    }

    public void Advance() =>
        State =
            IsOutOfTime ? RoundState.GivenUp
            : State == RoundState.Transferring || TryBeginTransfer() ? ContinueTransfer()
            : ContinueSearch();

    /// <summary>Whether the sender of this reply can take the data in this round.</summary>
    protected abstract bool IsAble(HandoverReply reply);

    /// <summary>Adds to a transfer what the successor may lack.</summary>
    protected abstract void Load(Transfer transfer, SharedData<NodeIdentity> data, HandoverReply successor);

    /// <summary>Takes a step without a successor, and returns the next state.</summary>
    protected abstract RoundState ContinueSearch();

    /// <summary>Returns the state that follows a complete transfer.</summary>
    protected virtual RoundState AfterTransfer() => RoundState.Confirmed;

    /// <summary>A ready member is preferred, because a joining member may not have found the rest of its cluster.</summary>
    private bool TryBeginTransfer()
    {
        var able = Search.Found.Where(IsAble).OrderByDescending(reply => Data.Suits(reply.Sender)).ToList();
        var best = able.Find(reply => reply.Role != HandoverRole.Joining && Data.Suits(reply.Sender));

        if ((best ?? (Search.HasSettled ? able.FirstOrDefault() : null)) is not { } successor)
        {
            return false;
        }

        _transfer = (Departure.CreateTransfer(successor.Sender), Member.Snapshot.Data);
        Load(_transfer.Value.Requests, _transfer.Value.Data, successor);
        return true;
    }

    private RoundState ContinueTransfer()
    {
        var (requests, data) = _transfer!.Value;
        var stays = Search.Found.Any(reply => reply.Sender == requests.Peer);

        if (!stays || Departure.Clock.GetElapsedTime(requests.AdvancedAt) >= Times.Stall)
        {
            Search.Doubt(requests.Peer);
            _transfer = null;
            return RoundState.Searching;
        }

        requests.Advance();

        if (!requests.IsDone)
        {
            return RoundState.Transferring;
        }

        if (requests.Omitted is [var item, ..])
        {
            Log.ItemNeedsStream(Member.Logger, item.Kind, PrintableText.Of(item.Key), item.Length);
        }

        Data.Confirm(data);
        _transfer = null;
        return AfterTransfer();
    }
}
