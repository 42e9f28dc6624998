using System.Collections.Concurrent;

namespace Swim.Host.Tests;

/// <summary>The streams of one member, without the member. When it is disposed, all buffers must be returned.</summary>
internal sealed class TestStreams : IAsyncDisposable
{
    private readonly Collected _collected;
    private readonly NodeTelemetry _telemetry;
    private readonly SemaphoreSlim _arrived = new(0);
    private readonly Task _running;

    public TestStreams(
        StreamSettings? settings = null,
        IPEndPoint? at = null,
        Action<List<Socket>, List<Socket>, List<Socket>, TimeSpan>? select = null
    )
    {
        settings ??= new StreamSettings();
        var bind = at ?? new IPEndPoint(IPAddress.Loopback, 0);

        // Metrics are told apart by the name of the node.
        var name = Guid.NewGuid().ToString();
        _collected = new Collected(name);
        _telemetry = new NodeTelemetry(_collected, name, settings.Clock);

        var (packets, streams) = NodeSockets.Bind(
            TestCluster.Options with
            {
                BindEndPoint = bind,
            },
            _telemetry,
            endPoint => new StreamTransport(endPoint, settings with { Buffers = Buffers }, _telemetry)
            {
                Select = select ?? Socket.Select,
            }
        );

        EndPoint = packets.LocalEndPoint;
        packets.Dispose();
        Transport = streams!;
        var reached = SwimNodeOptions.IsAny(EndPoint.Address) ? IPAddress.Loopback : EndPoint.Address;
        Identity = NodeIdentity.Create(new IPEndPoint(reached, EndPoint.Port));
        Transport.Arrived = () => _arrived.Release();
        Transport.DialFailed = FailedDials.Enqueue;
        _running = Task.Factory.StartNew(Transport.Run, TaskCreationOptions.LongRunning);
    }

    public StreamTransport Transport { get; }

    public IPEndPoint EndPoint { get; }

    public NodeIdentity Identity { get; }

    public ConcurrentQueue<DialFailure> FailedDials { get; } = [];

    public CountingPool Buffers { get; } = new();

    public void Send(TestStreams to, params ReadOnlySpan<byte> data) =>
        Transport.Send(to.Identity, data, answer: null);

    /// <summary>Waits for the next frame, and takes it; the test returns it.</summary>
    public async Task<StreamFrame> TakeAsync(string what = "a frame arrives")
    {
        StreamFrame frame;

        while (!Transport.TryTake(out frame))
        {
            await _arrived.WaitAsync(Deadline.Token).Within(what);
        }

        return frame;
    }

    /// <summary>Waits for the bytes of the next frame.</summary>
    public async Task<byte[]> ReceiveAsync(string what = "a frame arrives")
    {
        var frame = await TakeAsync(what);
        var data = frame.Data.ToArray();
        frame.Return();
        return data;
    }

    /// <summary>Waits until a member is reported that a frame could not be sent to.</summary>
    public async Task<NodeIdentity> FailureAsync()
    {
        NodeIdentity destination;

        while (!Transport.TryTakeFailure(out destination))
        {
            await _arrived.WaitAsync(Deadline.Token).Within("a failure is reported");
        }

        return destination;
    }

    /// <summary>How many refusals were counted with that reason.</summary>
    public double Refused(string reason) => _collected.Of("swim.streams.refused", ("error.type", reason));

    /// <summary>How many refusals were counted.</summary>
    public double Refused() => _collected.Of("swim.streams.refused");

    public Task RefusedAsync(string reason, int count = 1) =>
        Deadline.UntilAsync(
            () => Refused(reason) == count,
            () => $"{reason} is counted {count} times, not {Refused(reason)}"
        );

    public Task OpenAsync(int connections) =>
        Deadline.UntilAsync(
            () => Transport.OpenConnections == connections,
            () => $"{connections} connections are open, not {Transport.OpenConnections}"
        );

    public async ValueTask DisposeAsync()
    {
        Transport.Dispose();
        await _running.Within("all connections end");
        Assert.Equal(0, Transport.OpenConnections);
        Assert.Equal(0, Buffers.Rented);
        Assert.Equal(0, Buffers.Faults);
        _telemetry.Dispose();
        _collected.Dispose();
        _arrived.Dispose();
    }
}
