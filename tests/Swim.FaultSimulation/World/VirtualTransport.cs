using Swim.Simulation;

namespace Swim.FaultSimulation;

/// <summary>The sockets of membership in one process: its datagrams, its streams, and its checks of other machines' ports.</summary>
internal sealed class VirtualTransport(VirtualCluster cluster, VirtualProcess process)
{
    private readonly Dictionary<StreamConnection, VirtualStream> _streams = [];
    private readonly Dictionary<(VirtualProcess Peer, IPEndPoint At), VirtualStream> _opened = [];
    private readonly Dictionary<IPEndPoint, DialFailure> _failing = [];
    private readonly List<PortCheck> _checks = [];
    private int _newFlows;

    /// <summary>The bytes that the process has sent, with the headers of one packet for each datagram and each frame.</summary>
    public long BytesSent { get; private set; }

    /// <summary>The open connections of the watches on and of this process.</summary>
    public int OpenWatches =>
        _streams.Keys.Count(connection => connection is { IsKept: true, IsClosed: false });

    public IEnumerable<StreamConnection> Incoming => _streams.Keys.Where(connection => connection.IsIncoming);

    private VirtualMachine Machine => process.Machine;
    private HostedMember Member => process.Member;
    private Network Network => cluster.Network;

    public bool SendDatagram(NodeIdentity to, byte[] bytes, bool isNewFlow = false)
    {
        Member.Telemetry.Sent(bytes.Length);
        BytesSent += bytes.Length + VirtualLink.DatagramHeaders;

        var port = to.EndPoint;
        var checks = _checks.FindAll(check => check.Port.Equals(port));

        foreach (
            var receiver in Route(port, isNewFlow ? PacketChannel.Datagram : null)
                .Where(other => !RejectsUdp(other))
        )
        {
            Carry(Machine, receiver, Deliver, bytes.Length);

            // A check of the port asks again just before each datagram. The check and the datagram take the same path, so they keep their order.
            void Deliver()
            {
                checks.ForEach(check => Answer(check, receiver));
                Arrive(
                    receiver,
                    bytes,
                    isNewFlow
                        ? new(Machine.EndPoint.Address, 49152 + (_newFlows++ % 16384))
                        : Machine.EndPoint
                );
            }
        }

        return Machine.HasRoute;
    }

    public StreamConnection? SendFrame(
        NodeIdentity to,
        byte[] bytes,
        StreamConnection? over,
        StreamPurpose purpose
    )
    {
        var receiver = over is null
            ? Route(to.EndPoint, PacketChannel.Stream).FirstOrDefault()
            : _streams[over].Receiver.Machine;
        var delay =
            receiver is null || IsSilent(receiver, isOpening: over is null)
                ? default
                : Network.SendOverStream(Machine.Number, receiver.Number, bytes.Length, over is null);

        if (delay.IsValueNone || !Network.HasStreams || over is { IsClosed: true })
        {
            var isDial = over is null && !process.LacksDescriptors;
            Fail(
                to,
                purpose,
                seconds: 2,
                isDial ? new(to, purpose, DialEnd.Ignored, "no answer within 2 s") : null
            );
        }
        else if (Machine.GetsIcmpForTcpTo(receiver!))
        {
            Fail(to, purpose, seconds: 0.001, new(to, purpose, DialEnd.Rejected, "rejected by a firewall"));
        }
        else if (receiver is { IsRunning: false, HasSidecar: true, RejectsTcp: false } && !Machine.RejectsTcp)
        {
            // The sidecar accepts the connection, and closes it when the member's port refuses.
            Fail(to, purpose, seconds: 0.001, dial: null);
        }
        else if (
            receiver is not { IsRunning: true, Options.Streams: true, RejectsTcp: false }
            || Machine.RejectsTcp
        )
        {
            Fail(to, purpose, seconds: 0.001, new(to, purpose, DialEnd.Refused, "Connection refused"));
        }
        else
        {
            BytesSent += bytes.Length + VirtualLink.SegmentHeaders;
            var stream = over is null ? StreamTo(receiver.Process, to.EndPoint, purpose) : _streams[over];

            if (stream.TrySend(to, bytes, delay.Value))
            {
                return stream.Connection;
            }

            Member.Telemetry.StreamRefused(StreamRefusal.SendQueueFull);
            Fail(to, purpose, seconds: 0, dial: null);
        }

        return null;
    }

    /// <summary>Tells the member after the given seconds that a frame was not written.</summary>
    public void Fail(NodeIdentity to, double seconds) =>
        cluster.After(seconds, () => process.Call(now => Member.StreamFailed(now, to)));

    public void Close(StreamConnection connection)
    {
        _streams.GetValueOrDefault(connection)?.End();
        connection.Close();
    }

    /// <summary>Ends the connections of the watches on and of this process, as the operating system or a proxy does.</summary>
    public void EndWatches()
    {
        foreach (var stream in _streams.Values.ToList())
        {
            if (stream.Back.Connection.IsWatch)
            {
                stream.End();
            }
            else if (stream.Connection.IsWatch)
            {
                stream.Back.End();
            }
        }
    }

    /// <summary>Does what <see cref="UdpPortCheck"/> does with a real socket, and gives the same results.</summary>
    public void CheckUdp(CheckUdpPort errand, Action<object> ended)
    {
        var check = new PortCheck(errand.EndPoint, ended);
        _checks.Insert(0, check);

        if (Machine is { RejectsUdp: true, HasOwnFirewall: true })
        {
            End(check, new UnauthorizedAccessException());
            return;
        }

        if (process.LacksDescriptors)
        {
            End(check, false);
            return;
        }

        cluster.After(CheckUdpPort.AnswerTimeout.TotalSeconds, () => End(check, false));

        if (Route(check.Port, PacketChannel.Datagram).FirstOrDefault() is { } other)
        {
            Carry(Machine, other, () => Answer(check, other));
        }
    }

    /// <summary>Does what <see cref="TcpPortCheck"/> does with a real socket, and gives the same results.</summary>
    public void CheckTcp(CheckTcpPort errand, Action<DialEnd> ended)
    {
        if (process.LacksDescriptors || !Machine.HasRoute)
        {
            cluster.After(0.001, () => ended(DialEnd.Failed));
        }
        else if (
            Route(errand.EndPoint, PacketChannel.Stream).FirstOrDefault() is { } other
            && Network.HasStreams
            && AnswerToDial(other) is not DialEnd.Ignored and var end
            && Network.SendOverStream(Machine.Number, other.Number, 0, true) is { IsValueSome: true } delay
            && delay.Value < errand.Timeout.Ticks
        )
        {
            var isHeld = end == DialEnd.Connected && errand.HoldTime > TimeSpan.Zero;
            var ticks =
                Math.Max(delay.Value, TicksOf(0.001))
                + (isHeld && other.IsRunning ? errand.HoldTime.Ticks : 0);
            var result = isHeld && !other.IsRunning ? DialEnd.Closed : end;
            cluster.At(cluster.Ticks + ticks, () => ended(result));
        }
        else
        {
            cluster.After(errand.Timeout.TotalSeconds, () => ended(DialEnd.Ignored));
        }
    }

    private DialEnd AnswerToDial(VirtualMachine other) =>
        Machine.GetsIcmpForTcpTo(other) ? DialEnd.Rejected
        : Machine.RejectsTcp || other.RejectsTcp ? DialEnd.Refused
        : other.HasSidecar || other is { IsRunning: true, Options.Streams: true } ? DialEnd.Connected
        : other.HidesClosedPorts ? DialEnd.Ignored
        : DialEnd.Refused;

    /// <summary>The machines that get a packet. An open connection through the balancer stays at its machine.</summary>
    /// <param name="flow">The protocol of a packet that does not come from the member's UDP port.</param>
    private IEnumerable<VirtualMachine> Route(IPEndPoint to, PacketChannel? flow)
    {
        if (!to.Equals(VirtualBalancer.EndPoint))
        {
            return Machine.MachinesAt(to);
        }

        var open = _opened.FirstOrDefault(one =>
            one.Key.At.Equals(to) && one.Key.Peer.IsRunning && !one.Value.Connection.IsClosed
        );
        var chosen = flow switch
        {
            null => cluster.Balancer.RouteDatagram(Machine),
            PacketChannel.Stream when open.Value is not null => open.Key.Peer.Machine,
            _ => cluster.Balancer.RouteNewFlow(flow.Value),
        };
        return chosen is null ? [] : Machine.MachinesAt(chosen.EndPoint);
    }

    /// <summary>The empty datagram of a check has arrived at a machine.</summary>
    private void Answer(PortCheck check, VirtualMachine other)
    {
        if (RejectsUdp(other) || other.RejectsNewFlows || ReportsClosedPort(other))
        {
            Carry(other, Machine, () => End(check, true));
        }
    }

    private void End(PortCheck check, object result)
    {
        if (_checks.Remove(check))
        {
            cluster.After(0.001, () => check.Ended(result));
        }
    }

    private void Arrive(VirtualMachine receiver, byte[] bytes, IPEndPoint source)
    {
        cluster.Tap?.Invoke(Machine, receiver, bytes);

        if (receiver.IsRunning)
        {
            receiver.Receive(bytes, source);
        }
        else
        {
            // The member's socket is not connected, so it never sees this error. The error still counts against the limit.
            ReportsClosedPort(receiver);
        }
    }

    private bool ReportsClosedPort(VirtualMachine other) =>
        other is { IsRunning: false, HidesClosedPorts: false } && other.Icmp.TrySend(Machine);

    private void Carry(VirtualMachine from, VirtualMachine to, Action arrive, int length = 0)
    {
        var wait = cluster.BlocksDatagrams
            ? null
            : from.TransmitDatagram(to, length + VirtualLink.DatagramHeaders);
        var fate = wait is null ? default : Network.Send(from.Number, to.Number);

        for (var copy = 0; copy < fate.Copies; copy++)
        {
            cluster.At(cluster.Ticks + wait!.Value + (copy == 0 ? fate.First : fate.Second), arrive);
        }
    }

    /// <summary>The frames for one address wait for the same dial, which fails once.</summary>
    private void Fail(NodeIdentity to, StreamPurpose purpose, double seconds, DialFailure? dial)
    {
        if (purpose == StreamPurpose.Watch)
        {
            return;
        }

        if (dial is not null && _failing.GetValueOrDefault(to.EndPoint) is var pending)
        {
            _failing[to.EndPoint] =
                pending?.Purpose <= dial.Purpose && pending.End == dial.End ? pending : dial;

            if (pending?.End != dial.End)
            {
                cluster.After(seconds, () => process.Call(now => Member.Request(now, Report)));
            }
        }

        Fail(to, seconds);

        void Report()
        {
            if (_failing.Remove(to.EndPoint, out var failure))
            {
                Member.Paths.NoteFailure(failure);
            }
        }
    }

    private bool RejectsUdp(VirtualMachine other) =>
        Machine.RejectsUdp || other.RejectsUdp || other.ForwardsOnlyTcp;

    /// <summary>Whether a frame for that machine neither arrives nor is refused.</summary>
    private bool IsSilent(VirtualMachine other, bool isOpening) =>
        Machine.IsUnplugged
        || other.IsUnplugged
        || (
            Machine.GetsIcmpForTcpTo(other)
                ? !isOpening
                : other is { IsRunning: false, HidesClosedPorts: true }
        )
        || (
            isOpening
            && (process.LacksDescriptors || other is { IsRunning: true, Process.LacksDescriptors: true })
        );

    private VirtualStream StreamTo(VirtualProcess peer, IPEndPoint at, StreamPurpose purpose)
    {
        if (
            purpose != StreamPurpose.Watch
            && _opened.GetValueOrDefault((peer, at)) is { Connection.IsClosed: false } open
        )
        {
            return open;
        }

        var stream = new VirtualStream(process, peer, purpose == StreamPurpose.Watch);
        _streams[stream.Connection] = stream;
        peer.Transport._streams[stream.Back.Connection] = stream.Back;
        return purpose == StreamPurpose.Watch ? stream : _opened[(peer, at)] = stream;
    }

    private sealed record PortCheck(IPEndPoint Port, Action<object> Ended);
}
