namespace Swim.Host;

/// <summary>
/// Gives a hint about the member at which TCP is blocked. A member that cannot connect to most of its peers names itself, so that all members name the same
/// member.
/// </summary>
internal sealed class TcpHints(HostedMember member, HintBoard board) : Feature
{
    private readonly HashSet<NodeIdentity> _blocked = [];

    private bool IsOwnFault => _blocked.Count > 1 && 2 * _blocked.Count > member.Snapshot.Members.Count;

    /// <summary>
    /// Updates the hint from what the messenger has observed about TCP to a peer (R20.14), and passes the observation on to the member's table of paths.
    /// </summary>
    public void Note(NodeIdentity other, TcpObservation sign)
    {
        var address = NodeIdentity.Unknown(other.EndPoint);
        member.Paths.NoteChannel(other, sign);

        if (sign != TcpObservation.Blocked)
        {
            Forget(address);
            return;
        }

        _blocked.Add(address);

        if (IsOwnFault)
        {
            BlameSelf();
            return;
        }

        board.Add(
            SwimHintKind.TcpBlocked,
            $"{other.EndPoint} answers over UDP, but no TCP connection to it can be opened. Messages to it travel as datagrams, which carry far fewer. Allow TCP to its port {other.Port}.",
            address
        );
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (_blocked.Count > 0 && occurred.Kind is SwimEventKind.MemberDown or SwimEventKind.MemberRenamed)
        {
            Forget(NodeIdentity.Unknown(occurred.Identity.EndPoint));
        }
    }

    private void BlameSelf()
    {
        if (!board.IsNews(SwimHintKind.TcpBlocked))
        {
            return;
        }

        foreach (var address in _blocked)
        {
            board.End(SwimHintKind.TcpBlocked, address);
        }

        board.Add(
            SwimHintKind.TcpBlocked,
            $"This member reaches the others over UDP, but has no TCP connection to most of them. Its messages travel as datagrams, which carry far fewer. Allow TCP to and from its port {member.Identity.Port}."
        );
    }

    private void Forget(NodeIdentity address)
    {
        if (!_blocked.Remove(address))
        {
            return;
        }

        board.End(SwimHintKind.TcpBlocked, address);

        if (!IsOwnFault)
        {
            board.End(SwimHintKind.TcpBlocked);
        }
    }
}
