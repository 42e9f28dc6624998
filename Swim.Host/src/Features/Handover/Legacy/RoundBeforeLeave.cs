namespace Swim.Host;

/// <summary>
/// R17.8: hands the data to a member of an earlier release, which takes nothing from a member that has left. So this round delays the leave. It
/// ends after one round trip if it finds no such member.
/// </summary>
internal sealed class RoundBeforeLeave(HostedMember member, Departure departure)
    : HandoverRound(member, departure)
{
    // Such a member asks for all contents at once, so on a slow link the requests of this round can wait behind a megabyte of them.
    private static readonly TimeSpan MaxQueueTime = TimeSpan.FromSeconds(10);

    private readonly HandoverTime _beganAt = departure.Clock.Now;
    private HandoverTime _reachableUntil;

    /// <summary>Whether a transfer advances, or waits in a stream, that no member could take after the leave.</summary>
    public bool IsNeeded =>
        HasSuccessor
        && Search.Found.All(IsAble)
        && Departure.StalledFor
            < (Departure.Clock.HasReached(_reachableUntil) ? Times.Handover : MaxQueueTime);

    protected override bool IsOutOfTime => IsLate && !IsNeeded;

    private bool IsLate => Waited >= Times.RoundBeforeLeave;

    private TimeSpan Waited => Departure.Clock.GetElapsedTime(_beganAt);

    public override HandoverRequest QuestionFor(NodeIdentity other) => HandoverRequest.Status;

    public override void Take(HandoverReply reply)
    {
        base.Take(reply);

        if (IsAble(reply) && !Member.Paths.FailsToDial(reply.Sender))
        {
            _reachableUntil = Departure.Clock.After(Times.RoundBeforeLeave);
        }
    }

    protected override bool IsAble(HandoverReply reply) => reply is EarlierReply;

    protected override void Load(Transfer transfer, SharedData<NodeIdentity> data, HandoverReply successor) =>
        Data.LoadAll(transfer, data);

    protected override RoundState ContinueSearch()
    {
        if (!HasSuccessor && (Search.HasSettled || HasAskedAll || Waited >= Patience))
        {
            return RoundState.Needless;
        }

        Search.Advance();
        return RoundState.Searching;
    }

    protected override RoundState AfterTransfer() =>
        Data.Any && !IsLate ? RoundState.Searching : RoundState.Confirmed;
}
