namespace Swim.Features.Tests;

/// <summary>
/// A test cluster counts the traffic that is in flight between its members. A receiver that does not run yet stands for an operating system that
/// delivers late, because the counting never looks into a socket.
/// </summary>
public sealed class TestClusterTrafficTests : IDisposable
{
    private readonly TestTraffic _traffic = new() { LossTime = TimeSpan.MaxValue };
    private readonly NodeTelemetry _telemetry = new(null, null, TimeProvider.System);
    private readonly Member _one;
    private readonly Member _other;

    public TestClusterTrafficTests() => (_one, _other) = (Bind(), Bind());

    public void Dispose()
    {
        _one.Dispose();
        _other.Dispose();
        _telemetry.Dispose();
    }

    [Fact]
    public async Task A_datagram_is_in_flight_until_its_receiver_has_queued_it()
    {
        _one.Packets.Send(_other.Identity, [1]);
        Assert.False(_traffic.HasArrived());

        Run(() => _other.Packets.Receive(() => { }));

        await ArrivalAsync();
        Assert.Equal(1, _other.Packets.QueueLength);
    }

    [Fact]
    public void A_datagram_is_not_waited_for_if_it_was_not_sent_or_its_receiver_has_ended()
    {
        _other.Packets.Send(_one.Identity, [1]);
        _one.Packets.Dispose();
        _other.Packets.Send(_one.Identity, [2]);
        _one.Packets.Send(_other.Identity, [3]);

        Assert.True(_traffic.HasArrived());
    }

    [Fact]
    public async Task A_frame_is_in_flight_until_its_receiver_has_read_it()
    {
        Run(_one.Streams.Run);
        _one.Streams.Send(_other.Identity, [1], answer: null);
        await Deadline.UntilAsync(_one.Streams.IsIdle, () => "the frame is written");
        Assert.False(_traffic.HasArrived());

        Run(_other.Streams.Run);

        await ArrivalAsync();
        await Deadline.UntilAsync(() => _other.Streams.HasQueued, () => "the frame is queued");
    }

    [Fact]
    public void A_connection_is_in_flight_until_both_ends_know_of_its_beginning_its_bytes_and_its_close()
    {
        using var dialer = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using var accepted = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        dialer.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Action[] steps =
        [
            () => _one.Network.Dial(dialer, _other.Identity.EndPoint),
            () => _other.Network.Accepted(accepted, (IPEndPoint)dialer.LocalEndPoint!),
            () => _traffic.CountBytes(dialer, 5, isSent: true),
            () => _traffic.CountBytes(accepted, 5, isSent: false),
            () => _traffic.CountBytes(accepted, 7, isSent: true),
            () => _traffic.CountBytes(dialer, 7, isSent: false),
            _other.Network.End,
            dialer.Dispose,
        ];

        foreach (var (number, step) in steps.Index())
        {
            step();
            Assert.Equal((number, number % 2 == 1), (number, _traffic.HasArrived()));
        }
    }

    /// <summary>The sockets of the ended member stay open, so the operating system would accept the connection and report no closed port.</summary>
    [Fact]
    public async Task A_member_that_has_ended_refuses_without_the_system()
    {
        DialFailure? failure = null;
        var port = _other.Identity.EndPoint;
        _one.Streams.DialFailed = failed => failure = failed;
        Assert.Null(_one.Network.IsPortClosed(port));
        _other.Network.End();

        Run(_one.Streams.Run);
        _one.Streams.Send(_other.Identity, [1], answer: null);

        await Deadline.UntilAsync(() => _one.Streams.TryTakeFailure(out _), () => "the frame fails");
        Assert.Equal(DialEnd.Refused, failure?.End);
        Assert.Equal(DialEnd.Refused, _one.Network.EndOfDial(port));
        Assert.True(_one.Network.IsPortClosed(port));

        // The operating system may give the port of the ended member to the next member.
        _traffic.Add(port);
        Assert.Null(_one.Network.IsPortClosed(port));
    }

    private static void Run(Action work) => _ = Task.Factory.StartNew(work, TaskCreationOptions.LongRunning);

    private Task ArrivalAsync() => Deadline.UntilAsync(_traffic.HasArrived, () => "all has arrived");

    private Member Bind()
    {
        var (packets, streams) = NodeSockets.Bind(
            TestCluster.Options,
            _telemetry,
            endPoint => new StreamTransport(endPoint, new StreamSettings(), _telemetry)
        );
        packets.Network = streams!.Network = new TestNetwork(packets.LocalEndPoint, _traffic);
        return new(packets, streams);
    }

    private sealed record Member(UdpTransport Packets, StreamTransport Streams) : IDisposable
    {
        public NodeIdentity Identity { get; } = NodeIdentity.Create(Packets.LocalEndPoint);

        public TestNetwork Network => Packets.Network!;

        public void Dispose()
        {
            Packets.Dispose();
            Streams.Dispose();
        }
    }
}
