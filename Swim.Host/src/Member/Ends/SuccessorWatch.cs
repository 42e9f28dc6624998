namespace Swim.Host;

/// <summary>
/// R14.13: keeps one idle TCP connection to the next member in the ring. The operating system closes the connections of a process that ends, so the end of
/// this connection is the first sign of a crash. Proxies and firewalls end connections too, so the <see cref="Judge"/> examines the member.
/// </summary>
internal sealed class SuccessorWatch(HostedMember member) : Feature
{
    /// <summary>The number of the Ping that opens a watch.</summary>
    public const uint PingNumber = 2;

    // The pause between two attempts begins at one probe period, and doubles this often while they get no answer.
    private const int MaxDoublings = 6;

    private NodeIdentity? _watched;
    private StreamConnection? _connection;
    private int _unanswered;
    private long _nextDialAt;

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (occurred.Kind is not (SwimEventKind.MetadataChanged or SwimEventKind.MemberSuspected))
        {
            DueAt = 0;
        }
    }

    /// <summary>Handles a packet that has come over a connection that this watch has opened.</summary>
    public void OnAnswer(NodeIdentity sender, StreamConnection connection)
    {
        if (connection == _connection)
        {
            return;
        }

        if (sender != _watched || _connection is not null)
        {
            member.Close(connection);
            return;
        }

        (_connection, _unanswered, connection.IsKept) = (connection, 0, true);

        // The report of its end may have overtaken the packet.
        if (connection.IsClosed)
        {
            OnEnded(connection);
        }
    }

    /// <summary>Handles the end of a connection that this watch has opened.</summary>
    public void OnEnded(StreamConnection connection)
    {
        if (connection == _connection)
        {
            _connection = null;
            member.Judge.Examine(_watched!.Value);
            DueAt = 0;
        }
    }

    public override void Tick()
    {
        var isOn = member.Judge.DetectsCrashes && !member.IsDefunct;
        NodeIdentity? next = isOn && member.Snapshot.Successor is { IsSome: true } found ? found.Value : null;

        if (next != _watched)
        {
            MoveTo(next);
        }

        if (_watched is not { } watched || _connection is not null)
        {
            return;
        }

        if (member.Clock.Now >= _nextDialAt)
        {
            var periods = 1 << Math.Min(_unanswered++, MaxDoublings);
            _nextDialAt = member.Clock.After(member.Instance.Config.ProbePeriod * periods);
            new PathPacket(member, watched) { Number = PingNumber, Purpose = StreamPurpose.Watch }.Send();
        }

        DueAt = _nextDialAt;
    }

    private void MoveTo(NodeIdentity? next)
    {
        // Neighbours can crash together. After a leave nothing is examined, because the next member may have left too, and that news may be under way.
        if (
            _watched is { } former
            && member.Snapshot.StandingOf(former) == Standing.Silent
            && next is { } heir
        )
        {
            member.Judge.Examine(heir);
        }

        if (_connection is { } connection)
        {
            member.Close(connection);
        }

        (_watched, _connection, _unanswered, _nextDialAt) = (next, null, 0, 0);
    }
}
