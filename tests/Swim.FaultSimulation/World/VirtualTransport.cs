using Swim.Simulation;

namespace Swim.FaultSimulation;

/// <summary>The sockets of membership in one process: its datagrams, its streams, and its checks of other machines' ports.</summary>
internal sealed class VirtualTransport(VirtualCluster cluster, VirtualProcess process)
{
    // The headers of IPv4 with UDP, and with TCP and its timestamps.
    private const int DatagramHeaders = 28;
    private const int SegmentHeaders = 52;

    // The other end of each connection, and when the last frame arrives there.
    private readonly Dictionary<
        StreamConnection,
        (VirtualProcess Peer, StreamConnection End, long At)
    > _links = [];
    private readonly Dictionary<VirtualProcess, StreamConnection> _opened = [];
    private readonly List<PortCheck> _checks = [];

    /// <summary>What it has sent, with the headers of one packet for each datagram and each frame.</summary>
    public long BytesSent { get; private set; }

    private VirtualMachine Machine => process.Machine;
    private HostedMember Member => process.Member;
    private Network Network => cluster.Network;

    public bool SendDatagram(NodeIdentity to, byte[] bytes)
    {
        Member.Telemetry.Sent(bytes.Length);
        BytesSent += bytes.Length + DatagramHeaders;

        var port = to.EndPoint;
        var checks = _checks.FindAll(check => check.Waiting.Contains(port));

        foreach (var receiver in Machine.MachinesAt(port).Where(other => !RejectsUdp(other)))
        {
            Carry(Machine, receiver, Deliver);

            // A check asks again just before each datagram. The two take the same path, so they keep their order.
            void Deliver()
            {
                checks.ForEach(check => Answer(check, port, receiver));
                Arrive(receiver, bytes);
            }
        }

        return Machine.HasRoute;
    }

    public void SendFrame(NodeIdentity to, byte[] bytes, StreamConnection? over)
    {
        var receiver = over is null
            ? Machine.MachinesAt(to.EndPoint).FirstOrDefault()
            : _links[over].Peer.Machine;
        var delay =
            receiver is null || IsSilent(receiver, isOpening: over is null)
                ? default
                : Network.SendOverStream(Machine.Number, receiver.Number, bytes.Length, over is null);

        if (delay.IsValueNone || !Network.HasStreams || over is { IsClosed: true })
        {
            cluster.After(2, () => process.Call(now => Member.StreamFailed(now, to)));
        }
        else if (
            receiver is not { IsRunning: true, Options.Streams: true, RejectsTcp: false }
            || Machine.RejectsTcp
        )
        {
            var refusal = new Host.Finding.SocketFault(EvidenceKind.OwnConnectionRefused, to);
            cluster.After(0.001, () => process.Call(_ => Member.Notice(refusal)));
            cluster.After(0.001, () => process.Call(now => Member.StreamFailed(now, to)));
        }
        else
        {
            BytesSent += bytes.Length + SegmentHeaders;
            over ??= ConnectionTo(receiver.Process);
            var (peer, end, lastAt) = _links[over];
            var at = Math.Max(lastAt, cluster.Ticks + delay.Value);
            _links[over] = (peer, end, at);
            cluster.At(at, () => peer.Call(now => peer.Member.ReceiveFrame(now, bytes, end)));
        }
    }

    public void Close(StreamConnection connection)
    {
        connection.Close();
        _links.GetValueOrDefault(connection).End?.Close();
    }

    /// <summary>Does what <see cref="ClosedPorts"/> does with real sockets, and gives the same results.</summary>
    public void CheckPorts(CheckPortsClosed errand, Action<object> ended)
    {
        var check = new PortCheck([.. errand.EndPoints], ended);
        _checks.Insert(0, check);

        if (Machine is { RejectsUdp: true, HasOwnFirewall: true })
        {
            End(check, new UnauthorizedAccessException());
            return;
        }

        if (process.LacksDescriptors || check.Waiting.Count == 0)
        {
            End(check, check.Waiting.Count == 0);
            return;
        }

        cluster.After(CheckPortsClosed.AnswerTimeout.TotalSeconds, () => End(check, false));

        foreach (var port in check.Waiting)
        {
            if (Machine.MachinesAt(port).FirstOrDefault() is { } other)
            {
                Carry(Machine, other, () => Answer(check, port, other));
            }
        }
    }

    /// <summary>The empty datagram of a check has arrived at a machine.</summary>
    private void Answer(PortCheck check, IPEndPoint port, VirtualMachine other)
    {
        if (RejectsUdp(other) || ReportsClosedPort(other))
        {
            Carry(other, Machine, Closed);
        }

        void Closed()
        {
            if (check.Waiting.Remove(port) && check.Waiting.Count == 0)
            {
                End(check, true);
            }
        }
    }

    private void End(PortCheck check, object result)
    {
        if (_checks.Remove(check))
        {
            cluster.After(0.001, () => check.Ended(result));
        }
    }

    private void Arrive(VirtualMachine receiver, byte[] bytes)
    {
        cluster.Tap?.Invoke(Machine, receiver, bytes);

        if (receiver.IsRunning)
        {
            receiver.Receive(bytes, Machine);
        }
        else
        {
            // The member's socket is not connected, so it never sees this error. The error still counts against the limit.
            ReportsClosedPort(receiver);
        }
    }

    private bool ReportsClosedPort(VirtualMachine other) =>
        other is { IsRunning: false, HidesClosedPorts: false } && other.Icmp.TrySend(Machine);

    private void Carry(VirtualMachine from, VirtualMachine to, Action arrive)
    {
        var fate = cluster.BlocksDatagrams ? default : Network.Send(from.Number, to.Number);

        for (var copy = 0; copy < fate.Copies; copy++)
        {
            cluster.At(cluster.Ticks + (copy == 0 ? fate.First : fate.Second), arrive);
        }
    }

    private bool RejectsUdp(VirtualMachine other) => Machine.RejectsUdp || other.RejectsUdp;

    /// <summary>Whether a frame for that machine gets neither through nor a refusal.</summary>
    private bool IsSilent(VirtualMachine other, bool isOpening) =>
        Machine.IsUnplugged
        || other.IsUnplugged
        || other is { IsRunning: false, HidesClosedPorts: true }
        || (
            isOpening
            && (process.LacksDescriptors || other is { IsRunning: true, Process.LacksDescriptors: true })
        );

    private StreamConnection ConnectionTo(VirtualProcess peer)
    {
        if (_opened.GetValueOrDefault(peer) is not { IsClosed: false })
        {
            var own = new StreamConnection(new(), false, default);
            var other = new StreamConnection(new(), true, default);
            _opened[peer] = own;
            _links[own] = (peer, other, 0);
            peer.Transport._links[other] = (process, own, 0);
        }

        return _opened[peer];
    }

    private sealed record PortCheck(HashSet<IPEndPoint> Waiting, Action<object> Ended);
}
