namespace Swim.Host;

/// <summary>The transports that carry a packet for which the core has chosen a datagram.</summary>
[Flags]
internal enum Transports
{
    Datagram = 1,
    Stream = 2,
    Both = Datagram | Stream,
}

/// <summary>
/// Chooses what carries a packet to each peer. A datagram also takes TCP where UDP is in doubt (R16.8). A stream uses TCP, and datagrams while TCP is off,
/// fails or stalls (R16.11). Each peer with recent frames has a <see cref="PeerCarrier"/> for that choice, which its channel follows too.
/// </summary>
internal sealed class Carriers : Feature
{
    // Limits the peers whose frames are kept, as the connections of a member are limited. The frames for further peers only try TCP.
    private const int MaxPeers = 256;

    private readonly HostedMember _member;
    private readonly PathTable _table;
    private readonly Dictionary<NodeIdentity, PeerCarrier> _peers = [];

    public Carriers(HostedMember member, PathTable table)
    {
        (_member, _table) = (member, table);
        Datagrams = new(member) { Opened = OnOpened, Failed = OnDatagramsFailed };
    }

    public DatagramStreams Datagrams { get; }

    /// <summary>How many peers' streams use datagrams although this member has TCP.</summary>
    public int OnDatagrams => _peers.Values.Count(peer => peer.UsesDatagrams);

    private PeerPaths Paths => _member.Paths;

    /// <summary>Whether neither TCP nor datagrams are known to give a stream to that member.</summary>
    public bool HasNoStream(NodeIdentity other) =>
        (!_member.Options.Streams || Paths.FailsToDial(other)) && !Datagrams.HasCarried(other);

    /// <summary>R16.8: returns the transports for a packet for which the core has chosen a datagram.</summary>
    public Transports TransportsOf(NodeIdentity to, ReadOnlySpan<byte> packet)
    {
        var path = _table.Find(to);
        var isDoubted = path is { TcpFallbacks: > 0 } or { IsSilent: true };

        if (
            !(isDoubted || (Paths.HearsOnlyStreams && (_member.IsDefunct || _member.IsActive(to))))
            || !_member.CanDoWithoutDatagrams
            || SigningCodec.HeaderOf(packet) is not { Kind: var kind }
        )
        {
            return Transports.Datagram;
        }

        // An answer uses the transport of its request, and a sync uses datagrams only after its stream has failed.
        if (PeerPaths.IsAnswer(kind) || kind == MessageKind.SyncDigest)
        {
            return Transports.Datagram;
        }

        // If a datagram with the leave overtook earlier copies, the receiver would refuse those as packets of a member that is Down.
        return _member.IsDefunct && path is { IsSilent: false } && !Paths.PassesDatagrams(to)
            ? Transports.Stream
            : Transports.Both;
    }

    /// <summary>R16.11: sends a frame of a sync, of shared items or of a handover over this member's own stream.</summary>
    public void Send(NodeIdentity to, ReadOnlySpan<byte> packet)
    {
        if (!_member.Options.Streams)
        {
            Datagrams.Send(to, packet);
        }
        else if (FindOrAdd(to) is { } peer)
        {
            peer.Send(packet);
        }
        else
        {
            _member.SendFrame(to, packet, null, StreamPurpose.Exchange);
        }
    }

    /// <summary>Checks whether TCP to a member stalls, because its channel suggests that.</summary>
    public void Check(NodeIdentity other) => FindOrAdd(other)?.Check();

    /// <summary>Reports the choice again, because a channel may have been created after it.</summary>
    public void RepeatChoice(NodeIdentity other)
    {
        if (_peers.GetValueOrDefault(other) is { AvoidsTcp: true })
        {
            _member.Notice(new Finding.CarrierChosen(other, AvoidsTcp: true));
        }
    }

    /// <summary>Handles a frame that TCP has not written. The failure is reported only if datagrams cannot make up for it. No step may be in progress.</summary>
    public void OnTcpFailed(NodeIdentity other)
    {
        if (_peers.GetValueOrDefault(other)?.TryFallBack() != true)
        {
            _member.ReportFailedStream(other);
        }
    }

    /// <summary>Handles a frame that has come over this member's own TCP connection.</summary>
    /// <param name="isConfirmation">Whether the frame answers the Ping that has followed the earlier frames.</param>
    public void OnTcpAnswer(NodeIdentity source, bool isConfirmation)
    {
        if (_peers.GetValueOrDefault(source) is not { } peer)
        {
            return;
        }

        // The paths to the other peers have probably recovered too.
        if (peer.UsesDatagrams)
        {
            _peers.Values.ToList().ForEach(other => other.RetrySoon());
        }

        peer.OnTcpAnswer(isConfirmation);
    }

    /// <summary>A member that leaves during its fetch closes its streams, because the replies to its handover would wait behind the contents that it has asked for.</summary>
    public override void LifeChanged(Life before, Life after)
    {
        if (before.IsFetching && after.IsDefunct)
        {
            _peers.Values.ToList().ForEach(peer => peer.CloseTcp());
            _peers.Keys.ToList().ForEach(Remove);
            Datagrams.CloseOwn();
        }
    }

    public override void Tick()
    {
        foreach (var (identity, peer) in _peers.Where(pair => pair.Value.DueAt <= _member.Clock.Now).ToList())
        {
            if (!IsActive(identity) || !peer.TryAdvance())
            {
                Remove(identity);
            }
        }

        DueAt = _peers.Values.Select(peer => peer.DueAt).Append(MemberClock.Never).Min();
    }

    private bool IsActive(NodeIdentity other) => _member.Snapshot.StandingOf(other) == Standing.Active;

    /// <summary>Returns null if only TCP can reach the member.</summary>
    private PeerCarrier? FindOrAdd(NodeIdentity other) =>
        _peers.GetValueOrDefault(other)
        ?? (
            _peers.Count < MaxPeers && IsActive(other) && Paths.PassesDatagrams(other)
                ? _peers[other] = new(_member, this, other)
                : null
        );

    private void OnOpened(NodeIdentity other) => _peers.GetValueOrDefault(other)?.OnDatagramsOpened();

    private void OnDatagramsFailed(NodeIdentity other)
    {
        // The frames of a paused member still wait in its TCP connection.
        var mayArrive = _peers.GetValueOrDefault(other) is { WaitsForTcp: true };
        Remove(other);

        if (!mayArrive)
        {
            _member.ReportFailedStream(other);
        }
    }

    private void Remove(NodeIdentity other)
    {
        _peers.Remove(other, out var peer);
        peer?.AvoidsTcp = false;
    }
}
