namespace Swim.Host;

/// <summary>
/// The members that could not be connected to lately. A member that restarts has another identity, and is not one of
/// them. Not safe for use by several threads.
/// </summary>
internal sealed class UnreachableMembers(StreamSettings settings)
{
    private readonly HashSet<NodeIdentity> _members = [];

    // In the order in which they are forgotten.
    private readonly Queue<(NodeIdentity Member, long Since)> _order = [];

    /// <summary>False if the member is one of them already.</summary>
    public bool Add(NodeIdentity member)
    {
        Forget();

        if (!_members.Add(member))
        {
            return false;
        }

        _order.Enqueue((member, settings.Clock.GetTimestamp()));

        if (_order.Count > settings.MaxUnreachable)
        {
            _members.Remove(_order.Dequeue().Member);
        }

        return true;
    }

    public bool Contains(NodeIdentity member)
    {
        Forget();
        return _members.Contains(member);
    }

    private void Forget()
    {
        while (
            _order.TryPeek(out var earliest)
            && settings.Clock.GetElapsedTime(earliest.Since) >= settings.UnreachableTime
        )
        {
            _members.Remove(_order.Dequeue().Member);
        }
    }
}
