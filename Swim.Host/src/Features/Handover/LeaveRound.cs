namespace Swim.Host;

/// <summary>R17.8: the round of a member that has left. It hands over the leave itself, some records of others, and all unconfirmed data.</summary>
internal sealed class LeaveRound : HandoverRound
{
    private const int OfferedMembers = 2;

    private readonly HandoverSender _sender;
    private readonly RecentLeaves _leaves;
    private readonly MemberRecord<NodeIdentity>[] _records;
    private readonly LastCall _lastCall;

    /// <param name="records">The records of other members that the successor needs.</param>
    public LeaveRound(
        HostedMember member,
        HandoverSender sender,
        RecentLeaves leaves,
        Departure departure,
        MemberRecord<NodeIdentity>[] records
    )
        : base(member, departure)
    {
        _sender = sender;
        _leaves = leaves;
        _records = records;
        _lastCall = departure.CreateLastCall(leaves.Latest, Search);
    }

    protected override bool IsOutOfTime => HasStalled;

    /// <summary>A joining member waits for the first handover of a member that was ready, but not for its later writes.</summary>
    private bool IsAwaited => Departure.WasReady && Data.IsAll && Data.Any;

    /// <summary>The question has as many records as fit, because that is all that an earlier release or another leaving member gets.</summary>
    public override HandoverRequest QuestionFor(NodeIdentity other)
    {
        var instance = Member.Instance;
        var room =
            _sender.RoomIn(PacketChannel.Datagram, other)
            - HandoverRequest.Status.Body.Length
            - instance.SizeOf(instance.OwnRecord);
        var fitting = _records.TakeWhile(record => (room -= instance.SizeOf(record)) >= 0);
        var question = HandoverRequest.StatusWith(IsAwaited ? LeaverSign.IsHandingOver : LeaverSign.None);
        return question with { Records = [.. fitting, instance.OwnRecord] };
    }

    public override void Take(HandoverReply reply)
    {
        base.Take(reply);
        _lastCall.Take(reply);
    }

    public void NoteRefusal(NodeIdentity other) => Departure.Refusals.Note(other, Search);

    protected override bool IsAble(HandoverReply reply) => reply is not EarlierReply;

    protected override void Load(Transfer transfer, SharedData<NodeIdentity> data, HandoverReply successor)
    {
        transfer.AddRecords(_records, asked: QuestionFor(successor.Sender), _leaves.PeriodsLeft);
        Data.Load(transfer, data, successor);

        if (IsAwaited && successor.Role == HandoverRole.Joining)
        {
            transfer.AddLast(HandoverRequest.StatusWith(LeaverSign.HasHandedOver));
        }
    }

    protected override RoundState ContinueSearch()
    {
        if (
            Data.Any
                ? HasAskedAll && !HasSuccessor
                : HasAskedAll || Search.HasSettled || Search.HasLasted(Patience)
        )
        {
            return Conclude();
        }

        Search.Advance();
        OfferToSilent();

        // Silent members may have been replaced together with their machines.
        return Search.HasLasted(Patience) ? CallLast() : RoundState.Searching;
    }

    /// <summary>The search has found no successor. That is no fault if this is the last member, or if earlier releases have all that it has.</summary>
    private RoundState Conclude()
    {
        if (Search.Found.Any() ? Data.Any : !Search.IsExhausted)
        {
            return RoundState.GivenUp;
        }

        if (Data.Any && !_lastCall.IsOver)
        {
            return CallLast();
        }

        var isUnsure = _lastCall.HasUnexplainedSilence || Departure.MayMissCluster || Departure.MayBeBlocked;
        return Data.Any && isUnsure ? RoundState.GivenUp : RoundState.Needless;
    }

    /// <summary>A member that is only paused finds these items in its sockets, even if this one has ended by then.</summary>
    private void OfferToSilent()
    {
        var silent = Search.SilentMembers.Take(OfferedMembers);

        if (
            Departure.StalledFor < Times.LastOffer
            || IsSuccessorAnswering
            || !silent.Any()
            || Data.TakeNewest() is not [_, ..] items
        )
        {
            return;
        }

        foreach (var other in silent)
        {
            var transfer = Departure.CreateTransfer(other);
            transfer.AddItems(items, answered: (_, _) => { });
            transfer.SendBlindly();
        }
    }

    private RoundState CallLast()
    {
        _lastCall.Advance(Patience / 2);
        return RoundState.CallingLast;
    }
}
