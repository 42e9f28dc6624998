namespace Swim.Host;

/// <summary>R17.8: the round of a member that has left. It hands over the leave itself, some records of others, and all unconfirmed data.</summary>
internal sealed class LeaveRound : HandoverRound
{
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
        HandoverTime beganAt,
        MemberRecord<NodeIdentity>[] records
    )
        : base(member, departure, beganAt)
    {
        _sender = sender;
        _leaves = leaves;
        _records = records;
        _lastCall = departure.CreateLastCall(leaves.Latest, Search);
        Refusals = new Refusals(Search);
    }

    public Refusals Refusals { get; }

    protected override bool IsOutOfTime => Waited >= Times.Handover;

    /// <summary>The question has as many records as fit, because that is all that an earlier release or another leaving member gets.</summary>
    public override HandoverRequest QuestionFor(NodeIdentity other)
    {
        var instance = Member.Instance;
        var room =
            _sender.RoomIn(PacketChannel.Datagram, other)
            - HandoverRequest.Status.Body.Length
            - instance.SizeOf(instance.OwnRecord);
        var fitting = _records.TakeWhile(record => (room -= instance.SizeOf(record)) >= 0);
        return HandoverRequest.Status with { Records = [.. fitting, instance.OwnRecord] };
    }

    public override void Take(HandoverReply reply)
    {
        base.Take(reply);
        _lastCall.Take(reply);
    }

    protected override bool IsAble(HandoverReply reply) => reply is not EarlierReply;

    protected override void Load(Transfer transfer, SharedData<NodeIdentity> data, HandoverReply successor)
    {
        transfer.AddRecords(_records, asked: QuestionFor(successor.Sender), _leaves.PeriodsLeft);
        Data.Load(transfer, data, successor);
    }

    protected override RoundState ContinueSearch()
    {
        if (HasAskedAll || (!Data.Any && (Search.HasSettled || Search.HasLasted(Patience))))
        {
            return Conclude();
        }

        Search.Advance();

        // Silent members may have been replaced together with their machines.
        return Search.HasLasted(Patience) ? CallLast() : RoundState.Searching;
    }

    /// <summary>The search has found no successor. That is no fault if this is the last member, or if earlier releases have all that it has.</summary>
    private RoundState Conclude()
    {
        var isUnsure = Data.Any && _lastCall.IsOver && Departure.MayMissCluster;

        if (isUnsure || (Search.Found.Any() ? Data.Any : !Search.IsExhausted))
        {
            return RoundState.GivenUp;
        }

        return Data.Any && !_lastCall.IsOver ? CallLast() : RoundState.Needless;
    }

    private RoundState CallLast()
    {
        _lastCall.Advance(Patience / 2);
        return RoundState.CallingLast;
    }
}
