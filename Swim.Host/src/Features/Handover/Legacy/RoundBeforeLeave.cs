namespace Swim.Host;

/// <summary>
/// R17.8: hands the data to a member of an earlier release, which takes nothing from a member that has left. So this round delays the leave. It
/// ends after one round trip if it finds no such member.
/// </summary>
internal sealed class RoundBeforeLeave(HostedMember member, Departure departure)
    : HandoverRound(member, departure, departure.BeganAt)
{
    protected override bool IsOutOfTime => Waited >= Times.RoundBeforeLeave;

    public override HandoverRequest QuestionFor(NodeIdentity other) => HandoverRequest.Status;

    protected override bool IsAble(HandoverReply reply) => reply is EarlierReply;

    /// <summary>Such a member cannot compare its items, so it gets all.</summary>
    protected override void Load(Transfer transfer, SharedData<NodeIdentity> data, HandoverReply successor)
    {
        Data.LoadBroadcasts(transfer, data);
        transfer.AddItems(Data.ItemsOf(data));
    }

    protected override RoundState ContinueSearch()
    {
        if (Search.HasSettled || HasAskedAll || Waited >= Patience)
        {
            return RoundState.Needless;
        }

        Search.Advance();
        return RoundState.Searching;
    }

    protected override RoundState AfterTransfer() => Data.Any ? RoundState.Searching : RoundState.Confirmed;
}
