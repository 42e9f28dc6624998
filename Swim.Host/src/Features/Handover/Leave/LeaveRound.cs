namespace Swim.Host;

/// <summary>
/// R17.8: one attempt of a member that has left to find a successor, a member that stays, and to hand over its leave, some records of others, and all
/// unconfirmed data. If the successor falls silent, the round tries another. The stalled transfer continues, because a link may be only slow, and a transfer
/// that restarted each time would never end.
/// </summary>
/// <remarks>The diagram at R17.8 in <c>spec/protocol.md</c> shows the normal course of the exchange.</remarks>
internal sealed class LeaveRound
{
    private const int OfferedMembers = 2;

    // Limits the simultaneous transfers, because each prolongs the stop. If three successors stall, the fault is likely to be this member's own.
    private const int MaxAttempts = 3;

    // Limits how long a request may wait in a stream, which on a slow link can be behind a megabyte of contents. A stream has the same timeout.
    private static readonly TimeSpan MaxQueueTime = TimeSpan.FromSeconds(10);

    private readonly List<Attempt> _attempts = [];
    private readonly HostedMember _member;
    private readonly Departure _departure;
    private readonly SuccessorSearch _search;
    private readonly HandoverSender _sender;
    private readonly RecentLeaves _leaves;
    private readonly MemberRecord<NodeIdentity>[] _records;
    private UnknownPeerSearch _unknownPeers;
    private bool _wasSearchOver;

    /// <param name="records">The records of other members that the successor needs.</param>
    public LeaveRound(
        HostedMember member,
        HandoverSender sender,
        RecentLeaves leaves,
        Departure departure,
        MemberRecord<NodeIdentity>[] records
    )
    {
        _member = member;
        _departure = departure;
        _sender = sender;
        _leaves = leaves;
        _records = records;
        _search = departure.CreateSearch(QuestionFor);
        _unknownPeers = departure.CreateUnknownPeerSearch(leaves.Latest, _search);
    }

    public RoundState State { get; private set; }

    public bool IsOver => State >= RoundState.Confirmed;

    /// <summary>Whether a transfer has begun, and its successor may still stay.</summary>
    public bool HasSuccessor => _attempts.Count > 0;

    private UnconfirmedData Data => _departure.Data;
    private StopTimes Times => new(_member.Options.LeaveTimeout);
    private TimeSpan AnswerTimeout => Times.AnswerTimeout(_member.Options.Config.ProbeRtt);

    /// <summary>Whether the search has no member left to ask. With unconfirmed data, the first lookup of the seeds must have ended too.</summary>
    private bool HasAskedAll => _search.IsExhausted && (_departure.KnowsSeedsToTell || !Data.Any);

    private bool IsSuccessorAnswering => _attempts.Exists(one => IsReachable(one, 2 * Times.Stall));

    /// <summary>Whether nothing was confirmed within the handover's timeout, and no request may still be waiting in a stream.</summary>
    private bool HasStalled =>
        _departure.StalledFor >= Times.Handover && !(_departure.StalledFor < MaxQueueTime && MayBeQueued);

    /// <summary>Whether a request of a transfer, or a question of the search, is under way to a member that still answers earlier requests.</summary>
    private bool MayBeQueued =>
        _attempts.Exists(one => IsReachable(one, Times.Handover))
        || _search.LaggingMembers(Times.Handover).Any(other => !_member.Paths.Carriers.HasNoStream(other));

    /// <summary>Whether a joining member would wait for this round: it waits for a ready member's first handover, but not for later writes.</summary>
    private bool IsAwaited => _departure.WasReady && Data.IsNothingConfirmed && Data.Any;

    /// <summary>Whether the search has ended. A member without data hands over only its leave, so it does not wait for every silent member.</summary>
    private bool IsSearchOver =>
        HasData
            ? HasAskedAll && !HasSuccessor
            : HasAskedAll || _search.HasSettled || _search.HasLasted(AnswerTimeout);

    /// <summary>What follows a search that has ended without a transfer. The first row that matches decides.</summary>
    private RoundState Conclusion =>
        this switch
        {
            { HasFoundMember: false, _search.IsExhausted: false } => RoundState.GivenUp,
            { HasData: false } => RoundState.Needless,
            { _unknownPeers.IsOver: false } => RoundState.SearchingUnknownPeers,

            // The data ends with the last member of a cluster, and that is no fault.
            { IsCertainlyLast: true } => RoundState.Needless,
            _ => RoundState.GivenUp,
        };

    private bool HasData => Data.Any;
    private bool HasFoundMember => _search.Found.Any();
    private bool IsCertainlyLast =>
        !(_unknownPeers.HasUnexplainedSilence || _departure.MayMissCluster || _departure.MayBeBlocked);

    /// <summary>Returns a status request with as many records as fit, because another leaving member gets nothing else.</summary>
    public HandoverRequest QuestionFor(NodeIdentity other)
    {
        var instance = _member.Instance;
        var room =
            _sender.RoomIn(PacketChannel.Datagram, other)
            - HandoverRequest.Status.Body.Length
            - instance.SizeOf(instance.OwnRecord);
        var fitting = _records.TakeWhile(record => (room -= instance.SizeOf(record)) >= 0);
        var question = HandoverRequest.StatusWith(
            IsAwaited ? LeaverProgress.IsHandingOver : LeaverProgress.None
        );
        return question with { Records = [.. fitting, instance.OwnRecord] };
    }

    public void OnReply(HandoverReply reply)
    {
        _search.OnReply(reply);
        _unknownPeers.OnReply(reply);

        var attempt = _attempts.Find(one => one.Requests.Peer == reply.Sender);
        attempt?.HeardAt = _departure.Clock.Now;

        if (attempt?.Requests.TryAccept(reply) != true)
        {
            return;
        }

        if (reply.Role == HandoverRole.Left)
        {
            _search.Note(reply);
        }
        else
        {
            _departure.NoteProgress();
        }
    }

    public void Advance()
    {
        // The wait for a successor that is gone says nothing about the other members, so the search for the next gets a whole timeout.
        if (_attempts.RemoveAll(one => _search.HasFoundGone(one.Requests.Peer)) > 0)
        {
            _departure.NoteProgress();
        }

        var advancing = _attempts.Find(one => !IsStalled(one)) ?? TryBeginTransfer();
        State = advancing switch
        {
            _ when HasStalled => RoundState.GivenUp,
            null => ContinueStalled() ?? ContinueSearch(),
            _ => Continue(advancing) ?? RoundState.Transferring,
        };
    }

    private bool IsStalled(Attempt attempt) =>
        _departure.Clock.GetElapsedTime(attempt.Requests.AdvancedAt) >= Times.Stall;

    private bool IsReachable(Attempt attempt, TimeSpan within) =>
        _departure.Clock.GetElapsedTime(attempt.HeardAt) < within
        && !_member.Paths.Carriers.HasNoStream(attempt.Requests.Peer);

    /// <summary>Begins a transfer, or returns null. Prefers a ready successor, because a fetching member may not have found its cluster yet.</summary>
    private Attempt? TryBeginTransfer()
    {
        // While a successor answers, a second transfer would only use up half of a slow link.
        if (_attempts.Count == MaxAttempts || IsSuccessorAnswering)
        {
            return null;
        }

        var able = _search
            .Found.Where(reply => !_attempts.Exists(one => one.Requests.Peer == reply.Sender))
            .OrderByDescending(reply => Data.MayReceiveAll(reply.Sender))
            .ToList();
        var best = able.Find(reply =>
            reply.Role != HandoverRole.Fetching && Data.MayReceiveAll(reply.Sender)
        );

        if ((best ?? (_search.HasSettled ? able.FirstOrDefault() : null)) is not { } successor)
        {
            return null;
        }

        var attempt = new Attempt(_departure.CreateTransfer(successor.Sender), _member.Snapshot.Data);
        FillTransfer(attempt.Requests, attempt.Data, successor);
        attempt.HeardAt = _departure.Clock.Now;
        _attempts.Add(attempt);
        _departure.NoteProgress();
        return attempt;
    }

    /// <summary>Repeats the requests of the stalled transfers, and has the search find out whether their successors have ended.</summary>
    private RoundState? ContinueStalled()
    {
        foreach (var attempt in _attempts.ToList())
        {
            if (Continue(attempt) is { } state)
            {
                return state;
            }

            if (_departure.Clock.HasReached(attempt.RecheckAt))
            {
                attempt.RecheckAt = _departure.Clock.After(Times.Stall);
                _search.TreatAsSilent(attempt.Requests.Peer);
            }
        }

        return null;
    }

    /// <summary>Advances a transfer, and returns the round's next state if the transfer is complete, or else null.</summary>
    private RoundState? Continue(Attempt attempt)
    {
        attempt.Requests.Advance();

        if (!attempt.Requests.IsDone)
        {
            return null;
        }

        if (Data.DescribeDropped() is { } dropped)
        {
            Log.DataNotHandedOver(_member.Logger, dropped);
        }

        Data.Confirm(attempt.Data);
        _attempts.Clear();
        return RoundState.Confirmed;
    }

    /// <summary>Adds to a transfer what the successor may lack.</summary>
    private void FillTransfer(Transfer transfer, SharedData<NodeIdentity> data, HandoverReply successor)
    {
        transfer.AddRecords(_records, asked: QuestionFor(successor.Sender), _leaves.PeriodsLeft);
        Data.AddTo(transfer, data, successor);

        if (IsAwaited && successor.Role == HandoverRole.Fetching)
        {
            transfer.AddLast(HandoverRequest.StatusWith(LeaverProgress.HasHandedOver));
        }
    }

    /// <summary>Advances the search while no transfer advances, and returns the next state.</summary>
    private RoundState ContinueSearch()
    {
        var isOver = IsSearchOver;

        // A known member may have let a newcomer in before it went, so an earlier search for unknown peers does not show that this member is the last.
        if (isOver && !_wasSearchOver)
        {
            _unknownPeers = _departure.CreateUnknownPeerSearch(_leaves.Latest, _search);
        }

        _wasSearchOver = isOver;
        var next = isOver ? Conclusion : AskKnownMembers();

        if (next == RoundState.SearchingUnknownPeers)
        {
            _unknownPeers.Advance(AnswerTimeout / 2);
        }

        return next;
    }

    private RoundState AskKnownMembers()
    {
        _search.Advance();
        OfferToSilent();

        // Silent members may have been replaced together with their machines.
        return _search.HasLasted(AnswerTimeout) ? RoundState.SearchingUnknownPeers : RoundState.Searching;
    }

    /// <summary>Sends the newest items to silent members. A paused member finds the items in its sockets, even after this member has ended.</summary>
    private void OfferToSilent()
    {
        var silent = _search.SilentMembers.Take(OfferedMembers);

        if (
            _departure.StalledFor < Times.LastOffer
            || IsSuccessorAnswering
            || !silent.Any()
            || Data.DequeueNewest() is not [_, ..] items
        )
        {
            return;
        }

        foreach (var other in silent)
        {
            items.ForEach(item => _sender.Send(other, 0, new(HandoverKind.Store) { Items = [item] }));
        }
    }

    /// <param name="Data">The snapshot that the transfer hands over.</param>
    private sealed record Attempt(Transfer Requests, SharedData<NodeIdentity> Data)
    {
        public HandoverTime HeardAt { get; set; }

        public HandoverTime RecheckAt { get; set; }
    }
}
