namespace Swim.Host;

/// <summary>
/// The members that could not be connected to lately. A member that restarts has another identity, and is not one of
/// them. Not safe for use by several threads.
/// </summary>
internal sealed class UnreachableMembers(StreamSettings settings)
{
    // In the order in which they are forgotten.
    private readonly OrderedDictionary<NodeIdentity, long> _since = [];

    /// <summary>False if the member is one of them already.</summary>
    public bool Add(NodeIdentity member) =>
        !Contains(member) && _since.TryAdd(member, settings.Clock.GetTimestamp());

    public bool Contains(NodeIdentity member)
    {
        while (
            _since.Count > settings.MaxUnreachable
            || (
                _since.Count > 0
                && settings.Clock.GetElapsedTime(_since.GetAt(0).Value) >= settings.UnreachableTime
            )
        )
        {
            _since.RemoveAt(0);
        }

        return _since.ContainsKey(member);
    }
}
