using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Swim.Host.Telemetry;

namespace Swim.Host;

/// <summary>
/// The streams of a node: frames over TCP, at the port number of its UDP socket. Received frames wait in a bounded
/// queue; while it is full no connection is read. Frames are sent in the background. A frame is written, or its
/// destination is reported. No fault of the network throws. Any thread may use it.
/// </summary>
internal sealed class StreamTransport : IDisposable
{
    // How long no connection is accepted after the system refused one, for instance for lack of file handles.
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    private readonly StreamSettings _settings;
    private readonly NodeTelemetry _telemetry;
    private readonly ILogger _logger;
    private readonly StreamInbox _inbox;
    private readonly QueuedBytes _queuedBytes;
    private readonly Socket _listener;
    private readonly IPAddress _localAddress;
    private readonly CancellationTokenSource _stopping = new();

    // Guards all below.
    private readonly Lock _lock = new();
    private readonly UnreachableMembers _unreachable;
    private readonly Dictionary<StreamConnection, Task> _running = [];
    private readonly Dictionary<(UInt128 Address, int Port), StreamConnection> _outgoing = [];
    private readonly Dictionary<IPAddress, int> _incoming = [];
    private int _incomingCount;
    private bool _isCutOff;

    /// <param name="endPoint">The endpoint of the UDP socket, to listen at.</param>
    /// <param name="settings">The limits.</param>
    /// <param name="telemetry">Counts bytes and refusals.</param>
    /// <param name="logger">The log of the node.</param>
    /// <exception cref="SwimStartException">The port is taken, or cannot be bound for another reason.</exception>
    public StreamTransport(
        IPEndPoint endPoint,
        StreamSettings settings,
        NodeTelemetry telemetry,
        ILogger logger
    )
    {
        _settings = settings;
        _telemetry = telemetry;
        _logger = logger;
        _inbox = new StreamInbox(settings);
        _queuedBytes = new QueuedBytes(settings.MaxQueuedBytesInAll);
        _unreachable = new UnreachableMembers(settings);
        _listener = StreamSockets.Listen(endPoint);
        _localAddress = endPoint.Address;
    }

    /// <summary>Whether frames or failures wait for the loop.</summary>
    public bool HasQueued => _inbox.HasQueued;

    /// <summary>The connections that are open or being opened, in both directions.</summary>
    public int OpenConnections
    {
        get
        {
            lock (_lock)
            {
                return _running.Count;
            }
        }
    }

    /// <summary>
    /// While true all connections are closed, none is accepted, and each frame fails: a network that is down.
    /// </summary>
    public bool IsCutOff
    {
        get
        {
            lock (_lock)
            {
                return _isCutOff;
            }
        }
        set
        {
            lock (_lock)
            {
                _isCutOff = value;
            }

            if (value)
            {
                CloseAll();
            }
        }
    }

    /// <summary>Takes a frame that arrived. The caller returns its buffer.</summary>
    public bool TryTake(out StreamFrame frame) => _inbox.TryTake(out frame);

    /// <summary>Takes a member that a frame could not be written to.</summary>
    public bool TryTakeFailure(out NodeIdentity destination) => _inbox.TryTakeFailure(out destination);

    /// <summary>
    /// Accepts connections until cancelled or disposed, and then waits until all have ended.
    /// <paramref name="arrived"/> is called after each received frame and each failure.
    /// </summary>
    public async Task RunAsync(Action arrived, CancellationToken cancellationToken)
    {
        _inbox.Notify(arrived);

        using (cancellationToken.Register(Stop))
        {
            await AcceptAsync().ConfigureAwait(false);
        }

        Task[] running;

        lock (_lock)
        {
            running = [.. _running.Values];
        }

        await Task.WhenAll(running).ConfigureAwait(false);
    }

    /// <summary>
    /// Sends a frame: over the connection that a frame came from, if that is given; otherwise over a connection that this
    /// member opened to the destination, or opens now. An answer to a closed connection takes no other: the sender may
    /// have named a victim. Copies the data and does not wait. If the
    /// frame cannot be written, <see cref="TryTakeFailure"/> gives the destination, once for all frames that waited for
    /// one connection. A frame that was written may still be lost, as the connection may break before it arrives.
    /// </summary>
    /// <exception cref="ArgumentException">The data has no byte, or more than a frame may have.</exception>
    public void Send(
        NodeIdentity destination,
        ReadOnlySpan<byte> data,
        StreamConnection? answer,
        StreamPurpose purpose = StreamPurpose.Exchange
    )
    {
        Bounds.Require(
            data.Length is >= 1 and <= StreamSettings.MaxFrameSize,
            nameof(data),
            $"must have from 1 to {StreamSettings.MaxFrameSize} bytes"
        );

        var result = answer is null
            ? SendToMember(destination, data, purpose)
            : answer.Send(destination, data);

        if (result == SendResult.Refused)
        {
            _telemetry.StreamRefused(StreamRefusal.SendQueueFull);
        }

        if (result != SendResult.Queued)
        {
            _inbox.AddFailure(destination);
        }
    }

    public void Dispose()
    {
        Stop();
        _inbox.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                Admit(await _listener.AcceptAsync(_stopping.Token).ConfigureAwait(false));
            }
            catch (Exception exception)
                when (exception is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
            catch (SocketException)
            {
                await Task.Delay(AcceptPause, _settings.Clock, _stopping.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Runs a connection from another member, or refuses it.</summary>
    private void Admit(Socket socket)
    {
        var address = ((IPEndPoint)socket.RemoteEndPoint!).Address;
        StreamRefusal? refusal = null;

        lock (_lock)
        {
            var ofAddress = _incoming.GetValueOrDefault(address);

            if (_incomingCount >= _settings.MaxIncoming)
            {
                refusal = StreamRefusal.TooManyConnections;
            }
            else if (ofAddress >= _settings.MaxIncomingPerAddress)
            {
                refusal = StreamRefusal.TooManyFromAddress;
            }
            else if (CanOpen)
            {
                _incoming[address] = ofAddress + 1;
                _incomingCount++;
                var connection = Create(isIncoming: true);
                _running.Add(connection, Task.Run(() => RunIncomingAsync(connection, socket, address)));
                return;
            }
        }

        if (refusal is { } reason)
        {
            _telemetry.StreamRefused(reason);
        }

        // Without the handshake that ends a connection, which would keep its port for a minute.
        socket.Close(timeout: 0);
    }

    private async Task RunIncomingAsync(StreamConnection connection, Socket socket, IPAddress address)
    {
        using (socket)
        {
            await connection.RunAsync(socket).ConfigureAwait(false);
        }

        connection.ReportUnsent();

        lock (_lock)
        {
            if (--_incoming[address] == 0)
            {
                _incoming.Remove(address);
            }

            _incomingCount--;
            _running.Remove(connection);
        }
    }

    /// <summary>Sends over a connection that this member opened. Closed if there can be none.</summary>
    private SendResult SendToMember(NodeIdentity destination, ReadOnlySpan<byte> data, StreamPurpose purpose)
    {
        var key = (destination.AddressBits, destination.Port);
        NodeIdentity? expected = purpose == StreamPurpose.Announce ? null : destination;

        lock (_lock)
        {
            var result = _outgoing.TryGetValue(key, out var open)
                ? open.Send(destination, data)
                : SendResult.Closed;
            open?.Expected ??= expected;

            if (
                result != SendResult.Closed
                || !CanOpen
                || (purpose == StreamPurpose.Exchange && _unreachable.Contains(destination))
            )
            {
                return result;
            }

            if (_outgoing.Count >= _settings.MaxOutgoing)
            {
                return SendResult.Refused;
            }

            // A closed connection may still be ending. The new one takes its place.
            var connection = Create(isIncoming: false);
            connection.Expected = expected;
            _outgoing[key] = connection;
            result = connection.Send(destination, data);
            _running.Add(connection, Task.Run(() => RunOutgoingAsync(connection, destination)));
            return result;
        }
    }

    private async Task RunOutgoingAsync(StreamConnection connection, NodeIdentity destination)
    {
        using (var socket = await ConnectAsync(destination, connection).ConfigureAwait(false))
        {
            if (socket is not null)
            {
                await connection.RunAsync(socket).ConfigureAwait(false);
            }
        }

        connection.ReportUnsent();
        var key = (destination.AddressBits, destination.Port);

        lock (_lock)
        {
            if (_outgoing.GetValueOrDefault(key) == connection)
            {
                _outgoing.Remove(key);
            }

            _running.Remove(connection);
        }
    }

    /// <summary>Connects; null if that fails. A member that cannot be reached is remembered.</summary>
    private async Task<Socket?> ConnectAsync(NodeIdentity destination, StreamConnection connection)
    {
        var closing = connection.Closing;
        using var timeout = new CancellationTokenSource(_settings.ConnectTimeout, _settings.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, closing);

        try
        {
            return await StreamSockets
                .ConnectAsync(_localAddress, destination.EndPoint, either.Token)
                .ConfigureAwait(false);
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.ConnectionReset)
        {
            // The member refuses connections because it has too many. It can be reached, maybe soon.
        }
        catch (SocketException exception)
        {
            if (exception.SocketErrorCode == SocketError.ConnectionRefused)
            {
                _telemetry.ConnectionRefused?.Invoke(destination);
                Remember(connection, exception.Message, "Most likely its process has ended.");
                return null;
            }

            Remember(connection, exception.Message);
        }
        catch (OperationCanceledException) when (!closing.IsCancellationRequested)
        {
            Remember(connection, $"no answer within {_settings.ConnectTimeout.TotalSeconds} s");
        }
        catch (OperationCanceledException)
        {
            // The transport closes all connections.
        }

        return null;
    }

    private void Remember(StreamConnection failed, string reason, string? advice = null)
    {
        NodeIdentity unreachable;

        lock (_lock)
        {
            if (failed.Expected is not { } expected || !_unreachable.Add(expected))
            {
                return;
            }

            unreachable = expected;
        }

        // It is remembered for a minute, so this is logged at most once a minute.
        advice ??= "If it is up, do firewalls let TCP through to its port?";
        Log.Unreachable(_logger, unreachable, reason, advice);
    }

    // Under the lock.
    private bool CanOpen => !_isCutOff && !_stopping.IsCancellationRequested;

    private StreamConnection Create(bool isIncoming) =>
        new(_settings, _inbox, _telemetry, _queuedBytes, isIncoming);

    private void Stop()
    {
        _stopping.Cancel();
        _listener.Dispose();
        CloseAll();
    }

    private void CloseAll()
    {
        StreamConnection[] running;

        lock (_lock)
        {
            running = [.. _running.Keys];
        }

        foreach (var connection in running)
        {
            connection.Close();
        }
    }
}
