using Swim.Simulation;

namespace Swim.FaultSimulation;

/// <summary>The sockets of membership in one process: its datagrams, its streams, and its checks of other machines' ports.</summary>
internal sealed class VirtualTransport(VirtualCluster cluster, VirtualProcess process)
{
    private readonly Dictionary<StreamConnection, VirtualStream> _streams = [];
    private readonly Dictionary<(VirtualProcess Peer, IPEndPoint At, bool IsNarrow), VirtualStream> _opened =
    [];
    private readonly Dictionary<IPEndPoint, DialFailure> _failing = [];
    private readonly List<PortCheck> _checks = [];
    private int _newFlows;

    /// <summary>The bytes that the process has sent, with the headers of one packet for each datagram and each frame.</summary>
    public long BytesSent { get; private set; }

    private VirtualMachine Machine => process.Machine;
    private HostedMember Member => process.Member;
    private Network Network => cluster.Network;

    public bool SendDatagram(NodeIdentity to, byte[] bytes, bool isNewFlow = false)
    {
        Member.Telemetry.Sent(bytes.Length);
        BytesSent += bytes.Length + VirtualLink.DatagramHeaders;

        var port = to.EndPoint;
        var checks = _checks.FindAll(check => check.Waiting.Contains(port));

        foreach (
            var receiver in Route(port, isNewFlow ? PacketChannel.Datagram : null)
                .Where(other => !RejectsUdp(other))
        )
        {
            Carry(Machine, receiver, Deliver, bytes.Length);

            // A check of the port asks again just before each datagram. The check and the datagram take the same path, so they keep their order.
            void Deliver()
            {
                checks.ForEach(check => Answer(check, port, receiver));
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

    public void SendFrame(NodeIdentity to, byte[] bytes, StreamConnection? over, StreamUse use)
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
                use,
                seconds: 2,
                isDial ? new(to, use.Purpose, IsRefusal: false, "no answer within 2 s") : null
            );
        }
        else if (
            receiver is not { IsRunning: true, Options.Streams: true, RejectsTcp: false }
            || Machine.RejectsTcp
        )
        {
            Fail(to, use, seconds: 0.001, new(to, use.Purpose, IsRefusal: true, "Connection refused"));
        }
        else
        {
            BytesSent += bytes.Length + VirtualLink.SegmentHeaders;
            var stream = over is null ? StreamTo(receiver.Process, to.EndPoint, use) : _streams[over];

            if (!stream.TrySend(to, bytes, delay.Value))
            {
                Member.Telemetry.StreamRefused(StreamRefusal.SendQueueFull);
                Fail(to, use, seconds: 0, dial: null);
            }
        }
    }

    /// <summary>Tells the member after the given seconds that a frame was not written.</summary>
    public void Fail(NodeIdentity to, double seconds) =>
        cluster.After(seconds, () => process.Call(now => Member.StreamFailed(now, to)));

    public void Close(StreamConnection connection)
    {
        connection.Close();
        _streams.GetValueOrDefault(connection)?.Close();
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
            if (Route(port, PacketChannel.Datagram).FirstOrDefault() is { } other)
            {
                Carry(Machine, other, () => Answer(check, port, other));
            }
        }
    }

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
    private void Answer(PortCheck check, IPEndPoint port, VirtualMachine other)
    {
        if (RejectsUdp(other) || other.RejectsNewFlows || ReportsClosedPort(other))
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
    private void Fail(NodeIdentity to, StreamUse use, double seconds, DialFailure? dial)
    {
        if (use.IsForTrial)
        {
            return;
        }

        if (dial is not null && _failing.GetValueOrDefault(to.EndPoint) is var pending)
        {
            _failing[to.EndPoint] =
                pending?.Purpose <= dial.Purpose && pending.IsRefusal == dial.IsRefusal ? pending : dial;

            if (pending?.IsRefusal != dial.IsRefusal)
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
        || other is { IsRunning: false, HidesClosedPorts: true }
        || (
            isOpening
            && (process.LacksDescriptors || other is { IsRunning: true, Process.LacksDescriptors: true })
        );

    private VirtualStream StreamTo(VirtualProcess peer, IPEndPoint at, StreamUse use)
    {
        if (
            !use.IsForTrial
            && _opened.GetValueOrDefault((peer, at, use.IsNarrow)) is { Connection.IsClosed: false } open
        )
        {
            return open;
        }

        var stream = new VirtualStream(process, peer, use);
        _streams[stream.Connection] = stream;
        peer.Transport._streams[stream.Back.Connection] = stream.Back;
        return use.IsForTrial ? stream : _opened[(peer, at, use.IsNarrow)] = stream;
    }

    private sealed record PortCheck(HashSet<IPEndPoint> Waiting, Action<object> Ended);
}
