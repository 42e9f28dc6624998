namespace Swim.Host;

/// <summary>
/// R17.8: hands the data to a member of an earlier release, which accepts nothing from a member that has left. So this round (one attempt to hand over) delays
/// the leave. The round ends after one round trip if it finds no such member.
/// </summary>
internal sealed class RoundBeforeLeave(HostedMember member, Departure departure)
    : HandoverRound(member, departure)
{
    private readonly HandoverTime _beganAt = departure.Clock.Now;

    /// <summary>Whether a transfer is under way that no member could accept after the leave.</summary>
    public bool IsNeeded => HasSuccessor && !HasStalled && Search.Found.All(CanBeSuccessor);

    protected override bool IsOutOfTime => IsLate && !IsNeeded;

    private bool IsLate => Waited >= Times.RoundBeforeLeave;

    private TimeSpan Waited => Departure.Clock.GetElapsedTime(_beganAt);

    public override HandoverRequest QuestionFor(NodeIdentity other) => HandoverRequest.Status;

    protected override bool CanBeSuccessor(HandoverReply reply) => reply is EarlierReply;

    protected override void FillTransfer(
        Transfer transfer,
        SharedData<NodeIdentity> data,
        HandoverReply successor
    ) => Data.AddAllTo(transfer, data);

    protected override RoundState ContinueSearch()
    {
        if (!HasSuccessor && (Search.HasSettled || HasAskedAll || Waited >= AnswerTimeout))
        {
            return RoundState.Needless;
        }

        Search.Advance();
        return RoundState.Searching;
    }

    protected override RoundState AfterTransfer() =>
        Data.Any && !IsLate ? RoundState.Searching : RoundState.Confirmed;
}
