namespace Swim.Host;

/// <summary>
/// Recognizes the members of earlier releases that stay. One that knows of the leave answers each request with a TurnUndead, unless it has left
/// itself. Any member does so for an ordinary packet that was still on its way, so only the refusal of a repeated question counts.
/// </summary>
internal sealed class Refusals(SuccessorSearch search)
{
    // The numbers of the questions that were refused.
    private readonly HashSet<uint> _refused = [];

    public void Note(NodeIdentity other)
    {
        if (
            search.CandidateOf(other) is { } candidate
            && !_refused.Add(candidate.Number)
            && candidate is { Sends: > 1, Reply: null }
        )
        {
            search.Note(new EarlierReply(other, 0));
        }
    }
}
