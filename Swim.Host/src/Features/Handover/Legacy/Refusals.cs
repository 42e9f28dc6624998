namespace Swim.Host;

/// <summary>
/// Recognizes the members of earlier releases that stay. Such a member refuses each request with a TurnUndead once it knows of the leave, unless it has left
/// itself. Any member refuses an ordinary packet in that way, so only the refusals of several copies of a question count, and only from a member that has never
/// replied.
/// </summary>
internal sealed class Refusals(UnconfirmedData data)
{
    // How many copies of a question must be refused. The count is higher with data, because a mistake would make the member give its data up.
    private const int CopiesWithData = 4;
    private const int CopiesWithoutData = 2;

    private readonly HashSet<NodeIdentity> _replied = [];

    // For each member, the number of the latest question, and the copies of that question after which a refusal has arrived.
    private readonly Dictionary<NodeIdentity, (uint Number, HashSet<int> Copies)> _refused = [];

    public void OnReply(HandoverReply reply, SuccessorSearch search)
    {
        if (reply is not EarlierReply && search.CandidateOf(reply.Sender) is not null)
        {
            _replied.Add(reply.Sender);
        }
    }

    public void Note(NodeIdentity other, SuccessorSearch search)
    {
        if (search.CandidateOf(other) is not { Reply: null } candidate || _replied.Contains(other))
        {
            return;
        }

        if (!_refused.TryGetValue(other, out var refused) || refused.Number != candidate.Number)
        {
            refused = _refused[other] = (candidate.Number, []);
        }

        refused.Copies.Add(candidate.Sends);

        if (refused.Copies.Count >= (data.Any ? CopiesWithData : CopiesWithoutData))
        {
            search.Note(new EarlierReply(other, 0));
        }
    }
}
